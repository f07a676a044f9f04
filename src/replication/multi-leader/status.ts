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

/** Writes from the newest conflicts of a region, each named by its origin and counter: `1@n2/7`. */
export interface ConflictLosers {
  /** Reads do not show their values. */
  readonly lost: readonly string[];
  /** They had lost, but reads show their values again. */
  readonly revived: readonly string[];
}

/**
 * What a built-in multi-leader node reports about itself. The fields of `SingleLeaderStatus` describe the log of its region.
 * A *change* is a write as leaders exchange it, and its *causes* are the changes that its leader had applied before.
 */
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
  /** The changes that a failover has cut off this disk's log, and that this node will resend to the new leader. */
  readonly salvaging: number;
  /** The cut changes that cannot be resent, because the region lacks their causes. */
  readonly stranded: number;
  /** Covers the cut changes that the region lacks, and their causes, which the log may have trimmed. */
  readonly cut: VersionVector;
  readonly losers: ConflictLosers;
  readonly traffic: ChangeTraffic;
}
