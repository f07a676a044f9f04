import { addInt64 } from '../../../lib/int64.ts';
import { isCollectionType, type CollectionType, type KeyVersion, type ValueType } from './change.ts';
import { pickWinner, rowOfPolicy, type ConflictRules } from './policies.ts';
import { findResetSum } from './resets.ts';
import type { StoredKey } from './stored-key.ts';
import { collectionTypes } from './types.ts';

interface KeyView {
  /** The values that a read shows. */
  readonly values: readonly string[];
  /** The versions from which they come. */
  readonly sources: readonly KeyVersion[];
}

/** The collections that leaders have concurrently made of a key. The one with the newest edit comes last. */
export function collectionsOf({ versions }: StoredKey): readonly CollectionType[] {
  if (!versions.some(({ type }) => isCollectionType(type))) return [];
  return [...new Set(versions.map(({ type }) => type).toReversed())].filter(isCollectionType).toReversed();
}

/** Null: the versions of puts. */
export function versionsOfType({ versions }: StoredKey, type: ValueType | null): readonly KeyVersion[] {
  return versions.filter((one) => (one.type ?? null) === type);
}

export function showKey(stored: StoredKey, rules: ConflictRules): readonly string[] {
  const { versions, winner } = stored;
  const [first] = versions;
  // Most keys have one put, which every policy shows as it is.
  if (versions.length === 1 && first!.type === undefined && winner === undefined) return [first!.value!];
  return viewKey(stored, rules).values;
}

/** M6, M7. A view never creates a write, so equal versions give equal values. */
export function viewKey(stored: StoredKey, rules: ConflictRules): KeyView {
  const views = [
    addIncrements(viewPuts(stored, rules), stored),
    ...collectionsOf(stored).map((type) => viewCollection(stored, type)),
  ];
  if (!rowOfPolicy(rules.policy).showsAll) return views.at(-1)!;
  return { values: views.flatMap(({ values }) => values), sources: views.flatMap(({ sources }) => sources) };
}

function viewCollection(stored: StoredKey, type: CollectionType): KeyView {
  const { pick = (all) => all, show } = collectionTypes[type];
  const sources = pick(versionsOfType(stored, type));
  return { values: [show(sources, stored)], sources };
}

function viewPuts(stored: StoredKey, rules: ConflictRules): KeyView {
  const sources = stored.winner === undefined ? versionsOfType(stored, null) : [stored.winner];
  const values = sources.flatMap(({ value }) => value ?? []);
  if (values.length < 2) return { values, sources };
  const { order, combine, usesHandler } = rowOfPolicy(rules.policy);
  if (order !== undefined) {
    const winner = pickWinner(sources, rules);
    return { values: [winner.value!], sources: [winner] };
  }
  const answer = usesHandler ? stored.computed?.value : combine?.(values);
  if (answer === undefined) return { values, sources };
  return {
    values: [answer],
    sources: values.includes(answer) ? sources.filter(({ value }) => value === answer) : sources,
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
