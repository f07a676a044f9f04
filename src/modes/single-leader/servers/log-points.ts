import { hasSingleLeader } from '../client/view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { zeroEpoch, zeroPosition, type Position } from '../../../replication/log/position.ts';
import type { Refusal } from '../../../replication/requests/request.ts';
import {
  findCommonOffset,
  findPoint,
  findPosition,
  judgeContainment,
  type Lineage,
} from '../../../replication/single-leader/servers/lineage.ts';
import type { LogPoint } from '../../../replication/log/log-point.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';

/** The supervisor sees a new branch in its next probe, unless the server has died meanwhile. */
const newBranchMs = 2000;
const pauseMs = 20;

/** Empty for a cluster without a common log. */
function lineageIn(snapshot: Snapshot): Lineage {
  return hasSingleLeader(snapshot) ? (snapshot.branches ?? []) : [];
}

/** The lineage of a snapshot that knows the branch of `point`, if the supervisor learns of it soon. */
export async function awaitBranch(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  point: LogPoint,
): Promise<Lineage> {
  let lineage = lineageIn(snapshot);
  const isKnown = (): boolean => findPosition(lineage, point) !== null;
  const isSettled = async (): Promise<boolean> => {
    // An acknowledged write must not become an error because the supervisor is gone.
    const fresh = await cluster.freshSnapshot().catch(() => null);
    if (fresh !== null) lineage = lineageIn(fresh);
    return fresh === null || isKnown();
  };
  if (!isKnown()) await pollUntil(isSettled, { pauseMs, withinMs: newBranchMs });
  return lineage;
}

/** A branch that the supervisor never saw has the zero epoch. */
export async function resolvePoint(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  point: LogPoint,
): Promise<Position> {
  const lineage = await awaitBranch(cluster, snapshot, point);
  return findPosition(lineage, point) ?? { epoch: zeroEpoch, index: point.offset };
}

/**
 * Null if the log that ends at `end` contains all that a session has seen. A position may be later than the write that
 * it stands for, so a log without the position has only perhaps lost the write.
 */
export function findUnseen(lineage: Lineage, end: LogPoint, after: readonly Position[]): Refusal | null {
  const refusals = after.flatMap((token): Refusal[] => {
    if (token.index === 0) return [];
    const point = findPoint(lineage, token);
    const isFuture = lineage.every(({ epoch }) => epoch.number < token.epoch.number);
    const verdict =
      point === null ? (isFuture ? 'not-yet' : 'unrelated') : judgeContainment(lineage, end, point);
    if (verdict === 'yes') return [];
    if (verdict === 'not-yet') return [{ type: 'refused', code: 'behind' }];
    const forkedAt = point === null ? zeroPosition : findLastCommon(lineage, end, point);
    return [{ type: 'refused', code: 'write-lost', lost: { token, forkedAt, perhaps: true } }];
  });
  return refusals.find(({ code }) => code === 'write-lost') ?? refusals[0] ?? null;
}

/** The last position that two logs share; the zero position if none is known. */
function findLastCommon(lineage: Lineage, a: LogPoint, b: LogPoint): Position {
  const offset = findCommonOffset(lineage, a, b);
  if (offset === null) return zeroPosition;
  const isShared = ({ branch }: { readonly branch: string }): boolean =>
    [a, b].every((end) => judgeContainment(lineage, end, { branch, offset }) === 'yes');
  const owner = lineage.find(isShared);
  return owner === undefined ? zeroPosition : findPosition(lineage, { branch: owner.branch, offset })!;
}

/** Null if the snapshot does not know the branch. */
export function locateIn(snapshot: Snapshot, point: LogPoint | null): Position | null {
  return point === null ? null : findPosition(lineageIn(snapshot), point);
}

export function compareServerLogs(
  snapshot: Snapshot,
  end: LogPoint | null,
  other: LogPoint | null,
): 'same' | 'forked' | 'unrelated' | 'other' {
  if (end === null || other === null) return 'other';
  const verdict = judgeContainment(lineageIn(snapshot), end, other);
  if (verdict === 'forked' || verdict === 'unrelated') return verdict;
  return verdict === 'yes' && end.offset === other.offset ? 'same' : 'other';
}
