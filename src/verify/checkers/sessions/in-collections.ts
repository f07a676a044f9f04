/**
 * Checks guarantees about the order of writes on sets and lists. A guarantee is given as *demands*: whoever shows this
 * later element must show that earlier one. If a session appends 1 and then 2, monotonic writes are violated by:
 *
 *     read x → [2]                                  a gap
 *     read x → [2 1]                                the wrong order
 *     read y → [2], then read x → [] at that node   if 1 went to x, and 2 to y
 *
 * A node that has shown a write must have applied all writes before it, on every key.
 */
import type { Operation } from '../../history/operation.ts';
import { formatValue } from '../../history/value.ts';
import { timeIsUp, unknown, violated, type Finding, type OutOfTime } from '../checker.ts';
import { checkRenamed } from '../values/renaming.ts';
import { elementsOf, type Subject } from '../subject.ts';
import { countBefore } from '../../../lib/sorted.ts';
import { entry, walkInTime } from '../walk.ts';
import { describeOperation } from '../words.ts';

/** An element, and the operation that added or appended it. */
export interface Element {
  readonly text: string;
  readonly write: Operation;
}

/** One read of a set or list. */
interface View {
  readonly read: Operation;
  readonly key: string;
  /** The index of its step in the operation. */
  readonly index: number;
  /** The position of each element in the read, by its text. */
  readonly indexes: ReadonlyMap<string, number>;
  /** The elements whose write is known. */
  readonly elements: readonly Element[];
}

/**
 * A read that shows an element which `session` (null: any session) began to write after `moment` must show `earlier`
 * too, and a list must show `earlier` first.
 */
export interface Demand {
  readonly earlier: Element;
  readonly moment: number;
  readonly session: string | null;
  /** The read in which the session saw `earlier`; null if the claim is not about such reads. */
  readonly knownBy: Operation | null;
  /** Explains in a sentence why `earlier` comes before `later`. */
  because(later: Element): string;
}

/** All writes and reads of one key. */
export interface KeyElements {
  readonly key: string;
  readonly elements: readonly Element[];
  readonly views: readonly View[];
}

/** `demandsOf` gives the guarantee's demands for one key. Repeated elements first get unique names (`checkRenamed`). */
export function checkInCollections(
  subject: Subject,
  demandsOf: (key: KeyElements) => readonly Demand[],
  outOfTime: OutOfTime,
): Finding {
  return checkRenamed(subject, (unique) => checkUnique(unique, demandsOf, outOfTime), outOfTime, true);
}

function checkUnique(
  subject: Subject,
  demandsOf: (key: KeyElements) => readonly Demand[],
  outOfTime: OutOfTime,
): Finding {
  const keys = keysOf(subject);
  const demands = new Map(keys.map((key) => [key.key, demandsOf(key)]));
  const views = Map.groupBy(
    keys.flatMap((key) => key.views),
    ({ read }) => read,
  );

  let seen = 0;
  const check = (view: View, shownAtNode: Shown): Finding | null => {
    const laterElements = new LaterElements(view);
    // Whether some demand applies to this read, so that it could have shown a violation.
    let isTested = false;
    for (const demand of demands.get(view.key)!) {
      const earlierIndex = view.indexes.get(demand.earlier.text);
      const laterInView = laterElements.firstPlaced(demand);
      if (laterInView !== null) {
        if (earlierIndex === undefined) return describeGap(view, demand, laterInView, false);
        const isReversed = subject.kind === 'list' && earlierIndex > view.indexes.get(laterInView.text)!;
        if (isReversed) return describeGap(view, demand, laterInView, true);
      } else {
        // The demand applies only if the node has shown a later element before.
        if (earlierIndex !== undefined && isTested) continue;
        const laterAtNode = shownAtNode.lastAfter(demand);
        if (laterAtNode === null) continue;
        if (earlierIndex === undefined) return describeMissing(view, demand, laterAtNode);
      }
      isTested = true;
      if (outOfTime()) return unknown(timeIsUp);
    }
    if (isTested) seen += 1;
    return null;
  };

  // The reads of one operation come from one node. If the history does not name it, it counts as a node of its own.
  const byNode = Map.groupBy(views.keys(), (read) => read.node ?? read.id);
  for (const reads of byNode.values()) {
    const shownAtNode = new Shown();
    const onEnd = (read: Operation): void => {
      for (const view of views.get(read)!) shownAtNode.add(view);
    };
    const onStart = (read: Operation): Finding | null => {
      // The later reads of a transaction also have to agree with its earlier ones.
      const steps = views.get(read)!.toSorted((a, b) => a.index - b.index);
      const shownSoFar = steps.length > 1 ? shownAtNode.copy() : shownAtNode;
      for (const view of steps) {
        const finding = check(view, shownSoFar);
        if (finding !== null) return finding;
        if (steps.length > 1) shownSoFar.add(view);
      }
      return null;
    };
    const finding = walkInTime(reads, onEnd, onStart);
    if (finding !== null) return finding;
  }
  return { verdict: 'valid', seen };
}

interface ShownElement {
  readonly element: Element;
  readonly read: Operation;
}

/** The element that a node has shown whose write began last: for each session, and over all of them (null). */
class Shown {
  readonly #last = new Map<string | null, ShownElement>();

  add({ read, elements }: View): void {
    for (const element of elements) {
      for (const session of [element.write.session, null]) {
        const before = this.#last.get(session);
        if (before === undefined || before.element.write.start < element.write.start) {
          this.#last.set(session, { element, read });
        }
      }
    }
  }

  /** An element that the node has shown, and to which the demand applies. Null: there is none. */
  lastAfter({ moment, session }: Demand): ShownElement | null {
    const last = this.#last.get(session);
    return last !== undefined && last.element.write.start > moment ? last : null;
  }

  copy(): Shown {
    const copy = new Shown();
    for (const [session, shown] of this.#last) copy.#last.set(session, shown);
    return copy;
  }
}

/** The elements of a read by the start of their writes, for each session and over all of them. */
class LaterElements {
  readonly #view: View;
  readonly #groups = new Map<
    string | null,
    { readonly starts: readonly number[]; readonly first: readonly Element[] }
  >();
  readonly #bySession: ReadonlyMap<string, readonly Element[]>;

  constructor(view: View) {
    this.#view = view;
    this.#bySession = Map.groupBy(view.elements, ({ write }) => write.session);
  }

  /** The first element in the list to which the demand applies. */
  firstPlaced({ moment, session }: Demand): Element | null {
    const { starts, first } = entry(this.#groups, session, () => this.#group(session));
    return first[countBefore(starts.length, (i) => starts[i]! > moment)] ?? null;
  }

  #group(session: string | null): { readonly starts: readonly number[]; readonly first: readonly Element[] } {
    const elements = session === null ? this.#view.elements : (this.#bySession.get(session) ?? []);
    const byStart = elements.toSorted((a, b) => a.write.start - b.write.start);
    // `first[i]`: of the elements from `byStart[i]` on, the one that stands first in the read.
    const first = [...byStart];
    for (let i = first.length - 2; i >= 0; i -= 1) {
      const [current, next] = [first[i]!, first[i + 1]!];
      if (this.#view.indexes.get(next.text)! < this.#view.indexes.get(current.text)!) first[i] = next;
    }
    return { starts: byStart.map(({ write }) => write.start), first };
  }
}

function describeMissing(
  { read }: View,
  { earlier, because, knownBy }: Demand,
  { element, read: before }: ShownElement,
): Finding {
  const which = before === read ? 'the same operation' : describeOperation(before);
  return violated(
    null,
    [
      `${describeOperation(read)} does not show ${earlier.text}, and ${which} had shown ${element.text}${before === read ? '' : ` at node ${read.node}`}`,
      because(element),
    ],
    [earlier.write, element.write, before, read, ...(knownBy === null ? [] : [knownBy])],
  );
}

function describeGap(
  { read }: View,
  { earlier, because, knownBy }: Demand,
  later: Element,
  isReversed: boolean,
): Finding {
  return violated(
    null,
    [
      `${describeOperation(read)} shows ${later.text}${isReversed ? ` before ${earlier.text}` : `, and not ${earlier.text}`}`,
      because(later),
    ],
    [earlier.write, later.write, read, ...(knownBy === null ? [] : [knownBy])],
  );
}

function keysOf({ operations, steps }: Subject): readonly KeyElements[] {
  const writes = new Map<string, Element[]>();
  const reads = new Map<string, (Pick<View, 'read' | 'index'> & { readonly texts: readonly string[] })[]>();
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    for (const [index, { kind, key, value }] of steps[operation.id]!.entries()) {
      if (kind === 'read') {
        entry(reads, key, () => []).push({
          read: operation,
          index,
          texts: elementsOf(value).map(formatValue),
        });
        continue;
      }
      entry(writes, key, () => []).push({ text: formatValue(value), write: operation });
    }
  }
  return [...reads].map(([key, views]): KeyElements => {
    const elements = writes.get(key) ?? [];
    const byText = new Map(elements.map((element) => [element.text, element]));
    return {
      key,
      elements,
      views: views.map(({ read, index, texts }) => ({
        read,
        key,
        index,
        indexes: new Map(texts.map((text, i) => [text, i])),
        elements: texts.flatMap((text) => byText.get(text) ?? []),
      })),
    };
  });
}
