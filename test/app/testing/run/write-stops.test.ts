import { expect, test } from 'vitest';
import { findWriteStops } from '../../../../src/app/testing/run/write-stops.ts';
import { requireKind } from '../../../../src/engines/engines.ts';
import type { ClusterEvent } from '../../../../src/model/event.ts';
import type { ClusterSpec } from '../../../../src/model/spec.ts';

type Step = readonly [name: string, node: string | null, fields?: ClusterEvent['fields']];

/** The steps are a second apart, and the run ends at 10 s. */
function replay(options: object, steps: readonly Step[], address = 'close', engine = 'postgres') {
  const nodes = ['n1', 'n2'];
  const spec = {
    engine,
    mode: 'single-leader',
    nodes,
    shards: 1,
    options,
  } as unknown as ClusterSpec;
  const events = [...nodes.map((id): Step => ['started', id]), ...steps].map(
    ([name, node, fields = {}], i) => ({ seq: i + 1, tMs: 1000 * (i - 1), name, node, fields }),
  );
  return findWriteStops({ spec, events, snapshots: [], address }, requireKind(spec), {
    fromMs: 0,
    toMs: 10_000,
  });
}

const fault = (text: string): readonly Step[] => [
  [text.split(' ')[0]!, null, { id: 'f1', text }],
  ['healed', null, { ids: 'f1' }],
];
const failover: readonly Step[] = [
  ['killed', 'n1'],
  ['promoted', 'n2'],
];

test.each<[string, object, readonly Step[]]>([
  ['no leader 1000-2000', {}, failover],
  ['leader paused 1000-10000', {}, [['paused', 'n1']]],
  ['clients cut off 1000-2000', {}, fault('cut n1:client')],
  ['switchover 700-1000', {}, [['promoted', 'n2', { heldMs: 300 }]]],
  ['synchronous follower missing 1000-2000', { sync: '1' }, fault('isolate n2')],
  [
    'synchronous follower missing 1000-1200',
    { sync: '1', 'on-sync-lost': 'degrade', 'sync-timeout': '200ms' },
    fault('isolate n2'),
  ],
  ['synchronous follower missing 1000-2000', { sync: '1', ack: 'applied' }, fault('lag n2 --pause')],
  ['', { sync: '1' }, fault('lag n2 --pause')],
  ['', {}, fault('isolate n1')],
  [
    '',
    {},
    [
      ['reset', null],
      ['killed', 'n1'],
      ['started', 'n1'],
      ['started', 'n2'],
    ],
  ],
])('"%s" with %j after %j', (expected, options, steps) => {
  expect(
    replay(options, steps)
      .stops.map(({ why, fromMs, toMs }) => `${why} ${fromMs}-${toMs}`)
      .join(),
  ).toBe(expected);
});

test('--min-replicas misses a follower that is cut off, but not one whose lag is paused', () => {
  const listStops = (text: string) =>
    replay({ 'min-replicas': '1' }, fault(text).slice(0, 1), 'close', 'redis').stops;
  expect(listStops('isolate n2')).toMatchObject([{ why: 'too few followers' }]);
  expect(listStops('lag n2 --pause')).toEqual([]);
});

test('writes depend on a lag only if they need the late node to apply them', () => {
  expect(replay({ sync: '1', ack: 'applied' }, fault('lag n2 1m'))).toMatchObject({
    stops: [],
    lateWritesMs: 1000,
  });
  expect(replay({ sync: '1' }, fault('lag n2 1m')).lateWritesMs).toBe(0);
});

test('a stale address counts from the promotion until it moves, or until a reset or the end', () => {
  expect(replay({}, failover, 'stale:3s').staleAddressMs).toBe(3000);
  expect(replay({}, failover, 'stale:30s').staleAddressMs).toBe(8000);
  expect(replay({}, [...failover, ['reset', null]], 'stale').staleAddressMs).toBe(1000);
});
