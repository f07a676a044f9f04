import { expect, test } from 'vitest';
import { runsOf, type DiscardedEntry } from '../../../src/replication/log/discarded.ts';
import { parsePosition } from '../../../src/replication/log/position.ts';

const first: DiscardedEntry = {
  at: parsePosition('1@n1/3')!,
  chain: 0,
  wall: 0,
  body: { kind: 'rows', changes: [] },
};
const run = { epoch: first.at.epoch, from: 3, to: 3, acknowledged: null };
const next = { ...run, from: 4, to: 4 };

test.for<[string, Partial<DiscardedEntry>, readonly object[]]>([
  ['a write like it', {}, [{ ...run, to: 4 }]],
  ['no write', { body: { kind: 'epochStart' } }, [run]],
  ['after a gap', { at: parsePosition('1@n1/5')! }, [run, { ...run, from: 5, to: 5 }]],
  ['of another epoch', { at: parsePosition('2@n2/4')! }, [run, { ...next, epoch: { number: 2, disk: 2 } }]],
  ['known as not acknowledged', { acknowledged: false }, [run, { ...next, acknowledged: false }]],
  ['in need of more disks', { needs: 2 }, [run, { ...next, needs: 2 }]],
])('a run of discarded writes, if the next entry is %s', ([, change, runs]) => {
  expect(runsOf([first, { ...first, at: parsePosition('1@n1/4')!, ...change }])).toStrictEqual(runs);
});
