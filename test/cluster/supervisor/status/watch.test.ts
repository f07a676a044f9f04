import { syncBuiltinESMExports } from 'node:module';
import timers from 'node:timers/promises';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { SingleLeaderNode } from '../../../../src/modes/single-leader/client/view.ts';
import type { LinkView, Snapshot } from '../../../../src/model/snapshot.ts';
import { attach } from '../../../../src/cluster/state/attach.ts';
import { takeDownCluster } from '../../../../src/cluster/state/take-down.ts';
import { buildSnapshot, type NodeObservation } from '../../../../src/snapshot/build-snapshot.ts';
import { gistOf, watchCluster } from '../../../../src/cluster/supervisor/status/watch.ts';
import { epochOf, statusOf } from '../../../replication/single-leader/statuses.ts';
import { tempDir, until } from '../../../support/until.ts';
import { launch } from '../live.ts';
import { observations, observed } from '../observed.ts';
import { specOf } from '../specs.ts';
import { createWorld } from './world.ts';

describe('what is news', () => {
  const link: LinkView = {
    from: 'n1',
    to: 'n2',
    state: 'ok',
    latencyMs: 0,
    delayMs: 0,
    roundTripMs: 0,
    faults: [],
    held: { forward: 0, back: 0 },
    connections: 1,
    bytes: 100,
    frames: 1,
  };
  const log = [[epochOf(1, 'n1'), 9]] as const;
  const [leader, follower] = [statusOf(log, { role: 'leader' }), statusOf(log)];
  const seen = (n3: NodeObservation): Snapshot =>
    buildSnapshot(observations([observed('n1', leader), observed('n2', follower), n3], { links: [link] }));
  const before = seen(observed('n3', follower));
  const withN3 = (over: Partial<SingleLeaderNode>): Snapshot => ({
    ...before,
    nodes: before.nodes.map((node) => (node.id === 'n3' ? { ...node, ...over } : node)),
  });

  test.for([
    ['time', { ...before, seq: 8, tMs: 9000 }],
    ['heartbeats', { ...before, links: [{ ...link, bytes: 900, frames: 9 }] }],
    ['the delay of a link without a fault', { ...before, links: [{ ...link, roundTripMs: 9 }] }],
    ['memory, and the age of an answer', withN3({ memory: 1, seenMs: 90 })],
  ] as const)('not %s', ([, after]) => {
    expect(gistOf(after)).toBe(gistOf(before));
  });

  test.for([
    ['an event', { ...before, events: 13 }],
    ['what a link holds', { ...before, links: [{ ...link, held: { forward: 9, back: 0 } }] }],
    ['the state of a link', { ...before, links: [{ ...link, state: 'reset' as const }] }],
    ['a fault on a link', { ...before, links: [{ ...link, faults: ['f1'] }] }],
    ['a node that is down', seen(observed('n3', null, { state: 'killed', pid: null }))],
    ['lag', withN3({ lag: { entries: 1, bytes: 9, receivedMs: 5, appliedMs: 5, forked: false } })],
    ['another second of silence', withN3({ busyMs: 1001 })],
    ['the phase', { ...before, phase: 'stopping' as const }],
    ['a field that is added later', { ...before, later: 1 }],
  ] as const)('%s', ([, after]) => {
    expect(gistOf(after)).not.toBe(gistOf(before));
  });

  test('the result of a comparison, but not its age', () => {
    const gistWith = (result: 'same' | 'diverged', ageMs: number): string => {
      const shards = [{ ...before.health.shards[0]!, compared: { n3: { result, at: 9, ageMs } } }];
      return gistOf({ ...before, health: { ...before.health, shards } });
    };
    expect(gistWith('same', 9000)).toBe(gistWith('same', 0));
    expect(gistWith('diverged', 0)).not.toBe(gistWith('same', 0));
  });

  test('not another second for which a node is paused', () => {
    const [early, late] = [1001, 2001].map((busyMs) => gistOf(withN3({ state: 'paused', busyMs })));
    expect(late).toBe(early);
  });
});

/** Watches a cluster in memory. The pause between two looks takes no time. */
function watching() {
  const pause = vi.spyOn(timers, 'setTimeout').mockResolvedValue(undefined);
  syncBuiltinESMExports();
  const { world, state, wake } = createWorld();
  const client = { isLagging: false, events: [] as number[], connection: new AbortController() };
  const over = watchCluster(world, 50, {
    item: ({ events }) => void client.events.push(events),
    lagging: () => client.isLagging,
    signal: client.connection.signal,
  });
  const end = () => {
    client.connection.abort();
    pause.mockRestore();
    syncBuiltinESMExports();
  };
  onTestFinished(end);
  /** Ends a round in which the newest event has this number, and lets the watch act on it. */
  const roundWith = async (event: number): Promise<void> => {
    state.event = event;
    wake();
    await timers.setImmediate();
  };
  return { state, client, over, roundWith };
}

describe('a watch', () => {
  test('probes only for its first snapshot, and sends another one only after a change', async () => {
    const { state, client, over, roundWith } = watching();
    await timers.setImmediate();
    for (const event of [0, 1, 1]) await roundWith(event);
    expect([client.events, state.rounds, state.recorded.length]).toEqual([[0, 1], 1, 4]);
    client.connection.abort();
    await over;
    expect([state.listeners.size, state.recorded.length]).toEqual([0, 4]);
  });

  test('sends nothing to a client that lags, and then the newest snapshot', async () => {
    const { client, roundWith } = watching();
    await timers.setImmediate();
    client.isLagging = true;
    await roundWith(1);
    client.isLagging = false;
    await roundWith(2);
    expect(client.events).toEqual([0, 2]);
  });

  test('sends nothing to a client that has left during the probe', async () => {
    const { client, over } = watching();
    client.connection.abort();
    await over;
    expect(client.events).toEqual([]);
  });

  test.for([
    ['ready', 'rejected'],
    ['stopping', 'fulfilled'],
  ] as const)('that loses the proxy of a cluster which is %s is %s', async ([phase, status]) => {
    const { state, over } = watching();
    state.phase = phase;
    state.hasProxy = false;
    expect(await Promise.allSettled([over])).toMatchObject([{ status }]);
  });
});

describe('watch', () => {
  test('a snapshot now, one when something changes, none when nothing does; ends with the cluster', async () => {
    const root = tempDir();
    const { client } = await launch(root, specOf('c1', 2));
    const seen: Snapshot[] = [];
    const over = client.request('watch', { everyMs: 50 }, { onItem: (one) => void seen.push(one) });
    await until('the first', () => seen.length > 0);
    const rounds = async (count: number): Promise<void> => {
      const from = (await client.request('snapshot', { fresh: false })).seq;
      await until(`${count} rounds`, async () => {
        return (await client.request('snapshot', { fresh: false })).seq >= from + count;
      });
    };
    // The changes after `up` come to an end. Then there is no news.
    await until('rest', async () => {
      const before = seen.length;
      await rounds(4);
      return seen.length === before;
    });
    await client.request('node', { action: 'pause', nodes: ['n2'] });
    await until('the change', () => seen.at(-1)?.nodes[1]?.state === 'paused', { show: () => seen.at(-1) });
    await takeDownCluster(root, 'c1', { keep: false });
    await over;
    expect(seen.map(({ seq }) => seq)).toEqual(seen.map(({ seq }) => seq).toSorted((a, b) => a - b));
  });

  test('who stops watching is forgotten', async () => {
    const root = tempDir();
    const { client } = await launch(root, specOf('c1', 1));
    const other = await attach(root, 'c1');
    const watched = other.client.request('watch', { everyMs: -1 });
    other.client.close();
    await expect(watched).rejects.toMatchObject({ code: 'supervisor-gone' });
    expect((await client.request('snapshot', { fresh: true })).phase).toBe('ready');
  });
});
