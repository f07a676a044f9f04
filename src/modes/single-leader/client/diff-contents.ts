import { compareText } from '../../../lib/text.ts';
import type { Entry } from '../../../replication/log/entry.ts';
import { formatPosition, type Position } from '../../../replication/log/position.ts';
import type { KeyDiff, NodeDiff } from '../../../cluster/client/diff-cluster.ts';
import { hidesKeyChanges, keyChanges } from './key-writes.ts';

/** All keys of one node at one position of its log. */
export interface LogContents {
  readonly at: Position;
  readonly pairs: ReadonlyMap<string, string>;
}

/**
 * Compares a node with the reference, key by key. `entries`: the entries of the reference's log after the node's
 * position, up to the reference's position, in order; null if that log does not contain the node's position.
 *
 * Entries carry old values, so the reference's contents at the node's position are known. The node must have exactly
 * these contents. A key that differs from them has diverged, even if a later entry overwrites it. A key that equals
 * them, but differs from the reference's present contents, is behind. If all contents are equal, the node is still
 * behind if entries changed keys after its position.
 */
export function diffContents(
  reference: LogContents,
  node: LogContents,
  entries: readonly Entry[] | null,
): NodeDiff {
  const then = valuesBefore(entries ?? []);
  const keys = [...new Set([...reference.pairs.keys(), ...node.pairs.keys(), ...then.keys()])].toSorted(
    compareText,
  );
  const found = keys.flatMap((key) => diffKey(key, reference, node, entries === null ? null : then));
  if (entries?.some(hidesKeyChanges) === true) {
    const behind = found.map((key): KeyDiff => ({ ...key, state: 'behind' }));
    return { state: 'behind', forked: false, keys: behind, mayHaveDiverged: true };
  }
  const diverged = entries === null || found.some(({ state }) => state === 'diverged');
  const behind = found.length > 0 || then.size > 0;
  return {
    state: diverged ? 'diverged' : behind ? 'behind' : 'equal',
    forked: entries === null,
    keys: found,
  };
}

interface Before {
  /** The key's value before the first of the entries. */
  readonly value: string | null;
  readonly changedAt: string;
}

/** For every key that the entries change: its value before them, and the position of its last change. */
function valuesBefore(entries: readonly Entry[]): ReadonlyMap<string, Before> {
  const before = new Map<string, Before>();
  for (const entry of entries.toReversed()) {
    for (const change of keyChanges(entry).toReversed()) {
      const changedAt = before.get(change.key)?.changedAt ?? formatPosition(entry.at);
      before.set(change.key, { value: change.old, changedAt });
    }
  }
  return before;
}

function diffKey(
  key: string,
  reference: LogContents,
  node: LogContents,
  then: ReadonlyMap<string, Before> | null,
): readonly KeyDiff[] {
  const now = reference.pairs.get(key) ?? null;
  const here = node.pairs.get(key) ?? null;
  const touched = then?.get(key);
  const expected = touched === undefined ? now : touched.value;
  if (here === now && here === expected) return [];
  const state = then !== null && here === expected ? 'behind' : 'diverged';
  if (then === null && here === now) return [];
  return [{ key, state, reference: now, node: here, changedAt: touched?.changedAt ?? null }];
}
