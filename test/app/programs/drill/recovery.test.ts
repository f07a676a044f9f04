import { expect, test } from 'vitest';
import { judgeRecovery, type ProbeRun } from '../../../../src/app/programs/drill/recovery.ts';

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
