import type { Tally } from './clients.ts';
import type { FrameStatus } from './connection.ts';
import type { SimOptions } from './options.ts';

export interface SimFailure {
  /** The rule that was broken, as a sentence. */
  readonly invariant: string;
  readonly facts: Readonly<Record<string, unknown>>;
  /** The number of the turn after which this was found, from 1. */
  readonly step: number;
  /** The last turns, lost frames and faults before the failure. */
  readonly tail: readonly string[];
}

/** The report of one seed. The report of several seeds is that of the last one, with the sums of all seeds. */
export interface SimReport {
  readonly mode: string;
  readonly seed: number;
  readonly seeds: number;
  readonly options: SimOptions;
  /** The number of turns. */
  readonly steps: number;
  readonly virtualMs: number;
  readonly messages: Readonly<Record<FrameStatus, number>>;
  readonly operations: Readonly<Tally>;
  /** The number of times that each fault had an effect, and that the operator carried out each action. */
  readonly faults: Readonly<Record<string, number>>;
  /** Coverage counters: how often each notable event has occurred, such as `promoted`. */
  readonly marks: Readonly<Record<string, number>>;
  /** The number of seeds that showed each kind of harm that their settings allow, such as `lost writes`. */
  readonly anomalies: Readonly<Record<string, number>>;
  /** A hash of all events. It is equal for two runs of one seed. */
  readonly hash: string;
  readonly verdict: 'held' | 'violated';
  readonly failure: SimFailure | null;
  /** The command that repeats the run. */
  readonly replay: string;
}

/** Adds the numbers of two reports. All else comes from `next`, which has the later seed. */
export function addReports(sum: SimReport, next: SimReport): SimReport {
  return {
    ...next,
    seeds: sum.seeds + 1,
    steps: sum.steps + next.steps,
    virtualMs: sum.virtualMs + next.virtualMs,
    messages: addCounts(sum.messages, next.messages),
    operations: addCounts(sum.operations, next.operations),
    faults: addCounts(sum.faults, next.faults),
    marks: addCounts(sum.marks, next.marks),
    anomalies: addCounts(sum.anomalies, next.anomalies),
  };
}

function addCounts<K extends string>(
  a: Readonly<Partial<Record<K, number>>>,
  b: Readonly<Partial<Record<K, number>>>,
): Record<K, number> {
  const sum = { ...a } as Record<K, number>;
  for (const [key, count] of Object.entries(b) as [K, number][]) sum[key] = (sum[key] ?? 0) + count;
  return sum;
}
