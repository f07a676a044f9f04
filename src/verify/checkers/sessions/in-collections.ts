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
  /** The index of each element. */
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

export interface KeyElements {
  readonly key: string;
  readonly elements: readonly Element[];
  readonly views: readonly View[];
}

/**
 * Checks sets and lists read by read. A node that has shown a write has applied it, and so it has applied all writes
 * that the guarantee puts before this one, on every key. The reads of one operation come from one node.
 */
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
  const check = (view: View, shown: Shown): Finding | null => {
    const laters = new LaterElements(view);
    let some = false;
    for (const demand of demands.get(view.key)!) {
      const index = view.indexes.get(demand.earlier.text);
      const here = laters.firstPlaced(demand);
      const before = here === null && (index === undefined || !some) ? shown.lastAfter(demand) : null;
      if (here === null && before === null) continue;
      some = true;
      const behind =
        subject.kind === 'list' &&
        here !== null &&
        index !== undefined &&
        index > view.indexes.get(here.text)!;
      if (behind || (index === undefined && here !== null)) return describeGap(view, demand, here, behind);
      if (index === undefined) return describeMissing(view, demand, before!);
      if (outOfTime()) return unknown(timeIsUp);
    }
    if (some) seen += 1;
    return null;
  };
  const byNode = Map.groupBy(views.keys(), (read) => read.node ?? read.id);
  for (const reads of byNode.values()) {
    const shown = new Shown();
    const found = walkInTime(
      reads,
      (read) => {
        for (const view of views.get(read)!) shown.add(view);
      },
      (read) => {
        const steps = views.get(read)!.toSorted((a, b) => a.index - b.index);
        const local = steps.length > 1 ? shown.copy() : shown;
        for (const view of steps) {
          const one = check(view, local);
          if (one !== null) return one;
          if (steps.length > 1) local.add(view);
        }
        return null;
      },
    );
    if (found !== null) return found;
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
    const first = [...byStart];
    for (let i = first.length - 2; i >= 0; i -= 1) {
      const [here, next] = [first[i]!, first[i + 1]!];
      if (this.#view.indexes.get(next.text)! < this.#view.indexes.get(here.text)!) first[i] = next;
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
  behind: boolean,
): Finding {
  return violated(
    null,
    [
      `${describeOperation(read)} shows ${later.text}${behind ? ` before ${earlier.text}` : `, and not ${earlier.text}`}`,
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
    const known = writes.get(key) ?? [];
    const byText = new Map(known.map((element) => [element.text, element]));
    return {
      key,
      elements: known,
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
