import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { Losses } from '../../../cluster/client/client-rules.ts';
import { type SingleLeaderSnapshot, withLeaders } from './view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { lossLines } from '../../../replication/single-leader/observer/loss-lines.ts';
import type { LostView } from '../../../replication/single-leader/observer/view.ts';
import { count } from '../../../lib/text.ts';
import { growingPause } from '../../../cluster/os/growing-pause.ts';
import { pollUntil } from '../../../cluster/os/poll.ts';
import { advise, type Advice } from '../../../lib/advice.ts';

/** The command that lists lost writes with their values. */
export function listLost(cluster: string): Advice {
  return advise('lost', cluster);
}

const patienceMs = 2000;

/**
 * Finds the losses since `whole`, the snapshot from when a command began. Nodes that the newest leader reaches discard
 * at once the entries that it lacks, and this function waits for that.
 */
export async function lossesSince(cluster: ClusterConnection, whole: Snapshot): Promise<Losses> {
  const before = withLeaders(whole, 'log');
  const snapshot = await pollUntil(async () => withLeaders(await cluster.freshSnapshot(), 'log'), {
    pauseMs: growingPause(20),
    withinMs: patienceMs,
    signal: cluster.signal,
    isDone: (seen) => !isGivingUp(seen),
  });
  const { lost } = snapshot;
  const told = lossLines(snapshot);
  const changed = told.join() !== lossLines(before).join();
  const discarded = discardedText(before, snapshot);
  const lines = [...(changed ? [...told, ...earlierText(before.lost, lost)] : []), ...discarded];
  return {
    lost,
    lines,
    next: lines.length > 0 && sumOf(lost) + discarded.length > 0 ? [listLost(cluster.name)] : [],
  };
}

/** The figures count all losses since `up`. A command can also reveal losses that it did not cause. */
function earlierText(before: LostView, now: LostView): readonly string[] {
  const [earlier, all] = [sumOf(before), sumOf(now)];
  if (earlier === 0 || all === 0) return [];
  return [
    earlier < all
      ? `${count(earlier, 'write')} ${before.perhaps ? 'may have' : 'had'} been lost before this command`
      : `the leader already lacked ${all === 1 ? 'this write' : 'these writes'} before this command`,
  ];
}

/** Lists the entries that nodes have discarded since `before`, acknowledged or not. */
function discardedText(before: SingleLeaderSnapshot, now: SingleLeaderSnapshot): readonly string[] {
  const leaderOf = ({ leaders }: SingleLeaderSnapshot, shard: number): string | undefined =>
    leaders.find((one) => one.newest && one.shard === shard)?.id;
  return before.lost.atRisk.flatMap(({ node, shard, entries }) => {
    const leader = leaderOf(now, shard);
    const isAtRisk = now.lost.atRisk.some((one) => one.node === node && one.shard === shard);
    const answers = now.nodes.some(({ id, role }) => id === node && role !== null);
    if (isAtRisk || !answers || leader === undefined || leader !== leaderOf(before, shard)) return [];
    return [`${node} discarded ${count(entries, 'entry')} that ${leader} lacked`];
  });
}

function sumOf({ acknowledged, perhaps }: LostView): number {
  return (acknowledged ?? 0) + (perhaps ?? 0);
}

/**
 * True while a node is about to discard entries: the newest leader lacks some of its entries, or it does not know this
 * leader yet, and the two nodes reach each other.
 */
function isGivingUp({ leaders, nodes, links, options, lost }: SingleLeaderSnapshot): boolean {
  return leaders.some((leader) => {
    if (!leader.newest) return false;
    const passes = (from: string, to: string): boolean =>
      links.some((link) => link.from === from && link.to === to && ['ok', 'slow'].includes(link.state));
    return nodes.some(({ id, state, replicas }) => {
      const { keptOut, role } = replicas[leader.shard]!;
      if (keptOut === true || (role === 'leader' && options['fencing'] === 'off')) return false;
      // A node that discards many entries may miss a probe.
      const isTorn =
        (role === null && state === 'running' && lost.unreadable.length > 0) ||
        lost.atRisk.some(({ node, shard }) => node === id && shard === leader.shard) ||
        leaders.some((old) => !old.newest && old.id === id && old.shard === leader.shard) ||
        replicas[leader.shard]?.rewinding === true;
      return isTorn && passes(leader.id, id) && passes(id, leader.id);
    });
  });
}
