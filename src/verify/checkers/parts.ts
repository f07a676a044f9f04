import { HistoryMistake } from '../history/mistake.ts';
import type { History, Operation } from '../history/operation.ts';
import { stepsOf } from '../history/steps.ts';
import { subjectOf, type SubjectKind, type Subject, type SubjectOptions } from './subject.ts';

/** Keys that are checked together. */
export interface KeyGroup {
  readonly subject: Subject;
  /** Null: all keys of the history. */
  readonly keys: readonly string[] | null;
}

export interface Parts {
  readonly parts: readonly KeyGroup[];
  /** Keys that fit no kind, such as one that was both written and counted. */
  readonly unjudged: readonly { readonly key: string; readonly why: string }[];
}

/**
 * Returns one subject for all keys if one kind fits them, or else a subject for the keys of each kind. A claim that
 * is false for some keys is false for all of them together. The reverse does not hold for every claim, so a part says
 * which keys it is about. Throws HistoryMistake if the kind was given, or if a transaction uses keys of several
 * parts.
 */
export function partsOf(history: History, options: SubjectOptions): Parts {
  const { operations } = history;
  const edited = new Set(
    operations.flatMap(({ f, key, outcome }) => (f === 'edit' && outcome !== 'fail' ? (key ?? []) : [])),
  );
  if (edited.size === 0) return groupKeys(history, options);
  const others = operations.filter(({ key }) => key === null || !edited.has(key));
  const { parts, unjudged } = groupKeys(withOperations(history, others), options);
  return {
    parts,
    unjudged: [...unjudged, ...Array.from(edited, (key) => ({ key, why: 'there is no checker for edits' }))],
  };
}

function groupKeys(history: History, options: SubjectOptions): Parts {
  try {
    return { parts: [{ subject: subjectOf(history, options), keys: null }], unjudged: [] };
  } catch (error) {
    const parts =
      error instanceof HistoryMistake && options.kind === undefined && separateKinds(history, options);
    if (!parts) throw error;
    return parts;
  }
}

/** Null: the keys cannot be separated. */
function separateKinds(history: History, options: SubjectOptions): Parts | null {
  const { operations } = history;
  const byKey = Map.groupBy(operations, ({ key }) => key);
  if (byKey.has(null) || operations.some((one) => stepsOf(one).some(({ key }) => key !== one.key)))
    return null;
  const unjudged: { readonly key: string; readonly why: string }[] = [];
  /** Some key was used in ways that no kind allows, which is no mistake in the file. */
  let isMixed = false;
  const keysOf = new Map<SubjectKind, string[]>();
  for (const [key, own] of byKey as Map<string, Operation[]>) {
    try {
      const { kind } = subjectOf(withOperations(history, own), options);
      // Registers of both kinds fit in one subject.
      const shared = kind === 'cas-register' ? 'register' : kind;
      keysOf.set(shared, [...(keysOf.get(shared) ?? []), key]);
    } catch (error) {
      if (!(error instanceof HistoryMistake)) throw error;
      const done = [...new Set(own.map(({ f }) => f))].filter((f) => f !== 'read');
      isMixed ||= done.length > 1;
      const why = done.length > 1 ? `no kind of key takes ${done.join(' and ')}` : error.message;
      unjudged.push({ key, why });
    }
  }
  const parts = [...keysOf.values()].map((keys) => {
    const own = operations.filter(({ key }) => keys.includes(key!));
    return { subject: subjectOf(withOperations(history, own), options), keys };
  });
  return parts.length === 0 && !isMixed ? null : { parts, unjudged };
}

/** Numbers the operations again, because the id of an operation is its index. */
export function withOperations(history: History, operations: readonly Operation[]): History {
  return { ...history, operations: operations.map((one, id) => (one.id === id ? one : { ...one, id })) };
}
