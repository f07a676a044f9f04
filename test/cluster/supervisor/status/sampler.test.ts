import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { ManagedNode } from '../../../../src/cluster/supervisor/nodes/node.ts';
import { Sampler } from '../../../../src/cluster/supervisor/status/sampler.ts';
import type { Observer, ProbeAnswer } from '../../../../src/replication/status/observer.ts';
import { singleLeader } from '../../../../src/replication/single-leader/mode.ts';
import { NodeHits } from '../../../../src/cluster/supervisor/nodes/node-hits.ts';

test('a requested round replaces the regular one, and a watcher hears of it', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const observer = { note() {}, isMoving: () => false } as unknown as Observer;
  const sampler = new Sampler({ nodes: [], hits: new NodeHits(), shards: 1, mode: singleLeader, observer });
  const began = performance.now();
  const roundsAtMs: number[] = [];
  const watched: number[] = [];
  sampler.onRound(() => roundsAtMs.push(performance.now() - began));
  const unwatch = sampler.watch(() => watched.push(sampler.latest.seq));

  await sampler.fresh();
  sampler.start();
  await vi.advanceTimersByTimeAsync(350);
  await sampler.fresh();
  await vi.advanceTimersByTimeAsync(250);
  unwatch();
  await vi.advanceTimersByTimeAsync(2100);
  // Only a regular round can show that nothing changes.
  await sampler.fresh();
  await vi.advanceTimersByTimeAsync(1300);
  sampler.stop();

  expect(roundsAtMs).toEqual([0, 200, 350, 550, 750, 1750, 2700, 2900, 3900]);
  expect(watched).toEqual([2, 3, 4]);
});

test.for([
  { what: 'waits for a node that misses two probes', misses: 2, rounds: 3, answers: true },
  { what: 'gives up after 3 s', rounds: 6 },
  { what: 'counts earlier silence', silentMs: 3000, rounds: 1 },
  { what: 'counts a silence of exactly 3 s as too long', silentMs: 2500, rounds: 1 },
  { what: 'does not wait for a paused node', state: 'paused', rounds: 1 },
  { what: 'waits only for the given nodes', isAwaited: false, rounds: 1 },
])('freshFrom $what', async (row) => {
  const { misses = Infinity, state = 'running', silentMs, isAwaited = true, rounds, answers = false } = row;
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const silentSince = silentMs === undefined ? null : performance.now() - silentMs;
  const probe = (deadlineMs: number) => {
    if (sampler.latest.seq >= misses) return { replicas: [] };
    vi.advanceTimersByTime(deadlineMs);
    return null;
  };
  const process = { identity: null, probe, silentSince: () => silentSince };
  const nodes = [{ id: 'n1', state, process } as unknown as ManagedNode];
  const observer = { note() {} } as unknown as Observer;
  const mode = { ...singleLeader, chooseReference: () => null };
  const sampler = new Sampler({ nodes, hits: new NodeHits(), shards: 1, mode, observer });

  const { seq, reports } = await sampler.freshFrom(isAwaited ? nodes : []);
  expect([seq, reports.has('n1')]).toEqual([rounds, answers]);
});

/** Three nodes, whose replicas report whether they lead and the number of the probe. Each probe takes 1 ms. */
function sampling(leaders: (string | null)[]) {
  vi.useFakeTimers();
  const probed: string[] = [];
  const noted: (readonly ProbeAnswer[])[] = [];
  const nodes = ['n1', 'n2', 'n3'].map((id) => {
    const probe = () => {
      vi.advanceTimersByTime(1);
      const atProbe = probed.push(id);
      return { hits: {}, replicas: leaders.map((leader) => ({ leads: leader === id, atProbe })) };
    };
    const process = {
      identity: null as object | null,
      probe,
      holdDigests: vi.fn<(isHeld: boolean) => void>(),
    };
    return { id, state: 'running', process };
  });
  const observer = {
    note: (answers: readonly ProbeAnswer[]) => noted.push(answers),
    forget() {},
    isMoving: () => true,
  };
  const chooseReference = (answers: readonly { id: string; status: { leads: boolean } }[]) =>
    answers.find(({ status }) => status.leads)?.id ?? null;
  const hits = { note: vi.fn<() => void>() };
  const options = { nodes, hits, observer, shards: leaders.length, mode: { chooseReference } };
  const sampler = new Sampler(options as unknown as ConstructorParameters<typeof Sampler>[0]);
  onTestFinished(() => void vi.useRealTimers());
  /** The nodes that a new round probes, in their order. */
  const round = async (): Promise<string> => {
    probed.length = 0;
    await sampler.fresh();
    return probed.join(' ');
  };
  return { sampler, nodes, noted, hits, round };
}

describe('a round', () => {
  test('asks the reference first, and the others again after a new reference', async () => {
    const leaders: (string | null)[] = ['n2'];
    const { round } = sampling(leaders);
    expect(await round()).toBe('n1 n2 n3 n1 n3');
    expect(await round()).toBe('n2 n1 n3');
    leaders[0] = 'n3';
    expect(await round()).toBe('n2 n1 n3 n1 n2');
    leaders[0] = null;
    expect(await round()).toBe('n3 n1 n2');
  });

  test('keeps for each shard the status of its reference from before those of the others', async () => {
    const { round, noted } = sampling(['n1', 'n2']);
    await round();
    const beganMs = performance.now();
    expect(await round()).toBe('n1 n2 n1 n2 n3');
    expect(noted[1]).toMatchObject([
      { id: 'n1', replicas: [{ atProbe: 1 }, { atProbe: 3 }], atMs: [beganMs + 2, beganMs + 5] },
      { id: 'n2', replicas: [{ atProbe: 4 }, { atProbe: 2 }], atMs: [beganMs + 5, beganMs + 2] },
      { id: 'n3', replicas: [{ atProbe: 5 }, { atProbe: 5 }] },
    ]);
  });

  test('asks neither a paused node nor one without a process', async () => {
    const { sampler, nodes, round } = sampling(['n1']);
    nodes[1]!.state = 'paused';
    Object.assign(nodes[2]!, { process: null });
    expect(await round()).toBe('n1');
    expect([...sampler.latest.reports.keys()]).toEqual(['n1']);
  });

  test('passes on the hits of each process that has an identity', async () => {
    const { nodes, hits, round } = sampling([null]);
    nodes[1]!.process.identity = { pid: 7 };
    await round();
    expect(hits.note.mock.calls).toEqual([[{ pid: 7 }, {}]]);
  });

  test('serves no call that came after its beginning: such calls share the next one', async () => {
    const { sampler, noted } = sampling([null]);
    const rounds = await Promise.all([sampler.fresh(), sampler.fresh(), sampler.fresh()]);
    expect([rounds.map(({ seq }) => seq), noted.length]).toEqual([[1, 2, 2], 2]);
  });

  test('that a reset interrupts does not reach the observer', async () => {
    const { sampler, nodes, noted } = sampling([null]);
    nodes[0]!.process.holdDigests.mockImplementation(() => sampler.forget());
    await sampler.fresh();
    expect(noted).toEqual([]);
  });
});

test('digests are held while there is any reason, also at each probe', async () => {
  const { sampler, nodes } = sampling([null]);
  sampler.holdDigests(1);
  await sampler.withoutDigests(() => sampler.fresh());
  sampler.holdDigests(-1);
  await sampler.fresh();
  expect(nodes[0]!.process.holdDigests.mock.calls.flat()).toEqual([true, true, true, true, false, false]);
});

test.for(['between two rounds', 'during a round'])(
  'rounds come every 200 ms while replicas move, until a stop %s',
  async (when) => {
    const { sampler, noted } = sampling([null]);
    sampler.onRound(({ seq }) => {
      if (seq === 3 && when === 'during a round') sampler.stop();
    });
    sampler.start();
    await vi.advanceTimersByTimeAsync(500);
    if (when === 'between two rounds') sampler.stop();
    await vi.advanceTimersByTimeAsync(2000);
    expect(noted).toHaveLength(3);
  },
);
