/**
 * Computes the values that a read shows from the stored versions of a key. Concurrent puts of "Oslo" and "Lima" show as the
 * later one under `lww-hlc`, and as both under `record`. Increments add to the value of a put. A collection (a set, map or
 * text) hides concurrent puts and older collections, except under `record`.
 */
import { addInt64 } from '../../../lib/int64.ts';
import { isCollectionType, type CollectionType, type KeyVersion, type ValueType } from './change.ts';
import { pickWinner, conflictPolicyOf, type ConflictRules } from './policies.ts';
import { findResetSum } from './resets.ts';
import type { StoredKey } from './stored-key.ts';
import { collectionTypes } from './types.ts';

interface KeyView {
  /** The values that a read shows. */
  readonly values: readonly string[];
  /** The versions from which they come. */
  readonly sources: readonly KeyVersion[];
}

/**
 * The types of collection that a key has: several, if leaders gave it different types concurrently. The type with the newest
 * edit comes last.
 */
export function collectionsOf({ versions }: StoredKey): readonly CollectionType[] {
  if (!versions.some(({ type }) => isCollectionType(type))) return [];
  const newestFirst = new Set(versions.map(({ type }) => type).toReversed());
  return [...newestFirst].filter(isCollectionType).toReversed();
}

/** With the type null, the versions of puts. */
export function versionsOfType({ versions }: StoredKey, type: ValueType | null): readonly KeyVersion[] {
  return versions.filter((version) => (version.type ?? null) === type);
}

export function showKey(stored: StoredKey, rules: ConflictRules): readonly string[] {
  const { versions, winner } = stored;
  const [first] = versions;
  // Most keys have one put, which every policy shows as it is.
  if (versions.length === 1 && first!.type === undefined && winner === undefined) return [first!.value!];
  return viewKey(stored, rules).values;
}

export function viewKey(stored: StoredKey, rules: ConflictRules): KeyView {
  const views = [
    addIncrements(viewPuts(stored, rules), stored),
    ...collectionsOf(stored).map((type) => viewCollection(stored, type)),
  ];
  if (!conflictPolicyOf(rules.policy).showsAll) return views.at(-1)!;
  return { values: views.flatMap(({ values }) => values), sources: views.flatMap(({ sources }) => sources) };
}

function viewCollection(stored: StoredKey, type: CollectionType): KeyView {
  const { pick = (all: readonly KeyVersion[]) => all, show } = collectionTypes[type];
  const sources = pick(versionsOfType(stored, type));
  return { values: [show(sources, stored)], sources };
}

function viewPuts(stored: StoredKey, rules: ConflictRules): KeyView {
  const sources = stored.winner === undefined ? versionsOfType(stored, null) : [stored.winner];
  const values = sources.flatMap(({ value }) => value ?? []);
  if (values.length < 2) return { values, sources };

  const { order, combine, usesHandler } = conflictPolicyOf(rules.policy);
  if (order !== undefined) {
    const winner = pickWinner(sources, rules);
    return { values: [winner.value!], sources: [winner] };
  }

  // Under `record`, and if the handler has failed, all values stay.
  const merged = usesHandler ? stored.computed?.value : combine?.(values);
  if (merged === undefined) return { values, sources };
  return {
    values: [merged],
    sources: values.includes(merged) ? sources.filter(({ value }) => value === merged) : sources,
  };
}

/** As in Redis, increments add to the value of a put. A value that is no integer hides them. */
function addIncrements(puts: KeyView, stored: StoredKey): KeyView {
  const sums = versionsOfType(stored, 'counter');
  if (sums.length === 0) return puts;
  const starts = puts.values.length === 0 ? ['0'] : puts.values;
  const isInteger = (text: string): boolean => addInt64(text, '0').ok;
  const total = sums.reduce(
    (all, { actor, value }) => all + BigInt(value!) - findResetSum(stored, actor),
    0n,
  );
  return {
    values: starts.map((start) => (isInteger(start) ? String(BigInt(start) + total) : start)),
    sources: starts.some(isInteger) ? [...puts.sources, ...sums] : puts.sources,
  };
}
