/**
 * Finds the versions of each key, and their readers, for transactions on registers. A read shows which write it saw, if
 * each value was written only once:
 *
 *     T1: write x=1, write x=2    T2: read x → 2    T1 has committed the version 2, and T2 has read it
 *
 * A read of 1 would be a violation at every isolation level. Unlike reads of lists, these show little about the order of
 * versions.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, type Value } from '../../history/value.ts';
import { violated, type Finding } from '../checker.ts';
import type { Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import type { Transactions } from './txn-keys.ts';
import { keyIs, describeOperation, ofKey } from '../words.ts';

interface RegisterWrite {
  readonly writer: Operation;
  readonly value: Value;
  /** The value that the same transaction wrote to the key afterwards; undefined: this write was its last. */
  overwritten: Value | undefined;
}

/** The writes of one key, by the text of their values. */
type Writes = Map<string, RegisterWrite>;

/** Returns the versions, or a violation. Null: a value was written twice, or equals the initial one. */
export function registerTransactions(subject: Subject): Transactions | Finding | null {
  const { operations, steps, initial } = subject;
  const writes = writesByKey(subject);
  if (writes === null) return null;

  // By the write that they saw, or by the key if they saw its initial value.
  const readers = new Map<RegisterWrite | string, Set<Operation>>();
  const shownWriters = new Set<Operation>();
  let unrepeatable: Finding | null = null;
  for (const reader of operations) {
    if (reader.outcome !== 'ok') continue;
    /** By key: the value that this transaction has written, and the value that it has read from others. */
    const ownWrites = new Map<string, Value>();
    const earlierReads = new Map<string, Value>();
    for (const { kind, key, value } of steps[reader.id]!) {
      if (kind !== 'read') {
        ownWrites.set(key, value);
        continue;
      }
      const write =
        formatValue(value) === formatValue(initial) ? undefined : writes.get(key)!.get(formatValue(value))!;
      const violation = findWrongRead(reader, key, value, write, ownWrites.get(key));
      if (violation !== null) return violation;

      if (ownWrites.has(key)) continue;
      if (earlierReads.has(key) && formatValue(earlierReads.get(key)!) !== formatValue(value)) {
        const why = `${describeOperation(reader)} read two versions${ofKey(key)}, and did not change it in between`;
        unrepeatable ??= violated('internal', [why], [reader]);
      }
      earlierReads.set(key, value);
      entry(readers, write ?? key, () => new Set()).add(reader);
      if (write !== undefined) shownWriters.add(write.writer);
    }
  }

  const committed = operations.filter(
    (operation) =>
      operation.outcome === 'ok' || (operation.outcome === 'info' && shownWriters.has(operation)),
  );
  const happened = new Set(committed);
  const keys = [...writes].map(([key, keyWrites]) => ({
    key,
    shownBy: null,
    known: [{ writer: null, value: initial, readers: [...(readers.get(key) ?? [])] }],
    others: [...keyWrites.values()]
      .filter(({ writer, overwritten }) => overwritten === undefined && happened.has(writer))
      .map((write) => ({ ...write, readers: [...(readers.get(write) ?? [])] })),
  }));
  return { keys, committed, unrepeatable };
}

/** The writes of every key, also of keys that are only read. */
function writesByKey({ operations, steps, initial }: Subject): ReadonlyMap<string, Writes> | null {
  const keys = new Map<string, Writes>();
  for (const writer of operations) {
    if (writer.outcome === 'fail') continue;
    const last = new Map<string, RegisterWrite>();
    for (const { kind, key, value } of steps[writer.id]!) {
      const writes = entry(keys, key, (): Writes => new Map());
      if (kind === 'read') continue;
      const text = formatValue(value);
      if (writes.has(text) || text === formatValue(initial)) return null;
      const write: RegisterWrite = { writer, value, overwritten: undefined };
      writes.set(text, write);
      const before = last.get(key);
      if (before !== undefined) before.overwritten = value;
      last.set(key, write);
    }
  }
  return keys;
}

/**
 * Finds a read that no level allows: it does not show the transaction's own write, it shows a write that the
 * transaction makes later, or it shows a value that its writer then overwrote.
 */
function findWrongRead(
  reader: Operation,
  key: string,
  value: Value,
  write: RegisterWrite | undefined,
  ownValue: Value | undefined,
): Finding | null {
  const shown = keyIs(key, value);
  if (ownValue !== undefined) {
    if (formatValue(ownValue) === formatValue(value)) return null;
    return violated(
      'internal',
      [`${describeOperation(reader)} had written ${keyIs(key, ownValue)}, and then read ${shown}`],
      [reader],
    );
  }
  if (write?.writer === reader) {
    return violated(
      'future read',
      [`${describeOperation(reader)} read ${shown} before it wrote that itself`],
      [reader],
    );
  }
  if (write?.overwritten === undefined) return null;
  const why = `${describeOperation(reader)} read ${shown}, and ${describeOperation(write.writer)} went on to write ${keyIs(key, write.overwritten)}`;
  return violated('G1b, intermediate read', [why], [reader, write.writer]);
}
