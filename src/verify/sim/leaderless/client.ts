/** A simulated client of a leaderless cluster. It writes, reads and deletes one key at a time, at a random node. */
import type { Rng } from '../../../lib/rng.ts';
import { partitionOf } from '../../../replication/leaderless/ring.ts';
import { nodesOfLayout } from '../../../replication/layout.ts';
import {
  isWrite,
  type Op,
  type Outcome,
  type Request,
  keyOfOp,
} from '../../../replication/requests/request.ts';
import type { WorkloadOptions } from '../clients.ts';
import type { TrialClient, TrialOperation } from '../trial.ts';
import { uniqueValues } from '../values.ts';
import type { Layouts } from './layouts.ts';

/** The shares of clients, and of their requests, that have a habit. */
export interface LeaderlessHabits {
  /** Clients whose writes carry (client, seq); only they repeat a write of unknown outcome. */
  readonly identified: number;
  /**
   * Clients that send the newest context (version vector) that they got for a key. A Redis client is neither identified
   * nor remembering.
   */
  readonly remembering: number;
  /** Requests that say how many replicas must take part. */
  readonly levels: number;
  /** Reads that name the replicas which must reply. */
  readonly named: number;
  /** No share: the keys are in at most this many partitions. With few, keys share a partition's version vector. */
  readonly partitions: number;
  /** Writes that delete their key. */
  readonly deleting: number;
}

/** The keys that `nameKey` has found so far, by the number of partitions. */
const keyLists = new Map<number, string[]>();

/** The key with this index among those of k0, k1, k2, … that fall into the first `partitions` partitions. */
function nameKey(index: number, partitions: number): string {
  const keys = keyLists.getOrInsert(partitions, []);
  const lastNumber = Number(keys.at(-1)?.slice(1) ?? -1);
  for (let i = lastNumber + 1; keys.length <= index; i += 1) {
    if (partitionOf(`k${i}`) < partitions) keys.push(`k${i}`);
  }
  return keys[index]!;
}

export class LeaderlessClient implements TrialClient {
  readonly #name: string;
  readonly #rng: Rng;
  readonly #layouts: Layouts;
  readonly #options: WorkloadOptions & LeaderlessHabits;
  readonly #value: () => string;
  readonly #isIdentified: boolean;
  /** The newest context of each key; null if it does not remember any. */
  readonly #contexts: Map<string, string> | null;
  #seq = 0;

  constructor(name: string, rng: Rng, layouts: Layouts, options: WorkloadOptions & LeaderlessHabits) {
    this.#name = name;
    this.#rng = rng;
    this.#layouts = layouts;
    this.#options = options;
    this.#value = uniqueValues(name, rng, options.valueChars);
    this.#isIdentified = rng.chance(options.identified);
    this.#contexts = rng.chance(options.remembering) ? new Map() : null;
  }

  next(): TrialOperation {
    const op = this.#drawOp();
    const key = keyOfOp(op);
    const request: Request = {
      op,
      ...(this.#isIdentified && isWrite(op) ? { client: this.#name, seq: (this.#seq += 1) } : {}),
      ...(key === null ? {} : this.#drawOptionalFields(op, key)),
    };
    return {
      ask: () => ({ to: this.#rng.pick(nodesOfLayout(this.#layouts.newest.layout)), request }),
      learn: (reply) => {
        if (key !== null) this.#rememberContext(key, reply);
        return this.#mayRetry(op, reply);
      },
    };
  }

  #mayRetry(op: Op, reply: Outcome | null): boolean {
    if (reply?.type === 'ok') return false;
    if (reply?.type === 'refused') return reply.code === 'unavailable' || reply.code === 'turn-failed';
    return this.#isIdentified || !isWrite(op);
  }

  #rememberContext(key: string, reply: Outcome | null): void {
    if (reply === null || reply.type === 'refused' || reply.context === undefined) return;
    this.#contexts?.set(key, reply.context);
  }

  #drawOptionalFields(op: Op, key: string): Pick<Request, 'context' | 'level' | 'replicas'> {
    const rng = this.#rng;
    const context = this.#contexts?.get(key);

    // Some reads name the replicas that must reply: at least one node of the key's preference list.
    const preferenceList = this.#layouts.newest.placeKey(key).readers;
    const namesReplicas = !isWrite(op) && rng.chance(this.#options.named);
    const subset = preferenceList.filter(() => rng.chance(0.5));
    const replicas = subset.length > 0 ? subset : [rng.pick(preferenceList)];

    const maxLevel = namesReplicas ? replicas.length : preferenceList.length;
    const regional =
      namesReplicas || this.#layouts.settings.perRegion === null ? [] : ['local-quorum', 'each-quorum'];
    const level = rng.pick(['one', 'quorum', 'all', ...regional, String(rng.between(1, maxLevel))]);
    return {
      ...(context === undefined ? {} : { context }),
      ...(namesReplicas ? { replicas } : {}),
      ...(op.kind !== 'versions' && rng.chance(this.#options.levels) ? { level } : {}),
    };
  }

  #drawOp(): Op {
    const rng = this.#rng;
    const key = nameKey(rng.below(this.#options.keys), this.#options.partitions);
    const roll = rng.below(100);
    if (roll < 55 * this.#options.deleting) return { kind: 'del', keys: [key] };
    if (roll < 55) return { kind: 'put', key, value: this.#value() };
    if (roll < 85) return { kind: 'get', key };
    if (roll < 89) return { kind: 'mget', keys: [key] };
    if (roll < 93) return { kind: 'exists', keys: [key] };
    if (roll < 97) return { kind: 'versions', key };
    return rng.pick<Op>([{ kind: 'size' }, { kind: 'scan', after: null, limit: 5 }]);
  }
}
