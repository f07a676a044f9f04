/**
 * A simulated client of a single-leader cluster. It sends random reads and writes of all kinds, goes to the leader that
 * a refusal names, and retries only what is safe to retry.
 */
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
  /** The last value that it saw of each key, which its next compare-and-set expects. */
  readonly #lastValues = new Map<string, string | null>();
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
    const op = this.#drawOp();
    const identity = this.#isIdentified && isWrite(op) ? { client: this.#name, seq: (this.#seq += 1) } : {};
    return {
      ask: () => this.#buildRequest(op, identity),
      learn: (reply) => {
        this.#learn(op, reply);
        if (reply?.type === 'ok') return false;
        // A refused write did not happen, and nodes recognise a repeated write by its identity.
        const isTransientRefusal = reply?.type === 'refused' && reply.code !== 'not-an-integer';
        return isTransientRefusal || identity.client !== undefined || !isWrite(op);
      },
    };
  }

  #buildRequest(op: Op, identity: Pick<Request, 'client' | 'seq'>): ReturnType<TrialOperation['ask']> {
    const epochSeen = this.#isFenced && this.#epochSeen !== null ? { epochSeen: this.#epochSeen } : {};
    const session = this.#session;
    if (session?.drawNodeChange(op) === true && !this.#isPinned)
      this.#node = session.pick(this.#cluster.nodes());
    const leaders = this.#cluster.leaders();
    if (leaders.length > 1 && this.#rng.chance(this.#cluster.roaming)) this.#node = this.#rng.pick(leaders);
    return { to: this.#node, request: { op, ...identity, ...epochSeen, ...session?.drawGuarantees(op) } };
  }

  /** Remembers what a successful reply shows. After any other, changes to the leader that it names, or else to any node. */
  #learn(op: Op, reply: Outcome | null): void {
    if (reply !== null) this.#session?.learn(reply);
    if (reply?.type === 'ok') {
      const { epoch } = reply.at;
      if (this.#epochSeen === null || compareEpochs(epoch, this.#epochSeen) > 0) this.#epochSeen = epoch;
      if (isWrite(op)) this.#lastWrite = reply.at;
      if (op.kind === 'get' && reply.result.kind === 'value')
        this.#lastValues.set(op.key, reply.result.value);
      if (op.kind === 'put') this.#lastValues.set(op.key, op.value);
      return;
    }
    if (this.#isPinned) return;
    const namedLeader = reply?.type === 'refused' ? reply.leader : null;
    this.#node = namedLeader ?? this.#rng.pick(this.#cluster.nodes());
  }

  #drawOp(): Op {
    const rng = this.#rng;
    const key = (): string => `k${rng.below(this.#keys)}`;

    // The keys k0, k1, … hold texts, and n0 to n2 counters. Some increments hit a text, and must be refused.
    const roll = rng.below(100);
    if (roll < 42) return { kind: 'put', key: key(), value: this.#value() };
    if (roll < 54)
      return {
        kind: 'incr',
        key: rng.chance(0.9) ? `n${rng.below(3)}` : key(),
        by: String(rng.between(-3, 9)),
      };
    if (roll < 64) return this.#drawCas(key());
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

  #drawCas(key: string): Op {
    const expected = this.#lastValues.get(key) ?? null;
    return { kind: 'cas', key, expected, value: this.#rng.chance(0.1) ? null : this.#value() };
  }
}
