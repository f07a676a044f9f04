import { compareText, count } from '../../lib/text.ts';
import { tryOr } from '../../lib/try-or.ts';

/**
 * A version of a key on a server that keeps a tree of versions for each key, as CouchDB does. A write adds a child to
 * the revision that its client names. The leaves are the versions that no write has replaced, and several leaves with
 * values are siblings.
 */
export interface Revision {
  /** The depth in the tree and a hash, such as `2-7051cbe5`. */
  readonly id: string;
  /** Null for a deletion. */
  readonly value: string | null;
  /** The ids of its ancestors. Empty if the reader has not asked for them. */
  readonly replaces: readonly string[];
}

const contextMark = 'rev:';

/** Puts the winner last: a value beats a deletion, then the longer history wins, then the higher hash. Time plays no part. */
export function sortRevisions(leaves: readonly Revision[]): readonly Revision[] {
  return leaves.toSorted(
    (a, b) =>
      Number(a.value !== null) - Number(b.value !== null) ||
      Number.parseInt(a.id, 10) - Number.parseInt(b.id, 10) ||
      compareText(a.id, b.id),
  );
}

/** Merges the leaves that several nodes have of one key: a leaf stays unless it is an ancestor of another leaf. */
export function joinRevisions(copies: readonly (readonly Revision[])[]): readonly Revision[] {
  const all = copies.flat();
  const replaced = new Set(all.flatMap(({ replaces }) => replaces));
  const leaves = new Map(all.filter(({ id }) => !replaced.has(id)).map((leaf) => [leaf.id, leaf]));
  return sortRevisions([...leaves.values()]);
}

export function mayHaveAncestors(id: string): boolean {
  return !id.startsWith('1-');
}

export function listRevisionValues(leaves: readonly Revision[]): readonly string[] {
  return leaves.flatMap(({ value }) => value ?? []);
}

/** The ids of the leaves that have a value. */
export function listLiveIds(leaves: readonly Revision[]): readonly string[] {
  return leaves.flatMap(({ id, value }) => (value === null ? [] : [id]));
}

/** Equal for two sorted lists of leaves only if they have the same ids with the same values. */
export function identifyRevisions(leaves: readonly Revision[]): string {
  return JSON.stringify(leaves.map(({ id, value }) => [id, value]));
}

/** A note for `status`. `keys` is the highest count at any one node, and so a lower bound for the cluster. */
export function describeSiblings(keys: number): string {
  return `at least ${count(keys, 'key')} ${keys === 1 ? 'has' : 'have'} siblings`;
}

/** The id as screens show it, with the first digits of its hash. */
export function shortenRevision(id: string): string {
  return id.replace(/(-.{4}).+/, '$1');
}

/** The context of a client that has seen these revisions, the winner last. */
export function formatRevisionContext(ids: readonly string[]): string {
  return contextMark + ids.map((id) => encodeURIComponent(id)).join();
}

/** Null if `text` is another kind of context. */
export function parseRevisionContext(text: string): readonly string[] | null {
  if (!text.startsWith(contextMark)) return null;
  const ids = tryOr(
    () => text.slice(contextMark.length).split(',').filter(Boolean).map(decodeURIComponent),
    null,
  );
  return ids?.every((id) => /^\d+-./.test(id)) === true ? ids : null;
}
