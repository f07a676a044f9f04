/**
 * The command-line side of `promote`, `failover` and `switchover`: asks the cluster for a new leader, and describes the result.
 * `switchover n2` prints "n2 leads epoch 2@n2" (an epoch is a leader's term) and "n1 handed over, and writes waited 4 ms".
 *
 * First it waits for the *silent* nodes that matter: they run, but have missed a status probe, as a busy leader may.
 */
import { withCluster, relayProgress } from '../shared/with-cluster.ts';
import { shardFor } from '../../../cluster/client/cluster-view.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { findLosses } from '../../../cluster/client/mode-rules.ts';
import { snapshotToSelect, selectNode, checkedShard } from '../../../cluster/client/selectors.ts';
import { findMissingMajority } from '../../../modes/single-leader/client/election-trouble.ts';
import { listLost } from '../../../modes/single-leader/client/losses.ts';
import { awaitSentinels, describeStaleSentinels } from '../../../modes/single-leader/client/sentinels.ts';
import type { Methods } from '../../../cluster/control/message.ts';
import { listShardsWithoutLeader, ofShard, shardCount } from '../../../model/shard-view.ts';
import type { CommandResult, Context } from '../../cli/command.ts';
import { advise } from '../../../lib/advice.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { isBrief } from '../../../lib/style.ts';
import { waitForSilentNodes } from '../../../cluster/client/await-answers.ts';
import { listSilent, type NodeView, type Snapshot } from '../../../model/snapshot.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';

type Promotion = Methods['promote'];

/** `node` is a name, a selector such as `@follower`, or null to let the cluster choose. `shard` is null without `--shard`. */
type AskedChange = Omit<Promotion['params'], 'shard'> & { readonly shard: number | null };

export function changeLeader(context: Context, asked: AskedChange): Promise<CommandResult> {
  const endMs = performance.now() + context.timeoutMs;
  return withCluster(context, async (cluster) => {
    const first = await snapshotToSelect([asked.node], cluster);
    const shard = checkedShard(asked.shard ?? chooseShard(asked, first), first);
    const node =
      asked.node === null ? null : selectNode(asked.node, shardFor(asked.node, first, shard), context);
    const listAwaited = (seen: Snapshot) =>
      listSilentToAwait(ofShard(seen, shard), { ...asked, node }, cluster);
    const snapshot =
      listAwaited(first).length === 0
        ? first
        : await waitForSilentNodes(cluster, listAwaited, endMs - performance.now());
    const answer = await cluster.request('promote', { ...asked, node, shard }, relayProgress(context));

    const losses = await findLosses(cluster, snapshot);
    const discardsWrites = cluster.kind.rules.losses !== null;
    const oldLeadsUnfenced =
      snapshot.options['fencing'] === 'off' && snapshot.health.shards[shard]!.writers.length > 0;
    const risks = describeRisks(answer, discardsWrites, oldLeadsUnfenced);
    const noMajority =
      asked.force && cluster.kind.rules.leader !== null
        ? findMissingMajority(ofShard(await cluster.recentSnapshot(), shard), answer.node)
        : null;
    const warnings =
      noMajority === null
        ? []
        : [
            `${answer.node} will step down again: quorum failover needs a majority of the nodes, even after --force`,
            'bring the other nodes back, and then repeat this command',
          ];
    const staleSentinels = await awaitSentinels(cluster, snapshot, endMs);

    return {
      kind: 'document',
      json: {
        schema: `replab.${asked.way ?? 'promote'}/1`,
        cluster: cluster.name,
        ...answer,
        lost: losses.lost,
        ...(staleSentinels && { staleSentinels }),
      },
      text: (style) => {
        const where = shardCount(snapshot) === 1 ? '' : ` shard ${shard} in`;
        const { from, heldMs, changed } = answer;
        const held = cluster.kind.engine.handoverFailsWrites ? 'failed or waited for' : 'waited';
        const epoch = isBrief(style) ? answer.epoch.split('@')[0] : answer.epoch;
        return [
          changed
            ? `${answer.node} leads${where} epoch ${epoch}`
            : `${answer.node} already leads${where} epoch ${epoch}, so nothing has changed`,
          ...(from === null
            ? []
            : [`${from} handed over${heldMs === null ? '' : `, and writes ${held} ${heldMs} ms`}`]),
          ...[...warnings, ...describeStaleSentinels(staleSentinels), ...risks, ...losses.lines].map((line) =>
            style.caution(line),
          ),
          formatEventNumber(answer.event, style),
        ].join('\n');
      },
      next: [
        ...(noMajority === null ? [] : [noMajority.remedy]),
        advise('status', cluster.name),
        advise('events', cluster.name),
        ...(risks.length > 0 && discardsWrites ? [listLost(cluster.name)] : losses.next),
      ],
    };
  });
}

/** The shard of a command without `--shard`. Throws if a wrong guess could replace a healthy leader. */
function chooseShard({ way, force }: AskedChange, snapshot: Snapshot): number {
  if (shardCount(snapshot) === 1) return 0;
  const leaderless = listShardsWithoutLeader(snapshot);
  if (leaderless.length === 1) return leaderless[0]!;

  // A handover loses no write, so it may have a default.
  const isHandover = way !== 'failover' && !force;
  if (leaderless.length === 0 && isHandover) return 0;

  const reason =
    leaderless.length === 0
      ? 'Every shard has a leader, and to replace one can lose writes'
      : `The shards ${joinWithAnd(leaderless.map(String))} have no leader`;
  throw usageError(way ?? 'promote', `${reason}. Name the shard, as in \`--shard ${leaderless[0] ?? 0}\`.`);
}

/** The silent nodes that must answer before the leader changes. `snapshot` has only the shard in question. */
function listSilentToAwait(
  snapshot: Snapshot,
  asked: AskedChange,
  { kind }: ClusterConnection,
): readonly NodeView[] {
  const { writers, roles, silentWriters = [] } = snapshot.health.shards[0]!;
  const region = snapshot.nodes.find(({ id }) => id === asked.node)?.region;
  const hasCandidate = asked.node !== null || (roles['followers'] ?? []).length > 0;
  return listSilent(snapshot).filter((node) => {
    if (node.id === asked.node) return true;
    // With a leader in each region, only the region of the named node matters.
    const isOfOtherRegion = kind.rules.regional !== undefined && node.region !== (region ?? node.region);
    if (asked.force || isOfOtherRegion) return false;
    // A silent leader may still hand over. `failover` and `--force` are the ways to replace a hung one.
    if (silentWriters.includes(node.id)) return asked.way !== 'failover';
    // A silent follower may have the longest log if no leader answers, or be the only one that can lead.
    return writers.length === 0 || !hasCandidate;
  });
}

/** Warns if the old leader (`replaced`) is not the one that handed over (`from`). */
function describeRisks(
  { node, from, replaced, killed }: Promotion['result'],
  discardsWrites: boolean,
  oldLeadsUnfenced: boolean,
): readonly string[] {
  if (replaced === null || replaced === from || replaced === node) return [];
  return [
    `${replaced} ${killed ? 'was killed' : 'did not hand over'}: if it had writes that ${node} lacks, they ${discardsWrites ? 'are lost' : `come back when ${replaced} follows ${node}`}`,
    ...(oldLeadsUnfenced && !killed ? [`fencing is off, so ${replaced} does not step down`] : []),
  ];
}
