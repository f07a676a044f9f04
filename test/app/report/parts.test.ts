import { expect, test } from 'vitest';
import { chooseNearest } from '../../../src/app/report/choose-drawn.ts';
import { plotGauge } from '../../../src/app/report/plots.ts';
import { writeRepeatScript } from '../../../src/app/report/script.ts';
import { createGauge } from '../../../src/replication/status/mode-page.ts';
import { behind } from '../watch/story.ts';
import { engines } from '../../../src/engines/engines.ts';
import { objectShape, scalar, type ValueShape } from '../../../src/lib/shape.ts';

test('a diagram that is too large keeps the first rank, and then what is near to a moment of interest', () => {
  const times = Array.from({ length: 100 }, (_, i) => i);
  const chosen = chooseNearest(times, 7, [70, 20], (atMs) => ({ atMs, rank: atMs === 45 ? 0 : 1 }));
  expect(chosen).toEqual([19, 20, 21, 45, 69, 70, 71]);
});

test('a plot of many snapshots has fewer points, and keeps the peak', () => {
  const snapshots = Array.from({ length: 3000 }, (_, i) => behind(3, 9000, i === 1234 ? 777 : i % 5, i * 10));
  const plot = plotGauge(createGauge('Lag', 'entries', ['behind']), snapshots, { fromMs: 0, toMs: 30_000 });
  const { points } = plot!.series.at(-1)!;
  expect(points.length).toBeLessThanOrEqual(1001);
  expect(points).toContainEqual([12_340, 777]);
});

test('the script of a run keeps its pauses, and commands that ran at the same time', () => {
  const commands = [
    { line: 'up', beganMs: 0, endedMs: 500 },
    { line: 'load register', beganMs: 600, endedMs: 5600 },
    { line: 'kill n1', beganMs: 2600, endedMs: 2700 },
  ];
  expect(writeRepeatScript('c1', commands, false)).toEqual([
    'replab up -c rerun',
    'replab load -c rerun register &',
    'sleep 2.0',
    'replab kill -c rerun n1',
    '# More commands ran, which are not listed.',
    '# To remove the cluster: replab down -c rerun',
  ]);
});

test.for([
  [['up -c c1', 'kill --cluster c1 n1'], 'kill -c rerun n1'],
  [['up -cc1', 'reset --cluster=c1 --json'], 'reset -c rerun --json'],
  [['up', String.raw`put c1 'it'\''s -c c1 '`], String.raw`put -c rerun c1 'it'\''s -c c1 '`],
  [['up', 'put -c c1 -- -c c1'], 'put -c rerun -- -c c1'],
  [['run --leave-up -- true', 'kill n1'], 'kill -c rerun n1'],
  [['run -- sh -c c1'], 'run -- sh -c c1'],
  // Nothing starts an attached cluster again.
  [['put x 1'], 'put -c c1 x 1'],
] as const)('the script of %j acts on no other cluster', ([lines, last]) => {
  const commands = lines.map((line, i) => ({ line, beganMs: i * 10, endedMs: i * 10 + 5 }));
  expect(writeRepeatScript('c1', commands, true)[lines.length - 1]).toBe(`replab ${last}`);
});

const faces = engines.flatMap(({ modes }) => Object.values(modes).map(({ descriptor: face }) => face));

test.for(faces)('each gauge of $name reads a number that its replicas have', ({ fields }) => {
  const own = Object.fromEntries(fields.replica.map(({ name, shape }) => [name, shape]));
  // All modes have `behind`.
  expect(fields.page.gauges).not.toEqual([]);
  for (const { path } of fields.page.gauges) {
    const shape = path.reduce<ValueShape | undefined>(
      (outer, name) => (outer?.kind === 'object' ? outer.fields[name] : undefined),
      objectShape({ behind: scalar('number'), ...own }),
    );
    expect({ path, shape }).toEqual({ path, shape: scalar('number') });
  }
});
