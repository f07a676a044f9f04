import type { Rng } from '../../../lib/rng.ts';
import { editVerbs, parseEdit, type ValueEdit } from '../../../replication/requests/edit.ts';
import { collectionTypes } from '../../../replication/multi-leader/data/types.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { namedKeys, type Op } from '../../../replication/requests/request.ts';
import type { SimOptions } from '../options.ts';
import type { TrialClient, TrialOperation } from '../trial.ts';
import { uniqueValues } from '../values.ts';

/** Only increments change this key, so its value must be their sum. */
export const summedKey = 'sum';

/**
 * A simulated client of a multi-leader cluster. It stays with one node for a while. It mostly uses plain keys, and also
 * counters and collections such as sets, each in a key named after its type. Sometimes it uses a key as the wrong type.
 */
export class RegionClient implements TrialClient {
  readonly #name: string;
  readonly #rng: Rng;
  readonly #options: SimOptions;
  readonly #value: () => string;
  /** The newest context (version vector) that it got for each key. Null for an anonymous client, which sends none. */
  readonly #contexts: Map<string, string> | null;
  #node: NodeId;
  #seq = 0;

  constructor(name: string, rng: Rng, options: SimOptions) {
    this.#name = name;
    this.#rng = rng;
    this.#options = options;
    this.#value = uniqueValues(name, rng, options.workload.valueChars);
    this.#contexts = rng.chance(0.5) ? new Map() : null;
    this.#node = rng.pick(options.nodes);
  }

  next(): TrialOperation {
    const op = this.#drawOp();
    const key = namedKeys(op)![0]!;
    const context = this.#contexts?.get(key);
    const request = {
      op,
      ...(this.#contexts !== null && { client: this.#name, seq: (this.#seq += 1) }),
      ...(context !== undefined && { context }),
    };
    return {
      ask: () => ({ to: this.#node, request }),
      learn: (reply) => {
        if (reply?.type === 'ok' && reply.context !== undefined) this.#contexts?.set(key, reply.context);
        if (reply?.type !== 'ok' || this.#rng.chance(0.3)) this.#node = this.#rng.pick(this.#options.nodes);
        if (reply?.type === 'refused') return reply.code === 'not-leader' || reply.code === 'not-home';
        // Only a client with a name repeats an operation whose outcome is unknown.
        return reply?.type !== 'ok' && this.#contexts !== null;
      },
    };
  }

  #drawOp(): Op {
    const rng = this.#rng;
    const key = rng.chance(0.9)
      ? `k${rng.below(this.#options.workload.keys)}`
      : rng.pick(Object.keys(collectionTypes));
    const roll = rng.below(100);
    if (roll < 40) return { kind: 'put', key, value: this.#value() };
    if (roll < 52) return { kind: 'del', keys: [key] };
    if (roll < 75) return { kind: 'get', key };
    if (roll < 83)
      return { kind: 'incr', key: rng.chance(0.8) ? summedKey : key, by: String(rng.between(-3, 9)) };
    const edit = drawEdit(rng);
    return { kind: 'edit', key: rng.chance(0.9) ? editVerbs[edit.verb].type : key, edit };
  }
}

function drawEdit(rng: Rng): ValueEdit {
  const [verb, { words }] = rng.pick(Object.entries(editVerbs));
  // Small numbers are valid as names, values, positions and lengths.
  return parseEdit([verb, ...words.split(' ').map(() => String(rng.below(3)))])!;
}
