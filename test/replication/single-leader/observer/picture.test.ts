import { expect, test } from 'vitest';
import { positionView } from '../../../../src/replication/log/position-view.ts';
import { createLeaderPicture } from '../../../../src/replication/single-leader/observer/picture.ts';
import { epochOf } from '../statuses.ts';
import { copying, formatCell, showReplica } from './shown-replica.ts';

const picture = createLeaderPicture('entry');

test.for<readonly [fields: Record<string, unknown>, sync: string, ...notes: string[]]>([
  [{}, 'n22'],
  [{}, 'n2', 'synchronous'],
  [{ role: 'leader', lease: true, suspects: ['n3'] }, 'n2'],
  [{ role: 'leader', lease: false, degraded: true }, '1', 'caution no lease', 'caution waits for no copy'],
  [{ lease: false, suspects: ['n1'], candidate: true }, '1', 'caution suspects n1', 'caution asks for votes'],
  [{ copy: copying }, '1', 'caution has 25%'],
  [{ keptOut: true, hasSubset: true }, '1', 'caution kept out', 'has only a part'],
])('the notes of n2 with %j under sync %s', ([fields, sync, ...notes]) => {
  expect(picture.sketch(showReplica(fields), { sync }).notes.map(formatCell)).toEqual(notes);
});

test.for([true, false])('the picture shows the applied log, and whether it is forked: %s', (forked) => {
  const { log } = picture.sketch(showReplica({ lag: { forked } }), {});
  expect(log).toEqual({ length: 9, unit: 'entry', isForked: forked });
});

test('only `apply committed` defers applying', () => {
  expect(['received', 'committed'].map((apply) => picture.defersApplying!({ apply }))).toEqual([false, true]);
});

test.for([
  ['2@n2/9', 'entry', true],
  ['2@n2/10', 'entry', false],
  ['3@n3/5', 'entry', false],
  ['1@n1/5', 'entry', true],
  ['1@n1/5', 'byte', null],
  ['2@n2/5', 'byte', true],
  ['no position', 'entry', false],
] as const)('a replica at 2@n2/9 has the write %s, if its log counts each %s: %s', ([at, unit, has]) => {
  const applied = positionView({ epoch: epochOf(2, 'n2'), index: 9 });
  expect(createLeaderPicture(unit).hasWrite!(showReplica({ applied }), at)).toBe(has);
});
