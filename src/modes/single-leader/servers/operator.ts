import { within } from '../../../cluster/os/poll.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { beginClientFact } from '../../../cluster/state/unseen-clients.ts';
import type { LeaderControl } from '../../../cluster/servers/leader-control.ts';
import { keepConfiguration } from '../../../cluster/supervisor/configuration.ts';
import type { ClusterOperator, OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import {
  changeServerLeader,
  type ChangedLeader,
  type ChangeWorld,
  type LeaderChange,
} from './change-leader.ts';
import { LeaderLossDetector, type LeaderLoss } from './detector.ts';
import { epochOfServer, pollServers, snapshotOfRound, type RoundSnapshot } from './round-snapshot.ts';
import { createServerMembers } from './members.ts';
import { Reconciler } from './reconcile.ts';
import { skipAtFollower } from './skip-transaction.ts';
import { planServerStart, readLeaderRecord, recordLeader } from './chosen-leader.ts';
import { SerialQueue } from '../../../lib/serial-queue.ts';
import { messageOf } from '../../../lib/text.ts';
import type { EventName } from '../../../replication/events/event.ts';
import { DropLedger } from './drop-ledger.ts';
import { askSentinels } from './ask-sentinels.ts';
import { refuseLeaderDisk, refuseOtherHistory, renewTerm } from './restore-disk.ts';

/** After a promotion, the command waits this long for the other nodes to follow. */
const followMs = 15_000;
/** After these events the supervisor may have to act, and should not wait for the next regular round. */
const urgentEvents: readonly EventName[] = ['killed', 'exited', 'stopped', 'healed', 'expired', 'resumed'];

/** Operates the servers of a real engine with one leader, as Patroni or Orchestrator would. */
export function createServerOperator(dependencies: OperatorDependencies): ClusterOperator {
  const keeper = new LeaderKeeper(dependencies);
  const configuration = keepConfiguration(dependencies);
  const promote: ClusterOperator['promote'] = (what) => keeper.change(what);
  return {
    async setUp(kept) {
      await configuration.setUp(kept);
      if (kept || dependencies.record.now.attached !== undefined) return [];
      const { dir, now } = dependencies.record;
      beginClientFact(dir, 'writes-are-recorded');
      // A reset keeps the password.
      if (now.phase !== 'ready') beginClientFact(dir, 'password-is-secret');
      const snapshot = await awaitFirstLeader(dependencies);
      if (snapshot.leader === null) return [];
      recordLeader(dependencies, snapshot.leader.id, snapshot.leader.control.elect !== undefined);
      return [{ shard: 0, node: snapshot.leader.id, epoch: epochOfServer(snapshot, snapshot.leader) }];
    },
    chooseSavedDisk: (node, saved) => (node === dependencies.nodes[0]!.id ? saved[0]! : null),
    planStart: (node, control) => planServerStart(dependencies, node, control as LeaderControl),
    refuseOtherDisk(node, name) {
      refuseLeaderDisk(dependencies, node);
      refuseOtherHistory(dependencies, node, name);
    },
    afterRestore: () => renewTerm(dependencies, promote),
    promote,
    askSentinels: () => askSentinels(dependencies),
    settleDrops: (rejoining) => keeper.drops.settle(rejoining),
    skip: (node) => skipAtFollower(dependencies, node),
    members: createServerMembers(dependencies, promote),
    async set(settings, expected) {
      const result = await configuration.set(settings, expected);
      await dependencies.sampler.fresh();
      return result;
    },
  };
}

/** Any server can win the first election. Scripts and labs expect that the first node leads, as in every new cluster. */
async function awaitFirstLeader(dependencies: OperatorDependencies): Promise<RoundSnapshot> {
  const snapshot = await pollServers(dependencies, 60_000, ({ leader }) => leader !== null);
  const first = dependencies.nodes[0]!.id;
  if (snapshot.leader?.control.handsOver !== true || snapshot.leader.id === first) return snapshot;
  // If the handover fails, the cluster works with the leader that it has.
  const hasBegun = await snapshot.leader.control.elect!(first).then(
    () => true,
    () => false,
  );
  return await pollServers(
    dependencies,
    10_000,
    ({ leader }) => leader !== null && (!hasBegun || leader.id === first),
  );
}

/** Runs the changes of the leader one after the other. Between them, it acts on each round of probes. */
class LeaderKeeper {
  readonly drops: DropLedger;
  readonly #world: ChangeWorld;
  readonly #reconciler: Reconciler;
  readonly #detector: LeaderLossDetector;
  readonly #changes = new SerialQueue();
  #waiting = 0;
  /** The last leader that was seen. */
  #seen: {
    readonly incarnation: string;
    readonly id: NodeId;
    readonly epoch: string;
    readonly atMs: number;
  } | null = null;

  constructor(dependencies: OperatorDependencies) {
    this.#world = { ...dependencies, detached: new Set(), handedOver: new Set() };
    this.drops = new DropLedger(dependencies);
    this.#reconciler = new Reconciler(this.#world);
    this.#detector = new LeaderLossDetector(dependencies);
    const { sampler, events, record } = dependencies;
    const isServing = (): boolean =>
      record.now.servedLife === record.now.life && record.now.phase !== 'stopping';
    sampler.onRound((round) => {
      if (isServing() && record.lost() === null) this.#act(snapshotOfRound(dependencies, round));
    });
    events.subscribe(({ name }) => {
      if (name === 'reset') this.#detector.forget();
      if (urgentEvents.includes(name) && isServing()) void sampler.fresh();
    });
  }

  change(change: LeaderChange, onPromoted?: (changed: ChangedLeader) => void): Promise<ChangedLeader> {
    this.#waiting += 1;
    const carryOut = async (): Promise<ChangedLeader> => {
      try {
        // An order that still runs could point the new leader at the old one.
        await within(this.#reconciler.settle(), followMs);
        const changed = await changeServerLeader(this.#world, change);
        onPromoted?.(changed);
        await this.#awaitFollowers(changed.node);
        return changed;
      } finally {
        this.#waiting -= 1;
        this.#detector.forget();
      }
    };
    return this.#changes.run(() => this.#world.faults.pacer.withoutLag(carryOut));
  }

  /** Waits only for nodes that can follow: not for those that are cut off, stay out, or lead without fencing. */
  async #awaitFollowers(leader: NodeId): Promise<void> {
    const world = this.#world;
    await pollServers(world, followMs, (snapshot) => {
      if (snapshot.leader?.id !== leader) return true;
      if (snapshot.leader.control.elect === undefined) this.#reconciler.reconcile(snapshot);
      return world.nodes.every(({ id }) => {
        if (this.#reconciler.isBusyWith(id)) return false;
        const status = snapshot.servers.find((one) => one.id === id)?.status;
        if (id === leader || status === undefined || !world.faults.linksPass(id, leader)) return true;
        return status.source !== leader || status.hearsSource || status.stopped !== null;
      });
    });
  }

  #act(snapshot: RoundSnapshot): void {
    const isElecting = snapshot.servers.some(({ control }) => control.elect !== undefined);
    if (isElecting) this.#noteElection(snapshot);
    else if (snapshot.leader?.id === readLeaderRecord(this.#world).node) this.#remember(snapshot);
    this.drops.note(snapshot);
    if (isElecting || this.#waiting > 0) return;
    this.#reconciler.reconcile(snapshot);
    const detection = this.#world.record.now.phase === 'ready' ? this.#detector.detect(snapshot) : null;
    if (detection !== null) void this.#failOver(detection, snapshot);
  }

  #remember(snapshot: RoundSnapshot): void {
    const leader = snapshot.leader!;
    this.#seen = {
      incarnation: this.#world.record.now.life,
      id: leader.id,
      epoch: epochOfServer(snapshot, leader),
      atMs: performance.now(),
    };
  }

  /** The servers do not say when they noticed the loss, so only the time without a leader is known. */
  #noteElection(snapshot: RoundSnapshot): void {
    const { leader, options } = snapshot;
    const { events, record } = this.#world;
    const before = this.#seen?.incarnation === record.now.life ? this.#seen : null;
    if (leader === null) return;
    const epoch = epochOfServer(snapshot, leader);
    const isOlder = before !== null && Number.parseInt(epoch) < Number.parseInt(before.epoch);
    // An old leader that answers while the new one misses a probe has not been elected again. But a master that restarts
    // during an election gets the newest epoch without a vote, and later follows the winner.
    if (isOlder && snapshot.servers.find(({ id }) => id === before.id)?.status.source !== leader.id) return;
    this.#remember(snapshot);
    if (before?.epoch === epoch) return;
    try {
      recordLeader(this.#world, leader.id, true);
    } catch (error) {
      console.error(error);
    }
    if (before === null || isOlder) return;
    events.append(leader.id, 'promoted', { epoch });
    if (this.#waiting > 0) return;
    const ms = Math.round(performance.now() - before.atMs);
    events.append(leader.id, 'failover-chosen', {
      epoch,
      from: before.epoch,
      by: options['failover'] ?? 'outside',
      votes: null,
      ms,
    });
  }

  async #failOver({ among, ms }: LeaderLoss, snapshot: RoundSnapshot): Promise<void> {
    const { events } = this.#world;
    const { node: old } = readLeaderRecord(this.#world);
    const from = this.#seen?.id === old ? this.#seen.epoch : (snapshot.lineage.at(-1)?.epoch.text ?? '0@-');
    const by = snapshot.options['failover']!;
    let sinceMs = performance.now();
    const lap = (): number => {
      const beganMs = sinceMs;
      sinceMs = performance.now();
      return Math.round(sinceMs - beganMs);
    };
    try {
      const change = { way: 'failover', node: null, force: false, among } as const;
      const { node, epoch } = await this.change(change, (chosen) => {
        events.append(chosen.node, 'failover-detected', { leader: old, ms });
        const votes = by === 'quorum' ? among.length : null;
        const fields = {
          epoch: chosen.epoch,
          from,
          by,
          votes,
          ms: lap(),
        };
        events.append(chosen.node, 'failover-chosen', fields);
      });
      const followers = among.filter((id) => id !== node).join();
      events.append(node, 'failover-reconfigured', { epoch, followers, ms: lap() });
    } catch (error) {
      if (this.#world.record.now.phase === 'ready')
        events.append(null, 'promote-failed', { why: messageOf(error) });
    }
  }
}
