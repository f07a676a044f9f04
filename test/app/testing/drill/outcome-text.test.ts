import { expect, test } from 'vitest';
import { upstreamWords } from '../../../../src/app/testing/drill/drilled-upstream.ts';
import { describeServerOutcome } from '../../../../src/app/testing/drill/outcome-text.ts';
import { drillScenarios } from '../../../../src/app/testing/drill/scenarios.ts';
import { fails, hangs, noEvidence, query, stale, vanished } from './evidence.ts';

const describeWith = (outcome: object, facts: object) =>
  describeServerOutcome(outcome, { ...noEvidence, ...facts });
const recovered = (afterMs: number, more = {}) => ({ verdict: 'recovered', afterMs, ...more });
const crash = { scenario: drillScenarios.crash };
const lost = (unknown: string | null) => ({ lostWrites: { count: 3, unknown, probes: 40 } });
const young = { ...query(false), forMs: 100 };
const unlost = { ...query(true), loss: null };

test.for<[string, object, object]>([
  ['recovered at once; no probe failed', recovered(49), { failed: 0 }],
  ['recovered 0.1s after the switchover; 1 probe failed', recovered(50), {}],
  [
    'recovered 1.2s after the database; 2 probes failed; --verify passed',
    recovered(1234),
    { ...crash, failed: 2, isVerified: true },
  ],
  ['recovered 1.2s after its return; 1 probe failed', recovered(1234), { ...crash, isSecondStore: true }],
  [
    'recovered 1.2s after the outage; 1 probe failed; 2 restarts',
    recovered(1234),
    { words: upstreamWords, restarts: 2 },
  ],
  [
    'recovered at once; 1 probe failed; no acknowledged write of a probe was lost',
    recovered(0),
    { lostWrites: { count: 0, unknown: null, probes: 0 } },
  ],
  ['never recovered: 1 dead connection stays open', fails, { ...stale, words: upstreamWords }],
  ['1 request still hangs after 10s', hangs, {}],
  ['2 requests still hang after 10s; later ones pass', { ...hangs, hanging: 2, othersPass: true }, {}],
  ['never recovered: probes still fail after 10s', fails, {}],
  ['never recovered: probes still wait after 10s', { ...fails, stillFails: false }, {}],
  [
    'never recovered: 1 connection stays at the old leader',
    fails,
    { ...stale, error: 'read-only transaction' },
  ],
  [
    'never recovered: 2 reading connections stay at the new leader',
    fails,
    { connections: { atOldLeader: 0, readersAtLeader: 2 } },
  ],
  ['never recovered: probes still fail after 10s', fails, { ...stale, error: 'NOSCRIPT' }],
])('the summary "%s"', ([summary, outcome, facts]) => {
  expect(describeWith(outcome, facts).summary).toBe(summary);
});

test.for<[string, object, object, string[]]>([
  ['a plain recovery', recovered(0), {}, []],
  [
    'an idle connection',
    recovered(0),
    stale,
    ['1 connection stays at the old leader, which the probe does not notice'],
  ],
  [
    'slow requests',
    recovered(0, { slowMs: 2000 }),
    { caveats: ['own'] },
    ['own', 'each request now takes at least 2.0s'],
  ],
  ['lost writes', recovered(0), lost(null), ['has not checked what the loss does to your data']],
  ['verified data', recovered(0), { ...lost('why'), isVerified: true }, []],
  [
    'a hang after lost writes',
    hangs,
    lost('why'),
    ['of at least 40 passed probes; replab cannot count them'],
  ],
  ['a crash', { verdict: 'crashed', how: 'it ended' }, {}, ['drill it with --restart']],
  ['a crash loop', fails, { restarts: 7 }, ['the server exited 7 times']],
  ['a hang at a short deadline', hangs, { withinMs: 15_000 }, ['try --within 60s']],
  ['failures in silence at a short deadline', fails, { ...vanished, withinMs: 15_000 }, ['try --within 60s']],
  ['errors at a short deadline', fails, { ...stale, withinMs: 15_000 }, []],
  ['a heartbeat', recovered(0), { heartbeats: 1 }, ['harmless for a heartbeat']],
  ['a connection that the summary names', fails, stale, []],
  [
    'a connection beside another cause',
    fails,
    { ...stale, error: 'NOSCRIPT', waiting: [young] },
    ['1 connection stays at the old leader'],
  ],
  [
    'a frozen node',
    hangs,
    { scenario: drillScenarios.freeze, waiting: [unlost] },
    ['the kernel of a frozen server still answers'],
  ],
  ['a frozen node without a query', hangs, { scenario: drillScenarios.freeze }, []],
  ['a hang without silence', hangs, { dropsPackets: false, waiting: [unlost] }, []],
  [
    'a system without packet loss',
    hangs,
    { ...vanished, dropsPackets: false },
    ['could not drop the packets here'],
  ],
  ['forwarded connections', hangs, { ...vanished, waiting: [unlost] }, ['could not drop the packets here']],
  ['packet loss without a query', hangs, vanished, []],
  [
    'packet loss',
    hangs,
    { ...vanished, waiting: [query(false), query(true), unlost, { ...query(true), isLogin: true }] },
    [
      'waiting connections: 1 in the login, 2 with a query acknowledged before the loss, 1 with data sent after the loss',
    ],
  ],
])('the notes on %s', ([, outcome, facts, phrases]) => {
  expect(describeWith(outcome, { withinMs: 60_000, ...facts }).notes).toEqual(
    phrases.map((phrase): unknown => expect.stringContaining(phrase)),
  );
});

test.for<[string, object, string[]]>([
  ['nothing without an error', {}, []],
  ['the error if no query waits', { error: 'timed out' }, ['timed out']],
  ['no error of another query', { error: 'timed out', waiting: [unlost] }, []],
  ['a read-only error in any case', { error: 'READONLY', waiting: [unlost] }, ['READONLY']],
])('a hang quotes %s', ([, facts, errors]) => {
  expect(describeWith(hangs, facts).errors).toEqual(errors);
});
