import { expect, test } from 'vitest';
import { CleanRuns } from '../../../../../src/app/testing/sweep/datasets/clean-runs.ts';
import { listRepeatedSteps } from '../../../../../src/app/testing/sweep/traces/repeats.ts';
import { commitOf } from '../traces/script.ts';
import { balance } from './builders.ts';

const insert = "insert into payments values ('k') on conflict do nothing";

/** In a retry the INSERT writes nothing, so the commit is named after the UPDATE. */
function pay(set: string, isRetry = false) {
  const update = `update users set ${set}`;
  const commit = commitOf(isRetry ? `${update} & ${insert}` : `${insert} & ${update}`);
  return { ...commit, spelledWrites: isRetry ? [update] : [insert, update] };
}

function judge(sets: readonly string[], retry: string, clean: number, found: number) {
  const usual = { commits: sets.map((set) => pay(set)), unlisted: 0, unread: [], steps: [], snapshots: [] };
  const run = { ...usual, commits: [...usual.commits, pay(retry, true)] };
  const [trapped, twin] = [run, usual].map((one) => ({ run: one, at: 0, commit: usual.commits[0]! }));
  const repeatedSteps = listRepeatedSteps({ trapped: trapped!, clean: [twin!, twin!] });
  const ends = [balance(clean), balance(clean)] as const;
  const runs = new CleanRuns({ start: balance(500), ends, commits: [usual, usual], ignore: [] });
  return runs.compare(balance(found), 'lose-reply', { ...run, repeatedSteps }).verdict;
}

test.for([
  ['balance = balance - 20', 480, 460, 'twice'],
  ['balance = balance - 0.10', 499.9, 499.8, 'twice'],
  ['balance = balance + price * n', 530, 560, 'twice'],
  ['balance = balance - price * 1', 480, 460, 'twice'],
  ['balance = balance - (select price from goods limit 1)', 480, 460, 'twice'],
  ['balance = balance - 20', 480, 465, 'differs'],
  ['balance = balance + 1', 501, 502, 'differs'],
  ['balance = coalesce(balance, 0) + 1', 503, 506, 'differs'],
  ['balance = balance - 1', 499, 498, 'differs'],
  ['balance = 480', 480, 460, 'differs'],
  ['other = other - 20', 480, 460, 'differs'],
] as const)('beside a keyed insert, a repeat of `%s` that turns %d into %d gives: %s', (row) => {
  const [set, clean, found, verdict] = row;
  expect(judge([set], set, clean, found)).toBe(verdict);
});

test('among several debits, the repeated one gives the step', () => {
  const debits = [`balance = balance - '19.99' where id = 7`, 'balance = balance - 7'];
  expect(judge(debits, debits[0]!, 473.01, 453.02)).toBe('twice');
});

test('a refund with the same statement is no repeat', () => {
  expect(judge(['balance = balance + -20'], 'balance = balance + -0', 480, 500)).toBe('differs');
});
