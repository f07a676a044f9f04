/**
 * Splits a history into parts whose keys are of one kind, because a checker takes only one kind at a time:
 *
 *     write a=1, incr b, write c=1, incr c    a is checked as a register, b as a counter, and c not at all
 *
 * A claim that one part violates is violated by the whole history. But some claims can hold for each part and still
 * fail for all keys together, so each part says which keys it is about.
 */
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
 * Returns one part if one kind fits all keys. Otherwise it throws HistoryMistake if the kind was given, or if the keys
 * cannot be separated, as when a transaction uses several.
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
      error instanceof HistoryMistake && options.kind === undefined ? separateKinds(history, options) : null;
    if (parts === null) throw error;
    return parts;
  }
}

/** Null: the keys cannot be separated. */
function separateKinds(history: History, options: SubjectOptions): Parts | null {
  const { operations } = history;
  const byKey = Map.groupBy(operations, ({ key }) => key);
  if (
    byKey.has(null) ||
    operations.some((operation) => stepsOf(operation).some(({ key }) => key !== operation.key))
  )
    return null;

  const unjudged: { readonly key: string; readonly why: string }[] = [];
  /** Some key was used in ways that no kind allows, which is no mistake in the file. */
  let isMixed = false;
  const keysOf = new Map<SubjectKind, string[]>();
  for (const [key, selected] of byKey as Map<string, Operation[]>) {
    try {
      const { kind } = subjectOf(withOperations(history, selected), options);
      // Registers of both kinds fit in one subject.
      const shared = kind === 'cas-register' ? 'register' : kind;
      keysOf.set(shared, [...(keysOf.get(shared) ?? []), key]);
    } catch (error) {
      if (!(error instanceof HistoryMistake)) throw error;
      const writeKinds = [...new Set(selected.map(({ f }) => f))].filter((f) => f !== 'read');
      isMixed ||= writeKinds.length > 1;
      const why = writeKinds.length > 1 ? `no kind of key takes ${writeKinds.join(' and ')}` : error.message;
      unjudged.push({ key, why });
    }
  }

  const parts = [...keysOf.values()].map((keys) => {
    const selected = operations.filter(({ key }) => keys.includes(key!));
    return { subject: subjectOf(withOperations(history, selected), options), keys };
  });
  return parts.length === 0 && !isMixed ? null : { parts, unjudged };
}

/** Numbers the operations again, because the id of an operation is its index. */
export function withOperations(history: History, operations: readonly Operation[]): History {
  return {
    ...history,
    operations: operations.map((operation, id) => (operation.id === id ? operation : { ...operation, id })),
  };
}
