/** The options of a load, with all defaults filled in. */
export interface LoadPlan {
  readonly workload: string;
  /** In an open loop: the highest number. Clients are added while all others are busy. */
  readonly clients: number;
  /** The highest number of open operations for each client. */
  readonly pipeline: number;
  /** Operations per second, for all clients together; null: each client sends the next when one is done. */
  readonly ratePerS: number | null;
  /** How long the load runs; null: until it is stopped. */
  readonly forMs: number | null;
  /** How many operations the load sends; null: no limit. */
  readonly ops: number | null;
  /** The load ends when its history has this size. Without it, `loadLimits` decides. */
  readonly historyBytes?: number;
  readonly keys: number;
  readonly seed: number;
  /** The share of reads, from 0 to 1. */
  readonly reads: number;
  /** Where to read: the value of `--read`. */
  readonly read: string;
  /** The levels of its writes and reads, if they differ from the settings. */
  readonly levels?: { readonly w?: string; readonly r?: string };
  /** The shape of the neighbours that the workload broadcast suggests; the default is a grid. */
  readonly topology?: string;
  /** Runs anti-entropy before the final reads. */
  readonly repair?: true;
  /** Ends all faults and starts all nodes before the final reads. */
  readonly heal?: true;
  /** The region of its clients; null: next to the nodes. */
  readonly region: string | null;
  /** The clients take these regions in turn: the client with the number 0 is in the first. Absent: all are in `region`. */
  readonly regions?: readonly string[] | undefined;
  /** The guarantees for sessions: the value of `--guarantee`, or empty. */
  readonly guarantee: string;
  /** How long a read waits when the replica is behind the session. */
  readonly waitMs: number;
  /** The name of each user is this prefix and a number. */
  readonly asPrefix: string;
  /** The time limit for each operation. */
  readonly withinMs: number;
  /** How long to wait for nodes to catch up before the final reads. */
  readonly settleMs: number;
  /** With fewer acknowledged operations than this, the result is inconclusive. */
  readonly min: number;
}

/** A load ends at these limits. Its history must then still fit the size limit of `check`, with the final reads. */
export const loadLimits = {
  /** All operations stay in memory until the end, when they are checked. */
  operations: 1_000_000,
  historyBytes: 300_000_000,
  /** For a load without `forMs` and `ops`, which its user may have forgotten. */
  endlessHistoryBytes: 50_000_000,
} as const;

/** The region of the client with this number, from 0; null if it is beside the nodes. */
export function regionOfClient(
  { regions, region }: Pick<LoadPlan, 'regions' | 'region'>,
  client: number,
): string | null {
  return regions?.[client % regions.length] ?? region;
}
