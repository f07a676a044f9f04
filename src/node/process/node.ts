/**
 * Puts a built-in node together. Each shard has its own store, replica and queues, in a `ReplicaHost`. The shards share the
 * rest: the connections to other nodes (`Transport`), the port for clients (`ClientPort`), the limit on requests
 * (`Throttle`), and the machine with its clock and disk. A message or request that arrives wakes the host of its shard.
 */
import { createRng } from '../../lib/rng.ts';
import type { RunnableMode } from '../../replication/mode.ts';
import type { OperatorCommand, ShutDownOrder } from '../../replication/protocol.ts';
import type { TraceEvent } from '../../replication/events/event.ts';
import type { Outcome, RequestId } from '../../replication/requests/request.ts';
import type { HostStore } from '../../replication/store/store.ts';
import { ClientPort } from './client-port.ts';
import { Counters } from './counters.ts';
import type { MemberAddresses, NodeInit, NodeReport } from './ipc.ts';
import type { Machine } from './machine.ts';
import { readMemoryBytes } from './memory.ts';
import { MessageRecorder } from './recording/message-recorder.ts';
import { ReplicaHost } from './replica-host.ts';
import type { ServedNode } from './resp-commands/command.ts';
import { Throttle } from './throttle.ts';
import { Transport } from './transport.ts';

export interface NodeParts {
  /** The store of each shard, all on one disk. */
  readonly stores: readonly HostStore[];
  readonly mode: RunnableMode;
  readonly machine: Machine;
  /** Returns false when it has dropped the events. */
  onTrace(events: readonly TraceEvent[]): boolean;
  onShutDown(order: ShutDownOrder): void;
}

/** When a node stops, its clients have this long to read their last replies. */
const lastReplyMs = 200;

export class RunningNode {
  readonly #init: NodeInit;
  readonly #parts: NodeParts;
  readonly #counters = new Counters();
  readonly #recorder: MessageRecorder | undefined;
  readonly #transport: Transport;
  readonly #clients: ClientPort;
  readonly #throttle: Throttle;
  readonly #hosts: readonly ReplicaHost[];
  readonly #removeListener: () => void;
  readonly #boot: number;
  #requestIds = 0;

  constructor(init: NodeInit, parts: NodeParts) {
    const { stores, machine, mode } = parts;
    const { clock } = machine;
    this.#init = init;
    this.#parts = parts;
    this.#boot = stores[0]!.local.get().boot;
    // Each boot has its own seed, which is the same when a run is repeated.
    const rng = createRng(`${init.cluster}/${init.self}/${init.disk}/${this.#boot}`);
    const nextRequestId = (): RequestId => (this.#requestIds += 1);

    this.#recorder =
      init.recording && new MessageRecorder(init.recording, init.self, mode.notes, init.members.length);
    this.#transport = new Transport({
      ...init,
      recorder: this.#recorder,
      shards: stores.length,
      boot: this.#boot,
      clock,
      rng: rng.fork('transport'),
      counters: this.#counters,
      onMessage: (shard) => this.#hosts[shard]?.wake(),
      onOverflow: (to, lane) => this.#trace([{ name: 'send-dropped', fields: { to, lane } }]),
    });

    this.#throttle = new Throttle(machine, () => this.#wakeAll());
    this.#clients = new ClientPort({
      node: this.#createServedNode(),
      counters: this.#counters,
      gate: this.#throttle,
      maxClients: init.mostClients ?? 10_000,
      keepsOrder: mode.keepsOrder,
      nextRequestId,
      onRequest: (shard) => this.#hosts[shard]?.wake(),
      onAnswer: (request, outcome) => this.#recorder?.noteAnswered(request, outcome),
    });

    this.#hosts = stores.map((store, shard) => {
      return new ReplicaHost({
        shard,
        init,
        store,
        mode,
        clock,
        nextRequestId,
        rng: shard === 0 ? rng : rng.fork(`shard ${shard}`),
        transport: this.#transport,
        requests: this.#clients.requests[shard]!,
        onTrace: (events) => this.#trace(stores.length === 1 ? events : addShard(shard, events)),
        onShutDown: (order) => this.#parts.onShutDown(order),
      });
    });

    // A fault has begun or ended.
    this.#removeListener = machine.onChange(() => {
      for (const host of this.#hosts) host.clockChanged();
      this.#throttle.update();
    });
  }

  /** Starts the replicas, then opens the ports. Throws when a store cannot be read. */
  async start(): Promise<{
    readonly boot: number;
    readonly replicationPort: number;
    readonly clientPort: number;
    readonly listenerPorts: Readonly<Record<string, number>>;
  }> {
    for (const host of this.#hosts) host.start();
    const listeners = Object.entries(this.#init.listeners ?? {});
    const [replicationPort, clientPort, ...more] = await Promise.all([
      this.#transport.listen(),
      this.#clients.listen(),
      ...listeners.map(([, ports]) => this.#clients.listen(ports)),
    ]);
    const listenerPorts = Object.fromEntries(listeners.map(([name], i) => [name, more[i]!]));
    return { boot: this.#boot, replicationPort, clientPort, listenerPorts };
  }

  report(): NodeReport {
    this.#recorder?.noteAlive();
    return {
      disk: this.#init.disk,
      boot: this.#boot,
      replicas: this.#hosts.map((host) => host.observe()),
      memory: readMemoryBytes(),
      longestTurnMs: Math.max(...this.#hosts.map((host) => host.takeLongestTurnMs())),
      dropped: this.#counters.all(),
      queued: this.#transport.queued(),
      waiting: this.#clients.queued(),
      clockErrorMs: this.#parts.machine.clock.errorMs(),
      hits: this.#parts.machine.hits,
    };
  }

  /** Runs a command of the supervisor, such as a promotion. `answer` is called once. */
  operate(command: OperatorCommand, answer: (outcome: Outcome) => void, shard = 0): void {
    this.#hosts[shard]!.operate(command, answer);
  }

  changeMembers({ members, configuration, peers, clientPorts, listeners = {} }: MemberAddresses): void {
    // Open connections of clients refer to these tables. The port of a node never changes.
    Object.assign(this.#init.clientPorts, clientPorts);
    for (const [name, ports] of Object.entries(this.#init.listeners ?? {}))
      Object.assign(ports, listeners[name]);
    this.#transport.changePeers(peers);
    for (const host of this.#hosts) host.changeMembers({ members, configuration });
  }

  /** Replies to the open requests, gives clients time to read the replies, and closes the disk. */
  async stop(): Promise<void> {
    this.#stopParts();
    await this.#clients.close(lastReplyMs);
    for (const store of this.#parts.stores) store.close();
  }

  /**
   * Stops the node at once, for a disk that will not be used again. The disk is closed when this function returns;
   * clients can still read their last replies.
   */
  halt(): void {
    this.#stopParts();
    for (const store of this.#parts.stores) store.abandon();
    void this.#clients.close(lastReplyMs);
  }

  #stopParts(): void {
    this.#removeListener();
    this.#throttle.stop();
    for (const host of this.#hosts) host.stop();
    this.#transport.close();
    this.#recorder?.close();
    this.#clients.stop();
  }

  /**
   * Wakes the shards when the throttle opens. It may let only one request pass, so the shard that was served longest ago is
   * first. If another shard still gets the token, this one stays first, whereas round-robin would send it to the back.
   */
  #wakeAll(): void {
    const { requests } = this.#clients;
    const shards = [...requests.keys()].toSorted(
      (a, b) => requests[a]!.lastTakenAt - requests[b]!.lastTakenAt,
    );
    for (const shard of shards) this.#hosts[shard]!.wake();
  }

  #trace(events: readonly TraceEvent[]): void {
    if (!this.#parts.onTrace(events)) this.#counters.count('trace-overflow');
  }

  #createServedNode(): ServedNode {
    const { self, cluster, password, clientPorts } = this.#init;
    const { stores, machine, mode } = this.#parts;
    const { clock } = machine;
    return {
      self,
      cluster,
      password,
      clientPorts,
      shards: stores.length,
      startedAt: clock.now(),
      now: () => clock.now(),
      wall: () => clock.wall(),
      connectedClients: () => this.#clients.connections,
      status: (shard) => this.#hosts[shard]!.status(),
      facts: (shard) => mode.factsOf(this.#hosts[shard]!.status()),
      log: (shard) => stores[shard]!.log,
      checkpoint: (shard) => stores[shard]!.checkpoint(),
      discarded: (shard) => stores[shard]!.local.discarded(),
    };
  }
}

function addShard(shard: number, events: readonly TraceEvent[]): readonly TraceEvent[] {
  return events.map(({ name, fields }) => ({ name, fields: { ...fields, shard } }) as TraceEvent);
}
