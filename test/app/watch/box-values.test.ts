import { expect, test } from 'vitest';
import { listDivergedRows } from '../../../src/app/watch/observe/diverged-rows.ts';
import type { Observation } from '../../../src/app/watch/observe/observation.ts';
import { markOldValues } from '../../../src/app/watch/observe/old-values.ts';
import { lineText } from '../../../src/app/text/line.ts';
import { drawPicture } from '../../../src/app/watch/picture/picture.ts';
import type { ClusterDiff } from '../../../src/cluster/client/diff-cluster.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { at, node, sample } from '../../cluster/client/sample.ts';
import { fc } from '../../support/property.ts';
import { observationOf } from './observe/seen.ts';
import { behind, healthy, noLeader, told } from './story.ts';

/** n1 leads. */
function atPositions(positions: readonly number[]): Snapshot {
  const nodes = positions.map((index, i) =>
    node(`n${i + 1}`, { replicas: [at(index, { role: i === 0 ? 'leader' : 'follower' })] }),
  );
  return sample({ nodes });
}

/** The text of a row in each box. */
function readRow(lines: readonly string[], label: string): readonly string[] {
  const row = lines.find((line) => line.includes(`│ ${label} `))!;
  return [...row.matchAll(new RegExp(`[│┆] ${label} ([^│┆]*)`, 'g'))].map(([, text]) => text!.trim());
}

function draw(seen: Observation, before?: Observation): readonly string[] {
  return drawPicture(seen, { size: { columns: 100, rows: 24 }, ascii: false, before }).map(lineText);
}

/** The map after a poll, and a snapshot that has come since. */
function drawMap(poll: Observation, newest: Snapshot): readonly string[] {
  const model = told([newest], { view: 'map', size: { columns: 100, rows: 30 } });
  model.observed(poll);
  return model.rows();
}

test('whenever each node is read, a plain value is that of the drawn position, and only such values are compared', async () => {
  // A node moves on between the snapshot before its read, the read, the snapshot after it, and the frame.
  const steps = fc.array(fc.nat(1), { minLength: 4, maxLength: 4 });
  await fc.assert(
    fc.property(fc.tuple(steps, steps, steps), (nodes) => {
      const [before, read, after, drawn] = [1, 2, 3, 4].map((moment) =>
        nodes.map((own) => own.slice(0, moment).reduce((sum, step) => sum + step, 20)),
      ) as [number[], number[], number[], number[]];
      const poll = observationOf(atPositions(after), [], { x: read.map((index) => `v${index}`) });
      const keys = markOldValues(poll.keys, atPositions(before), poll.snapshot);

      const cells = readRow(drawMap({ ...poll, keys }, atPositions(drawn)), 'x');

      const isCurrent = (i: number): boolean => before[i] === drawn[i];
      expect(cells.map((cell) => cell.replace(' ≠', ''))).toEqual(
        read.map((index, i) => (isCurrent(i) ? `v${drawn[i]}` : `(v${index})`)),
      );
      const positions = new Set(drawn.filter((_, i) => isCurrent(i)));
      expect(cells.some((cell) => cell.includes('≠'))).toBe(positions.size > 1);
    }),
  );
});

test('a single write puts no brackets on other keys before its poll, but a kill shows at once', () => {
  const poll = { ...observationOf(behind(3, 9, 1, 0), [], { x: ['b', 'b', 'a'] }), isAtRest: true };
  expect(readRow(drawMap(poll, behind(3, 10, 2, 100)), 'x')).toEqual(['b', 'b', 'a ≠']);

  const killed = drawMap(poll, noLeader(3, 9, 100));
  expect(killed.join('\n')).toContain('n1 ✕ killed');
  expect(readRow(killed, 'x')).toEqual(['(b)', 'b', '(a)']);
});

test('a node that was not read keeps its last value, unless it has a new disk', () => {
  const before = observationOf(healthy(3, 9, 0), [], { x: ['a', 'a', 'a'] });
  const now = observationOf(healthy(3, 10, 100), [], { x: ['b'] });
  const nodes = now.snapshot.nodes.map((view) =>
    view.id === 'n3' ? { ...view, disk: view.disk + 1 } : view,
  );
  expect(readRow(draw({ ...now, snapshot: { ...now.snapshot, nodes } }, before), 'x')).toEqual([
    'b',
    '(a)',
    '',
  ]);
});

test('a follower that was probed later than its leader is not drawn ahead of it', () => {
  const logs = readRow(draw(observationOf(atPositions([282, 285, 282]), [])), 'log');
  expect(logs.map((text) => /\d+$/.exec(text)?.[0])).toEqual(['282', '282', '282']);
});

test.for([
  [
    ['c', 'd', 'd'],
    ['a ≠', 'b', 'b'],
    ['c ≠', 'd', 'd'],
  ],
  [
    ['c', 'c', 'd'],
    ['a ≠', 'b ≠', 'b ≠'],
    ['c ≠', 'c ≠', 'd ≠'],
  ],
] as const)('without one leader, the mark does not change sides: %s', ([y, shownX, shownY]) => {
  const seen = observationOf(healthy(3, 9, 0), [], { x: ['a', 'b', 'b'], y });
  const lines = draw({ ...seen, kind: { ...seen.kind, rules: { ...seen.kind.rules, hasCommonLog: false } } });
  expect([readRow(lines, 'x'), readRow(lines, 'y')]).toEqual([shownX, shownY]);
});

test('two nodes that differ in different columns of one row both show', () => {
  const differIn = (column: string, reference: string, own: string) => [
    {
      table: 'users',
      kind: 'values',
      key: { id: 1 },
      columns: [column],
      reference: { [column]: reference },
      node: { [column]: own },
    },
  ];
  const nodes = [
    { node: 'n1', state: 'equal' },
    { node: 'n2', state: 'diverged', tables: differIn('name', 'Ann', 'Bob') },
    { node: 'n3', state: 'diverged', tables: differIn('city', 'Oslo', 'Rome') },
  ];
  const keys = listDivergedRows({ nodes } as unknown as ClusterDiff, 10);
  const lines = draw({ ...observationOf(healthy(3, 9, 0), []), keys });
  expect(readRow(lines, 'users 1 name')).toEqual(['Ann', 'Bob ≠', 'Ann']);
  expect(readRow(lines, 'users 1 city')).toEqual(['Oslo', 'Oslo', 'Rome ≠']);
});
