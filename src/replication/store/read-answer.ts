import { unreachable } from '../../lib/assert.ts';
import { maxPageChars } from '../requests/limits.ts';
import type { Result, StateReadOp } from '../requests/request.ts';

export type Pair = readonly [key: string, value: string];

/**
 * The part of a store that reads need. A key that UTF-8 cannot hold is looked up in the form in which it would have
 * been stored.
 */
export interface ReadView {
  get(key: string): string | null;
  size(): number;
  /** Pairs in the order of their keys' code points, from the first key after `after`. */
  pairsAfter(after: string | null): Iterable<Pair>;
}

/** The meaning of each read, the same for all stores. */
export function answerRead(op: StateReadOp, view: ReadView): Result {
  switch (op.kind) {
    case 'get':
      return { kind: 'value', value: view.get(op.key) };
    case 'mget':
      return { kind: 'values', values: op.keys.map((key) => view.get(key)) };
    case 'exists':
      // As in Redis, a key that is named twice counts twice.
      return { kind: 'count', count: op.keys.filter((key) => view.get(key) !== null).length };
    case 'size':
      return { kind: 'count', count: view.size() };
    case 'scan':
      return pageOf(view.pairsAfter(op.after), op.limit);
    default:
      return unreachable(op);
  }
}

/** Leaving the loop ends the iterator. No iterator may outlive the call, because it would hold back checkpoints. */
export function pageOf(source: Iterable<Pair>, limit: number): Extract<Result, { kind: 'page' }> {
  const pairs: Pair[] = [];
  let chars = 0;
  for (const pair of source) {
    chars += pair[0].length + pair[1].length;
    if (pairs.length > 0 && (pairs.length >= limit || chars > maxPageChars)) {
      return { kind: 'page', pairs, more: true };
    }
    pairs.push(pair);
  }
  return { kind: 'page', pairs, more: false };
}
