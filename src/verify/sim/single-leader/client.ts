import type { Rng } from '../../../lib/rng.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { compareEpochs, type Epoch, type Position } from '../../../replication/log/position.ts';
import { isWrite, type Op, type Outcome, type Request } from '../../../replication/requests/request.ts';
import type { WorkloadOptions } from '../clients.ts';
import type { TrialClient, TrialOperation } from '../trial.ts';
import { uniqueValues } from '../values.ts';
import { createSession, type SimSession } from './session.ts';

/** The share of clients that have each habit. */
export interface ClientHabits {
  /** Their writes carry (client, seq). Only these clients repeat a write whose outcome is unknown. */
  readonly identified: number;
  /** Their requests name the highest epoch that they have seen. */
  readonly fenced: number;
  /** They stay with one node, whatever it answers. */
  readonly pinned: number;
  /** They have sessions, so only logs that contain what they have seen may serve them. */
  readonly sessions: number;
}

/** The nodes that a client can choose from. */
interface ClientCluster {
  nodes(): readonly NodeId[];
  /** The nodes that believe they lead. */
  leaders(): readonly NodeId[];
  /** The share of requests that go to any of them, while there are several. */
  readonly roaming: number;
}

/**
 * Sends reads and writes of all kinds. It goes to the leader that a refusal names, and repeats only what is safe to
 * repeat.
 */
export class SingleLeaderClient implements TrialClient {
  readonly #name: string;
  readonly #rng: Rng;
  readonly #cluster: ClientCluster;
  readonly #keys: number;
  readonly #value: () => string;
  readonly #isIdentified: boolean;
  readonly #isFenced: boolean;
  readonly #isPinned: boolean;
  readonly #session: SimSession | null;
  readonly #seen = new Map<string, string | null>();
  #node: NodeId;
  #seq = 0;
  #epochSeen: Epoch | null = null;
  #lastWrite: Position | null = null;

  constructor(
    name: string,
    rng: Rng,
    cluster: ClientCluster,
    { keys, valueChars, identified, fenced, pinned, sessions }: WorkloadOptions & ClientHabits,
  ) {
    this.#name = name;
    this.#rng = rng;
    this.#cluster = cluster;
    this.#keys = keys;
    this.#value = uniqueValues(name, rng, valueChars);
    this.#isIdentified = rng.chance(identified);
    this.#isFenced = rng.chance(fenced);
    this.#isPinned = rng.chance(pinned);
    this.#node = rng.pick(cluster.nodes());
    this.#session = createSession(rng.fork('session'), sessions);
  }

  next(): TrialOperation {
    const op = this.#draw();
    const identity = this.#isIdentified && isWrite(op) ? { client: this.#name, seq: (this.#seq += 1) } : {};
    return {
      ask: () => this.#ask(op, identity),
      learn: (answer) => {
        this.#learn(op, answer);
        if (answer?.type === 'ok') return false;
        const definite = answer?.type === 'refused' && answer.code !== 'not-an-integer';
        return definite || identity.client !== undefined || !isWrite(op);
      },
    };
  }

  #ask(op: Op, identity: Pick<Request, 'client' | 'seq'>): ReturnType<TrialOperation['ask']> {
    const epochSeen = this.#isFenced && this.#epochSeen !== null ? { epochSeen: this.#epochSeen } : {};
    const session = this.#session;
    if (session?.wanders(op) === true && !this.#isPinned) this.#node = session.pick(this.#cluster.nodes());
    const leaders = this.#cluster.leaders();
    if (leaders.length > 1 && this.#rng.chance(this.#cluster.roaming)) this.#node = this.#rng.pick(leaders);
    return { to: this.#node, request: { op, ...identity, ...epochSeen, ...session?.fieldsOf(op) } };
  }

  /** Chooses the node for the next request: the leader that a refusal names, or else any node. */
  #learn(op: Op, answer: Outcome | null): void {
    if (answer !== null) this.#session?.learn(answer);
    if (answer?.type === 'ok') {
      const { epoch } = answer.at;
      if (this.#epochSeen === null || compareEpochs(epoch, this.#epochSeen) > 0) this.#epochSeen = epoch;
      if (isWrite(op)) this.#lastWrite = answer.at;
      if (op.kind === 'get' && answer.result.kind === 'value') this.#seen.set(op.key, answer.result.value);
      if (op.kind === 'put') this.#seen.set(op.key, op.value);
      return;
    }
    if (this.#isPinned) return;
    const named = answer?.type === 'refused' ? answer.leader : null;
    this.#node = named ?? this.#rng.pick(this.#cluster.nodes());
  }

  #draw(): Op {
    const rng = this.#rng;
    const key = (): string => `k${rng.below(this.#keys)}`;
    const roll = rng.below(100);
    if (roll < 42) return { kind: 'put', key: key(), value: this.#value() };
    if (roll < 54)
      return {
        kind: 'incr',
        key: rng.chance(0.9) ? `n${rng.below(3)}` : key(),
        by: String(rng.between(-3, 9)),
      };
    if (roll < 64) return this.#swap(key());
    if (roll < 72) return { kind: 'del', keys: [key(), key(), `n${rng.below(3)}`].slice(rng.below(3)) };
    if (roll < 86) return { kind: 'get', key: key() };
    if (roll < 89) return { kind: 'mget', keys: [key(), key(), 'n0'] };
    if (roll < 91) return { kind: 'exists', keys: [key(), key()] };
    if (roll < 93) return { kind: 'size' };
    if (roll < 95) return { kind: 'scan', after: null, limit: 5 };
    const at = this.#lastWrite;
    if (at === null) return { kind: 'size' };
    return {
      kind: 'copies',
      at,
      count: rng.between(1, this.#cluster.nodes().length),
      timeoutMs: rng.between(1, 400),
    };
  }

  #swap(key: string): Op {
    const expected = this.#seen.get(key) ?? null;
    return { kind: 'cas', key, expected, value: this.#rng.chance(0.1) ? null : this.#value() };
  }
}
