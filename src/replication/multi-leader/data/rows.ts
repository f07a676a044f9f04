/**
 * How a region stores its data: all are rows of the store's one key-value table, so followers get them through the log, like
 * the keys of a single leader. The prefix of a row's name says what it is. A put of "cart" changes the row `k/cart`, which
 * has the key's versions as JSON, and the row `t/`, which has the totals of the region.
 */
import type { Hash48 } from '../../../lib/hash.ts';
import type { Entry } from '../../log/entry.ts';
import { epochAt } from '../../log/position.ts';
import type { Pair } from '../../store/read-answer.ts';
import type { Result } from '../../requests/request.ts';
import { asKeyChange, changesOf } from '../../store/rows.ts';
import type { Log, State, Store } from '../../store/store.ts';
import type { VersionVector } from '../../causality/version-vector.ts';
import { parseStoredKey, type StoredKey } from './stored-key.ts';

export const rowNames = {
  /** A `ConflictRecord`, under its number. */
  conflict: 'c/',
  /** A `StoredKey`, under its key. */
  key: 'k/',
  /** The one `RegionTotals`. */
  totals: 't/',
  /** Marks a key that the leader must look at again: a change came before its causes, or the conflict handler gave no value. */
  unfinished: 'u/',
} as const;

/** The facts about all keys of a region. Every entry changes this row. */
export interface RegionTotals {
  /** For each origin (a leader in one epoch), the number of its changes that are applied. They have no gaps. */
  readonly have: VersionVector;
  /** The hybrid logical clock. */
  readonly stamp: number;
  /** The sum of the hashes of all keys with their versions. */
  readonly digest: Hash48;
  /** The same for the values that the user's conflict handler or Yjs (which merges texts) has computed. */
  readonly answers: Hash48;
  readonly keys: number;
  /** The keys that show several values. */
  readonly open: number;
  /** The keys that wait for the handler. */
  readonly postponed: number;
  /** The conflicts that the leaders of the region have found. */
  readonly conflicts: number;
  /** A leader of the region has caught up by merging all keys of another leader, and so may have missed conflicts. */
  readonly hasMerged?: true;
  /** Such a merge is spread over several log entries and is not complete, so the keys are ahead of `have`. */
  readonly isMerging?: true;
}

const noTotals: RegionTotals = {
  have: [],
  stamp: 0,
  digest: 0,
  answers: 0,
  keys: 0,
  open: 0,
  postponed: 0,
  conflicts: 0,
};

export function parseTotals(text: string | null): RegionTotals {
  return text === null ? noTotals : (JSON.parse(text) as RegionTotals);
}

export function readRow(state: State, name: string): string | null {
  return (state.read({ kind: 'get', key: name }) as Extract<Result, { kind: 'value' }>).value;
}

export function readTotals(state: State): RegionTotals {
  return parseTotals(readRow(state, rowNames.totals));
}

export function readStoredKey(state: State, key: string): StoredKey {
  return parseStoredKey(readRow(state, rowNames.key + key));
}

/** The rows with this prefix in order, without the prefix. `after`: a name without the prefix. */
export function* scanRows(state: State, prefix: string, after: string | null = null): Generator<Pair> {
  // A scan begins after `from`, and "k" sorts before all rows that begin with "k/".
  let from = after === null ? prefix.slice(0, -1) : prefix + after;
  for (;;) {
    const page = state.read({ kind: 'scan', after: from, limit: 64 });
    const { pairs, more } = page as Extract<Result, { kind: 'page' }>;
    for (const [name, text] of pairs) {
      if (!name.startsWith(prefix)) return;
      yield [name.slice(prefix.length), text];
    }
    if (!more) return;
    from = pairs.at(-1)![0];
  }
}

/** The region's `have` before and after an entry; null for an entry without rows. The totals are the last row of each entry. */
export function haveAround({
  body,
}: Entry): { readonly before: VersionVector; readonly after: VersionVector } | null {
  const last = changesOf(body).at(-1);
  if (last === undefined) return null;
  const totals = asKeyChange(last)!;
  return { before: parseTotals(totals.old).have, after: parseTotals(totals.new).have };
}

/** `have` after the entry at this index. The log must contain the index, and have no uncommitted entries. */
export function haveAtIndex({ log, state }: Store, index: number): VersionVector {
  for (let at = index; at < log.last().index; at += 1) {
    const around = haveAround(readAfter(log, at, 1)[0]!);
    if (around !== null) return around.before;
  }
  return readTotals(state).have;
}

export function readAfter(log: Log, index: number, maxBytes: number): readonly Entry[] {
  return log.read({ epoch: epochAt(log.epochs(), index), index }, maxBytes);
}
