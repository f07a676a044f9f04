/**
 * What a session has seen in a mode without a common log, where positions cannot say that. A *context* is the version vector
 * of one key, such as `n1:3, n2:1`. The session keeps the context of each response, also after a write of unknown outcome,
 * and sends it with its next operation on the key. A write then replaces exactly the versions that its user has seen.
 */
import { coversContext, joinContexts, namedVersions } from '../../../replication/causality/context.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import type { Answered, ReadOptions } from '../key-value.ts';
import { keysOf, type ClientOp, type RequestParts } from '../node-connection.ts';
import { mergeContexts, type Contexts } from './token.ts';

/** A load has many keys, so the map is changed in place and not copied. */
export class SessionContexts {
  readonly #byKey: Map<string, string>;

  constructor(contexts: Contexts) {
    this.#byKey = new Map(contexts);
  }

  get all(): Contexts {
    return this.#byKey;
  }

  /** The context that the session sends with an operation. */
  partsFor(op: ClientOp): Pick<RequestParts, 'context'> {
    const key = keyOf(op);
    const context = key === null ? undefined : this.#byKey.get(key);
    return context === undefined ? {} : { context };
  }

  /** The versions that the context of an operation covers. Undefined for an operation on several keys. */
  nameVersions(op: ClientOp): string | undefined {
    const key = keyOf(op);
    return key === null ? undefined : (namedVersions(key, this.#byKey.get(key) ?? '') ?? '-');
  }

  /**
   * `context`: the context in the response, if it has one. Responses can come in another order than their requests, so the
   * new context is joined with the old one.
   */
  learn(op: ClientOp, context: unknown): void {
    const key = keyOf(op);
    if (key === null || typeof context !== 'string') return;
    const before = this.#byKey.get(key);
    this.#byKey.set(key, before === undefined ? context : joinContexts(key, before, context));
  }

  merge(others: Contexts): void {
    for (const [key, context] of mergeContexts(this.#byKey, others)) this.#byKey.set(key, context);
  }
}

/** The key in the form that nodes store. Null for operations on several keys, which have no context. */
function keyOf(op: ClientOp): string | null {
  const [key, ...more] = keysOf(op);
  return key === undefined || more.length > 0 ? null : key.toWellFormed();
}

export interface CoveringRead {
  readonly key: string;
  /** The versions of the key that the session has seen. */
  readonly context: string;
  readonly options: ReadOptions;
  ask(options: ReadOptions): Promise<Answered>;
}

/**
 * Reads a key so that the response shows all versions that the session has seen, or versions that replaced them. If the
 * usual number of replicas does not have these, all replicas are asked. Throws `versions-missing` if that does not
 * help. The request carries no context, so that the response names only the versions that the replicas have.
 */
export async function readCovering({ key, context, options, ask }: CoveringRead): Promise<Answered> {
  const end = performance.now() + options.withinMs;
  const coversSession = (answered: Answered): boolean =>
    answered.context !== undefined && coversContext(key, answered.context, context);
  const first = await ask(options);
  if (coversSession(first)) return first;
  let detail = 'The replicas that answered have older versions';
  // If the request names replicas, only those may answer.
  if (options.parts?.replicas === undefined) {
    try {
      const withinMs = Math.max(1, end - performance.now());
      const all = await ask({ ...options, withinMs, parts: { ...options.parts, level: 'all' } });
      if (coversSession(all)) return all;
    } catch (error) {
      if (!(error instanceof ReplabError) || error.code !== 'unavailable') throw error;
      detail += `, and ${String(error.facts['detail'])}`;
    }
  }
  throw new ReplabError('versions-missing', { node: first.node, key, detail });
}
