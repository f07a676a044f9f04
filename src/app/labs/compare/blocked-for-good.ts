/**
 * Finds out that the last wait of a story cannot succeed. With `--sync all` and a killed node, the leader waits for a follower
 * that nothing will start. The rest of `wait writes 12s` would change no figure, and take longer than all other lines together.
 */
import { catchUnread } from '../../../cluster/client/log-records.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { openCluster } from '../../../modes/open-cluster.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { syncFollowerMissing } from '../../../replication/single-leader/observer/write-obstacle.ts';
import { countSyncFollowers } from '../../../replication/single-leader/servers/options.ts';
import { findWritesLimit } from '../../commands/shared/wait-limit.ts';
import type { CommandLine } from '../lab.ts';
import type { RunDir } from '../run/run-dir.ts';

export const blockedForGood = 'Writes wait for a synchronous follower that is dead.';

/** The clients go on for this time, so that the load itself measures an outage without an end. */
const confirmMs = 1200;

/** The `wait writes LIMIT` after which no line changes the cluster. The length of an earlier one is part of the downtime. */
export function findLastWait(commands: readonly CommandLine[]): CommandLine | null {
  const last = commands.findLast(({ words }) => !['sleep', 'load', 'expect', 'down'].includes(words[0]!));
  return last !== undefined && findWritesLimit(last.words) !== null ? last : null;
}

/** Calls `onBlocked` if the cluster of a run stays blocked for `confirmMs`, until `signal` aborts. */
export async function watchForBlock(
  { cluster: name, root }: RunDir,
  signal: AbortSignal,
  onBlocked: () => void,
): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const onItem = (snapshot: Snapshot): void => {
    if (isBlockedForGood(snapshot)) return void (timer ??= setTimeout(onBlocked, confirmMs));
    clearTimeout(timer);
    timer = undefined;
  };
  using cluster = await openCluster({ name, root }).catch(catchUnread);
  await cluster?.request('watch', { everyMs: 300 }, { signal, onItem }).catch(catchUnread);
  clearTimeout(timer);
}

export function isBlockedForGood({ nodes, options, health }: Snapshot): boolean {
  const isWaiting = health.shards.every(({ findings }) =>
    findings.some(({ outage }) => outage === syncFollowerMissing),
  );
  if (!isWaiting || (options['on-sync-lost'] ?? 'block') !== 'block') return false;

  // Any other follower may only be slow to find its new leader, or be stopped to rejoin it.
  const possibleFollowers = nodes.filter(({ state }) => state !== 'killed').length - 1;
  return (
    countSyncFollowers(
      options as ModeOptions,
      nodes.map(({ id }) => id),
    ) > possibleFollowers
  );
}
