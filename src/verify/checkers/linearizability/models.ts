/**
 * Each type of key as a sequential state machine, against which the searches test an order of operations. For a counter
 * in the state 3, `add 2` gives the state 5, `read → 3` keeps the state, and `read → 4` gives null: it cannot come next.
 */
import { findBoundary } from '../../../lib/sorted.ts';
import type { KeyStep } from '../../history/steps.ts';
import { isList, formatValue, type Value } from '../../history/value.ts';
import { stringIn } from '../values/pieces.ts';
import { elementsOf, type SubjectKind } from '../subject.ts';

/** States are texts or numbers: equal exactly when they are the same state. */
export type ModelState = string | number;

/** One key as a state machine. */
export interface KeyModel {
  initial(value: Value): ModelState;
  /** The state after the step, or null: it could not have had this outcome in this state. */
  step(state: ModelState, step: KeyStep): ModelState | null;
  /**
   * A model for these steps only. It merges all states that none of their reads can show into one, `unread`, to shorten
   * a search.
   */
  narrow?(steps: readonly KeyStep[]): KeyModel;
}

/** The state of a string that no read begins with. Only a put leaves it. */
export const unread = -Infinity;

const register: KeyModel = {
  initial: formatValue,
  step(state, step) {
    if (step.kind === 'read') return formatValue(step.value) === state ? state : null;
    if (step.kind === 'cas' && formatValue(step.from) !== state) return null;
    return formatValue(step.value);
  },
};

const counter: KeyModel = {
  initial: (value) => (typeof value === 'number' ? value : 0),
  step(state, { kind, value }) {
    if (kind === 'read') return (value ?? 0) === state ? state : null;
    return (state as number) + (value as number);
  },
};

/** The elements as a sorted list. */
const set: KeyModel = {
  initial: (value) => setText(elementsOf(isList(value) ? value : null).map(formatValue)),
  step(state, { kind, value }) {
    if (kind === 'read') return setText(elementsOf(value).map(formatValue)) === state ? state : null;
    return setText([...(JSON.parse(state as string) as string[]), formatValue(value)]);
  },
};

function setText(elements: readonly string[]): string {
  return JSON.stringify([...new Set(elements)].toSorted());
}

const list: KeyModel = {
  initial: (value) => formatValue(isList(value) ? value : []),
  step(state, { kind, value }) {
    if (kind === 'read') return formatValue(elementsOf(value)) === state ? state : null;
    const before = (state as string).slice(0, -1);
    return `${before}${before === '[' ? '' : ' '}${formatValue(value)}]`;
  },
};

const string: KeyModel = {
  initial: stringIn,
  step(state, { kind, value }) {
    const text = stringIn(value);
    if (kind === 'read') return text === state ? state : null;
    return kind === 'append' ? `${state}${text}` : text;
  },
  narrow(steps) {
    const reads = steps.flatMap(({ kind, value }) => (kind === 'read' ? [stringIn(value)] : [])).toSorted();
    const isRead = (text: string): boolean =>
      reads[findBoundary(reads, (read) => read < text)]?.startsWith(text) === true;
    return {
      initial: stringIn,
      step(state, step) {
        if (state === unread && step.kind === 'append') return unread;
        const next = string.step(state, step);
        return step.kind === 'read' || isRead(next as string) ? next : unread;
      },
    };
  },
};

/** The model does not record the holder: in Jepsen's tests another process may release the lock. */
const lock: KeyModel = {
  initial: () => 'free',
  step(state, { kind }) {
    if (kind === 'acquire') return state === 'free' ? 'held' : null;
    return state === 'held' ? 'free' : null;
  },
};

export const models = {
  register,
  'cas-register': register,
  'multi-value-register': register,
  counter,
  set,
  list,
  string,
  lock,
} as const satisfies Record<SubjectKind, KeyModel>;
