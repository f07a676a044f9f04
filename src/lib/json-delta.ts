/** The difference between two JSON values. A list has the new value; an object has the deltas of the changed parts. */
export type JsonDelta = readonly [unknown] | { readonly [key: string]: JsonDelta };

type Parts = Record<string, unknown>;

/** Null if the values are equal. */
export function findDelta(before: unknown, after: unknown): JsonDelta | null {
  if (before === after) return null;
  if (!hasParts(before) || !hasParts(after) || Array.isArray(before) !== Array.isArray(after)) return [after];
  const keys = Object.keys(after);
  const keysBefore = Object.keys(before);
  if (keys.length !== keysBefore.length || keys.some((key, i) => key !== keysBefore[i])) return [after];
  const changes: [string, JsonDelta][] = [];
  for (const key of keys) {
    const delta = findDelta(before[key], after[key]);
    if (delta === null) continue;
    // JSON would turn `[undefined]` into `[null]`.
    if (after[key] === undefined) return [after];
    changes.push([key, delta]);
  }
  return changes.length === 0 ? null : Object.fromEntries(changes);
}

/** The result shares all unchanged parts with `before`. Throws if the delta does not fit. */
export function applyDelta(before: unknown, delta: JsonDelta): unknown {
  if (Array.isArray(delta)) return delta[0];
  if (!hasParts(before)) throw new TypeError('the delta changes a part that does not exist');
  const after = (Array.isArray(before) ? [...(before as unknown[])] : { ...before }) as Parts;
  for (const [key, part] of Object.entries(delta)) after[key] = applyDelta(before[key], part as JsonDelta);
  return after;
}

function hasParts(value: unknown): value is Parts {
  return typeof value === 'object' && value !== null;
}
