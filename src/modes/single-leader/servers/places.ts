import { setTimeout as wait } from 'node:timers/promises';
import { hasSingleLeader } from '../client/view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { zeroEpoch, zeroPosition, type Position } from '../../../replication/position.ts';
import type { Outcome } from '../../../replication/request.ts';
import {
  findCommonOffset,
  findPlace,
  findPosition,
  judgePlace,
  type Lineage,
} from '../../../replication/single-leader/servers/lineage.ts';
import type { LogPlace } from '../../../replication/single-leader/servers/status.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';

type Refusal = Extract<Outcome, { readonly type: 'refused' }>;

/** The supervisor sees a new branch in its next probe, unless the server has died meanwhile. */
const newBranchMs = 2000;
const pauseMs = 20;

/** Empty for a cluster without a common log. */
function lineageIn(snapshot: Snapshot): Lineage {
  return hasSingleLeader(snapshot) ? (snapshot.branches ?? []) : [];
}

/** The lineage of a snapshot that knows the branch of `place`, if the supervisor learns of it soon. */
export async function awaitBranch(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  place: LogPlace,
): Promise<Lineage> {
  const end = performance.now() + newBranchMs;
  let lineage = lineageIn(snapshot);
  for (let tries = 0; findPosition(lineage, place) === null && performance.now() < end; tries += 1) {
    if (tries > 0) await wait(pauseMs);
    // An acknowledged write must not become an error because the supervisor is gone.
    const fresh = await cluster.freshSnapshot().catch(() => null);
    if (fresh === null) break;
    lineage = lineageIn(fresh);
  }
  return lineage;
}

/** A branch that the supervisor never saw has the zero epoch. */
export async function resolvePlace(
  cluster: ClusterConnection,
  snapshot: Snapshot,
  place: LogPlace,
): Promise<Position> {
  const lineage = await awaitBranch(cluster, snapshot, place);
  return findPosition(lineage, place) ?? { epoch: zeroEpoch, index: place.offset };
}

/**
 * Null if the log that ends at `end` contains all that a session has seen. A position may be later than the write that
 * it stands for, so a log without the position has only perhaps lost the write.
 */
export function findUnseen(lineage: Lineage, end: LogPlace, after: readonly Position[]): Refusal | null {
  const refusals = after.flatMap((token): Refusal[] => {
    if (token.index === 0) return [];
    const place = findPlace(lineage, token);
    const isFuture = lineage.every(({ epoch }) => epoch.number < token.epoch.number);
    const verdict = place === null ? (isFuture ? 'not-yet' : 'unrelated') : judgePlace(lineage, end, place);
    if (verdict === 'yes') return [];
    if (verdict === 'not-yet') return [{ type: 'refused', code: 'behind' }];
    const forkedAt = place === null ? zeroPosition : findLastCommon(lineage, end, place);
    return [{ type: 'refused', code: 'write-lost', lost: { token, forkedAt, perhaps: true } }];
  });
  return refusals.find(({ code }) => code === 'write-lost') ?? refusals[0] ?? null;
}

/** The last position that two logs share; the zero position if none is known. */
function findLastCommon(lineage: Lineage, a: LogPlace, b: LogPlace): Position {
  const offset = findCommonOffset(lineage, a, b);
  if (offset === null) return zeroPosition;
  const isShared = ({ branch }: { readonly branch: string }): boolean =>
    [a, b].every((end) => judgePlace(lineage, end, { branch, offset }) === 'yes');
  const owner = lineage.find(isShared);
  return owner === undefined ? zeroPosition : findPosition(lineage, { branch: owner.branch, offset })!;
}

/** Null if the snapshot does not know the branch. */
export function locateIn(snapshot: Snapshot, place: LogPlace | null): Position | null {
  return place === null ? null : findPosition(lineageIn(snapshot), place);
}

export function compareServerLogs(
  snapshot: Snapshot,
  end: LogPlace | null,
  other: LogPlace | null,
): 'same' | 'forked' | 'unrelated' | 'other' {
  if (end === null || other === null) return 'other';
  const verdict = judgePlace(lineageIn(snapshot), end, other);
  if (verdict === 'forked' || verdict === 'unrelated') return verdict;
  return verdict === 'yes' && end.offset === other.offset ? 'same' : 'other';
}
