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
  /** See `SessionOptions.near`. */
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

/**
 * Reads and writes the keys of one cluster. An operation goes to the shard of its key. If it is not done, the promise
 * rejects with a ReplabError, whose row in the error table says whether that is definite.
 */
export class KeyValueClient {
  readonly #cluster: ClusterConnection;
  readonly #endpoint: ClientEndpoint;
  readonly #rules: ClientRules;
  readonly #asApp: boolean;
  /** The open connections, by address. */
  readonly #connections = new Map<string, NodeConnection>();

  /** `region`: where the client is, which decides the links that it uses; null: it is beside the nodes. */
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
    return awaitLeader(this.#cluster, end, (attempt) => this.#write(op, options, attempt));
  }

  /** Reads at one node. */
  read(op: ClientRead, options: ReadOptions): Promise<Answered> {
    const end = performance.now() + options.withinMs;
    if (options.at !== 'leader') return this.#read(op, options, { end, isFirst: true });
    return awaitLeader(this.#cluster, end, (attempt) => this.#read(op, options, attempt));
  }

  async #write(op: WriteOp, options: WriteOptions, { end, isFirst }: Attempt): Promise<Answered> {
    const { at, withinMs, parts } = options;
    const shard = this.#shardOf(op);
    const recent = ofShard(await this.#cluster.recentSnapshot(), shard);
    const home = this.#rules.regional?.findHomeNodes(recent, keysOf(op)[0]!) ?? [];
    const snapshot = at === null ? await this.#awaitWriter(recent, shard, end, home) : recent;
    const known = isFirst ? this.#writable(snapshot, home.length > 0 ? home : options.near) : [];
    const writable = at === null ? known : [await this.#targetOf(at, snapshot)];
    /** Why a node refused the write for now. It is the error if no other node takes the write. */
    let refusal: ReplabError | null = null;
    let named: ClientTarget | null = null;
    for (let hops = 0; ;) {
      const target: ClientTarget | null =
        named ?? writable.shift() ?? (await this.#searchLeader(shard, end - performance.now()));
      // A timer may fire a millisecond early, so a search that took all the time may end just before `end`.
      if (performance.now() >= end - 1) throw refusal ?? this.#notSent(shard, withinMs, target);
      if (target === null || hops > maxHops) throw refusal ?? this.#notTaken(shard);
      const exchange = await this.#ask(target, op, { ...parts, shard }, end - performance.now());
      if (isDone(exchange)) return { ...exchange.outcome, node: target.node, shard };
      const key = keysOf(op)[0] ?? null;
      const facts: ErrorFacts<RequestFact> = { ...this.#factsOf(shard), node: target.node, key };
      const error: ReplabError = errorOfExchange(
        exchange,
        op.kind === 'sql' ? { ...facts, sql: true } : facts,
        withinMs,
      );
      const mayMove: boolean = at === null && target.node !== refusal?.facts['node'];
      const next: ClientTarget | 'another' | null = mayMove ? this.#nextTarget(exchange) : null;
      if (next === null) throw error;
      if (isRefusedForNow(exchange)) refusal = error;
      named = next === 'another' ? null : next;
      // The nodes of the snapshot are tried once each; only a search can go on for ever.
      if (named !== null || writable.length === 0) hops += 1;
    }
  }

  async #read(op: ClientRead, options: ReadOptions, attempt: Attempt): Promise<Answered> {
    const { at, withinMs, parts, snapshot } = options;
    const shard = this.#shardOf(op);
    const seen = ofShard(snapshot ?? (await this.#cluster.recentSnapshot()), shard);
    const targets =
      at === 'leader'
        ? this.#leadersToRead(await this.#awaitWriter(seen, shard, attempt.end), shard, attempt)
        : [await this.#targetOf(at, seen)];
    let failure: ReplabError | null = null;
    for await (const target of targets) {
      // The node has refused just now, perhaps after a long wait, and no other node leads a newer epoch.
      const isFinal = ['not-seen-yet', 'no-quorum', 'sql-error'].includes(failure?.code ?? '');
      if (isFinal && failure?.facts['node'] === target.node) break;
      const exchange = await this.#ask(target, op, { ...parts, shard }, attempt.end - performance.now());
      if (isDone(exchange)) return { ...exchange.outcome, node: target.node, shard };
      failure = errorOfRead(
        exchange,
        { ...this.#factsOf(shard), node: target.node, key: keysOf(op)[0] ?? null },
        withinMs,
      );
      // A silent leader still leads. Another node could answer with older data.
      if (failure.code === 'timeout') break;
      // The query may have cost this node its leadership, and would block the next leader too.
      if (failure.code === 'sql-time-limit') break;
    }
    throw failure ?? this.#notTaken(shard, { reads: true });
  }

  /**
   * The nodes to ask, in order, for a read at the leader. The snapshot is nearly always right, so its nodes come first.
   */
  async *#leadersToRead(snapshot: Snapshot, shard: number, attempt: Attempt): AsyncGenerator<ClientTarget> {
    if (attempt.isFirst) yield* this.#writable(snapshot);
    const found = await this.#searchLeader(shard, attempt.end - performance.now());
    if (found !== null) yield found;
  }

  /** Waits while the only nodes that may take the operation are silent. `home`: the nodes that alone take its key. */
  async #awaitWriter(
    seen: Snapshot,
    shard: number,
    end: number,
    home: readonly NodeId[] = [],
  ): Promise<Snapshot> {
    const listAwaited = (snapshot: Snapshot): readonly NodeView[] =>
      home.length === 0
        ? listSilentSoleWriters(snapshot)
        : listSilentWriters(snapshot).filter(({ id }) => home.includes(id));
    if (listAwaited(seen).length === 0) return seen;
    const inShard = (whole: Snapshot): readonly NodeView[] => listAwaited(ofShard(whole, shard));
    return ofShard(await waitForSilentNodes(this.#cluster, inShard, end - performance.now()), shard);
  }

  #writable(snapshot: Snapshot, preferred: readonly NodeId[] = []): ClientTarget[] {
    // The supervisor lists the best node first.
    const { writers } = snapshot.health.shards[0]!;
    // Where every node takes writes, the client needs no probe to know the role of a silent one.
    const allWrite = this.#rules.leader === null && this.#rules.regional === undefined;
    const silent = allWrite ? nodesToAsk(snapshot).filter(({ role }) => role === null) : [];
    const targets = [...writers, ...silent.map(({ id }) => id)].flatMap(
      (id) => targetIn(snapshot, id, this.#endpoint) ?? [],
    );
    if (this.#rules.leader !== null) return targets;
    const nearer = byDistance(snapshot, this.#endpoint);
    return targets.toSorted((a, b) => byPreference(preferred)(a.node, b.node) || nearer(a.node, b.node));
  }

  async #searchLeader(shard: number, withinMs: number): Promise<ClientTarget | null> {
    const search = { shard, endpoint: this.#endpoint, withinMs };
    return (await this.#rules.leader?.find(this.#cluster, search)) ?? null;
  }

  /**
   * The next node for a write that definitely did not happen: the leader that the node names, or another one. Null: the
   * write must not go on.
   */
  #nextTarget(exchange: Exchange): ClientTarget | 'another' | null {
    if (exchange.type === 'unreachable') return 'another';
    if (exchange.type !== 'answer' || exchange.outcome.type !== 'refused') return null;
    const { outcome, leaderAddress } = exchange;
    const leader = outcome.leader ?? null;
    if (leader !== null && leaderAddress !== null) return { node: leader, address: leaderAddress };
    const elsewhere = [...forNow, ...((this.#rules.leader ?? this.#rules.regional)?.refusals ?? [])];
    return elsewhere.includes(outcome.code) ? 'another' : null;
  }

  /** If the node is down, the operation is refused here, where it is certain that nothing was sent. */
  async #targetOf(node: NodeId, snapshot: Snapshot): Promise<ClientTarget> {
    const isUp = ({ nodes }: Snapshot): boolean => nodes.some((one) => one.id === node && !isDown(one));
    const certain = isUp(snapshot) ? snapshot : await this.#cluster.freshSnapshot();
    const target = isUp(certain) ? targetIn(certain, node, this.#endpoint) : null;
    if (target !== null) return target;
    const state = certain.nodes.find(({ id }) => id === node)?.state ?? null;
    throw new ReplabError('node-down', { cluster: this.#cluster.name, node, state });
  }

  async #ask(target: ClientTarget, op: ClientOp, parts: RequestParts, withinMs: number): Promise<Exchange> {
    const { address } = target;
    const end = performance.now() + withinMs;
    const kept = this.#connections.get(address);
    const connection =
      kept ?? this.#cluster.kind.access.connect(this.#cluster, { ...target, asApp: this.#asApp });
    this.#connections.set(address, connection);
    const exchange = await connection.ask(op, parts, withinMs);
    const hasEnded = exchange.type !== 'answer' && exchange.type !== 'late';
    // Another operation of a pipeline may have opened a new connection already.
    if (hasEnded && this.#connections.get(address) === connection) this.#connections.delete(address);
    // A kept connection may have ended with an earlier process of the node. Nothing was sent on it then.
    if (kept !== undefined && exchange.type === 'unreachable')
      return await this.#ask(target, op, parts, end - performance.now());
    return exchange;
  }

  #shardOf(op: ClientOp): number {
    return shardOfOp(op, this.#cluster.spec.shards);
  }

  /** The error if no node was found that could take the operation. */
  #notTaken(shard: number, facts: ErrorFacts<'reads'> = {}): ReplabError {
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

  #notSent(shard: number, withinMs: number, target: ClientTarget | null): ReplabError {
    if (this.#rules.leader !== null)
      return errorOfExchange(
        { type: 'late' },
        { ...this.#factsOf(shard), ...(target && { node: target.node }) },
        withinMs,
      );
    const detail = `no node was found within ${formatDuration(withinMs)}`;
    return new ReplabError('unavailable', { ...this.#factsOf(shard), detail });
  }

  /** An error names the shard only if there are several. */
  #factsOf(shard: number) {
    const { name, spec, kind } = this.#cluster;
    const database = kind.engine.productTitle;
    if (database !== undefined) return { cluster: name, database };
    return spec.shards === 1 ? { cluster: name } : { cluster: name, shard };
  }
}

/** The codes of a node that lacks something which it may have later, such as the entries that a session has seen. */
const forNow: readonly RefusedCode[] = ['behind', 'unavailable', 'no-quorum', 'not-home'];

function isRefusedForNow(exchange: Exchange): boolean {
  if (exchange.type !== 'answer' || exchange.outcome.type !== 'refused') return false;
  return forNow.includes(exchange.outcome.code);
}
