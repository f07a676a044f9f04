import { connectivityUnder, type Connectivity } from '../../../faults/connectivity.ts';
import type { ActiveFault } from '../../../faults/fault.ts';
import { decodeFault } from '../../../faults/faults.ts';
import { isFaultStart, listEndedFaults, type ClusterEvent } from '../../../model/event.ts';
import {
  endsProcess,
  isDown,
  isRestartingReset,
  replayEvent,
  type NodeStates,
} from '../../../model/node-states.ts';
import { clientEndpoint } from '../../../model/link-endpoint.ts';
import { regionNames, regionOf } from '../../../model/regions.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterSpec } from '../../../model/spec.ts';
import type { WriteObstacle } from '../../../replication/status/mode-page.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';
import { compareNodes, type NodeId } from '../../../replication/node-id.ts';
import type { NodeState, ShownReplica } from '../../../replication/status/observer.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { findLag } from '../../../faults/lag.ts';
import { delaysConfirmations, findObstacleAt } from '../../../snapshot/write-obstacle.ts';

/** The state of one shard at a moment of the past. Events give the exact times, and snapshots the roles that have no event. */
export class ReplayedCluster {
  /** The processes of the members. */
  states: ReadonlyMap<NodeId, NodeState> = new Map();
  #nodes: NodeStates = new Map();
  readonly #spec: ClusterSpec;
  readonly #descriptor: ModeDescriptor;
  readonly #shard: number;
  #options: ModeOptions;
  #faults: readonly ActiveFault[] = [];
  #links: Connectivity | null = null;
  /** The newest leader. Null: the first node, as with new data. */
  #leader: NodeId | null = null;
  #leads = true;
  #isHandingOver = false;
  #isJustPromoted = false;
  /** From a `reset` to the next fault, answers show only the steps of that reset. */
  #isRenewed = false;
  readonly #lagging: ClusterKind['lagging'];
  /** An answer from before this time says nothing about the leader. */
  #changedMs = 0;
  #replica: ShownReplica = {};

  constructor(spec: ClusterSpec, { descriptor, lagging }: ClusterKind, shard: number) {
    this.#lagging = lagging;
    [this.#spec, this.#descriptor, this.#shard, this.#options] = [spec, descriptor, shard, spec.options];
  }

  /** A `reset` has yet to start some node. */
  get isStarting(): boolean {
    return [...this.states.values()].some((state) => state === 'starting');
  }

  get #members(): readonly NodeId[] {
    return [...this.states.keys()].toSorted(compareNodes);
  }

  get #leaderId(): NodeId {
    return this.#leader ?? this.#members[0]!;
  }

  takeEvent(event: ClusterEvent): void {
    const { name, fields } = event;
    const before = this.#nodes;
    this.#takeFault(event);
    this.#nodes = replayEvent(before, event);
    if (this.#nodes !== before) this.states = listProcesses(this.#nodes);
    if (name === 'set') this.#options = { ...this.#options, ...(fields as ModeOptions) };
    if (name === 'reset') this.#options = this.#spec.options;
    if (isRestartingReset(event))
      [this.#leader, this.#leads, this.#replica, this.#isRenewed] = [null, true, {}, true];
    if (!this.isStarting && isDisturbance(event)) [this.#isRenewed, this.#changedMs] = [false, event.tMs];
    if ((fields.shard ?? this.#shard) === this.#shard) this.#followLeader(event, before);
  }

  #followLeader({ name, node, fields, tMs }: ClusterEvent, before: NodeStates): void {
    if (node === null) return;
    if (name.startsWith('promote'))
      this.#isHandingOver = name === 'promote' && fields.handover !== false && this.listLeaders().length > 0;
    const role = this.#nodes.get(node)?.roles.get(this.#shard);
    const isNewRole = role !== undefined && role !== before.get(node)?.roles.get(this.#shard);
    if (isNewRole && role.leads) this.#leader = node;
    if (node !== this.#leaderId || !(isNewRole || name === 'started')) return;
    [this.#changedMs, this.#replica, this.#isJustPromoted] = [tMs, {}, role?.leads === true];
    // After a restart, the old role counts until a snapshot shows another.
    this.#leads = role?.leads ?? this.#leads;
  }

  #takeFault(event: ClusterEvent): void {
    const ended = listEndedFaults(event);
    this.#faults = this.#faults.filter(({ id }) => event.name !== 'up' && !ended.includes(id));
    this.#links = null;
    if (!isFaultStart(event)) return;
    const params = decodeFault(event.fields.text, this.#members, regionNames(this.#spec.regions));
    if (typeof params !== 'string')
      this.#faults = [...this.#faults, { id: event.fields.id, since: 0, params }];
  }

  takeSnapshot({ nodes, tMs }: Snapshot): void {
    const view = nodes.find(({ id }) => id === this.#leaderId);
    const replica = view?.replicas[this.#shard];
    if (replica?.role == null || this.#isRenewed || tMs - view!.seenMs! <= this.#changedMs + 1) return;
    const leads = this.#descriptor.fields.page.isLeading?.({ ...replica }) ?? true;
    // The answer to a probe from before a promotion can arrive after it.
    if (this.#isJustPromoted && !leads) return;
    [this.#replica, this.#leads, this.#isJustPromoted] = [{ ...replica }, leads, false];
  }

  /** The running nodes that take writes. The cluster address leads to the first. */
  listLeaders(): readonly NodeId[] {
    const running = this.#members.filter((id) => this.states.get(id) === 'running');
    return this.#descriptor.fields.page.hasOneLead === true
      ? running.filter((id) => this.#leads && id === this.#leaderId)
      : running;
  }

  /** Null: a client beside the nodes can get a write acknowledged through the cluster address. */
  findObstacle(): WriteObstacle | null {
    const [leader] = this.listLeaders();
    if (leader !== undefined) return this.#findObstacleAt(leader);
    if (this.#descriptor.fields.page.hasOneLead !== true) return { why: 'no node running' };
    if (this.states.get(this.#leaderId) === 'paused') return { why: 'leader paused' };
    return { why: this.#isHandingOver ? 'switchover' : 'no leader' };
  }

  /** Writes succeed, but only with the confirmation of a node that lags. */
  waitsForLag(): boolean {
    const [leader] = this.listLeaders();
    return (
      leader !== undefined && this.findObstacle() === null && this.#findObstacleAt(leader, true) !== null
    );
  }

  /** `withoutLate`: as if no node that lags ever confirmed a write. */
  #findObstacleAt(node: NodeId, withoutLate = false): WriteObstacle | null {
    const isHeld = delaysConfirmations(this.#lagging(this.#options).by, this.#options);
    const obstacle = findObstacleAt(node, {
      page: this.#descriptor.fields.page,
      states: this.states,
      faults: this.#faults,
      links: (this.#links ??= connectivityUnder(this.#members, this.#faults, this.#spec.engine)),
      clients: [clientEndpoint],
      writesAnywhere: false,
      options: this.#options,
      regionOf: (id) => regionOf(this.#spec.regions, id),
      replicas: { [node]: this.#replica },
      measureLag: (id) => {
        const lag = isHeld ? findLag(this.#faults, id, true) : null;
        if (lag === null) return 0;
        return withoutLate ? Infinity : (lag.params.delayMs ?? Infinity);
      },
    });
    // replab cannot tell whether a user's program asks for confirmations.
    return obstacle?.isOptIn === true || obstacle?.isUncertain === true ? null : obstacle;
  }
}

function listProcesses(nodes: NodeStates): ReadonlyMap<NodeId, NodeState> {
  const members = [...nodes].filter(([, { start, process }]) => start !== null && process !== 'removed');
  return new Map(
    members.map(([id, one]): [NodeId, NodeState] => {
      if (one.isResetting) return [id, 'starting'];
      return [id, isDown(one) ? 'killed' : one.process === 'paused' ? 'paused' : 'running'];
    }),
  );
}

function isDisturbance(event: ClusterEvent): boolean {
  return event.name === 'paused' || endsProcess(event) || isFaultStart(event);
}
