import { expect, test } from 'vitest';
import type { Observation } from '../../../src/app/watch/observe/observation.ts';
import type { PassingMessage } from '../../../src/cluster/recording/traffic.ts';
import { lineText } from '../../../src/app/text/line.ts';
import { LiveMotion } from '../../../src/app/watch/live-motion.ts';
import { layLinks } from '../../../src/app/watch/picture/lanes.ts';
import { drawPicture } from '../../../src/app/watch/picture/picture.ts';
import { connectivityOf } from '../../../src/faults/connectivity.ts';
import { observationOf } from './observe/seen.ts';
import { parsePosition } from '../../../src/replication/log/position.ts';
import { positionView } from '../../../src/replication/log/position-view.ts';
import { createLeaderPicture } from '../../../src/replication/single-leader/observer/picture.ts';
import { healthy } from './story.ts';

function seeTraffic(fault: string | null, parts: readonly Partial<PassingMessage>[]): Observation {
  const hit = { byClass: {}, payload: 0, bytes: 0, connections: 0, counts: {} };
  const faults =
    fault === null
      ? []
      : [{ id: 'f1', kind: fault.split(' ')[0]!, text: fault, sinceMs: 0, untilMs: null, hit }];
  const messages = parts.map((part, i): PassingMessage => ({
    from: 'n1',
    to: 'n3',
    class: 'append',
    shard: 0,
    sentMs: 5000,
    arrivedMs: null,
    goneMs: null,
    isDropped: false,
    text: '',
    count: 1,
    writes: [{ at: `1@n1/${i + 3}`, key: 'x', value: 'red' }],
    ...part,
  }));
  const seen = observationOf({ ...healthy(3, 9, 0), faults }, []);
  return { ...seen, traffic: { atMs: 5000, wholeFromMs: 0, messages, answers: [] } };
}

const draw = (seen: Observation, ageMs = 0) =>
  drawPicture(seen, { size: { columns: 80, rows: 19 }, ascii: false, isLive: true, ageMs }).map(lineText);
const columnOf = (lines: readonly string[], text: string) =>
  Math.max(...lines.map((line) => line.indexOf(text)));

test('a write moves along a slow link as its delay passes, and then needs no more frames', () => {
  const seen = seeTraffic('link n1:n3 --delay 4s', [{}]);
  const [early, middle, late] = [1000, 2000, 3900].map((ms) => columnOf(draw(seen, ms), 'red►'));
  expect([early! > 0, middle! > early!, late! > middle!]).toEqual([true, true, true]);
  const scene = { observed: { now: seen }, whole: seen.snapshot, wires: connectivityOf(seen.snapshot) };
  const isMoving = (isOn: boolean, pollAgeMs: number) =>
    new LiveMotion(isOn).isMoving({ ...scene, pollAgeMs } as never);
  expect([isMoving(true, 1000), isMoving(true, 4100), isMoving(false, 1000)]).toEqual([true, false, false]);
});

test.for([
  ['lag n3 2s', /─red►─/],
  ['lag n3 --pause', / "red" is held ► ‖ /],
] as const)('a write stands on a link that `%s` holds back', ([text, shown]) => {
  const seen = seeTraffic(text, [{}]);
  const faults = [{ ...seen.snapshot.faults[0]!, lag: { by: 'link', nodes: ['n3'] } } as const];
  expect(draw({ ...seen, snapshot: { ...seen.snapshot, faults } }).join('')).toMatch(shown);
});

test('a write without a recorded arrival is not drawn on a healthy link', () => {
  expect(draw(seeTraffic(null, [{}])).join('')).not.toContain('red');
  expect(draw(seeTraffic('link n1:n3 --delay 4s --class heartbeat', [{}])).join('')).toMatch(
    /^(?!.*red).*delay 4.0s \(only heartbeat\)/,
  );
});

test('in a log of bytes, the offset of a write says nothing once a new epoch has begun', () => {
  const applied = positionView(parsePosition('2@n1/2698')!);
  const hasWrite = (unit: string, at: string) => createLeaderPicture(unit).hasWrite!({ applied }, at);
  expect([hasWrite('byte', '1@n1/72000'), hasWrite('byte', '2@n1/72000')]).toEqual([null, false]);
  expect([hasWrite('entry', '1@n1/72000'), hasWrite('entry', '1@n1/7')]).toEqual([false, true]);
});

test('writes behind a cut count once, and many are only counted', () => {
  const repeated = { writes: [{ at: '1@n1/3', key: 'x', value: '\u001B[2J' }] };
  expect(draw(seeTraffic('isolate n3', [repeated, repeated])).join('')).toContain(
    String.raw` \u{1b}[2J held ► ✕ cut`,
  );
  expect(draw(seeTraffic('isolate n3', [{}, {}, {}, {}, {}])).join('')).toContain(' 5 entries held ► ✕ cut');
});

test('the count behind a cut is a lower bound if the look lacks messages from after the cut', () => {
  const seen = seeTraffic('isolate n3', [{}, {}, {}, {}, {}]);
  const drawCutSince = (sinceMs: number) =>
    draw({
      ...seen,
      snapshot: { ...seen.snapshot, tMs: 5000, faults: [{ ...seen.snapshot.faults[0]!, sinceMs }] },
      traffic: { ...seen.traffic!, wholeFromMs: 3000 },
    }).join('');
  expect(drawCutSince(2000)).toContain(' 5+ entries held ► ✕ cut');
  expect(drawCutSince(4000)).toContain(' 5 entries held ► ✕ cut');
});

test('a full link has lower bounds, while its writes wait and when they have passed', () => {
  const onFullLink = (seen: Observation) => ({
    ...seen,
    traffic: { ...seen.traffic!, fullLinks: new Set(['n1 n3']) },
  });
  const many = Array.from({ length: 9 }, () => ({ sentMs: 1000 }));
  expect(draw(onFullLink(seeTraffic('isolate n3', many))).join('')).toContain(' 9+ entries held ');
  expect(draw(onFullLink(seeTraffic('link n1:n3 --delay 8s', many))).join('')).toContain('9+ entries►');
  const healed = onFullLink(
    seeTraffic(
      null,
      many.map((one) => ({ ...one, arrivedMs: 4000 })),
    ),
  );
  const before = { ...healed, traffic: { ...healed.traffic, atMs: 3000 } };
  const lines = drawPicture(healed, { size: { columns: 80, rows: 19 }, ascii: false, before });
  expect(lines.map(lineText).join('')).toContain('─ 9+ entries arrived ─');
});

test('under load a link has a rate, which ends soon after the last look', () => {
  const seen = seeTraffic(
    null,
    Array.from({ length: 20 }, (_, i) => ({ sentMs: 4000 + i, arrivedMs: 4001 + i, count: 10 })),
  );
  expect(draw(seen).join('')).toContain('─ 200 writes/s ─');
  expect(draw(seen, 3000).join('')).not.toContain('writes/s');
});

test('large messages that repeat a part of a log count each write once', () => {
  const passed = (
    [
      [1, 500],
      [458, 800],
      [3, 3],
    ] as const
  ).map(([first, last]) => ({
    sentMs: 4000,
    arrivedMs: 4001,
    count: last - first + 1,
    runs: [['1@n1', first, last] as const],
  }));
  expect(draw(seeTraffic(null, passed)).join('')).toContain('─ 800 writes/s ─');
});

test('a link does not count the entries that are newer than the boxes', () => {
  const many = { count: 20, runs: [['1@n1', 1, 20] as const] };
  const seen = seeTraffic(null, [{ ...many, sentMs: 4000, arrivedMs: 4001 }]);
  const before = { ...seen, traffic: { ...seen.traffic!, atMs: 3000 } };
  const lines = drawPicture(seen, { size: { columns: 80, rows: 19 }, ascii: false, before });
  expect(lines.map(lineText).join('')).toContain('─ 9 entries arrived ─');

  const cut = seeTraffic('isolate n3', [many]);
  const nodes = cut.snapshot.nodes.map((view) => (view.id === 'n3' ? { ...view, behind: 5 } : view));
  const lagging = { ...cut, snapshot: { ...cut.snapshot, nodes } };
  expect(draw(lagging).join('')).toMatch(/ 5 behind.* 5 entries held /);
});

test('the count on a link has both directions', () => {
  const passed = Array.from({ length: 20 }, (_, i) => ({
    sentMs: 4000,
    arrivedMs: 4001,
    ...(i < 5 && { from: 'n3', to: 'n1' }),
  }));
  expect(draw(seeTraffic(null, passed)).join('')).toContain('─ 20 writes/s ─');
});

test('a link that loses all writes says so without the name of a message class', () => {
  expect(draw(seeTraffic('link n1:n3 --loss 100% --class append', [])).join('')).toContain(
    ' copies are lost ',
  );
});

test('of two links that would cross, only the more important one is drawn', () => {
  const links = [
    [0, 2],
    [1, 3],
    [0, 3],
    [2, 3],
  ].map(([left, right], rank) => ({ left, right, rank }));
  expect(layLinks(links as never, 9).map(({ rank }) => rank)).toEqual([3, 0, 2]);
});
