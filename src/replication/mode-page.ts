import type { SeenEvent, ShownReplica } from './observer.ts';

/** The facts about a mode that the page of a recorded run needs. */
export interface ModePage {
  readonly gauges: readonly Gauge[];
  /** True if the replica leads. Modes without leaders do not have this function. */
  isLeading?(replica: ShownReplica): boolean;
  /** True if two nodes that lead the same shard at the same time are a split brain. */
  readonly hasOneLead?: true;
  /** The acknowledged writes that a snapshot calls lost, also those of clients without a history. */
  countLost?(snapshot: object): number;
  /**
   * `events` are those between two resets. The returned function takes the position of a write as a history has it,
   * and says in a few words how the write was lost. Null: the events do not show that it was.
   */
  createLossFinder?(events: readonly SeenEvent[]): (at: string) => string | null;
}

/** A number of each replica that changes over time. */
export interface Gauge {
  readonly title: string;
  readonly unit: string;
  /** The path to the number in the fields of a replica, such as `['hints', 'held']`. */
  readonly path: readonly string[];
}

export function createGauge(title: string, unit: string, path: readonly string[]): Gauge {
  return { title, unit, path };
}

/** Null: not known. */
export function readGauge({ path }: Gauge, replica: ShownReplica): number | null {
  const value = path.reduce<unknown>((inner, name) => (inner as ShownReplica | null)?.[name], replica);
  return typeof value === 'number' ? value : null;
}
