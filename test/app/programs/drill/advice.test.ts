import { expect, test } from 'vitest';
import { describeServerOutcome } from '../../../../src/app/programs/drill/outcome-text.ts';
import { drillScenarios } from '../../../../src/app/programs/drill/scenarios.ts';

type Facts = Parameters<typeof describeServerOutcome>[1];

const noEvidence: Facts = {
  scenario: drillScenarios.switchover,
  withinMs: 10_000,
  error: null,
  output: '',
  connections: { atOldLeader: 0 },
  hasStoppedConnecting: false,
  waiting: [],
  failed: 1,
  dropsPackets: true,
  isVerified: false,
  lostWrites: undefined,
  caveats: [],
};
const fails = { verdict: 'never-recovered', stillFails: true } as const;
const hangs = { verdict: 'hangs', hanging: 1, othersPass: false } as const;
const crashed = { verdict: 'crashed', how: 'exit 1' } as const;
const stale = { scenario: drillScenarios['stale-dns'], connections: { atOldLeader: 1 } };
const vanished = { ...stale, scenario: drillScenarios.vanish };
const query = (isAcknowledged: boolean, keepaliveMs: number | null = null) => ({
  forMs: 20_000,
  isLogin: false,
  loss: { isAcknowledged, keepaliveMs },
});

test.for([
  ['an error of another kind', fails, { ...stale, error: 'Could not find first log file name' }, /^$/],
  ['an error of curl', fails, { error: 'curl: (56) Connection reset by peer' }, /^$/],
  ['a broken connection', fails, { error: 'MySQL server has gone away' }, /^drop a broken/],
  ['no new connection', fails, { hasStoppedConnecting: true }, /^drop a broken/],
  ['a connection at the old leader', fails, stale, /read-only/],
  ['NOSCRIPT beside a dead connection', fails, { ...vanished, error: 'NOSCRIPT' }, /^load the script/],
  ['a dead connection without a query', fails, vanished, /while it only listens/],
  ['a crash at a query', crashed, { error: 'Error: Connection terminated' }, /^$/],
  ['a crash at an event', crashed, { output: "throw er; // Unhandled 'error' event" }, /'error' event/],
  ['a hang without a query', hangs, {}, /^$/],
  ['an acknowledged query', hangs, { waiting: [query(true)] }, /set TCP keepalive$/],
  ['slow keepalive', hangs, { waiting: [query(true, 7_200_000)] }, /set shorter TCP keepalive times$/],
  ['both moments', hangs, { waiting: [query(true), query(false)] }, /keepalive and tcp_user_timeout$/],
  [
    'an overdue query',
    fails,
    { error: 'Connection timed out', waiting: [query(false)] },
    /tcp_user_timeout$/,
  ],
  [
    'a login',
    hangs,
    { waiting: [{ ...query(true), isLogin: true }] },
    /^set a timeout that covers the login/,
  ],
] as const)('the advice for %s', ([, outcome, facts, fix]) => {
  expect(describeServerOutcome(outcome, { ...noEvidence, ...facts }).fix).toMatch(fix);
});

test('only queries that still time out one after the other suggest a longer --within', () => {
  const describeWait = (forMs: number) =>
    String(
      describeServerOutcome(fails, { ...noEvidence, ...vanished, waiting: [{ ...query(false), forMs }] })
        .notes,
    );
  expect(describeWait(1000)).toContain('longer --within');
  expect(describeWait(20_000)).not.toContain('longer --within');
});
