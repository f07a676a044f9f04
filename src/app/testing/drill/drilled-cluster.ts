import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { Condition } from '../../../cluster/client/condition.ts';
import { KeyValueClient } from '../../../cluster/client/key-value.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import { requestEvents } from '../../../cluster/control/client.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { NodeAction } from '../../../cluster/control/message.ts';
import type { Engine } from '../../../cluster/servers/kind.ts';
import { parseDuration } from '../../../lib/duration.ts';
import { messageOf } from '../../../lib/text.ts';
import type { AddressConnections } from '../../../model/address.ts';
import type { FailoverDrop } from '../../../model/dropped-rows.ts';
import type { GateRule, GateView } from '../../../model/query-gate.ts';
import type { LinkView, Snapshot } from '../../../model/snapshot.ts';
import type { TraceStep } from '../../../model/trace.ts';
import { conditionIn } from '../../../modes/conditions.ts';
import { awaitSentinels } from '../../../modes/single-leader/client/sentinels.ts';
import { withLeaders } from '../../../modes/single-leader/client/view.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { measureTraffic } from '../stores/unreached-store.ts';
import type { AddressPlan, DatabaseUse, DatabaseWords, DrilledDatabase } from './drilled-database.ts';
import { probeFixes } from './probe-advice.ts';
import { ScenarioStop } from './verdicts.ts';
import { waitForSilentNodes } from '../../../cluster/client/await-answers.ts';

/** Sentinels need more than 10 s to turn an old leader into a follower. */
const settleMs = 60_000;

export const clusterFix =
  'choose --nodes, --sync and --failover so that the cluster takes writes without one node';

export const clusterWords: DatabaseWords = {
  outage: 'the leader was down',
  oldConnections: { noun: 'connection', where: 'at the old leader' },
  tablesFix: 'the database has tables only after --init or --setup',
  falsePassFix: probeFixes.write,
  hangFixes: [],
};

/** The dropped writes, by whether the settings of the cluster say that they were acknowledged. `unknown`: why there may be more. */
export type DropCounts = Readonly<Record<FailoverDrop['acknowledged'], number>> &
  Pick<FailoverDrop, 'unknown'>;

interface ClusterPlan {
  readonly addresses: AddressPlan;
  readonly canDropPackets: boolean;
  /** The server of an earlier scenario has used the nodes. */
  readonly isWarm: boolean;
  readonly findDrops: (cluster: ClusterConnection, afterEvent: number) => Promise<readonly FailoverDrop[]>;
}

/** Breaks the real nodes of one of replab's clusters, through its supervisor. */
export class DrilledCluster implements DrilledDatabase {
  readonly words = clusterWords;
  readonly allowsHungHeartbeats = false;
  readonly leader: NodeId;
  readonly followers: readonly NodeId[];
  readonly elects: boolean;
  readonly isAsynchronous: boolean;
  /** After this time, a synchronous leader may go on without its followers. 0 if it waits for ever. */
  readonly syncTimeoutMs: number;
  readonly dropsPackets: boolean;
  readonly engine: Engine;
  onStep: (text: string) => void = () => {};
  readonly #cluster: ClusterConnection;
  readonly #before: Snapshot;
  readonly #findDrops: ClusterPlan['findDrops'];

  private constructor(cluster: ClusterConnection, before: Snapshot, plan: ClusterPlan) {
    this.#cluster = cluster;
    this.#before = before;
    this.engine = cluster.kind.engine;
    this.#findDrops = plan.findDrops;
    this.leader = listWriters(before)[0]!;
    this.followers = cluster.spec.nodes.filter((id) => id !== this.leader);
    this.elects = before.options['failover'] !== 'manual';
    this.isAsynchronous = before.options['sync'] === 'none';
    const mayDegrade = (before.options['on-sync-lost'] ?? 'block') !== 'block';
    this.syncTimeoutMs = mayDegrade ? parseDuration(before.options['sync-timeout']!)! : 0;
    this.dropsPackets = plan.canDropPackets && plan.addresses.includes('blackhole');
  }

  /**
   * Brings back the nodes that an earlier scenario has left down, and restarts the other followers. The next leader must
   * not profit from what an earlier server has left in its memory, such as a cached script.
   */
  static async prepare(cluster: ClusterConnection, plan: ClusterPlan): Promise<DrilledCluster> {
    const away = await repair(cluster);
    let before = await awaitSettled(cluster);
    // One at a time, so that the leader keeps its quorum.
    for (const id of plan.isWarm ? cluster.spec.nodes : []) {
      if (away.includes(id) || listWriters(before).includes(id)) continue;
      await cluster.request('node', { action: 'restart', nodes: [id] });
      before = await awaitSettled(cluster);
    }
    const [leader, replicas] = plan.addresses.map((value) =>
      value === 'blackhole' && !plan.canDropPackets ? 'silent' : value,
    );
    await cluster.request('address', { behaviour: leader! });
    await cluster.request('address', { behaviour: replicas!, of: 'replicas' });
    return new DrilledCluster(cluster, before, plan);
  }

  async settle(): Promise<void> {
    await awaitSettled(this.#cluster);
  }

  async order(action: NodeAction, nodes: readonly NodeId[]): Promise<void> {
    this.onStep(`${action} ${nodes.join(' ')}`);
    await this.#cluster.request('node', { action, nodes });
  }

  async replaceLeader(): Promise<void> {
    if (!this.elects) {
      this.onStep('failover');
      await this.#cluster.request('promote', { way: 'failover', node: null, force: false });
    }
    const { kind } = this.#cluster;
    await awaitCondition(this.#cluster, conditionIn(kind, 'leader').create(this.followers, kind));
    await awaitSentinels(this.#cluster, this.#before);
  }

  /** Promotes the follower that has most connections of the program, unless Sentinels choose. */
  async switchOver(): Promise<void> {
    const snapshot = await this.#cluster.recentSnapshot();
    const [busiest] = listClientLinks(snapshot, this.followers).toSorted(
      (a, b) => b.connections - a.connections,
    );
    this.onStep('switchover');
    await this.#cluster.request('promote', {
      way: 'switchover',
      node: hasSentinels(snapshot) ? null : busiest!.to,
      force: false,
    });
    await awaitSentinels(this.#cluster, snapshot);
  }

  /** Brings back the leader from before the fault, and lets it lead again. Returns false if it still leads, or cannot lead. */
  async restoreLeader(): Promise<boolean> {
    if (hasSentinels(this.#before)) return false;
    try {
      await repair(this.#cluster);
      if (listWriters(await awaitSettled(this.#cluster)).includes(this.leader)) return false;
      await this.#cluster.request('promote', { way: 'switchover', node: this.leader, force: false });
      return listWriters(await awaitSettled(this.#cluster)).includes(this.leader);
    } catch (error) {
      if (error instanceof ReplabError || error instanceof ScenarioStop) return false;
      throw error;
    }
  }

  async requireReadOnly(node: NodeId): Promise<void> {
    if ((await this.write(settleMs, node)) !== null)
      throw new ScenarioStop('does-not-apply', 'an old leader passes writes on to the new one');
  }

  async isOldLeaderVisited(): Promise<boolean> {
    const { atOldLeader, sentToOldLeader } = await this.countConnections();
    return atOldLeader > 0 || sentToOldLeader > this.#before.addressConnections!.sentToOldLeader;
  }

  /** Whether the old leader is a running follower, and has more traffic with clients during `work` than all other nodes together. */
  async isOldLeaderBusiest(work: () => Promise<void>): Promise<boolean> {
    const first = await takeSnapshot(this.#cluster);
    const isRunning = first.nodes.some(({ id, state }) => id === this.leader && state === 'running');
    // The links of a node also carry the messages of its Sentinel.
    if (!isRunning || listWriters(first).includes(this.leader) || hasSentinels(first)) return false;

    await work();
    const last = await takeSnapshot(this.#cluster);
    const measure = (nodes: readonly NodeId[]): number =>
      sumClientBytes(last, nodes) - sumClientBytes(first, nodes);
    return measure([this.leader]) > measure(this.followers);
  }

  async moveAddress(): Promise<void> {
    this.onStep('the address moves');
    await this.#cluster.request('address', { behaviour: 'stale:0s' });
  }

  async cutClients<T>(
    way: 'hold' | 'reset',
    work: (hasHit: () => Promise<boolean>) => Promise<T>,
    to: readonly NodeId[] = this.#cluster.spec.nodes,
  ): Promise<T> {
    const cluster = this.#cluster;
    const fault = {
      kind: 'cut',
      from: ['client'],
      to,
      ...(way === 'reset' && { reset: true as const }),
    } as const;
    const { id } = await cluster.request('fault', { fault });
    try {
      return await work(async () =>
        (await cluster.recentSnapshot()).faults.some(
          (one) => one.id === id && one.hit.bytes + one.hit.connections > 0,
        ),
      );
    } finally {
      await cluster.request('heal', { ids: [id] });
    }
  }

  async cutReplication<T>(work: () => Promise<T>): Promise<T> {
    const { id } = await this.#cluster.request('fault', { fault: { kind: 'isolate', node: this.leader } });
    // This starts the probes, whose writes must not reach a follower.
    this.onStep(`isolate ${this.leader}`);
    try {
      return await work();
    } finally {
      await this.#cluster.request('heal', { ids: [id] });
    }
  }

  async hasSameLeader(): Promise<boolean> {
    const { leaders } = withLeaders(await takeSnapshot(this.#cluster), 'drill');
    return leaders.every(({ id }) => id === this.leader);
  }

  /** The result counts the writes that failovers have dropped since this call. */
  async watchDrops(): Promise<() => Promise<DropCounts>> {
    const events = await requestEvents(this.#cluster);
    const earlier = await this.#findDrops(
      this.#cluster,
      events.findLast(({ name }) => name === 'reset')?.seq ?? 0,
    );
    // A drop without an old leader stands for all failovers since the reset, so the next one includes it.
    const included = earlier.filter(({ from }) => from === null);

    return async () => {
      const drops = await this.#findDrops(this.#cluster, events.at(-1)!.seq);
      const countNew = (acknowledged: FailoverDrop['acknowledged']): number =>
        sumDrops(drops, acknowledged) - sumDrops(included, acknowledged);
      const unknown = drops.find((drop) => drop.unknown !== null)?.unknown ?? null;
      return { yes: countNew('yes'), perhaps: countNew('perhaps'), no: countNew('no'), unknown };
    };
  }

  /** Only for an engine with `loadReloader`. */
  async whileLoading(work: () => Promise<void>): Promise<void> {
    const { engine, access } = this.#cluster.kind;
    const [leader, ...followers] = [this.leader, ...this.followers].map((node) => {
      const address = this.#before.nodes.find(({ id }) => id === node)!.address.direct!;
      return access.findEndpoint!(this.#cluster, { node, address });
    });
    const whileLoading = await engine.loadReloader!();
    await whileLoading(leader!, followers, work).catch((error: unknown) => {
      if (error instanceof ReplabError || error instanceof TypeError) throw error;
      throw new ScenarioStop(
        'not-decided',
        `the nodes did not answer LOADING as planned: ${messageOf(error)}`,
      );
    });
  }

  async setGate(rule: GateRule): Promise<void> {
    await this.#cluster.request('gate', { rule });
  }

  viewGate(): Promise<GateView> {
    return this.#cluster.request('gate-view', {});
  }

  /** Tries a write of replab itself. Returns the node that has taken it, if any. */
  async write(withinMs: number, at: NodeId | null = null): Promise<NodeId | null> {
    const client = new KeyValueClient(this.#cluster);
    try {
      const { node } = await client.write(
        { kind: 'put', key: 'replab:drill', value: String(Date.now()) },
        { at, withinMs: withinMs + (this.#cluster.spec.lagMs ?? 0) },
      );
      return node;
    } catch (error) {
      if (error instanceof ReplabError) return null;
      throw error;
    } finally {
      client.close();
    }
  }

  /** Null without a leader. */
  async readPosition(): Promise<{ readonly epoch: string; readonly index: number } | null> {
    const freshSnapshot = (): Promise<Snapshot> => takeSnapshot(this.#cluster);
    const snapshot = withLeaders(await waitForSilentNodes({ ...this.#cluster, freshSnapshot }), 'drill');
    const leader = snapshot.nodes.find(({ id }) => id === listWriters(snapshot)[0]);
    return leader?.received && leader.epoch
      ? { epoch: leader.epoch.text, index: leader.received.index }
      : null;
  }

  /** After replab's own first write, only `connections` still describes the program. */
  async readUse(): Promise<DatabaseUse> {
    const now = await this.#cluster.recentSnapshot();
    const sumBytes = (snapshot: Snapshot): number => sumClientBytes(snapshot, this.followers);
    const hasGrown = (name: keyof AddressConnections): boolean =>
      now.addressConnections![name]! > this.#before.addressConnections![name]!;
    // A client of several hosts also greets each follower that comes before the leader in its list.
    const leadsFirst = this.leader === this.#cluster.spec.nodes[0];
    return {
      address: hasGrown('opened'),
      followers: hasGrown('openedToReplicas') || (leadsFirst && sumBytes(now) > sumBytes(this.#before)),
      nodes: hasGrown('openedToNodes'),
      connections: Math.max(
        ...listClientLinks(now, this.#cluster.spec.nodes).map(({ connections }) => connections),
      ),
    };
  }

  async hasConnected(): Promise<boolean> {
    const { nodes } = this.#cluster.spec;
    return measureTraffic(await this.#cluster.recentSnapshot(), nodes) > measureTraffic(this.#before, nodes);
  }

  async listLiveNodes(): Promise<readonly NodeId[]> {
    const { nodes } = await this.#cluster.recentSnapshot();
    return nodes.filter(({ state }) => state === 'running').map(({ id }) => id);
  }

  /** Lists what clients send and commit while `work` runs. */
  async trace(work: () => Promise<void>): Promise<readonly TraceStep[]> {
    const cluster = this.#cluster;
    const follow = async (): Promise<readonly TraceStep[]> => {
      const { steps, end } = await cluster.request('trace-next', {});
      return end === undefined ? [...steps, ...(await follow())] : steps;
    };
    await cluster.request('trace', { isOn: true });
    const run = async (): Promise<void> => {
      try {
        await work();
      } finally {
        await cluster.request('trace', { isOn: false });
      }
    };
    const [steps] = await Promise.all([follow(), run()]);
    return steps;
  }

  async countConnections(): Promise<AddressConnections> {
    return (await this.#cluster.recentSnapshot()).addressConnections!;
  }
}

/** Ends the faults of a scenario, and starts the nodes that it has left down or paused. Returns these nodes. */
async function repair(cluster: ClusterConnection): Promise<readonly NodeId[]> {
  const { nodes, options } = await cluster.recentSnapshot();
  const away = nodes.filter(({ state }) => state !== 'running').map(({ id }) => id);
  await cluster.request('gate', { rule: null });
  await cluster.request('address', { behaviour: 'close' });
  // With these settings, an old leader follows only with an empty disk.
  const wipe = ['keep', 'refuse'].includes(options['rejoin'] ?? '') || options['fencing'] === 'off';
  if (away.length > 0) {
    await cluster.request('node', { action: 'kill', nodes: away, wipe });
    await cluster.request('node', { action: 'start', nodes: away });
  }
  return away;
}

/** Sentinels choose the next leader themselves. */
function hasSentinels({ nodes }: Snapshot): boolean {
  return nodes[0]!.address.sentinel !== undefined;
}

function sumDrops(drops: readonly FailoverDrop[], acknowledged: FailoverDrop['acknowledged']): number {
  return drops.reduce((sum, drop) => sum + (drop.acknowledged === acknowledged ? drop.count : 0), 0);
}

function listWriters({ health }: Snapshot): readonly NodeId[] {
  return health.shards[0]!.writers;
}

function listClientLinks({ links }: Snapshot, nodes: readonly NodeId[]): readonly LinkView[] {
  return links.filter(({ from, to }) => from === 'client' && nodes.includes(to));
}

function sumClientBytes(snapshot: Snapshot, nodes: readonly NodeId[]): number {
  return listClientLinks(snapshot, nodes).reduce((sum, { bytes }) => sum + bytes, 0);
}

function takeSnapshot(cluster: ClusterConnection): Promise<Snapshot> {
  return cluster.request('snapshot', { fresh: true, skipsDigests: true });
}

function awaitSettled(cluster: ClusterConnection): Promise<Snapshot> {
  const { kind, spec } = cluster;
  const caughtUp = conditionIn(kind, 'caught-up').create(spec.nodes, kind);
  const hasOneLeader: Condition = (snapshot) =>
    withLeaders(snapshot, 'drill').leaders.length === 1 && listWriters(snapshot).length === 1
      ? null
      : { node: null, text: snapshot.health.summary };
  return awaitCondition(cluster, (snapshot) => hasOneLeader(snapshot) ?? caughtUp(snapshot));
}

async function awaitCondition(cluster: ClusterConnection, condition: Condition): Promise<Snapshot> {
  const { snapshot, missing } = await waitFor(
    () => takeSnapshot(cluster),
    condition,
    settleMs + (cluster.spec.lagMs ?? 0),
  );
  if (missing !== null)
    throw new ScenarioStop('not-decided', `the database itself did not recover: ${missing.text}`, {
      fix: clusterFix,
    });
  return snapshot;
}
