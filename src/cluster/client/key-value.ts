/**
 * Routes each read and write to a node of its key's shard, and decides when to retry at another node.
 *
 * The client starts from a snapshot: the status of the nodes as the cluster's supervisor process has last probed it, which
 * may be out of date. A write moves on only if it definitely did not happen. If the snapshot shows n1 as the leader:
 *
 *     n1 refuses, and names n2 as the leader    the write goes to n2
 *     n1 cannot be reached                      the client asks all nodes for the leader, and writes there
 *     n1 gets the write, and does not answer    an error with an unknown outcome, and no retry: it could write twice
 */
import { formatDuration } from '../../lib/duration.ts';
import type { ClientEndpoint } from '../../model/link-endpoint.ts';
import { ofShard } from '../../model/shard-view.ts';
import { listSilentWriters, type NodeView, type Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { RefusedCode, WriteOp } from '../../replication/requests/request.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { awaitLeader, type Attempt } from './await-leader.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import {
  byDistance,
  isDown,
  nodesToAsk,
  endpointIn,
  targetIn,
  byPreference,
  type ClientTarget,
} from './cluster-view.ts';
import { errorOfExchange, errorOfRead } from './exchange-errors.ts';
import {
  isDone,
  keysOf,
  shardOfOp,
  type ClientOp,
  type ClientRead,
  type Exchange,
  type OkAnswer,
  type RequestParts,
  type NodeConnection,
} from './node-connection.ts';
import type { ClientRules } from './client-rules.ts';
import type { ErrorFacts, RequestFact } from '../control/errors/facts.ts';
import { waitForSilentNodes, listSilentSoleWriters } from './await-answers.ts';

interface AskOptions {
  readonly withinMs: number;
  readonly parts?: RequestParts;
}

export interface WriteOptions extends AskOptions {
  /** The only node that is asked; null: the client asks the nodes that take writes. */
  readonly at: NodeId | null;
  /** Where several nodes take writes, these are tried first. */
  readonly near?: readonly NodeId[] | undefined;
}

export interface ReadOptions extends AskOptions {
  /** `leader`: the node that takes writes, which may have to be found first. */
  readonly at: NodeId | 'leader';
  /** The snapshot by which the caller chose the node. Without it the client asks the supervisor for one. */
  readonly snapshot?: Snapshot;
}

export interface Answered extends Omit<OkAnswer, 'type'> {
  readonly node: NodeId;
  readonly shard: number;
}

/** If the leader moves more often than this while one write looks for it, the write fails. */
const maxHops = 5;

/** If an operation is not done, it rejects with a ReplabError, whose `definite` says whether it certainly had no effect. */
export class KeyValueClient {
  readonly #cluster: ClusterConnection;
  /** The client's end of the proxy's links, which depends on its region. */
  readonly #endpoint: ClientEndpoint;
  /** `leader` is null unless the mode has a single leader. `regional` is present if it has one for each region. */
  readonly #rules: ClientRules;
  /** It connects as a user's program does, so the faults that break commits (traps) apply to it. */
  readonly #asApp: boolean;
  /** The open connections, by address. */
  readonly #connections = new Map<string, NodeConnection>();

  /** `region`: where the client is, which decides its latency to each node; null: it is beside the nodes. */
  constructor(
    cluster: ClusterConnection,
    region: string | null = null,
    { asApp = false }: Pick<ClientTarget, 'asApp'> = {},
  ) {
    this.#asApp = asApp;
    this.#cluster = cluster;
    this.#endpoint = endpointIn(cluster, region);
    this.#rules = cluster.kind.rules;
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  /** Writes at the node that takes writes, or at the node `at`. A write that may have been done is never repeated. */
  write(op: WriteOp, options: WriteOptions): Promise<Answered> {
    const end = performance.now() + options.withinMs;
    if (options.at !== null) return this.#write(op, options, { end, isFirst: true });
    // During an automatic failover, this repeats the attempt after each definite refusal, until there is a new leader.
    return awaitLeader(this.#cluster, end, (attempt) => this.#write(op, options, attempt));
  }

  /** Reads at one node. */
  read(op: ClientRead, options: ReadOptions): Promise<Answered> {
    const end = performance.now() + options.withinMs;
    if (options.at !== 'leader') return this.#read(op, options, { end, isFirst: true });
    return awaitLeader(this.#cluster, end, (attempt) => this.#read(op, options, attempt));
  }

  /** One attempt, which may try several nodes. `end` is its deadline, on the clock of `performance.now`. */
  async #write(op: WriteOp, options: WriteOptions, { end, isFirst }: Attempt): Promise<Answered> {
    const { at, withinMs, parts } = options;
    const shard = this.#shardOf(op);
    const recent = ofShard(await this.#cluster.recentSnapshot(), shard);
    // With several leaders, a key may have a home region, which alone takes its writes.
    const home = this.#rules.regional?.findHomeNodes(recent, keysOf(op)[0]!) ?? [];
    const snapshot = at === null ? await this.#awaitWriter(recent, shard, end, home) : recent;

    // Writers are the nodes that take writes, according to the snapshot. A later attempt skips them, because the
    // snapshot may still show the leader that has failed.
    const preferred = home.length > 0 ? home : options.near;
    const writers = isFirst ? this.#listWriters(snapshot, preferred) : [];
    const untried = at === null ? writers : [await this.#targetOf(at, snapshot)];

    /** The last temporary refusal. It is the error if no other node takes the write. */
    let refusal: ReplabError | null = null;
    /** The leader that the last node has named. */
    let redirect: ClientTarget | null = null;
    let hops = 0;
    for (;;) {
      const target: ClientTarget | null =
        redirect ?? untried.shift() ?? (await this.#searchLeader(shard, end - performance.now()));
      // A timer may fire a millisecond early, so a search that took all the time may end just before `end`.
      if (performance.now() >= end - 1) throw refusal ?? this.#outOfTimeError(shard, withinMs, target);
      if (target === null || hops > maxHops) throw refusal ?? this.#noNodeError(shard);

      // The write is sent without first checking that the node answers. Such a check would turn a silent node into a
      // definite failure, and so hide from the user that a write can still happen after its timeout.
      const exchange = await this.#ask(target, op, { ...parts, shard }, end - performance.now());
      if (isDone(exchange)) return { ...exchange.outcome, node: target.node, shard };

      const facts = this.#requestFacts(shard, target, op);
      const error = errorOfExchange(exchange, op.kind === 'sql' ? { ...facts, sql: true } : facts, withinMs);
      const hasRefusedBefore = target.node === refusal?.facts['node'];
      if (at !== null || hasRefusedBefore) throw error;
      const next = this.#nextTarget(exchange);
      if (next === null) throw error;

      if (isRefusedForNow(exchange)) refusal = error;
      redirect = next === 'another' ? null : next;
      // Only redirects and searches count, because they could go on for ever. The writers of the snapshot are tried once each.
      if (redirect !== null || untried.length === 0) hops += 1;
    }
  }

  async #read(op: ClientRead, options: ReadOptions, attempt: Attempt): Promise<Answered> {
    const { at, withinMs, parts } = options;
    const shard = this.#shardOf(op);
    const snapshot = ofShard(options.snapshot ?? (await this.#cluster.recentSnapshot()), shard);
    const targets =
      at === 'leader'
        ? this.#leadersToRead(await this.#awaitWriter(snapshot, shard, attempt.end), shard, attempt)
        : [await this.#targetOf(at, snapshot)];

    let failure: ReplabError | null = null;
    for await (const target of targets) {
      // If the search for a leader finds the node that has just refused, there is no newer leader. That node is not
      // asked again, because its refusal may have come after a long wait.
      const isFinal = ['not-seen-yet', 'no-quorum', 'sql-error'].includes(failure?.code ?? '');
      if (isFinal && failure?.facts['node'] === target.node) break;

      const exchange = await this.#ask(target, op, { ...parts, shard }, attempt.end - performance.now());
      if (isDone(exchange)) return { ...exchange.outcome, node: target.node, shard };

      failure = errorOfRead(exchange, this.#requestFacts(shard, target, op), withinMs);
      // A leader that does not answer may still lead, and another node could answer with older data.
      if (failure.code === 'timeout') break;
      // The slow query may have cost this node its leadership, and would block the next leader too.
      if (failure.code === 'sql-time-limit') break;
    }
    throw failure ?? this.#noNodeError(shard, { reads: true });
  }

  /** The nodes to ask, in order, for a read at the leader. The snapshot is nearly always right, so its nodes come first. */
  async *#leadersToRead(snapshot: Snapshot, shard: number, attempt: Attempt): AsyncGenerator<ClientTarget> {
    if (attempt.isFirst) yield* this.#listWriters(snapshot);
    const found = await this.#searchLeader(shard, attempt.end - performance.now());
    if (found !== null) yield found;
  }

  /** Waits while the only possible writers, or those in `home`, run but miss their probes. Returns a snapshot. */
  async #awaitWriter(
    seen: Snapshot,
    shard: number,
    end: number,
    home: readonly NodeId[] = [],
  ): Promise<Snapshot> {
    const listAwaited = (snapshot: Snapshot): readonly NodeView[] => {
      if (home.length === 0) return listSilentSoleWriters(snapshot);
      return listSilentWriters(snapshot).filter(({ id }) => home.includes(id));
    };
    if (listAwaited(seen).length === 0) return seen;

    const listInShard = (whole: Snapshot): readonly NodeView[] => listAwaited(ofShard(whole, shard));
    const fresh = await waitForSilentNodes(this.#cluster, listInShard, end - performance.now());
    return ofShard(fresh, shard);
  }

  /** The writers in the order in which to try them. Without a single leader: the `preferred` ones, and then the nearest. */
  #listWriters(snapshot: Snapshot, preferred: readonly NodeId[] = []): ClientTarget[] {
    // The supervisor lists the best node first.
    const ids = [...snapshot.health.shards[0]!.writers];
    // In a leaderless mode every node takes writes, even one whose role is unknown because it has missed its probe.
    const isLeaderless = this.#rules.leader === null && this.#rules.regional === undefined;
    if (isLeaderless) for (const { id, role } of nodesToAsk(snapshot)) if (role === null) ids.push(id);

    const targets = ids.flatMap((id) => targetIn(snapshot, id, this.#endpoint) ?? []);
    if (this.#rules.leader !== null) return targets;
    const preferredFirst = byPreference(preferred);
    const nearestFirst = byDistance(snapshot, this.#endpoint);
    return targets.toSorted((a, b) => preferredFirst(a.node, b.node) || nearestFirst(a.node, b.node));
  }

  /** Asks the nodes themselves. Null if none leads, or if the mode has no single leader. */
  async #searchLeader(shard: number, withinMs: number): Promise<ClientTarget | null> {
    const search = { shard, endpoint: this.#endpoint, withinMs };
    return (await this.#rules.leader?.find(this.#cluster, search)) ?? null;
  }

  /** Where a failed write goes next: to the leader that the node names, or to any other node. Null: it must not be retried. */
  #nextTarget(exchange: Exchange): ClientTarget | 'another' | null {
    if (exchange.type === 'unreachable') return 'another';
    if (exchange.type !== 'answer' || exchange.outcome.type !== 'refused') return null;

    const { outcome, leaderAddress } = exchange;
    const leader = outcome.leader ?? null;
    if (leader !== null && leaderAddress !== null) return { node: leader, address: leaderAddress };

    const modeRefusals = (this.#rules.leader ?? this.#rules.regional)?.refusals ?? [];
    return isRefusedForNow(exchange) || modeRefusals.includes(outcome.code) ? 'another' : null;
  }

  /** The address of a named node. Throws if a fresh snapshot confirms that it is down: here, nothing has been sent yet. */
  async #targetOf(node: NodeId, snapshot: Snapshot): Promise<ClientTarget> {
    const isUp = ({ nodes }: Snapshot): boolean => nodes.some((view) => view.id === node && !isDown(view));
    const current = isUp(snapshot) ? snapshot : await this.#cluster.freshSnapshot();
    const target = isUp(current) ? targetIn(current, node, this.#endpoint) : null;
    if (target !== null) return target;
    const state = current.nodes.find(({ id }) => id === node)?.state ?? null;
    throw new ReplabError('node-down', { cluster: this.#cluster.name, node, state });
  }

  /** Sends one request, on an open connection if there is one. Returns the response, or why there is none. */
  async #ask(target: ClientTarget, op: ClientOp, parts: RequestParts, withinMs: number): Promise<Exchange> {
    const { address } = target;
    const end = performance.now() + withinMs;
    const reused = this.#connections.get(address);
    const connection =
      reused ?? this.#cluster.kind.access.connect(this.#cluster, { ...target, asApp: this.#asApp });
    this.#connections.set(address, connection);
    const exchange = await connection.ask(op, parts, withinMs);

    // `late` means that no time was left to send the request, so the connection is still good.
    const hasEnded = exchange.type !== 'answer' && exchange.type !== 'late';
    // Another operation of a pipeline may have opened a new connection already.
    if (hasEnded && this.#connections.get(address) === connection) this.#connections.delete(address);
    // A reused connection may date from before a restart of the node. Nothing was sent on it then, so a retry is safe.
    if (reused !== undefined && exchange.type === 'unreachable')
      return await this.#ask(target, op, parts, end - performance.now());
    return exchange;
  }

  #shardOf(op: ClientOp): number {
    return shardOfOp(op, this.#cluster.spec.shards);
  }

  /** The error if no node was found that could take the operation. */
  #noNodeError(shard: number, facts: ErrorFacts<'reads'> = {}): ReplabError {
    const { leader } = this.#rules;
    if (leader !== null) return leader.missing({ ...this.#factsOf(shard), ...facts });
    return new ReplabError('unavailable', {
      ...this.#factsOf(shard),
      detail:
        this.#rules.regional === undefined
          ? 'no node can be reached'
          : 'no node that takes writes can be reached',
    });
  }

  /** The error if the time was up before a write was sent. */
  #outOfTimeError(shard: number, withinMs: number, target: ClientTarget | null): ReplabError {
    if (this.#rules.leader !== null)
      return errorOfExchange(
        { type: 'late' },
        { ...this.#factsOf(shard), ...(target && { node: target.node }) },
        withinMs,
      );
    const detail = `no node was found within ${formatDuration(withinMs)}`;
    return new ReplabError('unavailable', { ...this.#factsOf(shard), detail });
  }

  #requestFacts(
    shard: number,
    { node }: ClientTarget,
    op: ClientOp,
  ): ErrorFacts<RequestFact> & { node: NodeId } {
    return { ...this.#factsOf(shard), node, key: keysOf(op)[0] ?? null };
  }

  /** The details that every error has. It names the shard only if there are several. */
  #factsOf(shard: number) {
    const { name, spec, kind } = this.#cluster;
    const database = kind.engine.productTitle;
    if (database !== undefined) return { cluster: name, database };
    return spec.shards === 1 ? { cluster: name } : { cluster: name, shard };
  }
}

/** Temporary refusals: the node lacks something that it may have later, such as the entries that a session has seen. */
const temporaryRefusals: readonly RefusedCode[] = ['behind', 'unavailable', 'no-quorum', 'not-home'];

function isRefusedForNow(exchange: Exchange): boolean {
  if (exchange.type !== 'answer' || exchange.outcome.type !== 'refused') return false;
  return temporaryRefusals.includes(exchange.outcome.code);
}
