/**
 * The work of the supervisor for `replab up` and `replab down`. "Kept" data are those that `down --keep` leaves for the next `up`.
 */
import { ReplabError } from '../control/errors/errors.ts';
import type { Methods } from '../control/message.ts';
import { endProcesses } from '../state/leftovers.ts';
import { removeClusterDir } from '../state/state-dir.ts';
import { count } from '../../lib/text.ts';
import type { ClusterReport } from '../../replication/status/observer.ts';
import { growingPause } from '../os/growing-pause.ts';
import { pollUntil } from '../os/poll.ts';
import type { RunningCluster } from './cluster.ts';
import { judgeRound } from './status/status.ts';
import { verifyLinks } from './start/verify-links.ts';

type Progress = (line: string) => void;

/** After the start of all nodes, the followers have this long to catch up. Kept data stay up even if they do not. */
const catchUpMs = 30_000;
/** If its data are kept, a node has this long to finish by itself. */
const graceMs = 1500;

/**
 * Starts all nodes at once, and returns when all serve and every follower has caught up. In a new cluster, n1 becomes
 * the leader of the first shard, n2 of the second, and so on. Kept data already have their leaders. Throws the first
 * error.
 */
export async function bringUp(cluster: RunningCluster, kept: boolean, progress: Progress): Promise<void> {
  const { nodes, events, record, sampler } = cluster;
  progress(`starting ${count(nodes.length, 'node')}`);
  const started = await Promise.allSettled(nodes.map((node) => node.start()));
  for (const start of started) if (start.status === 'rejected') throw start.reason;

  await cluster.operator.setUp(kept);
  cluster.runner.onServing?.();
  if (record.now.attached === undefined) {
    await catchUp(cluster, kept, progress);
    // With kept data, no node is required to connect: it may refuse to follow, for example after a split brain.
    await verifyLinks(cluster, kept ? [] : cluster.spec.nodes);
  } else await awaitAnswers(cluster);

  record.change({ phase: 'ready' });
  events.append(null, 'ready', {});
  sampler.start();
}

/**
 * Replaces `catchUp` for an attached cluster, which runs elsewhere and may be busy or broken. It only gives the servers
 * a few rounds of probes to answer, because the first probes also have to log in.
 */
async function awaitAnswers({ nodes, sampler }: RunningCluster): Promise<void> {
  for (let rounds = 1; rounds <= 6; rounds += 1) {
    const { reports } = await sampler.fresh();
    if (rounds > 1 && nodes.every(({ id }) => reports.has(id))) return;
  }
}

/** Waits until every shard is ready and its followers have caught up. `kept`: the data are from before `down --keep`. */
export async function catchUp(cluster: RunningCluster, kept: boolean, progress: Progress): Promise<void> {
  const { nodes, sampler, events, spec, roster } = cluster;
  // With kept data, or a user's program as its nodes, a cluster that does not catch up stays up for inspection.
  const staysUp = kept || spec.program !== undefined;
  let lastLine = '';
  const findMissing = async (): Promise<string | null> => {
    const round = await sampler.fresh();
    roster.changes.refuseIfClosed();
    if (kept) await cluster.operator.finishEarlier?.(round);
    const missing = whatIsMissing(judgeRound(cluster, round));
    if (missing !== null && missing !== lastLine) {
      lastLine = missing;
      progress(missing);
    }
    return missing;
  };
  const missing = await pollUntil(findMissing, {
    pauseMs: growingPause(5 + nodes.length),
    withinMs: catchUpMs,
    isDone: (reason) => reason === null || (staysUp && anyEnded(nodes)),
  });
  if (missing === null) return;
  if (!staysUp) throw new ReplabError('not-ready', { cluster: spec.name, detail: missing });
  events.append(null, 'not-caught-up', { reason: missing });
}

/** A node whose process has ended cannot catch up, because nothing starts it again. */
function anyEnded(nodes: RunningCluster['nodes']): boolean {
  return nodes.some((node) => node.process === null);
}

/** The reason why a shard is not ready yet; null if all shards are ready. */
function whatIsMissing({ shards }: ClusterReport): string | null {
  for (const [shard, { missing }] of shards.entries()) {
    if (missing !== null) return shards.length === 1 ? missing : `${missing} (shard ${shard})`;
  }
  return null;
}

/**
 * Ends every process of the cluster, checks that none is left, and removes the directory unless `keep` is set. A
 * directory that no longer belongs to the cluster stays unchanged. If a process does not end, throws `leftovers` and
 * removes nothing.
 */
export async function takeDown(
  cluster: RunningCluster,
  keep: boolean,
  progress: Progress,
): Promise<Methods['down']['result']> {
  const { nodes, spec, dir, record, events, sampler, proxy, reaper } = cluster;
  // A node that finishes by itself writes into the directory. So it may do that only in a directory that is kept.
  const orderlyMs = keep && record.lost() === null ? graceMs : 0;

  // New actions are refused, and the running ones are awaited below. So none writes into a directory that is gone.
  sampler.stop();
  cluster.recorder.close();
  const changesEnded = cluster.roster.changes.close();
  const faultsEnded = cluster.faults.stop();
  const event = events.append(null, 'down', { keep });

  // Loads end before their nodes. With `keep`, they get time for their reports.
  progress(`ending ${count(nodes.length, 'node')}`);
  const loads = await cluster.loads.close(orderlyMs);
  const ended = await Promise.all(nodes.map((node) => node.end(orderlyMs)));
  for (const { id, state } of nodes) if (state === 'stopped') cluster.observer.noteOrderlyEnd?.(id);
  cluster.saveObserved();
  await Promise.all([faultsEnded, changesEnded]);

  await proxy.close();
  await reaper.close();
  const strays = await endProcesses(spec.name, record.now);
  events.close();

  // If the disk is full, the record keeps the phase `stopping`. Without a supervisor that means the same as `kept`.
  const isOurs = record.lost() === null;
  if (keep && isOurs) record.tryChange({ phase: 'kept', faults: [] });
  record.close();
  if (!keep && isOurs) await removeClusterDir(dir, record.now.socket);
  return { ended: ended.filter(Boolean).length + loads + strays.ended, event };
}
