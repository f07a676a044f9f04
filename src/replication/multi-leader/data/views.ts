import { addInt64 } from '../../../lib/int64.ts';
import { compareText } from '../../../lib/text.ts';
import type { KeyVersion, ValueType } from './change.ts';
import { pickWinner, rowOfPolicy, type ConflictRules } from './policies.ts';
import type { StoredKey } from './stored-key.ts';

/** M7: the value of each conflict-free type, from its versions in the order of their stamps. */
const typeViews: Readonly<
  Record<ValueType, (own: readonly KeyVersion[], stored: StoredKey, rules: ConflictRules) => string>
> = {
  counter(own, stored, rules) {
    // As in Redis, a counter can begin with the value of a put.
    const start = addInt64(showPlain(stored, rules).at(-1) ?? '0', '0');
    return String(own.reduce((sum, { value }) => sum + BigInt(value!), BigInt(start.ok ? start.value : 0)));
  },
  set: (own) => JSON.stringify([...new Set(own.map(({ field }) => field!))].toSorted(compareText)),
  map: (own) =>
    JSON.stringify(
      Object.fromEntries(
        own.toSorted((a, b) => compareText(a.field!, b.field!)).map(({ field, value }) => [field, value]),
      ),
    ),
  text: (_, { computed }) => computed!.value!,
};

/** If leaders have given a key different types, the newest typed version decides. Null: it has plain values. */
export function typeOfKey({ versions }: StoredKey): ValueType | null {
  return versions.findLast(({ type }) => type !== undefined)?.type ?? null;
}

export function versionsOfType({ versions }: StoredKey, type: ValueType | null): readonly KeyVersion[] {
  return versions.filter((one) => (one.type ?? null) === type);
}

/** The values that a read shows. A view never creates a write, so equal versions give equal values. */
export function showKey(stored: StoredKey, rules: ConflictRules): readonly string[] {
  const type = typeOfKey(stored);
  return type === null
    ? showPlain(stored, rules)
    : [typeViews[type](versionsOfType(stored, type), stored, rules)];
}

function showPlain(stored: StoredKey, rules: ConflictRules): readonly string[] {
  const { winner, computed } = stored;
  if (winner !== undefined) return winner.value === null ? [] : [winner.value];
  const versions = versionsOfType(stored, null);
  const values = versions.map(({ value }) => value!);
  if (values.length < 2) return values;
  const { order, combine } = rowOfPolicy(rules.policy);
  const one =
    order === undefined ? (combine?.(values) ?? computed?.value) : pickWinner(versions, rules).value!;
  return one === undefined ? values : [one];
}
