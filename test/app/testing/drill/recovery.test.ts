import { describe, expect, test } from 'vitest';
import { judgeRecovery, type ProbeRun } from '../../../../src/app/testing/drill/recovery.ts';

type Server = (atMs: number, placeInBurst: number, number: number) => readonly [exit: number, tookMs: number];

const [pass, fail, hang] = [
  [0, 10],
  [22, 10],
  [0, Infinity],
] as const;

/** Follows the steps of the rule in virtual time. The database is back at 0. */
function drill(server: Server, withinMs = 60_000) {
  const all: (ProbeRun & { toMs: number })[] = [];
  for (let nowMs = 0; nowMs < 2 * withinMs + 60_000;) {
    const seen = [];
    for (const one of all) seen.push(one.toMs <= nowMs ? one : { ...one, toMs: null, exit: null });
    const next = judgeRecovery(seen, { backMs: 0, nowMs, withinMs, patienceMs: 1500 });
    if (typeof next === 'object') return next;
    const burst = next === 'burst' ? all.length : null;
    let roundMs = 250;
    for (let place = 0; place < { wait: 0, single: 1, burst: 8 }[next]; place += 1) {
      const [exit, tookMs] = server(nowMs, place, all.length);
      all.push({ number: all.length, burst, fromMs: nowMs, toMs: nowMs + tookMs, exit });
      roundMs = Math.max(roundMs, Math.min(tookMs, 1500));
    }
    nowMs += roundMs;
  }
  throw new Error('the rule gave no verdict');
}

test.for<[string, Server, number]>([
  ['at once', () => pass, 10],
  [
    'just before the deadline, although its streak ends after it',
    (ms) => (ms < 59_500 ? fail : pass),
    59_510,
  ],
  ['only when its slow request has passed', (_, __, number) => (number === 3 ? [0, 30_000] : pass), 30_750],
  ['only after its slow request has failed', (ms) => (ms === 0 ? [22, 30_000] : pass), 30_010],
])('a server recovers %s', ([, server, afterMs]) => {
  expect(drill(server)).toEqual({ verdict: 'recovered', afterMs });
});

test.for<[string, Server]>([
  ['fails each fifth probe', (_, __, number) => (number % 5 === 0 ? fail : pass)],
  ['fails only in a burst', (_, place) => (place === 7 ? fail : pass)],
  ['runs into its timeout each time', () => [22, 10_000]],
  ['passes only after the deadline', (ms) => (ms < 60_000 ? fail : pass)],
])('a server that %s has never recovered', ([, server]) => {
  expect(drill(server)).toEqual({ verdict: 'never-recovered', stillFails: true });
});

test('one late probe after an early failure does not count as a failure at the deadline', () => {
  const server: Server = (ms) => (ms === 0 ? fail : ms === 250 ? [0, 4900] : pass);
  expect(drill(server, 5000)).toEqual({ verdict: 'never-recovered', stillFails: false });
});

test('a server whose requests have all become slow has recovered with the first of them', () => {
  expect(drill((_, place) => [0, 2000 * (place + 1)], 20_000)).toEqual({
    verdict: 'recovered',
    afterMs: 2000,
    slowMs: 2000,
  });
});

test('one open request is a hang, and the number of open probes has a limit', () => {
  expect(drill((ms) => (ms === 0 ? hang : pass))).toEqual({ verdict: 'hangs', hanging: 1, othersPass: true });
  expect(drill(() => hang, 600_000)).toEqual({ verdict: 'hangs', hanging: 64, othersPass: false });
});

describe('at the boundaries of the rule', () => {
  const probe = (
    fromMs: number,
    toMs: number | null,
    exit: number | null = 0,
    burst: number | null = null,
  ) => ({
    number: 0,
    burst,
    fromMs,
    toMs,
    exit: toMs === null ? null : exit,
  });
  const singles = (count: number, fromMs: number, tookMs = 10) =>
    Array.from({ length: count }, () => probe(fromMs, fromMs + tookMs));
  const bursts = (fromMs: number) => [1, 2].map((burst) => probe(fromMs, fromMs + 10, 0, burst));
  const streak = (fromMs: number) => [...singles(10, fromMs), ...bursts(fromMs)];
  const recovered = (afterMs: number, more = {}) => ({ verdict: 'recovered', afterMs, ...more });
  const never = (stillFails: boolean) => ({ verdict: 'never-recovered', stillFails });
  const hangs = (othersPass: boolean) => ({ verdict: 'hangs', hanging: 1, othersPass });

  // The database is back at 1 s, the deadline is at 11 s, and a probe is late after 1.5 s.
  test.for<[string, ProbeRun[], number, unknown]>([
    ['nine single probes are too few', [...singles(9, 1000), ...bursts(1000)], 2000, 'single'],
    ['an open probe is no pass', [...singles(9, 1000), probe(1900, null)], 2000, 'single'],
    ['one burst is too few', streak(1000).slice(0, -1), 2000, 'burst'],
    ['probes from before the return do not count', streak(999), 2000, 'single'],
    [
      'a probe from the moment of the return has not waited for it',
      [...streak(1000), probe(1000, 2000)],
      2000,
      recovered(10),
    ],
    ['a probe from before the return has', [...streak(1000), probe(999, 2000)], 2000, recovered(1000)],
    [
      'a pass at the moment of the last failure counts',
      [probe(1000, 2000, 1), probe(1500, 2000), ...streak(3000)],
      4000,
      recovered(1000),
    ],
    [
      'a probe that takes just the patience is not late',
      [...streak(1000), probe(2000, 3500)],
      4000,
      recovered(10),
    ],
    ['half of the patience is not slow', [...singles(10, 1000, 750), ...bursts(2000)], 4000, recovered(750)],
    [
      'more than that is',
      [...singles(10, 1000, 751), ...bursts(2000)],
      4000,
      recovered(751, { slowMs: 751 }),
    ],
    ['the deadline itself is in time', [probe(1000, 1010, 1)], 11_000, 'single'],
    ['a recovery at the deadline is in time', streak(10_990), 12_000, recovered(10_000)],
    [
      'a young probe after the deadline may still pass',
      [...streak(1000), probe(10_900, null)],
      12_000,
      'wait',
    ],
    ['a hang without a later pass', [probe(1000, 1010), probe(1000, null)], 12_000, hangs(false)],
    [
      'a hang whose later pass is followed by a failure',
      [probe(2000, null), probe(3000, 3010), probe(4000, 4010, 1)],
      12_000,
      hangs(false),
    ],
    ['a quick failure is no timeout', [probe(1000, 2500, 1), probe(10_000, null)], 12_000, hangs(false)],
    [
      'a probe may take the timeout of the others and the patience',
      [probe(1000, 5000, 1), probe(6500, null)],
      12_000,
      never(true),
    ],
    ['a failure until the return is not one at the deadline', [probe(900, 1000, 1)], 12_000, never(false)],
    [
      'nor is one with a pass at the deadline',
      [probe(1000, 2000, 1), probe(10_990, 11_000), probe(2000, 11_500)],
      12_000,
      never(false),
    ],
  ])('%s', ([, probes, nowMs, expected]) => {
    expect(judgeRecovery(probes, { backMs: 1000, nowMs, withinMs: 10_000, patienceMs: 1500 })).toEqual(
      expected,
    );
  });
});
