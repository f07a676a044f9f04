import { expect, test } from 'vitest';
import { InvariantError } from '../../src/lib/assert.ts';
import { zeroPosition } from '../../src/replication/log/position.ts';
import type { Effect, Input, Replica } from '../../src/replication/protocol.ts';
import { TurnHost } from '../../src/replication/turn.ts';
import { createMemoryStore } from '../../src/verify/sim/memory-store.ts';

const clock = { now: 0, wall: 0 };
const request = (id: number): Input => ({ type: 'request', id, request: { op: { kind: 'size' } }, ...clock });
const timer: Input = { type: 'timer', name: 'tick', ...clock };
const retry = 'retry-recovery';
const command: Input = { type: 'operator', id: 9, command: { kind: 'skip' }, ...clock };
const answer = (id: number): Effect => ({
  type: 'reply',
  id,
  outcome: { type: 'ok', at: zeroPosition, copies: 1, result: { kind: 'written' } },
});
const setTimer = (name: string, at: number | null): Effect => ({ type: 'timer', name, at });

function fail(): never {
  throw new Error('disk error');
}

/** A host whose replica does for each type of input what `steps` says at that time. */
function createHost(steps: Partial<Record<Input['type'], (input: Input) => readonly Effect[]>> = {}) {
  const store = createMemoryStore(1);
  const replica: Replica = {
    step: (input) => steps[input.type]?.(input) ?? [],
    status: () => ({ keys: 0, suspects: [], stopped: null, pending: 0 }),
  };
  const append = (): readonly Effect[] => {
    store.log.append({ epoch: { number: 1, disk: 1 }, wall: 0, body: { kind: 'rows', changes: [] } });
    return [];
  };
  const host = new TurnHost({ store, create: () => replica, accepted: { operations: ['size'], parts: [] } });
  return { host, store, steps, append };
}

/** The replies, as `1 unknown recovered`. */
function listReplies(effects: readonly Effect[]): readonly string[] {
  return effects.flatMap((one) =>
    one.type === 'reply' ? [one.id, ...Object.values(one.outcome).slice(0, 3).map(String)].join(' ') : [],
  );
}

test('a replica gets `appended` only after a turn that has appended, also at its start', () => {
  const { host, steps, append } = createHost({ appended: () => [answer(1)] });
  steps.start = steps.request = append;
  expect([host.start(clock), host.turn([timer], clock), host.turn([request(1)], clock)]).toEqual([
    [answer(1)],
    [],
    [answer(1)],
  ]);
  expect(() => host.start(clock)).toThrow('a host starts once');
});

test('a request that the mode does not accept never reaches the replica', () => {
  const { host } = createHost({ request: fail, appended: fail });
  host.start(clock);
  const effects = host.turn(
    [{ type: 'request', id: 1, request: { op: { kind: 'hints' } }, ...clock }],
    clock,
  );
  expect(listReplies(effects)).toEqual(['1 refused unsupported this mode has no operation `hints`']);
});

test.for([
  ['step', 'refused turn-failed disk error', 0],
  ['commit', 'unknown turn-failed', 1],
  ['appended', 'unknown turn-failed', 1],
] as const)(
  'if a turn fails in %s, its requests end as "%s", and older open ones as unknown',
  ([phase, outcome, entries]) => {
    const { host, store, steps, append } = createHost({ timer: () => [answer(1)] });
    host.start(clock);
    host.turn([request(1), request(2), timer], clock);
    steps.request = append;
    steps.timer = phase === 'step' ? fail : () => [];
    if (phase === 'commit') store.failNextCommit('unknown');
    if (phase === 'appended') steps.appended = fail;
    expect(listReplies(host.turn([request(3), command, timer], clock))).toEqual([
      '2 unknown recovered',
      `3 ${outcome}`,
      `9 ${outcome}`,
    ]);
    expect(store.log.last().index).toBe(entries);
  },
);

test('a recovery clears the timers that the old replica has left set', () => {
  const sent: Effect = { type: 'send', to: 'n2', lane: 'ctl', message: { class: 'hello' } };
  const { host } = createHost({
    request: () => [setTimer('kept', 5), setTimer('ended', 5), setTimer('ended', null), sent],
    timer: fail,
  });
  host.start(clock);
  host.turn([request(1)], clock);
  expect(host.turn([timer], clock).filter(({ type }) => type === 'timer')).toEqual([setTimer('kept', null)]);
});

test('while recovery fails, requests are refused, and each turn tries again', () => {
  const { host, steps } = createHost({ start: fail, request: () => [answer(2)] });
  host.start(clock);
  expect(listReplies(host.turn([request(1), timer, command], clock))).toEqual([
    '1 refused turn-failed disk error',
    '9 refused turn-failed disk error',
  ]);
  expect([host.replica, host.failure]).toEqual([null, 'disk error']);
  steps.start = () => [setTimer('tick', 0)];
  expect(host.turn([request(2)], clock)).toEqual([setTimer(retry, null), setTimer('tick', 0), answer(2)]);
  expect(host.failure).toBeNull();
});

test('without any input, a failed recovery is repeated each second, and causes no further event', () => {
  const { host, steps } = createHost({ timer: fail });
  const fireRetry = (now: number): readonly Effect[] =>
    host.turn([{ type: 'timer', name: retry, now, wall: 0 }], { now, wall: 0 });
  host.start(clock);
  steps.start = fail;
  expect(host.turn([timer], clock)).toEqual([
    { type: 'trace', event: { name: 'recovered', fields: { reason: 'disk error' } } },
    setTimer(retry, 1000),
  ]);
  expect(fireRetry(1000)).toEqual([setTimer(retry, null), setTimer(retry, 2000)]);

  // The new replica would fail if it got the timer of the host.
  steps.start = () => [setTimer('tick', 2100)];
  expect(fireRetry(2000)).toEqual([setTimer(retry, null), setTimer('tick', 2100)]);
  expect(host.failure).toBeNull();
});

test.for(['start', 'timer'])('a broken invariant at %s is not recovered from', (type) => {
  const { host } = createHost({
    [type]: () => {
      throw new InvariantError('a bug');
    },
  });
  expect(() => [host.start(clock), host.turn([timer], clock)]).toThrow('a bug');
});
