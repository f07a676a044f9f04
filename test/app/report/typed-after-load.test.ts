import { expect, test } from 'vitest';
import { findStaleReadsOfLoadKeys } from '../../../src/app/report/typed-after-load.ts';
import { readHistory } from '../../../src/verify/history/read-history.ts';

type Step = readonly [f: string, value: string | null, more?: object];

function record(name: string, beganMs: number, ...steps: readonly Step[]) {
  const lines = steps.flatMap(([f, value, more], at) => [
    { type: 'invoke', process: 0, f, key: 'k', value: f === 'read' ? null : value, time: (2 * at + 1) * 1e6 },
    { type: 'ok', process: 0, f, key: 'k', value, time: (2 * at + 2) * 1e6, ...more },
  ]);
  const text = [{ schema: 'replab.history/1', initial: null }, ...lines]
    .map((one) => JSON.stringify(one))
    .join('\n');
  return { name, text, history: readHistory(text), beganMs };
}

test.for([
  ['a follower before the write', 'write', [null, { readAt: '1@n1/4' }], 1],
  ['an older value, without a log', 'write', ['old'], 1],
  ['the newest value', 'write', ['new'], 0],
  ['a node past the write, after a deletion by another client', 'write', [null, { readAt: '1@n1/9' }], 0],
  ['a new leader, which has lost the write', 'write', ['old', { readAt: '2@n2/6' }], 0],
  ['no value and no log, so perhaps a deletion by another client', 'write', [null], 0],
  ['the name of a set, which is no key', 'add', [null, { readAt: '1@n1/4' }], 0],
] as const)('a typed read after a load: %s', ([, f, read, stale]) => {
  const load = record('l1', 10, [f, 'old', { at: '1@n1/5' }], [f, 'new', { at: '1@n1/6' }]);
  const typed = record('manual', 100, ['read', ...read]);
  expect(findStaleReadsOfLoadKeys(typed, [load, typed], ['k'], () => false)).toHaveLength(stale);
});
