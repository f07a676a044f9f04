/**
 * Finds the order of versions for transactions on lists, as Elle does: the longest read shows it.
 *
 *     T1: append x 1, append x 2    T2: append x 3    T3: read x → [1 2 3]    the versions are [], [1 2] and [1 2 3]
 *
 * A transaction appends all its elements at once. So a read of [1], which shows only some of them, or of [1 3 2], which
 * shows another between them, is a violation at every isolation level.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue, type Value } from '../../history/value.ts';
import { violated, type Finding } from '../checker.ts';
import { elementsOf, type Subject } from '../subject.ts';
import { entry } from '../walk.ts';
import type { TransactionKey, Transactions, TransactionVersion } from './txn-keys.ts';
import { describeOperation, ofKey } from '../words.ts';

/** A read of a list by a transaction that is known to have happened. */
interface ListRead {
  readonly reader: Operation;
  readonly elements: readonly Value[];
  /** The number of elements that the reader itself had appended before. */
  readonly ownAppends: number;
}

/** All operations on one list. */
interface ListSteps {
  readonly key: string;
  /** The write of each element, by the text of the element. */
  readonly writers: Map<string, Operation>;
  /** The elements that each transaction appended, in order. */
  readonly appended: Map<Operation, Value[]>;
  readonly reads: ListRead[];
}

/** A part of the longest read, from index `from` to `until`, that one transaction appended. */
interface Stretch {
  readonly writer: Operation | null;
  readonly from: number;
  readonly until: number;
  readonly readers: Set<Operation>;
}

/**
 * Returns the versions of each list, or a violation. Null: an element was appended twice, so reads do not identify their
 * writes.
 */
export function listTransactions(subject: Subject): Transactions | Finding | null {
  const initial = elementsOf(Array.isArray(subject.initial) ? subject.initial : null);
  const lists = stepsByList(subject, initial);
  if (lists === null) return null;
  const shownWriters = new Set<Operation>();
  const orders = new Map<ListSteps, Order>();
  let unrepeatable: Finding | null = null;
  for (const list of lists) {
    const order = orderOf(list, initial);
    if ('verdict' in order) return order;
    orders.set(list, order);
    for (const { writer } of order.stretches) if (writer !== null) shownWriters.add(writer);
    const problem = placeReads(list, order);
    if (problem?.always === true) return problem.finding;
    unrepeatable ??= problem?.finding ?? null;
  }

  const committed = subject.operations.filter(
    (operation) =>
      operation.outcome === 'ok' || (operation.outcome === 'info' && shownWriters.has(operation)),
  );
  const happened = new Set(committed);
  return {
    keys: lists.map((list) => keyOf(list, orders.get(list)!, happened)),
    committed,
    unrepeatable,
  };
}

function stepsByList(
  { operations, steps }: Subject,
  initialElements: readonly Value[],
): readonly ListSteps[] | null {
  const lists = new Map<string, ListSteps>();
  const initial = new Set(initialElements.map(formatValue));
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    for (const { kind, key, value } of steps[operation.id]!) {
      const list = entry(lists, key, () => ({ key, writers: new Map(), appended: new Map(), reads: [] }));
      if (kind === 'read') {
        const ownAppends = list.appended.get(operation)?.length ?? 0;
        list.reads.push({ reader: operation, elements: elementsOf(value), ownAppends });
        continue;
      }
      const text = formatValue(value);
      if (list.writers.has(text) || initial.has(text)) return null;
      list.writers.set(text, operation);
      entry(list.appended, operation, () => []).push(value);
    }
  }
  return [...lists.values()];
}

interface Order {
  readonly elements: readonly Value[];
  readonly shownBy: Operation | null;
  readonly stretches: readonly Stretch[];
}

/**
 * Every read must be a prefix of the longest one, which must show the elements of each transaction completely and
 * without others between them.
 */
function orderOf(list: ListSteps, initial: readonly Value[]): Order | Finding {
  const { key, reads, writers, appended } = list;
  const first: Stretch = { writer: null, from: 0, until: initial.length, readers: new Set() };
  if (reads.length === 0) return { elements: initial, shownBy: null, stretches: [first] };
  const longest = reads.reduce((best, read) => (read.elements.length > best.elements.length ? read : best));
  const { elements, reader } = longest;
  const violation = findDisorder(key, longest, reads) ?? findMissingInitial(key, reads, initial);
  if (violation !== null) return violation;

  const stretches = [first];
  for (let from = initial.length; from < elements.length;) {
    const writer = writers.get(formatValue(elements[from]!))!;
    const ofWriter = appended.get(writer)!;
    const shown = elements.slice(from, from + ofWriter.length);
    const at = shown.findIndex((element, i) => !isSame(element, ofWriter[i]!));
    if (at >= 0) return describeInterruption(list, longest, writer, ofWriter[at]!, shown[at]!);
    stretches.push({ writer, from, until: from + shown.length, readers: new Set() });
    from += shown.length;
  }
  return { elements, shownBy: reader, stretches };
}

/** Assigns each read to the version that it shows. `always`: the finding is a contradiction at every level. */
function placeReads(
  { key, reads, appended }: ListSteps,
  { elements: order, stretches }: Order,
): { readonly finding: Finding; readonly always: boolean } | null {
  const stretchOfWriter = new Map(stretches.map((stretch, i) => [stretch.writer, i]));
  // By the length of a read: the stretch that has its last element.
  const stretchOfLength = new Int32Array(order.length + 1);
  stretches.forEach(({ from, until }, i) => stretchOfLength.fill(i, from + 1, until + 1));
  const lastReadBy = new Map<Operation, number>();
  let unrepeatable: Finding | null = null;

  for (const { reader, elements, ownAppends } of reads) {
    const { length } = elements;
    const ownIndex = stretchOfWriter.get(reader);
    const hasAppended = ownAppends > 0;
    if (hasAppended && (ownIndex === undefined || stretches[ownIndex]!.from + ownAppends !== length)) {
      const last = formatValue(appended.get(reader)![ownAppends - 1]!);
      const why = `${describeOperation(reader)} had appended ${last}${ofKey(key)}, and then read a list that does not end with it`;
      return { always: true, finding: violated('internal', [why], [reader]) };
    }

    // After its own appends, a transaction has read the version before its own.
    const index = hasAppended ? ownIndex! - 1 : stretchOfLength[length]!;
    const { writer, from, readers } = stretches[index]!;
    if (!hasAppended && ownIndex !== undefined && index >= ownIndex) {
      const early = formatValue(order[stretches[ownIndex]!.from]!);
      const why = `${describeOperation(reader)} read ${early}${ofKey(key)} before it appended that itself`;
      return { always: true, finding: violated('future read', [why], [reader]) };
    }

    const missing = hasAppended || writer === null ? undefined : appended.get(writer)![length - from];
    if (missing !== undefined) {
      return {
        always: true,
        finding: describePartialRead(key, reader, writer!, order[length - 1]!, missing),
      };
    }

    if ((lastReadBy.get(reader) ?? index) !== index) {
      const why = `${describeOperation(reader)} read two versions of the list${ofKey(key)}, and did not change it in between`;
      unrepeatable ??= violated('internal', [why], [reader]);
    }
    lastReadBy.set(reader, index);
    readers.add(reader);
  }
  return unrepeatable === null ? null : { always: false, finding: unrepeatable };
}

function keyOf({ key, appended }: ListSteps, order: Order, happened: ReadonlySet<Operation>): TransactionKey {
  const { elements, shownBy, stretches } = order;
  const known = stretches.map(({ writer, until, readers }): TransactionVersion => ({
    writer,
    value: elements[until - 1] ?? null,
    readers: [...readers],
  }));
  const shown = new Set(stretches.map(({ writer }) => writer));
  const others = [...appended].flatMap(([writer, all]): readonly TransactionVersion[] =>
    happened.has(writer) && !shown.has(writer) ? [{ writer, value: all.at(-1)!, readers: [] }] : [],
  );
  return { key, known, others, shownBy };
}

function describePartialRead(
  key: string,
  reader: Operation,
  writer: Operation,
  shown: Value,
  missing: Value,
): Finding {
  const why = `${describeOperation(reader)} shows ${formatValue(shown)}${ofKey(key)} and not ${formatValue(missing)}, and ${describeOperation(writer)} appended both`;
  return violated('G1b, intermediate read', [why], [reader, writer]);
}

/** Explains a read that shows `found` where it should show `expected`, the next element of `writer`. */
function describeInterruption(
  { key, writers, appended }: ListSteps,
  { reader, elements }: ListRead,
  writer: Operation,
  expected: Value,
  found: Value,
): Finding {
  const other = writers.get(formatValue(found))!;
  const isShownLater = elements.some((element) => isSame(element, expected));
  if (!isShownLater) {
    const shown = appended.get(writer)!.find((one) => elements.some((element) => isSame(element, one)))!;
    return describePartialRead(key, reader, writer, shown, expected);
  }
  const [a, b] = [formatValue(expected), formatValue(found)];
  if (other === writer) {
    const why = `${describeOperation(reader)} shows ${b} before ${a}${ofKey(key)}, and ${describeOperation(writer)} appended ${a} first`;
    return violated('incompatible order', [why], [reader, writer]);
  }
  const why = `${describeOperation(reader)} shows ${b}${ofKey(key)}, which ${describeOperation(other)} appended, among what ${describeOperation(writer)} appended`;
  return violated('G0', [why], [reader, writer, other]);
}

function findMissingInitial(
  key: string,
  reads: readonly ListRead[],
  initial: readonly Value[],
): Finding | null {
  for (const { reader, elements } of reads) {
    const missing = initial.find((element, i) => i >= elements.length || !isSame(element, elements[i]!));
    if (missing === undefined) continue;
    const why = `${describeOperation(reader)} does not show ${formatValue(missing)}${ofKey(key)} in its place, where it was at the beginning`;
    return violated('incompatible order', [why], [reader]);
  }
  return null;
}

function findDisorder(key: string, longest: ListRead, reads: readonly ListRead[]): Finding | null {
  const order = longest.elements;
  const seen = new Set<string>();
  for (const element of order) {
    const text = formatValue(element);
    if (seen.size === seen.add(text).size) {
      const why = `${describeOperation(longest.reader)} shows ${text}${ofKey(key)} twice`;
      return violated('duplicate element', [why], [longest.reader]);
    }
  }
  for (const { reader, elements } of reads) {
    const at = elements.findIndex((element, i) => !isSame(element, order[i]!));
    if (at < 0) continue;
    const [here, there] = [formatValue(elements[at]!), formatValue(order[at]!)];
    const why = `${describeOperation(reader)} has ${here} as element ${at + 1}${ofKey(key)}, and ${describeOperation(longest.reader)} has ${there} there; a list that only grows has one order`;
    return violated('incompatible order', [why], [reader, longest.reader]);
  }
  return null;
}

function isSame(a: Value, b: Value): boolean {
  return a === b || (typeof a === 'object' && formatValue(a) === formatValue(b));
}
