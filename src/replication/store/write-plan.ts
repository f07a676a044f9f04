import { unreachable } from '../../lib/assert.ts';
import { addInt64 } from '../../lib/int64.ts';
import { exceedsJsonBytes, jsonBytes } from '../../lib/text.ts';
import { maxEntryBytes, maxKeyBytes, maxValueBytes } from '../requests/limits.ts';
import type { KeyWriteOp, RefusedCode, Result } from '../requests/request.ts';

/** A key and its new value. Null removes an existing key. */
export interface Assignment {
  readonly key: string;
  readonly value: string | null;
}

/** The effect of a write. It is decided before anything is written, so that a refused write has nothing to undo. */
export type WritePlan =
  | { readonly ok: true; readonly assignments: readonly Assignment[]; readonly result: Result }
  | { readonly ok: false; readonly code: RefusedCode };

type Get = (key: string) => string | null;

const tooLarge: WritePlan = { ok: false, code: 'too-large' };

/**
 * The meaning of each write, the same for all stores. `get` reads the current value. Text is made well-formed first (a
 * lone surrogate becomes U+FFFD), because UTF-8 cannot hold anything else.
 */
export function planWrite(op: KeyWriteOp, get: Get): WritePlan {
  switch (op.kind) {
    case 'put':
      return planPut(op.key.toWellFormed(), op.value.toWellFormed());
    case 'del':
      return planDel(op.keys, get);
    case 'incr':
      return planIncr(op.key.toWellFormed(), op.by, get);
    case 'cas':
      return planCas(op.key.toWellFormed(), wellFormed(op.expected), wellFormed(op.value), get);
    case 'edit':
      return { ok: false, code: 'unsupported' };
    default:
      return unreachable(op);
  }
}

function planPut(key: string, value: string): WritePlan {
  if (isTooLarge(key, value)) return tooLarge;
  return { ok: true, assignments: [{ key, value }], result: { kind: 'written' } };
}

/** The result counts the keys that existed, each once. */
function planDel(keys: readonly string[], get: Get): WritePlan {
  const present = new Set<string>();
  let bytes = 0;
  for (const raw of keys) {
    const key = raw.toWellFormed();
    const value = present.has(key) ? null : get(key);
    if (value === null) continue;
    present.add(key);
    if (keys.length > 1) bytes += rowOverhead + jsonBytes(key) + jsonBytes(value);
    if (bytes > maxEntryBytes) return tooLarge;
  }
  const assignments = [...present].map((key) => ({ key, value: null }));
  return { ok: true, assignments, result: { kind: 'count', count: present.size } };
}

/** An upper limit for the names and punctuation around one deleted row in an entry, in bytes. */
const rowOverhead = 64;

function planIncr(key: string, by: string, get: Get): WritePlan {
  if (isTooLarge(key, null)) return tooLarge;
  const sum = addInt64(get(key) ?? '0', by);
  if (!sum.ok) return sum;
  const { value } = sum;
  return { ok: true, assignments: [{ key, value }], result: { kind: 'integer', value } };
}

/** The result has the value that the key has afterwards. */
function planCas(key: string, expected: string | null, value: string | null, get: Get): WritePlan {
  if (isTooLarge(key, value)) return tooLarge;
  const found = get(key);
  if (found !== expected) {
    return { ok: true, assignments: [], result: { kind: 'cas', swapped: false, value: found } };
  }
  const assignments = found === null && value === null ? [] : [{ key, value }];
  return { ok: true, assignments, result: { kind: 'cas', swapped: true, value } };
}

function isTooLarge(key: string, value: string | null): boolean {
  if (exceedsJsonBytes(key, maxKeyBytes)) return true;
  return value !== null && exceedsJsonBytes(value, maxValueBytes);
}

function wellFormed(text: string | null): string | null {
  return text === null ? null : text.toWellFormed();
}
