/**
 * Splits an operation into steps on single keys, so that checkers need not know the names of each format. For example,
 * a `get` and an `r` both become one `read`, and the `txn` `[[r x 1] [w y 2]]` becomes a read of x and a write of y.
 */
import { keyText, canonicalName, shortText } from './events.ts';
import { HistoryMistake } from './mistake.ts';
import type { Operation } from './operation.ts';
import { isList, type Value } from './value.ts';

/** An operation that is not `ok` has only the steps that may have changed something, because its reads are not known. */
export type KeyStep =
  | { readonly kind: 'read'; readonly key: string; readonly value: Value }
  | { readonly kind: 'write'; readonly key: string; readonly value: Value }
  /** An `ok` one found `from` and wrote `value`. */
  | { readonly kind: 'cas'; readonly key: string; readonly from: Value; readonly value: Value }
  /** To a set or a counter. */
  | { readonly kind: 'add'; readonly key: string; readonly value: Value }
  /** To a list or a string. */
  | { readonly kind: 'append'; readonly key: string; readonly value: Value }
  /** An `edit` of replab. No kind of key takes it, so its key is not checked. */
  | { readonly kind: 'edit'; readonly key: string; readonly value: Value }
  /** On a lock. */
  | { readonly kind: 'acquire' | 'release'; readonly key: string; readonly value: Value };

export type StepKind = KeyStep['kind'];

/** The key in a history that names no keys. */
export const onlyKey = '';

/** Names of the reads that tests make at the end, when the system is quiet again. */
const lastReads = ['read-all', 'final-read'];

const kinds: Readonly<Record<string, StepKind>> = {
  read: 'read',
  r: 'read',
  get: 'read',
  ...Object.fromEntries(lastReads.map((name) => [name, 'read'] as const)),
  write: 'write',
  w: 'write',
  put: 'write',
  set: 'write',
  cas: 'cas',
  add: 'add',
  incr: 'add',
  append: 'append',
  acquire: 'acquire',
  lock: 'acquire',
  release: 'release',
  unlock: 'release',
};

export function isClientAction(f: string): boolean {
  return Object.hasOwn(kinds, f) || ['txn', 'delete', 'del', 'edit'].includes(f);
}

export function isLastRead({ f }: Operation): boolean {
  return lastReads.includes(f);
}

/** Throws HistoryMistake for an unknown `f`, or for a value that does not fit it. */
export function stepsOf(operation: Operation): readonly KeyStep[] {
  const { f, input, output, outcome, line } = operation;
  const key = operation.key ?? onlyKey;
  if (f === 'txn') return stepsOfTransaction(operation);
  if (f === 'delete' || f === 'del') return [{ kind: 'write', key, value: null }];
  if (f === 'edit') return [{ kind: f, key, value: input }];
  const kind = Object.hasOwn(kinds, f) ? kinds[f]! : undefined;
  switch (kind) {
    case undefined:
      throw new HistoryMistake(
        line,
        `f is ${shortText(f)}; expected ${Object.keys(kinds).join(', ')}, delete or txn. A process that makes faults needs "nemesis" in its name`,
      );
    case 'read':
      return outcome === 'ok' ? [{ kind, key, value: output }] : [];
    case 'cas': {
      if (!isList(input) || input.length !== 2) {
        throw new HistoryMistake(line, `the value of a cas is ${shortText(input)}; expected [old new]`);
      }
      return [{ kind, key, from: input[0]!, value: input[1]! }];
    }
    case 'add':
      return [{ kind, key, value: f === 'incr' && input === null ? 1 : input }];
    default:
      return [{ kind, key, value: input }];
  }
}

function stepsOfTransaction({ input, output, outcome, line }: Operation): readonly KeyStep[] {
  const value = outcome === 'ok' ? output : input;
  if (!isList(value)) {
    throw new HistoryMistake(
      line,
      `the value of a txn is ${shortText(value)}; expected a list of [f key value]`,
    );
  }
  return value.flatMap((micro): KeyStep[] => {
    const [f, key, argument, more] = isList(micro) ? micro : [];
    const name = typeof f === 'string' ? canonicalName(f) : '';
    const kind = Object.hasOwn(kinds, name) ? kinds[name]! : undefined;
    const isKnown = kind === 'read' || kind === 'write' || kind === 'append';
    if (!isKnown || key === undefined || argument === undefined || more !== undefined) {
      throw new HistoryMistake(
        line,
        `${shortText(micro)} stands in a txn; expected [r key nil], [w key value] or [append key value]`,
      );
    }
    if (kind === 'read' && outcome !== 'ok') return [];
    return [{ kind, key: keyText(key), value: argument }];
  });
}
