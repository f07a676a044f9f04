/**
 * The combined effect of all faults on one node, as plain data. The supervisor sends each node its conditions at boot
 * and at each change. The node process, or the simulated node, applies them.
 */
export interface Conditions {
  readonly calendar: CalendarSkew;
  /** The speed of the clock that timers and leases use; 1 is right. */
  readonly monotonicRate: number;
  /** How many client requests the node serves per second; null: no limit. */
  readonly limitPerS: number | null;
  /** The extra time for each commit that wrote something. */
  readonly diskSlowMs: number;
  /** Every write to the disk fails. */
  readonly diskFull: boolean;
  /** A kill loses the data that were not fsynced. */
  readonly diskLosesUnsynced: boolean;
}

/** The error of a wall clock: at time t of the machine, the node reads t + offsetMs + drift × (t − since). */
export interface CalendarSkew {
  readonly offsetMs: number;
  readonly drift: number;
  readonly since: number;
}

export type Aspect = keyof Conditions;

/** Conditions, with the ids of the faults behind each aspect. Hits are counted for these faults. */
export interface NodeConditions extends Conditions {
  readonly by: { readonly [A in Aspect]: readonly string[] };
}

/** For each aspect: its value without faults, and how the values of two faults combine. */
const aspects: { readonly [A in Aspect]: AspectDefinition<Conditions[A]> } = {
  calendar: { normal: { offsetMs: 0, drift: 0, since: 0 }, merge: addSkew },
  monotonicRate: { normal: 1, merge: (a, b) => a * b },
  limitPerS: { normal: null, merge: (a, b) => (a === null || b === null ? (a ?? b) : Math.min(a, b)) },
  diskSlowMs: { normal: 0, merge: (a, b) => a + b },
  diskFull: { normal: false, merge: (a, b) => a || b },
  diskLosesUnsynced: { normal: false, merge: (a, b) => a || b },
};

/** Compares the effect on the node, and the faults behind it. */
export function sameConditions(a: NodeConditions, b: NodeConditions): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}

interface AspectDefinition<T> {
  readonly normal: T;
  /** Associative and commutative, with `normal` as the neutral value. */
  merge(a: T, b: T): T;
}

const aspectNames = Object.keys(aspects) as readonly Aspect[];

/** The conditions of a node without faults. */
export const normalConditions: NodeConditions = mergeConditions([]);

/** Combines the conditions of several faults on one node. */
export function mergeConditions(
  parts: readonly { readonly id: string; readonly conditions: Partial<Conditions> }[],
): NodeConditions {
  const entries = aspectNames.map((name) => {
    const row = aspects[name] as AspectDefinition<unknown>;
    const of = parts.flatMap(({ conditions }) => (name in conditions ? [conditions[name] as unknown] : []));
    return [name, of.reduce((a, b) => row.merge(a, b), row.normal)] as const;
  });
  const by = aspectNames.map(
    (name) => [name, parts.filter(({ conditions }) => name in conditions).map(({ id }) => id)] as const,
  );
  return { ...Object.fromEntries(entries), by: Object.fromEntries(by) } as unknown as NodeConditions;
}

/** The sum of two errors is again a straight line over time. It is written relative to the later of both beginnings. */
function addSkew(a: CalendarSkew, b: CalendarSkew): CalendarSkew {
  const since = Math.max(a.since, b.since);
  const offsetAt = (skew: CalendarSkew): number => skew.offsetMs + skew.drift * (since - skew.since);
  return {
    offsetMs: offsetAt(a) + offsetAt(b),
    drift: a.drift + b.drift,
    since,
  };
}
