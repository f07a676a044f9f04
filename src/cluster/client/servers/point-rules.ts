import type { Snapshot } from '../../../model/snapshot.ts';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import type { Position } from '../../../replication/log/position.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import type { ClusterConnection } from '../cluster-connection.ts';

/**
 * Converts between two ways to name a place in a log. A *point* is the engine's own: a branch and an offset, such as a timeline
 * and an LSN of PostgreSQL. A *position* is replab's: an epoch and an index. The supervisor knows the epoch of each branch.
 */
export interface PointRules {
  /** The position of a point. It waits a moment if the supervisor has not seen the branch yet. */
  resolve(cluster: ClusterConnection, snapshot: Snapshot, point: LogPoint): Promise<Position>;
  /** The same without the wait. Null if the snapshot does not know the branch. */
  locate(snapshot: Snapshot, point: LogPoint | null): Position | null;
  /** The refusal of a server whose log ends at `end` and lacks what a session has seen; else null. */
  refuseUnseen(
    cluster: ClusterConnection,
    snapshot: Snapshot,
    end: LogPoint,
    after: readonly Position[],
  ): Promise<Extract<Outcome, { readonly type: 'refused' }> | null>;
  /**
   * Compares two logs by their ends. `forked`: the log of `other` has entries that the log of `end` will never get.
   * `unrelated`: they share no known branch. The result `other`: one is only behind, or an end is unknown.
   */
  compare(
    snapshot: Snapshot,
    end: LogPoint | null,
    other: LogPoint | null,
  ): 'same' | 'forked' | 'unrelated' | 'other';
}
