/**
 * A simulated cluster: real replicas on simulated nodes, with the network between them and the faults in force. Its
 * methods match the commands of replab. For example, `start('n1')`, `fault({ kind: 'isolate', node: 'n1' })` and
 * `run(1000)` start a node, cut it off and let virtual time pass until 1000 ms. `watchers` see every event.
 *
 * The seed decides everything random. Each part forks its own random stream by name (`network`, `chaos`, `node n2`), so
 * that one part does not shift what another draws.
 */
import { latencyMs } from '../../model/regions.ts';
import { createRng, type Rng } from '../../lib/rng.ts';
import type { ActiveFault, FaultParams, Flow } from '../../faults/fault.ts';
import { addFault, conditionsOf, formatFault, judgeFlow, type Judgement } from '../../faults/faults.ts';
import { receiverOf, senderOf } from '../../faults/flow.ts';
import { distanceShape } from '../../faults/shape.ts';
import type { DiskId, NodeId } from '../../replication/node-id.ts';
import { simulatedLogKindOf, type SimulatedLogKind } from './memory-data.ts';
import type { RunnableMode } from '../../replication/mode.ts';
import type { OperatorCommand, ReplicaStatus } from '../../replication/protocol.ts';
import type { Outcome, RequestId } from '../../replication/requests/request.ts';
import { Network } from './network.ts';
import type { CommitFailure, MemoryStore } from './memory-store.ts';
import { calendarStart } from './machine.ts';
import { SimNode } from './node.ts';
import { Scheduler } from './scheduler.ts';
import type { Watcher } from './watcher.ts';
import type { Configuration } from '../../replication/layout.ts';
import type { WorldOptions } from './world-options.ts';

/** The parts of a world that tests can replace. */
export interface WorldParts<S extends ReplicaStatus = ReplicaStatus> {
  readonly mode: RunnableMode<S>;
  disk(disk: DiskId, logKind: SimulatedLogKind): MemoryStore;
}

const unaffected: Judgement = { state: 'pass', by: [], shape: [] };

type ReplyTo = (outcome: Outcome | null) => void;

export class World<S extends ReplicaStatus = ReplicaStatus> {
  readonly options: WorldOptions;
  readonly clock = new Scheduler();
  readonly rng: Rng;
  readonly network: Network;
  /** The nodes that have not been removed. */
  readonly nodes: Map<NodeId, SimNode<S>>;
  readonly watchers: Watcher<S>[] = [];
  /** For modes whose host keeps the settings and the layout. */
  configuration: Configuration | null = null;
  readonly #parts: WorldParts<S>;
  /** By `node#request`. */
  readonly #awaitedReplies = new Map<string, ReplyTo>();
  readonly #removed = new Map<NodeId, SimNode<S>>();
  #members: readonly NodeId[];
  #faults: readonly ActiveFault[] = [];
  #faultCount = 0;
  #requests = 0;

  constructor(options: WorldOptions, parts: WorldParts<S>) {
    this.options = options;
    this.#parts = parts;
    this.#members = options.nodes;
    this.rng = createRng(options.seed);
    this.network = new Network(
      options.network,
      {
        bootOf: (node) => this.node(node).boot,
        runs: ({ node, disk, boot }) => this.node(node).disk === disk && this.node(node).boot === boot,
        judge: (flow) => this.judge(flow),
        arrive: (to, from, message, lane) => {
          const { node, disk, boot } = from;
          this.node(to).arrive({ type: 'message', from: node, disk, boot, message }, lane);
        },
        tell: (status, from, to, message) =>
          this.#notify((watcher) => watcher.told?.(status, from, to, message)),
      },
      this.clock,
      this.rng.fork('network'),
    );
    this.nodes = new Map(options.nodes.map((id) => [id, this.#makeNode(id)]));
  }

  get faults(): readonly ActiveFault[] {
    return this.#faults;
  }

  get ids(): readonly NodeId[] {
    return [...this.nodes.keys()];
  }

  node(id: NodeId): SimNode<S> {
    const node = this.nodes.get(id) ?? this.#removed.get(id);
    if (node === undefined) throw new RangeError(`the world has no node ${id}`);
    return node;
  }

  /** What the faults in force, and the distance between regions, do to the traffic from one endpoint to another. */
  judge(flow: Flow): Judgement {
    const regions = this.options.regions ?? undefined;
    if (regions === undefined) return this.#faults.length === 0 ? unaffected : judgeFlow(this.#faults, flow);
    const base = distanceShape(latencyMs(regions, senderOf(flow), receiverOf(flow)));
    return judgeFlow(this.#faults, flow, base);
  }

  /** Tells every replica which nodes the cluster should have. */
  wantMembers(nodes: readonly NodeId[]): void {
    this.note(`the nodes are to be ${nodes.join(', ')}`);
    this.#members = nodes;
    this.#tellAll({ kind: 'members', nodes });
  }

  configure(configuration: Configuration): void {
    this.configuration = configuration;
    this.#tellAll({ kind: 'configure', ...configuration });
  }

  /** Starts one more node, with a new name and an empty disk. */
  add(): void {
    const node = this.#makeNode(`n${this.nodes.size + this.#removed.size + 1}`);
    this.nodes.set(node.id, node);
    this.#notify((watcher) => watcher.added?.(node));
    this.wantMembers([...this.#members, node.id]);
    this.start(node.id);
  }

  remove(id: NodeId): void {
    const node = this.node(id);
    if (node.state !== 'down') this.kill(id);
    this.note(`remove ${id}`);
    this.nodes.delete(id);
    this.#removed.set(id, node);
    this.#notify((watcher) => watcher.removed?.(node));
  }

  /** False: the node was removed, or its disk is full, so that the new boot cannot be counted. */
  start(id: NodeId): boolean {
    const node = this.nodes.get(id);
    if (node === undefined) return false;
    if (node.conditions.diskFull) {
      this.note(`start ${id}, which cannot: its disk is full`);
      return false;
    }
    this.note(`start ${id}`);
    node.start();
    this.#notify((watcher) => watcher.started?.(node));
    return true;
  }

  /**
   * Ends the machine of a node. Returns the number of commits that the disk lost because of that. `keep`: only the
   * process ends, and the frames that it sent still arrive (`kill --process`).
   */
  kill(id: NodeId, keep = false): number {
    this.note(keep ? `kill --process ${id}` : `kill ${id}`);
    this.node(id).kill();
    this.network.down(id, keep);
    for (const [key, replyTo] of [...this.#awaitedReplies]) {
      if (!key.startsWith(`${id}#`)) continue;
      this.#awaitedReplies.delete(key);
      replyTo(null);
    }
    this.#notify((watcher) => watcher.downed?.(this.node(id)));

    const commits = keep ? 0 : this.node(id).loseUnsynced();
    if (commits === 0) return 0;
    this.note(`${id} has lost ${commits} commits that were not fsynced`);
    this.#notify((watcher) => watcher.wiped?.(this.node(id)));
    return commits;
  }

  wipe(id: NodeId): void {
    this.note(`wipe ${id}`);
    this.node(id).wipe();
    this.#notify((watcher) => watcher.wiped?.(this.node(id)));
  }

  save(id: NodeId): void {
    this.note(`disk ${id} save`);
    this.node(id).save();
  }

  restore(id: NodeId): void {
    this.note(`disk ${id} restore`);
    this.node(id).restore();
    this.#notify((watcher) => watcher.wiped?.(this.node(id)));
  }

  pause(id: NodeId): void {
    this.note(`pause ${id}`);
    this.node(id).pause();
  }

  resume(id: NodeId): void {
    this.note(`resume ${id}`);
    this.node(id).resume();
  }

  failNextCommit(id: NodeId, how: CommitFailure): void {
    this.note(`fail the next commit of ${id} (${how})`);
    this.node(id).store.failNextCommit(how);
  }

  failNextWrite(id: NodeId): void {
    this.note(`the disk of ${id} is full for a moment`);
    this.node(id).store.failNextWrite();
  }

  /** Adds a fault, and returns its id for `heal`. */
  fault(params: FaultParams): string {
    this.note(formatFault(params));
    this.#faultCount += 1;
    const added = addFault(this.#faults, {
      id: `f${this.#faultCount}`,
      since: calendarStart + this.clock.now,
      params,
    });
    this.#setFaults(added.faults);
    return added.fault.id;
  }

  /** Ends one fault, or all of them. */
  heal(id: string | null = null): void {
    this.note(id === null ? 'heal' : `heal ${id}`);
    this.#setFaults(id === null ? [] : this.#faults.filter((fault) => fault.id !== id));
  }

  /** Returns a new id for a request to this node. `replyTo` gets the reply, or null if the node dies first. */
  expectReply(node: NodeId, replyTo: ReplyTo): RequestId {
    this.#requests += 1;
    this.#awaitedReplies.set(`${node}#${this.#requests}`, replyTo);
    return this.#requests;
  }

  /** Gives a command to a node, and ignores the reply. */
  order(node: NodeId, command: OperatorCommand): void {
    this.node(node).operate(
      this.expectReply(node, () => {}),
      command,
    );
  }

  /** Called when the client has stopped waiting. A reply is then ignored. */
  forgetReply(node: NodeId, id: RequestId): void {
    this.#awaitedReplies.delete(`${node}#${id}`);
  }

  note(what: string): void {
    this.#notify((watcher) => watcher.noted?.(what));
  }

  /** Runs until the virtual time `at`, or until `done` returns true. */
  run(at: number, done: () => boolean = () => false): void {
    while (!done() && this.clock.next(at));
    if (!done()) this.clock.skipTo(at);
  }

  #tellAll(command: OperatorCommand): void {
    for (const node of this.nodes.values()) node.operate((this.#requests += 1), command);
  }

  #setFaults(faults: readonly ActiveFault[]): void {
    this.#faults = faults;
    this.network.verdictsChanged();
    for (const node of this.nodes.values()) node.conditions = conditionsOf(faults, node.id);
    this.#notify((watcher) => watcher.faulted?.());
  }

  #makeNode(id: NodeId): SimNode<S> {
    const { mode, disk } = this.#parts;
    const { modeOptions: options, node } = this.options;
    return new SimNode(
      id,
      node,
      {
        accepted: mode.accepted,
        replica: (self, store, rng) =>
          mode.create({ self, members: this.#members, options, ...this.configuration, store, rng }),
        send: (sender, { to, lane, message }) => this.network.send(sender, to, lane, message),
        reply: (from, request, outcome) => this.#reply(from, request, outcome),
        shutDown: (order) => this.clock.after(order.afterMs, () => this.#shutDown(this.node(order.node))),
        turned: (turn) => this.#notify((watcher) => watcher.turned?.(turn)),
        disk: (diskId) => disk(diskId, simulatedLogKindOf(this.options.modeOptions)),
      },
      this.clock,
      this.rng.fork(`node ${id}`),
    );
  }

  #shutDown(node: SimNode<S>): void {
    if (node.state === 'down') return;
    this.kill(node.id);
    this.#notify((watcher) => watcher.shutDown?.(node));
  }

  #reply(node: NodeId, id: RequestId, outcome: Outcome): void {
    const key = `${node}#${id}`;
    const replyTo = this.#awaitedReplies.get(key);
    this.#awaitedReplies.delete(key);
    replyTo?.(outcome);
  }

  #notify(call: (watcher: Watcher<S>) => void): void {
    for (const watcher of this.watchers) call(watcher);
  }
}
