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

/**
 * Finds the versions for transactions on registers. Reads show which write they saw if each value was written once
 * and differs from the initial one. They show little about the order of versions. Null: a value was written twice, or
 * equals the initial one.
 */
export function registerTransactions(subject: Subject): Transactions | Finding | null {
  const { operations, steps, initial } = subject;
  const writes = writesByKey(subject);
  if (writes === null) return null;
  const readers = new Map<RegisterWrite | string, Set<Operation>>();
  const seen = new Set<Operation>();
  let unrepeatable: Finding | null = null;
  for (const reader of operations) {
    if (reader.outcome !== 'ok') continue;
    /** By key: the value that the transaction itself wrote. `read`: the value that it read from others. */
    const own = new Map<string, Value>();
    const read = new Map<string, Value>();
    for (const { kind, key, value } of steps[reader.id]!) {
      if (kind !== 'read') {
        own.set(key, value);
        continue;
      }
      const write =
        formatValue(value) === formatValue(initial) ? undefined : writes.get(key)!.get(formatValue(value))!;
      const bad = findWrongRead(reader, key, value, write, own.get(key));
      if (bad !== null) return bad;
      if (own.has(key)) continue;
      if (read.has(key) && formatValue(read.get(key)!) !== formatValue(value)) {
        const why = `${describeOperation(reader)} read two versions${ofKey(key)}, and did not change it in between`;
        unrepeatable ??= violated('internal', [why], [reader]);
      }
      read.set(key, value);
      entry(readers, write ?? key, () => new Set()).add(reader);
      if (write !== undefined) seen.add(write.writer);
    }
  }
  const committed = operations.filter(
    (operation) => operation.outcome === 'ok' || (operation.outcome === 'info' && seen.has(operation)),
  );
  const happened = new Set(committed);
  const keys = [...writes].map(([key, all]) => ({
    key,
    shownBy: null,
    known: [{ writer: null, value: initial, readers: [...(readers.get(key) ?? [])] }],
    others: [...all.values()]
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
  own: Value | undefined,
): Finding | null {
  const is = keyIs(key, value);
  if (own !== undefined) {
    if (formatValue(own) === formatValue(value)) return null;
    return violated(
      'internal',
      [`${describeOperation(reader)} had written ${keyIs(key, own)}, and then read ${is}`],
      [reader],
    );
  }
  if (write?.writer === reader) {
    return violated(
      'future read',
      [`${describeOperation(reader)} read ${is} before it wrote that itself`],
      [reader],
    );
  }
  if (write?.overwritten === undefined) return null;
  const why = `${describeOperation(reader)} read ${is}, and ${describeOperation(write.writer)} went on to write ${keyIs(key, write.overwritten)}`;
  return violated('G1b, intermediate read', [why], [reader, write.writer]);
}
