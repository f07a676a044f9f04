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

const defaultWaitMs = 1000;

/** If a node is silent for this time plus the round trip, a read goes on to another node, if there is one. */
const silentReadMs = 1000;

/**
 * Runs the operations of one user, one after another, with guarantees about their order. If data that it has seen is
 * lost, the next operation reports the loss, and the session goes on.
 */
export class Session {
  readonly as: string | null;
  readonly #cluster: ClusterConnection;
  readonly #client: KeyValueClient;
  readonly #options: SessionOptions;
  readonly #endpoint: ClientEndpoint;
  readonly #rng: ChoiceRng;
  readonly #rules: ClientRules;
  readonly #contexts: SessionContexts;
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

  /** The writes that the session has seen, for another device of the same user. */
  token(): IssuedToken {
    return tokenOf(this.#cluster, this.#state.seen, this.#contexts.all);
  }

  /**
   * Adds the writes that another device has seen. Throws `bad-token` if the token belongs to another cluster or to
   * earlier data.
   */
  learn(token: SessionToken): void {
    refuseForeignToken(token, this.#cluster);
    this.#change({ seen: mergeSeen(this.#state.seen, seenIn(token, 'the token')) });
    this.#contexts.merge(contextsIn(token, 'the token'));
  }

  close(): void {
    this.#client.close();
  }

  /** Writes once. If the outcome is unknown, the write can be repeated under its number. */
  async write(op: WriteOp, options: SessionWriteOptions): Promise<SessionWrite> {
    const seq = options.repeat ?? this.#state.nextSeq;
    if (options.repeat === undefined) this.#change({ nextSeq: seq + 1 });
    this.#keep(false);
    const { at = null, withinMs } = options;
    const shard = shardOfOp(op, this.#cluster.spec.shards);
    let done: SessionWrite;
    try {
      const { answered, lost } = await this.#unlessLost('write', op, (after) => {
        const own = describeSession(this.#options, this.#state, { shard, after, seq });
        const parts = { ...this.#contexts.partsFor(op), ...options.parts, ...own };
        return this.#client.write(op, { at, withinMs, parts, near: this.#options.near });
      });
      const keys = keysOf(op);
      this.#change({
        wroteAt: Date.now(),
        indeterminate: this.#state.indeterminate.filter((key) => !keys.includes(key)),
      });
      this.#count({ writes: 1 });
      done = { ...answered, lost, seq };
    } catch (error) {
      const context = hasErrorCode(error, ...Object.values(unknownCodes)) ? error.facts.context : undefined;
      if (error instanceof ReplabError && !error.definite) this.#doubt(op, context);
      throw this.#keepAfter(error);
    }
    this.#keep(true);
    return done;
  }

  async read(op: ClientRead, options: SessionReadOptions): Promise<SessionRead> {
    let done: SessionRead;
    try {
      done = await this.#read(op, options);
    } catch (error) {
      throw this.#keepAfter(error);
    }
    this.#keep(true);
    return done;
  }

  async #read(op: ClientRead, options: SessionReadOptions): Promise<SessionRead> {
    const policy = options.policy ?? this.#options.read ?? defaultPolicy(this.#rules);
    const selector = selectorOf(policy) ?? '';
    const snapshot = options.snapshot ?? (await snapshotFor(selector, this.#cluster));
    const shard = shardOfOp(op, this.#cluster.spec.shards);
    const { nodes, home } = this.#order(policy, shardFor(selector, snapshot, shard));
    const moved: Moved[] = [];
    const waited: ReadWait[] = [];
    let asked: NodeId | 'leader' | null = null;
    const { answered, lost } = await this.#unlessLost('read', op, (after) =>
      readInOrder(nodes, {
        // A read that must not show old data may also go to the leader, even if the policy prefers other nodes.
        toLeader: this.#rules.leader !== null && this.#kindsFor('read').length > 0,
        waitMs: after.length === 0 ? 0 : (this.#options.waitMs ?? defaultWaitMs),
        withinMs: options.withinMs,
        patienceMs: silentReadMs + longestRoundTripMs(this.#cluster.spec.regions),
        moved,
        waited,
        ask: (node, waitMs, withinMs) => {
          // After the first attempt the snapshot may be old.
          const seen = asked === null ? { snapshot } : {};
          asked = node;
          const isLocal = this.#rules.leader !== null && node !== 'leader' && readsOwnState(policy);
          const own = describeSession(this.#options, this.#state, { shard, after, waitMs, isLocal });
          const parts = { ...options.parts, ...own };
          return this.#ask(op, { at: node, withinMs, parts, ...seen });
        },
      }),
    );
    const { writers } = ofShard(snapshot, shard).health.shards[0]!;
    const leads = asked === 'leader' || writers.includes(answered.node);
    const role = Object.keys(this.#cluster.kind.descriptor.readRoles).at(leads ? 0 : -1) ?? 'replica';
    this.#count({
      readsAt: { [role]: 1 },
      waits: waited.length,
      waitedMs: waited.reduce((sum, { ms }) => sum + ms, 0),
      moves: moved.length,
    });
    const indeterminate = keysOf(op).some((key) => this.#state.indeterminate.includes(key));
    return { ...answered, lost, role, waited, moved, home, indeterminate };
  }

  /**
   * In a mode without a log, the answer names the versions that it shows, so the session can see whether some are
   * missing.
   */
  async #ask(op: ClientRead, options: ReadOptions): Promise<Answered> {
    const { context } = this.#contexts.partsFor(op);
    const ask = (asked: ReadOptions): Promise<Answered> => this.#client.read(op, asked);
    if (context === undefined) return await ask(options);
    if (op.kind === 'get' && this.#kindsFor('read').length > 0)
      return await readCovering({ key: op.key, context, options, ask });
    return await ask({ ...options, parts: { ...options.parts, context } });
  }

  /** A session without a name keeps no contexts. It writes like a client of Redis, which has none. */
  #learnContext(op: ClientOp, context: unknown): void {
    if (this.as !== null) this.#contexts.learn(op, context);
  }

  /**
   * Asks for a log that contains the positions that the session has seen. If some of them are lost, the session forgets
   * them and asks again with the rest. The result names the losses.
   */
  async #unlessLost(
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
        const kind = of === 'read' ? 'read' : 'wrote';
        const { at, context } = answered;
        this.#learnContext(op, context);
        if (this.#rules.hasCommonLog)
          this.#change({ seen: afterAnswer(this.#state.seen, kinds, kind, { shard, at, after }) });
        return { answered, lost };
      } catch (error) {
        const loss = lossIn(error);
        if (loss === null || after.length === 0) throw error;
        this.#forget(shard, loss);
        lost.push(loss);
      }
    }
  }

  #forget(shard: string, { token, forkedAt }: Lost): void {
    const { seen } = this.#state;
    this.#change({ seen: withoutLost(seen, shard, parsePosition(token)!, parsePosition(forkedAt)!) });
    this.#count({ losses: 1 });
  }

  #kindsFor(of: 'read' | 'write'): readonly SeenKind[] {
    return kindsFor(of, this.#options.guarantees ?? []);
  }

  #order(policy: ReadPolicy, snapshot: Snapshot): ReadOrder {
    if (this.#rules.leader === null && nodesToAsk(snapshot).length === 0)
      throw new ReplabError('unavailable', { cluster: this.#cluster.name, detail: 'no node can be reached' });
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
    if (order.turned) this.#change({ turn: reader.turn + 1 });
    return order;
  }

  /**
   * Remembers that the outcome of a write is unknown. `context`: the versions that the write left on the node that made
   * it, if the answer named them.
   */
  #doubt(op: WriteOp, context: unknown): void {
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

  /**
   * Keeps the state after an operation failed. If this fails too, the error of the operation is still the one to
   * report, because it says more.
   */
  #keepAfter(error: unknown): unknown {
    try {
      this.#keep(true);
    } catch {
      // The caller gets `error` instead.
    }
    return withSessionFacts(error, this.as);
  }

  #keep(done: boolean): void {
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

/**
 * Adds the name of the session to errors whose texts depend on it. A session with a name replaces other versions than
 * one without.
 */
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
  /** The read asks for the node's own state. Any epoch will do then, so the session shows none. */
  readonly isLocal?: boolean;
}

/** The facts that a session adds to a request. An anonymous session that has seen nothing does not name itself. */
function describeSession(
  { as, showEpoch = false }: SessionOptions,
  { client, seen }: Pick<SessionState, 'client' | 'seen'>,
  { shard, after, waitMs = 0, seq, isLocal = false }: Asked,
): RequestParts {
  const shown = showEpoch && !isLocal ? positionsOf(seen, ['wrote', 'read'], String(shard)) : [];
  const epochSeen = shown
    .map(({ epoch }) => epoch)
    .toSorted(compareEpochs)
    .at(-1);
  return {
    ...(as === null && after.length === 0 && epochSeen === undefined ? {} : { client }),
    ...(as === null || seq === undefined ? {} : { seq }),
    ...(after.length === 0 ? {} : { after, waitMs: Math.round(waitMs) }),
    ...(epochSeen === undefined ? {} : { epochSeen }),
    ...(isLocal ? { local: true } : {}),
  };
}
