import { expect, test } from 'vitest';
import {
  findHidingOfDeviation,
  findOverwrite,
} from '../../../../../src/app/testing/sweep/traces/overwrites.ts';
import { listPositions } from '../../../../../src/app/testing/sweep/traces/traced-run.ts';
import { siteOf, spell, traceOf } from './script.ts';

const attempt = 'update jobs set attempts = attempts + 1';
const readGroup = 'XREADGROUP GROUP g c STREAMS s';

test.for([
  ['repeated', 'incr t 1', 'set t 0', true],
  ['usual', 'incr t 1', 'set t 0', false],
  ['repeated', 'incr t 1', 'set u 0', false],
  ['repeated', 'incr t 1', 'wipe t; set t 0', false],
  ['repeated', 'set t 1', 'set t 0', false],
  ['lost', 'set t 1', 'set t 1', true],
  ['repeated', 'flip t', 'set t 0', true],
  ['repeated', 'call t', 'set t 0', true],
  ['repeated', attempt, 'set jobs 0', false],
  ['lost', attempt, 'set jobs 0', true],
  ['lost', 'add t a', 'set t 0', false],
  ['lost', 'add t a', 'delete from t limit 1 returning v', true],
  ['repeated', 'add t a', 'delete from t limit 1 returning v', true],
  ['lost', 'add t a …', 'set t 0', true],
  ['lost', 'once t a', 'set t 0', true],
  ['lost', 'insert into t values (1) on conflict do update set v = t.v + 1', 'set t 0', true],
  ['lost', 'RPUSH q a', 'LSET q 0 b', true],
  ['lost', 'ZPOPMIN q', 'ZADD q 0 a', true],
  ['lost', 'BZPOPMIN q 1', 'ZADD q 0 a', false],
  ['lost', `${readGroup} >`, 'XACK s g 1', true],
  ['lost', 'EVAL s 1 a', 'SET a 1', true],
  ['lost', 'EVAL s 1 a', 'EVAL z 1 a', false],
] as const)('a %s `%s` may be hidden by `%s`: %s', ([how, write, later, expected]) => {
  const trapped = { repeated: `${write}!; ${write}`, usual: `${write}!`, lost: `${write}?` }[how];
  const site = siteOf(`${write}; ${later}`, `${trapped}; ${later}`);
  expect(findOverwrite(site, () => true)?.statement).toBe(expected ? spell(later) : undefined);
  expect(findOverwrite(site, () => false)).toBeUndefined();
});

test('a consumer may read its pending entries again', () => {
  const site = siteOf(`${readGroup} >; XACK s g 1`, `${readGroup} >!; ${readGroup} 0; XACK s g 1`);
  expect(findOverwrite(site, () => true)).toBeUndefined();
});

const surpluses = { skipped: -1, changed: 0, added: 1 };

/** Asks for the commit after the trap. */
function findHiding(script: string, how: keyof typeof surpluses) {
  const run = traceOf(script);
  const trapAt = listPositions(run, 'trap')[0]!.at;
  return findHidingOfDeviation(
    listPositions(run, 'commit').find(({ at }) => at > trapAt)!,
    surpluses[how],
  );
}

test.for([
  ['changed', 'set t 1', 'set t 2', true],
  ['changed', 'set t 1', 'mark t 1', false],
  ['skipped', 'set t 1', 'mark t 1', true],
  ['changed', 'set t 1 …', 'mark t 1', true],
  ['changed', 'set t 1 -> t audit', 'mark t 1', true],
  ['changed', 'put t a', 'mark t 1', true],
  ['changed', 'set t 1', 'once t a', false],
  ['changed', 'set t 1', 'insert ignore into t values (1)', false],
  ['changed', 'set t 1', 'once t a …', true],
  ['changed', 'set t 1', 'insert or replace into t values (1)', true],
  ['changed', 'set t 1', 'put t a', true],
  ['changed', 'drop t a', 'once t a', true],
  ['changed', attempt, 'update jobs set attempts = 0', false],
  ['changed', 'LPOP q', 'LPOP q', false],
  ['added', 'LPOP q', 'LPOP q', false],
  ['skipped', 'LPOP q', 'LPOP q', true],
  ['added', 'LPOP q', 'RPOP q', true],
] as const)('after the trap, a %s `%s` may be hidden by `%s`: %s', ([how, write, later, expected]) => {
  expect(findHiding(`once w a!; ${write}; ${later}`, how)?.statement).toBe(
    expected ? spell(later) : undefined,
  );
});

test.for([
  ['set t 1; once w a!; set t 1; set t 2', 'added', false],
  ['set t 1; once w a!; set t 1; set t 2', 'changed', true],
  ['claim t a!; set t free; claim t a', 'added', false],
  ['claim t a!; incr t 1; claim t a', 'added', true],
  ['claim t a!; set t free; mark t 1', 'added', true],
  ['mark t 1!; set t free; mark t 1', 'added', true],
] as const)(
  'a program may start over, or release a lost claim: in `%s`, the %s write is in doubt: %s',
  (row) => {
    const [script, how, expected] = row;
    expect(findHiding(script, how) !== undefined).toBe(expected);
  },
);
