/**
 * Writes and reads what a history records about its cluster: the settings when the load began (`setup`, in the header),
 * and the cluster's events during the load (one line after the operations). A checker needs both to know which
 * guarantees the cluster gave, and whether they applied throughout.
 */
import type { Form } from './edn.ts';
import { isFields, shortText } from './events.ts';
import { HistoryMistake } from './mistake.ts';
import { isList, type Value } from './value.ts';

/** The settings of a cluster and its clients when a load began. */
export interface ClusterSetup {
  readonly mode: string;
  /** Absent for the built-in nodes. */
  readonly engine?: string;
  readonly shards: number;
  /** The mode's options in force; null: not known. */
  readonly options: Readonly<Record<string, string | null>>;
  /** By shard: the nodes that took writes, the best first. */
  readonly writers: readonly (readonly string[])[];
  /** The roles that some node had, in the words of the mode; absent: not recorded. */
  readonly roles?: readonly string[];
  /** Nodes that were not running. */
  readonly down: readonly string[];
  /** Why replicas did not do their part in full, in the words of the mode. */
  readonly troubles: readonly string[];
  /** The value of `--read`, which says where clients read. */
  readonly read: string;
  /** The guarantees of each session. */
  readonly guarantees: readonly string[];
}

/** An event of the cluster while the history was recorded. */
export interface Happening {
  readonly name: string;
  readonly node: string | null;
  readonly fields: Readonly<Record<string, Value>>;
}

/**
 * The `process` of the line with the events. It is not a number, so other tools skip it as they skip lines about
 * faults.
 */
const recorder = 'cluster';

/** The line that records what happened to the cluster. */
export function happenedLine(happened: readonly Happening[]): object {
  return {
    type: 'info',
    process: recorder,
    f: 'happened',
    value: happened.map(({ name, node, fields }) => ({ name, node, fields })),
  };
}

/** Undefined: not recorded, for example because the load was killed. */
export function happenedIn(forms: readonly Form[]): readonly Happening[] | undefined {
  const form = forms.findLast(({ value }) => isFields(value) && value['process'] === recorder);
  if (form === undefined || !isFields(form.value)) return undefined;
  const { value = null } = form.value;
  const happened = isList(value) ? value.map(happeningIn) : [null];
  if (happened.every((event) => event !== null)) return happened;
  throw new HistoryMistake(
    form.line,
    `value is ${shortText(value)}; expected a list of name, node and fields`,
  );
}

function happeningIn(value: Value): Happening | null {
  if (!isFields(value)) return null;
  const { name, node = null, fields = {} } = value;
  if (typeof name !== 'string' || (node !== null && typeof node !== 'string')) return null;
  return isFields(fields) ? { name, node, fields } : null;
}

export function setupIn(value: Value | undefined, line: number): ClusterSetup | undefined {
  if (value === undefined) return undefined;
  if (isFields(value) && isSetup(value)) return value;
  throw new HistoryMistake(line, `setup is ${shortText(value)}; expected what replab's loads record`);
}

function isSetup(value: {
  readonly [name: string]: Value;
}): value is ClusterSetup & { readonly [name: string]: Value } {
  const { mode, shards, options, writers, roles = [], down, troubles, read, guarantees } = value;
  const isNames = (names: Value | undefined): boolean =>
    names !== undefined && isList(names) && names.every((name) => typeof name === 'string');
  return (
    typeof mode === 'string' &&
    ['string', 'undefined'].includes(typeof value['engine']) &&
    typeof shards === 'number' &&
    options !== undefined &&
    isFields(options) &&
    Object.values(options).every((option) => option === null || typeof option === 'string') &&
    writers !== undefined &&
    isList(writers) &&
    writers.every(isNames) &&
    isNames(roles) &&
    isNames(down) &&
    isNames(troubles) &&
    typeof read === 'string' &&
    isNames(guarantees)
  );
}
