/**
 * Says why a database server that leads cannot get writes acknowledged. Its own word counts more than replab's options,
 * because a user can change its settings, and an attached server has no options.
 *
 * For example, after `ALTER SYSTEM SET synchronous_standby_names = 'gone'`, every commit of PostgreSQL waits, although
 * the option `sync` is `none` and all followers are up to date.
 */
import type { WriteObstacle, WriteSituation } from '../../status/mode-page.ts';
import type { LogReplicaReport } from '../observer/replica-view.ts';
import {
  describeSyncObstacle,
  describeSyncWait,
  findSyncObstacle,
  syncFollowerMissing,
} from '../observer/write-obstacle.ts';
import { readSettings } from '../settings.ts';

/** A client can ask to wait for followers (`WAIT` of Redis), or not to wait (`synchronous_commit` of PostgreSQL). */
export type SyncChoice = 'opt-in' | 'opt-out';

export function findServerObstacle(
  situation: WriteSituation,
  syncChoice: SyncChoice | undefined,
): WriteObstacle | null {
  const { node, reached, replicas } = situation;
  const { refusal, syncRule, degraded } = (replicas[node] ?? {}) as Partial<LogReplicaReport>;
  if (refusal != null) {
    const { why, clause, isBlocking, isUncertain } = refusal;
    const effect = `writes ${isUncertain ? 'may be' : 'are'} ${isBlocking ? 'blocked' : 'refused'}`;
    return {
      why,
      notice: { effect, cause: `${node} ${clause}` },
      isInternal: true,
      ...(isUncertain && { isUncertain }),
    };
  }

  const confirming = reached.filter((id) => {
    const { leader = node, isApplyPaused } = (replicas[id] ?? {}) as Partial<LogReplicaReport>;
    return leader === node && !(isApplyPaused === true && syncRule?.waitsForApply === true);
  });
  const byOptions = findSyncObstacle(situation, confirming);
  if (syncChoice === 'opt-in') return predictRefusal(situation) ?? (byOptions && limitToOptIn(byOptions));
  if (syncRule == null || degraded === true) return byOptions;

  // A leader still lists a follower for a while after their link is cut.
  const { needed, connected, timeoutMs, setting } = syncRule;
  const isLeft = (name: string): boolean => !situation.members.includes(name) || confirming.includes(name);
  const left = connected?.filter(isLeft) ?? confirming;
  if (left.length >= needed) return null;
  if (byOptions !== null && byOptions.forMs === timeoutMs) return byOptions;
  const cause = `${node} ${describeSyncWait(needed, left.length)} (${setting})`;
  return describeSyncObstacle(syncFollowerMissing, cause, timeoutMs);
}

/**
 * With `min-replicas`, Redis refuses writes once it misses followers. It sees a closed connection at once, and a silent one
 * after the timeout. This has no notice for `status`, which shows the server's own `refusal` when that time has come.
 */
function predictRefusal({ options, alive, heard }: WriteSituation): WriteObstacle | null {
  const minReplicas = Number(options['min-replicas'] ?? 0);
  if (heard.length >= minReplicas) return null;
  const afterMs = alive.length < minReplicas ? 0 : readSettings(options).electionTimeoutMs;
  return { why: 'too few followers', afterMs };
}

function limitToOptIn({ notice }: WriteObstacle): WriteObstacle {
  const effect = `with WAIT, ${notice!.effect}`;
  return { why: 'too few followers for WAIT', notice: { ...notice!, effect }, isOptIn: true };
}
