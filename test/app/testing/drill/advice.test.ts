import { expect, test } from 'vitest';
import { upstreamWords } from '../../../../src/app/testing/drill/drilled-upstream.ts';
import { describeServerOutcome } from '../../../../src/app/testing/drill/outcome-text.ts';
import { fails, hangs, noEvidence, query, stale, vanished } from './evidence.ts';

const crashed = { verdict: 'crashed', how: 'exit 1' } as const;
const young = { ...query(false), forMs: 10_000 };
const login = { ...query(true), isLogin: true };

test.for([
  ['an error of another kind', fails, { ...stale, error: 'Could not find first log file name' }, /^$/],
  ['an error of curl', fails, { error: 'curl: (56) Connection reset by peer' }, /^$/],
  ['a broken connection', fails, { error: 'MySQL server has gone away' }, /^drop a broken/],
  ['a closed channel of AMQP', fails, { error: 'IllegalOperationError: Channel closed' }, /^drop a broken/],
  [
    'a killed worker',
    fails,
    { ...vanished, error: 'SIGKILL! Perhaps out of memory?' },
    /because its query hung$/,
  ],
  ['a hang under --upstream', hangs, { words: upstreamWords, waiting: [query(true)] }, /or use a heartbeat/],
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
  ['a login', hangs, { waiting: [login] }, /^set a timeout that covers the login/],
  [
    'a query and a login',
    hangs,
    { waiting: [query(true), login] },
    /keepalive; set a timeout that covers the login/,
  ],
  [
    'a frozen node',
    hangs,
    { waiting: [{ ...query(true), loss: null }] },
    /^give each query .* closes its connection$/,
  ],
  ['a hang with a young query', hangs, { waiting: [young] }, /, or set tcp_user_timeout$/],
  ['a failure with a young query', fails, { ...vanished, waiting: [young] }, /^$/],
  [
    'a read-only error',
    hangs,
    { error: 'READONLY', waiting: [query(true)] },
    /^close a connection that gets a read-only/,
  ],
  ['a hang beside a connection at the old leader', hangs, stale, /^$/],
  ['a hang beside a dead connection', hangs, vanished, /while it only listens/],
  [
    'a broken connection beside a dead one',
    fails,
    { ...vanished, error: 'ECONNRESET' },
    /while it only listens/,
  ],
  [
    'no new connection beside a dead one',
    fails,
    { ...vanished, hasStoppedConnecting: true },
    /while it only listens/,
  ],
  [
    'an error of curl beside a dead connection',
    fails,
    { ...vanished, error: 'curl: (22) 500' },
    /while it only listens/,
  ],
  ['LOADING', { verdict: 'request-failed' }, { error: 'LOADING Redis is loading' }, /^retry a command/],
  ['a crash at NOSCRIPT', crashed, { error: 'NOSCRIPT' }, /^load the script/],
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
  expect(describeWait(10_000)).toContain('longer --within');
  expect(describeWait(20_000)).not.toContain('longer --within');
});
