import type { NodeId } from '../node-id.ts';
import type { SingleLeaderStatus } from '../single-leader/status.ts';
import type { VersionVector } from '../causality/version-vector.ts';
import type { RegionTotals } from './data/rows.ts';

/** The traffic of a leader since its replica started. */
export const noTraffic = {
  /** Changes that it sent. One message can have several. */
  sent: 0,
  messages: 0,
  /** Changes from other leaders that it applied, and the sum of their hops. */
  applied: 0,
  hops: 0,
  duplicates: 0,
  /** Whole states of other leaders that it merged. */
  merges: 0,
  handlerCalls: 0,
};

export type ChangeTraffic = Readonly<typeof noTraffic>;

/** Writes from the newest conflicts of a region, by their dots: `1@n2/7`. */
export interface ConflictLosers {
  /** Reads do not show their values. */
  readonly lost: readonly string[];
  /** They had lost, but reads show their values again. */
  readonly revived: readonly string[];
}

/** The fields of `SingleLeaderStatus` describe the log of the node's region. */
export interface MultiLeaderStatus extends SingleLeaderStatus {
  readonly totals: RegionTotals;
  /** The number of the configuration in force. */
  readonly configuration: number;
  /** The changes that a leader's log no longer has. */
  readonly trimmed: VersionVector;
  /** The leaders of other regions that it hears, and that hear it. */
  readonly linked: readonly NodeId[];
  /** The changes that wait for their causes. */
  readonly held: number;
  /** Changes that were cut off this disk's log, and that the region will get back. */
  readonly salvaging: number;
  /** Such changes whose causes the region lacks. */
  readonly stranded: number;
  /** Covers the cut changes that the region lacks, and their causes, which the log may have trimmed. */
  readonly cut: VersionVector;
  readonly losers: ConflictLosers;
  readonly traffic: ChangeTraffic;
}
