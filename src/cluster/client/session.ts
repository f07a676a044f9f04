/**
 * A client session, which gives one user read-your-writes and the other session guarantees (Terry et al., 1994).
 *
 * A follower can lag, so a user who writes at the leader and then reads at a follower may not see their own write. The
 * session therefore remembers the log position of each response. For read-your-writes, a read carries the positions of the
 * user's writes as `after`, and a node answers only if its log contains them:
 *
 *     put x 2        the leader n1 answers with the position 1@n1/4: entry 4, written in epoch 1 of the leader n1
 *     get x at n3    n3 is at 1@n1/3, and has x = 1. The read waits there for a second, and then moves on to a node with x = 2
 *
 * Without the guarantee, n3 returns 1 at once.
 */
import type { ClientEndpoint } from '../../model/link-endpoint.ts';
import { longestRoundTripMs } from '../../model/regions.ts';
import { ofShard } from '../../model/shard-view.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { ReplabError, hasErrorCode } from '../control/errors/errors.ts';
import { createChoiceRng, type ChoiceRng } from '../../lib/choice-rng.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { parsePosition, type Position, compareEpochs } from '../../replication/log/position.ts';
import type { WriteOp } from '../../replication/requests/request.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import { nodesToAsk, endpointIn, shardFor, snapshotFor } from './cluster-view.ts';
import { type Answered, KeyValueClient, type ReadOptions } from './key-value.ts';
import type {
  Lost,
  SessionOptions,
  SessionRead,
  SessionReadOptions,
  SessionWrite,
  SessionWriteOptions,
} from './session/contract.ts';
import {
  selectorOf,
  defaultPolicy,
  readOrder,
  readsOwnState,
  type ReadOrder,
  type ReadPolicy,
} from './session/read-policy.ts';
import { readInOrder, type Moved, type ReadWait } from './session/read-in-order.ts';
import { readCovering, SessionContexts } from './session/session-contexts.ts';
import { counted, firstState, type SessionCounts, type SessionState } from './session/state.ts';
import {
  afterAnswer,
  contextsIn,
  kindsFor,
  mergeSeen,
  positionsOf,
  refuseForeignToken,
  seenIn,
  tokenOf,
  withoutLost,
  type SeenKind,
  type IssuedToken,
  type SessionToken,
} from './session/token.ts';
import { keysOf, shardOfOp, type ClientOp, type ClientRead, type RequestParts } from './node-connection.ts';
import type { ClientRules } from './client-rules.ts';
import { unsupportedByEngine } from './exchange-errors.ts';
import { unknownCodes } from '../control/errors/error-table.ts';

/** How long a read waits for a lagging replica to catch up. */
const defaultWaitMs = 1000;

/** If a node is silent for this time plus the round trip, a read goes on to another node, if there is one. */
const silentReadMs = 1000;

/**
 * Runs the operations of one user, one after another. In modes without a common log, a context (the version vector of
 * one key) takes the place of positions.
 */
export class Session {
  /** The name of the user; null for an anonymous session. */
  readonly as: string | null;
  readonly #cluster: ClusterConnection;
  readonly #client: KeyValueClient;
  readonly #options: SessionOptions;
  readonly #endpoint: ClientEndpoint;
  readonly #rng: ChoiceRng;
  readonly #rules: ClientRules;
  readonly #contexts: SessionContexts;
  /** `seen` has the positions that the user `wrote` and has `read`, for each shard. They are kept even without guarantees. */
  #state: Omit<SessionState, 'contexts'>;

  constructor(cluster: ClusterConnection, options: SessionOptions) {
    if (options.showEpoch === true && !cluster.kind.engine.checksClientEpochs)
      throw unsupportedByEngine(cluster, 'Fencing by the epoch of a client');
    this.as = options.as;
    this.#cluster = cluster;
    this.#client = new KeyValueClient(cluster, options.region ?? null, options);
    this.#endpoint = endpointIn(cluster, options.region ?? null);
    this.#options = options;
    this.#rng = options.rng ?? createChoiceRng(0);
    this.#rules = cluster.kind.rules;
    const { contexts, ...state } = options.state ?? firstState(options.as);
    this.#contexts = new SessionContexts(contexts);
    this.#state = state;
  }

  get counts(): SessionCounts {
    return this.#state.counts;
  }

  state(): SessionState {
    return { ...this.#state, contexts: this.#contexts.all };
  }

  /** The versions of its key that a write would replace now. Undefined for a session without a name. */
  nameContext(op: WriteOp): string | undefined {
    return this.as === null ? undefined : this.#contexts.nameVersions(op);
  }

  /** Exports what the session has seen, so that another device of the same user can `learn` it and get the same guarantees. */
  token(): IssuedToken {
    return tokenOf(this.#cluster, this.#state.seen, this.#contexts.all);
  }

  /** Adds what another device has seen. Throws `bad-token` if the token is of another cluster, or of data before a reset. */
  learn(token: SessionToken): void {
    refuseForeignToken(token, this.#cluster);
    this.#change({ seen: mergeSeen(this.#state.seen, seenIn(token, 'the token')) });
    this.#contexts.merge(contextsIn(token, 'the token'));
  }

  close(): void {
    this.#client.close();
  }

  /**
   * Writes once. If the outcome is unknown, the caller can repeat the write under the same sequence number (`seq`), by
   * which nodes detect the duplicate. The session never does so by itself, because a lab must show whether the write happened.
   */
  async write(op: WriteOp, options: SessionWriteOptions): Promise<SessionWrite> {
    const { at = null, withinMs } = options;
    // The number is saved before the write is sent, so that no other write gets it, even if this process is killed.
    const seq = options.repeat ?? this.#state.nextSeq;
    if (options.repeat === undefined) this.#change({ nextSeq: seq + 1 });
    this.#save({ done: false });

    const shard = shardOfOp(op, this.#cluster.spec.shards);
    const send = (after: readonly Position[]): Promise<Answered> => {
      const sessionParts = buildSessionParts(this.#options, this.#state, { shard, after, seq });
      const parts = { ...this.#contexts.partsFor(op), ...options.parts, ...sessionParts };
      return this.#client.write(op, { at, withinMs, parts, near: this.#options.near });
    };

    let done: SessionWrite;
    try {
      const { answered, lost } = await this.#runAfterSeen('write', op, send);
      this.#noteAcknowledged(op);
      done = { ...answered, lost, seq };
    } catch (error) {
      const context = hasErrorCode(error, ...Object.values(unknownCodes)) ? error.facts.context : undefined;
      if (error instanceof ReplabError && !error.definite) this.#noteUnknownOutcome(op, context);
      throw this.#saveAfterError(error);
    }
    this.#save({ done: true });
    return done;
  }

  /** Reads at the node that the read policy chooses, such as a follower or the nearest, or at the next one that can answer. */
  async read(op: ClientRead, options: SessionReadOptions): Promise<SessionRead> {
    let done: SessionRead;
    try {
      done = await this.#read(op, options);
    } catch (error) {
      throw this.#saveAfterError(error);
    }
    this.#save({ done: true });
    return done;
  }

  async #read(op: ClientRead, options: SessionReadOptions): Promise<SessionRead> {
    // Order the nodes by the policy. A snapshot is the last known status of the cluster, with the role of each node.
    const policy = options.policy ?? this.#options.read ?? defaultPolicy(this.#rules);
    const selector = selectorOf(policy) ?? '';
    const snapshot = options.snapshot ?? (await snapshotFor(selector, this.#cluster));
    const shard = shardOfOp(op, this.#cluster.spec.shards);
    const { nodes, home } = this.#orderNodes(policy, shardFor(selector, snapshot, shard));

    // Ask them in turn. `readInOrder` notes the nodes at which the read has `waited`, and those from which it has `moved` on.
    const hasLeader = this.#rules.leader !== null;
    const moved: Moved[] = [];
    const waited: ReadWait[] = [];
    let lastAsked: NodeId | 'leader' | null = null;
    const askNode = (
      node: NodeId | 'leader',
      after: readonly Position[],
      waitMs: number,
      withinMs: number,
    ): Promise<Answered> => {
      // After the first attempt the snapshot may be old, so the client fetches its own.
      const firstSnapshot = lastAsked === null ? { snapshot } : {};
      lastAsked = node;
      const isLocal = hasLeader && node !== 'leader' && readsOwnState(policy);
      const sessionParts = buildSessionParts(this.#options, this.#state, { shard, after, waitMs, isLocal });
      const parts = { ...options.parts, ...sessionParts };
      return this.#readAtNode(op, { at: node, withinMs, parts, ...firstSnapshot });
    };
    const askInOrder = (after: readonly Position[]): Promise<Answered> =>
      readInOrder(nodes, {
        // A read with a guarantee may also go to the leader, even if the policy prefers other nodes.
        toLeader: hasLeader && this.#kindsFor('read').length > 0,
        waitMs: after.length === 0 ? 0 : (this.#options.waitMs ?? defaultWaitMs),
        withinMs: options.withinMs,
        patienceMs: silentReadMs + longestRoundTripMs(this.#cluster.spec.regions),
        moved,
        waited,
        ask: (node, waitMs, withinMs) => askNode(node, after, waitMs, withinMs),
      });
    const { answered, lost } = await this.#runAfterSeen('read', op, askInOrder);

    // Count the read for the role of the node. A mode lists the leader's role first, and none if all replicas are alike.
    const { writers } = ofShard(snapshot, shard).health.shards[0]!;
    const isAtLeader = lastAsked === 'leader' || writers.includes(answered.node);
    const roles = Object.keys(this.#cluster.kind.descriptor.readRoles);
    const role = roles.at(isAtLeader ? 0 : -1) ?? 'replica';
    this.#count({
      readsAt: { [role]: 1 },
      waits: waited.length,
      waitedMs: waited.reduce((sum, { ms }) => sum + ms, 0),
      moves: moved.length,
    });

    const indeterminate = keysOf(op).some((key) => this.#state.indeterminate.includes(key));
    return { ...answered, lost, role, waited, moved, home, indeterminate };
  }

  async #readAtNode(op: ClientRead, options: ReadOptions): Promise<Answered> {
    const { context } = this.#contexts.partsFor(op);
    const ask = (asked: ReadOptions): Promise<Answered> => this.#client.read(op, asked);
    if (context === undefined) return await ask(options);

    // Without a common log, the client checks the guarantee itself: the answer must cover the versions that it has seen.
    if (op.kind === 'get' && this.#kindsFor('read').length > 0)
      return await readCovering({ key: op.key, context, options, ask });
    return await ask({ ...options, parts: { ...options.parts, context } });
  }

  /** A session without a name keeps no contexts. It writes like a client of Redis, which has none. */
  #learnContext(op: ClientOp, context: unknown): void {
    if (this.as !== null) this.#contexts.learn(op, context);
  }

  /**
   * The core of the guarantees. Calls `ask` with the positions that the node's log must contain, and remembers the position
   * of the answer. If a failover has lost some of them, the session forgets those, asks again, and reports them in
   * `lost`.
   */
  async #runAfterSeen(
    of: 'read' | 'write',
    op: ClientOp,
    ask: (after: readonly Position[]) => Promise<Answered>,
  ): Promise<{ readonly answered: Answered; readonly lost: readonly Lost[] }> {
    const kinds = this.#kindsFor(of);
    const shard = String(shardOfOp(op, this.#cluster.spec.shards));
    const lost: Lost[] = [];
    for (;;) {
      const after = positionsOf(this.#state.seen, kinds, shard);
      try {
        const answered = await ask(after);
        const seenAs = of === 'read' ? 'read' : 'wrote';
        const { at, context } = answered;
        this.#learnContext(op, context);
        if (this.#rules.hasCommonLog)
          this.#change({ seen: afterAnswer(this.#state.seen, kinds, seenAs, { shard, at, after }) });
        return { answered, lost };
      } catch (error) {
        const loss = lossIn(error);
        if (loss === null || after.length === 0) throw error;
        this.#forget(shard, loss);
        lost.push(loss);
      }
    }
  }

  /** `token` is the lost position, and `forkedAt` the last one that its log shares with the surviving log. */
  #forget(shard: string, { token, forkedAt }: Lost): void {
    const { seen } = this.#state;
    this.#change({ seen: withoutLost(seen, shard, parsePosition(token)!, parsePosition(forkedAt)!) });
    this.#count({ losses: 1 });
  }

  /**
   * Which positions an operation must come after. Read-your-writes sends those that the user `wrote` with each read,
   * and monotonic reads those that the user has `read`. Monotonic writes and writes-follow-reads do so with each write.
   */
  #kindsFor(of: 'read' | 'write'): readonly SeenKind[] {
    return kindsFor(of, this.#options.guarantees ?? []);
  }

  #orderNodes(policy: ReadPolicy, snapshot: Snapshot): ReadOrder {
    if (this.#rules.leader === null && nodesToAsk(snapshot).length === 0)
      throw new ReplabError('unavailable', { cluster: this.#cluster.name, detail: 'no node can be reached' });

    // `wroteAt` is wall-clock time, because the next command of the user is another process.
    const { wroteAt, turn } = this.#state;
    const reader = {
      as: this.as ?? this.#state.client,
      turn: turn ?? this.#rng.seed,
      sinceWriteMs: wroteAt === null ? null : Date.now() - wroteAt,
      endpoint: this.#endpoint,
      near: this.#options.near,
      prefersWritable: this.#rules.leader === null,
      rng: this.#rng,
    };
    const order = readOrder(policy, reader, snapshot);
    // A round-robin policy starts the next read at the next node.
    if (order.turned) this.#change({ turn: reader.turn + 1 });
    return order;
  }

  #noteAcknowledged(op: WriteOp): void {
    const keys = keysOf(op);
    const indeterminate = this.#state.indeterminate.filter((key) => !keys.includes(key));
    this.#change({ wroteAt: Date.now(), indeterminate });
    this.#count({ writes: 1 });
  }

  /**
   * The write may still happen, so its keys are `indeterminate` until a later write of them is acknowledged, whose position
   * covers either outcome. `context`: the versions that the write left on the node that made it, if the answer named them.
   */
  #noteUnknownOutcome(op: WriteOp, context: unknown): void {
    this.#learnContext(op, context);
    const keys = new Set([...this.#state.indeterminate, ...keysOf(op)]);
    this.#change({ indeterminate: [...keys] });
    this.#count({ unknown: 1 });
  }

  #count(by: Partial<SessionCounts>): void {
    this.#state = counted(this.#state, by);
  }

  #change(change: Partial<SessionState>): void {
    this.#state = { ...this.#state, ...change };
  }

  /** Returns the error to throw. It is that of the operation even if saving fails too, because it says more. */
  #saveAfterError(error: unknown): unknown {
    try {
      this.#save({ done: true });
    } catch {
      // The caller gets `error` instead.
    }
    return withSessionFacts(error, this.as);
  }

  /** Lets the owner persist the state, for the user's next command. `done`: the operation has ended. */
  #save({ done }: { readonly done: boolean }): void {
    this.#options.keep?.(this.state(), done);
  }
}

/** The loss that the answer of a node reports, or null. */
function lossIn(error: unknown): Lost | null {
  if (!(error instanceof ReplabError) || error.code !== 'write-lost') return null;
  const { node, token, forkedAt, perhaps } = error.facts;
  return {
    node: String(node),
    token: String(token),
    forkedAt: String(forkedAt),
    ...(perhaps === true && { perhaps }),
  };
}

/** Adds the user's name to errors about conflicts. Their texts depend on it, as an anonymous write replaces other versions. */
function withSessionFacts(error: unknown, as: string | null): unknown {
  if (!(error instanceof ReplabError)) return error;
  if (error.code === 'too-many-siblings' || error.code === 'conflict')
    return new ReplabError(error.code, { ...error.given, as });
  return error;
}

interface Asked {
  readonly shard: number;
  readonly after: readonly Position[];
  readonly waitMs?: number;
  /** The number of a write. */
  readonly seq?: number;
  /** The read asks for the node's own state, however old. It needs no current leader, so the session sends no epoch. */
  readonly isLocal?: boolean;
}

/** The fields that a session adds to a request. An anonymous session names itself only with positions or an epoch. */
function buildSessionParts(
  { as, showEpoch = false }: SessionOptions,
  { client, seen }: Pick<SessionState, 'client' | 'seen'>,
  { shard, after, waitMs = 0, seq, isLocal = false }: Asked,
): RequestParts {
  // With `showEpoch`, the newest epoch that the session has seen is a fencing token: a leader of an older one must refuse.
  // It is opt-in, because a lab may want two leaders.
  const shown = showEpoch && !isLocal ? positionsOf(seen, ['wrote', 'read'], String(shard)) : [];
  const epochSeen = shown
    .map(({ epoch }) => epoch)
    .toSorted(compareEpochs)
    .at(-1);

  const namesItself = as !== null || after.length > 0 || epochSeen !== undefined;
  return {
    ...(namesItself ? { client } : {}),
    ...(as === null || seq === undefined ? {} : { seq }),
    ...(after.length === 0 ? {} : { after, waitMs: Math.round(waitMs) }),
    ...(epochSeen === undefined ? {} : { epochSeen }),
    ...(isLocal ? { local: true } : {}),
  };
}
