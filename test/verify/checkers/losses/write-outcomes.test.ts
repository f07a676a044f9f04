import { expect, test } from 'vitest';
import { checkHistory } from '../../../../src/verify/checkers/check-report.ts';
import type { WriteOutcomes } from '../../../../src/verify/history/operation.ts';
import { readHistory } from '../../../../src/verify/history/read-history.ts';
import { happenedLine } from '../../../../src/verify/history/setup.ts';
import { lanes } from '../lanes.ts';
import { writeHistory } from '../../history/write-history.ts';

const overwritten = lanes`1: |- write x=1 @n1 -| |- write x=2 @n2 -| |- read x → 2 @n2 final -|`;
const byHand = lanes`1: |- write x=1 @n1 -| |- read x → 1 @n1 -|`;
const atFollower = lanes`1: |- write x=1 @n1 -| |- read x → nil @n2 -|`;
const atLeader = lanes`1: |- write x=1 @n1 -| |- read x → nil @n1 -|`;
const kept: WriteOutcomes = { lost: [], undecided: [], doubt: null };

test.for([
  ['a load without a failover', overwritten, [], undefined, 'valid'],
  ['a load with a failover, from the file alone', overwritten, ['promoted'], undefined, 'unknown'],
  ['a failover that has lost nothing', overwritten, ['promoted'], kept, 'valid'],
  ['a loss that a later write hides', overwritten, ['promoted'], { ...kept, lost: [2] }, 'violated'],
  ['a loss after the load', overwritten, [], { ...kept, lost: [2] }, 'violated'],
  ['a write near the fork', overwritten, [], { ...kept, undecided: [2] }, 'unknown'],
  ['a cluster without a leader', overwritten, [], { ...kept, doubt: 'no leader answers' }, 'unknown'],
  ['single commands, from the file alone', byHand, null, undefined, 'unknown'],
  ['a read that may be stale', atFollower, null, kept, 'unknown'],
  ['a leader that lacks its own write', atLeader, null, kept, 'violated'],
] as const)('lost-writes without logs: %s', ([, { operations }, events, fates, verdict]) => {
  const happened = events?.map((name) => ({ name, node: 'n2', fields: {} }));
  const text =
    writeHistory(operations, { life: 'a' }) + (happened ? JSON.stringify(happenedLine(happened)) : '');
  const request = { file: 'l1', kind: null, initial: undefined, budgetMs: 5000, exported: false };
  const { report } = checkHistory(
    readHistory(text),
    { ...request, claims: ['lost-writes'], writeOutcomes: fates },
    () => 0,
    () => {},
  );
  expect(report.verdict).toBe(verdict);
});
