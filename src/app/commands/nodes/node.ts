import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { withCluster, relayProgress } from '../shared/with-cluster.ts';
import { findLosses } from '../../../cluster/client/mode-rules.ts';
import type { MovedKeys } from '../../../cluster/control/message.ts';
import { snapshotToSelect, selectNode } from '../../../cluster/client/selectors.ts';
import { awaitJoin, readCopies, type CopyReport } from '../../../modes/single-leader/client/join.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { parseRate } from '../../../faults/measures.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { describeBytes } from '../../../lib/size.ts';
import { count } from '../../../lib/text.ts';
import type { LostChange } from '../../../model/lost-report.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { LostView } from '../../../replication/single-leader/observer/view.ts';
import { defineCommand, type Context, type DocumentResult } from '../../cli/command.ts';
import { nodeWords, regionWords } from '../../cli/cluster-words.ts';
import { fixed, type Completes, wordFrom } from '../../cli/completes.ts';
import { withCompletion, flag, notOneOf, optional, required, text, UsageError } from '../../cli/params.ts';
import { isRestorable } from '../../../modes/single-leader/lost/later-writes.ts';
import { tabulateLost } from '../status/lost/lost-text.ts';

const actions = ['add', 'rm'];
/** A large copy may take long. Without `--timeout`, the command gives up earlier only if the copy stands still. */
const longestCopyMs = 3_600_000;

const removableWords: Completes = wordFrom((known, before) =>
  before.includes('rm') && nodeWords.kind === 'words'
    ? nodeWords.words(known, before).filter(({ word }) => word !== 'all')
    : [],
);
import { describeVerifiedLinks, readVerifiedLinks } from '../shared/verified-links.ts';
import { advise } from '../../../lib/advice.ts';
import { describeBody } from '../shared/entry-line.ts';
import { formatEventNumber } from '../../text/event-number.ts';
import { waitForSilentNodes, listSilentSoleWriters } from '../../../cluster/client/await-answers.ts';

export const nodeCommand = defineCommand({
  name: 'node',
  needs: ({ leaderPer }) => leaderPer !== 'region',
  summary: 'add a node to a running cluster, or remove one permanently',
  notes: [
    '`add` starts a node with an empty disk and the next unused name. The leader sends it a snapshot of its data at an exact log position, and then the entries after that position. Writes continue meanwhile. The node counts towards `sync` and majorities only when it has caught up. The command waits for that as long as the copy makes progress. If you interrupt it, the node still joins.',
    '`rm` removes the node from the membership, stops it, and deletes its disk and its saved copies. It also removes a node that is down or still joining. A leader hands over first, so no acknowledged write is lost. replab refuses if `sync` or a majority needs the node. On a real engine, `--force` removes it even if too few working nodes remain.',
    'In a leaderless cluster, a new node takes over its share of the partitions, and a removed node gives its own to the others. Meanwhile each write waits for the old and the new replicas. Fewer than w replicas of a key may be down. The removed node itself must be running, because it may have the last copy of a write; `--force` accepts losing those writes.',
    'If the node has kept lost writes under `--rejoin keep`, run `replab lost --restore` first. Otherwise `rm` prints them one last time (`kept` in `--json`).',
    'Membership changes run one at a time, and need a leader unless the mode is leaderless. CouchDB does not support them. `reset` and `down --keep` keep the new membership. A removed node is dropped from all faults. During a partition, a new node joins the group of the leader.',
    '`--json` of `add`: `copies` has one item for each shard that needed a snapshot, with its position `at`, `keys`, `bytes` and `copyMs`. `meanwhile` counts the entries that the leader appended during the copy. `backlog` counts all entries that the node applied until it had caught up, in `catchUpMs`. With `--background`, `copies` is null.',
  ],
  args: {
    action: withCompletion(fixed(...actions), required('ACTION', 'add or rm', parseAction)),
    node: withCompletion(removableWords, optional('NODE', 'rm: a node, or a selector that matches one')),
  },
  options: {
    region: withCompletion(
      regionWords,
      text('REGION', "add: the node's region; defaults to the leader's, or the first node's"),
    ),
    bandwidth: text(
      'RATE',
      'add: throttle the initial copy to a rate such as 1MB/s, with a `link` fault',
      checkRate,
    ),
    force: flag('rm: remove a leaderless node that is down, or a server that the cluster needs'),
    background: flag('add: return as soon as the node has started'),
  },
  effectCheck: () => ['status'],
  goesOn: 'A new node that has started goes on joining. A removal may have taken effect.',
  waitMs: () => longestCopyMs,
  examples: [
    { run: 'replab node add', does: 'add a follower, and wait until it has caught up' },
    {
      run: 'replab node add --bandwidth 1MB/s --background',
      does: 'begin a slow copy that `watch` can show',
    },
    { run: 'replab node rm n3', does: 'remove n3 and its data' },
    { run: 'replab node rm @leader', does: 'switch over, and remove the old leader' },
  ],
  run(context, { args: { action, node }, options: { region, bandwidth, background, force } }) {
    if (action === 'add') {
      if (force) throw usageError('node', '--force is an option of `node rm`.');
      if (node !== null)
        throw usageError('node', '`node add` takes no name: the node gets the next one that was never used.');
      return withCluster(context, (cluster) => add(context, cluster, { region, bandwidth }, !background));
    }
    if (node === null) throw usageError('node', '`node rm` needs a node, such as n3.');
    if (region !== null || bandwidth !== null || background)
      throw usageError('node', '--region, --bandwidth and --background are options of `node add`.');
    return withCluster(context, (cluster) => remove(context, cluster, node, force));
  },
});

async function add(
  context: Context,
  cluster: ClusterConnection,
  asked: { readonly region: string | null; readonly bandwidth: string | null },
  waits: boolean,
): Promise<DocumentResult> {
  const { name, spec } = cluster;
  const beganMs = performance.now();
  await waitForSilentNodes(cluster, listSilentSoleWriters);
  const answer = await cluster.request('node-add', asked, relayProgress(context));
  const { node, nodes, region, fault, event } = answer;
  const { hasCommonLog } = cluster.kind.rules;
  const { moved } = waits
    ? await cluster.request('node-keys', { node }, relayProgress(context))
    : { moved: null };
  if (waits && hasCommonLog) await awaitJoin(cluster, node, context);
  const tookMs = Math.round(performance.now() - beganMs);
  const copies = waits && hasCommonLog ? await readCopies(cluster, node, event) : null;
  const verified = await readVerifiedLinks(cluster, event);
  const state = waits ? `joined after ${formatDuration(tookMs)}` : 'is joining';
  const json = { schema: 'replab.node-add/1', cluster: name, ...answer, copies, moved, verified, tookMs };
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        `${node}${region === null ? '' : ` in ${region}`} ${state}; the cluster has ${count(nodes.length, 'node')}`,
        ...(copies ?? []).flatMap((copy) =>
          describeCopy(copy).map((line) => `  ${spec.shards > 1 ? `shard ${copy.shard}  ` : ''}${line}`),
        ),
        ...describeMoved(moved),
        ...(copies?.length === 0 ? ['  it needed no snapshot, only the log'] : []),
        ...(fault === null
          ? []
          : [`${fault} limits copies to ${node} to ${asked.bandwidth} until you heal it`]),
        ...describeVerifiedLinks(verified, style),
        formatEventNumber(event, style),
      ].join('\n'),
    next: waits
      ? [advise('status', name), advise('diff', name)]
      : [advise('watch', name), advise('wait', name, hasCommonLog ? ['caught-up', node] : ['moved'])],
  };
}

function describeMoved(moved: MovedKeys | null): readonly string[] {
  if (moved === null) return [];
  return [
    `  ${count(moved.partitions, 'partition')} moved: ${count(moved.keys, 'key')}, ${describeBytes(moved.bytes)}`,
  ];
}

function describeCopy({
  from,
  at,
  keys,
  bytes,
  copyMs,
  meanwhile,
  backlog,
  catchUpMs,
}: CopyReport): readonly string[] {
  return [
    // A snapshot without keys may contain tables, and must not look empty.
    `snapshot  of ${from}${at === null ? '' : ` at ${at}`}${keys === 0 || keys === null ? '' : `, ${count(keys, 'key')}`}`,
    `copy      ${describeBytes(bytes)}${copyMs === null ? '' : ` in ${formatDuration(copyMs)}`}${meanwhile === null ? '' : `; meanwhile the log grew by ${count(meanwhile, 'entry')}`}`,
    ...(backlog === null || catchUpMs === null
      ? []
      : [`backlog   ${count(backlog, 'entry')} in ${formatDuration(catchUpMs)}`]),
  ];
}

async function remove(
  context: Context,
  cluster: ClusterConnection,
  word: string,
  force: boolean,
): Promise<DocumentResult> {
  const { name, spec } = cluster;
  const before = await snapshotToSelect([word], cluster);
  const node = selectNode(word, before, context);
  if (!force) await waitForSilentNodes(cluster, listSilentSoleWriters);
  const kept = await findKeptOnlyBy(node, before, cluster, context);
  const answer = await cluster.request('node-rm', { node, force }, relayProgress(context));
  const losses = await findLosses(cluster, before);
  const json = { schema: 'replab.node-rm/1', cluster: name, ...answer, lost: losses.lost, kept };
  return {
    kind: 'document',
    json,
    text: (style) =>
      [
        `${node} removed, with its data; the cluster has ${count(answer.nodes.length, 'node')}`,
        ...describeMoved(answer.moved),
        ...answer.handedOver.map(
          ({ shard, node: heir, epoch }) =>
            `it handed ${spec.shards > 1 ? `shard ${shard} ` : ''}over to ${heir}, which leads epoch ${epoch}`,
        ),
        ...answer.healed.map((fault) => `${fault.id} (${fault.text}) ended with it`),
        ...(kept.length === 0
          ? []
          : [
              style.caution(
                `only ${node} had kept these lost writes, so \`lost --restore\` cannot write them back any more:`,
              ),
              tabulateLost(kept, style),
            ]),
        ...losses.lines.map((line) => style.caution(line)),
        formatEventNumber(answer.event, style),
      ].join('\n'),
    next: [advise('status', name), ...losses.next],
  };
}

/** The removal deletes these values, so the command prints them one last time. */
async function findKeptOnlyBy(
  node: string,
  { lost }: Snapshot & { readonly lost?: LostView },
  cluster: ClusterConnection,
  context: Context,
): Promise<readonly LostChange[]> {
  if (lost === undefined || (lost.acknowledged ?? 0) + (lost.perhaps ?? 0) === 0) return [];
  const { engine, rules } = cluster.kind;
  if (!engine.logsEntries) return [];
  const { writes } = await rules.losses!.find(cluster, { progress: context.progress, describeBody });
  return writes.filter((write) => isRestorable(write) && write.nodes.join() === node);
}

function parseAction(word: string): string {
  if (actions.includes(word)) return word;
  throw word === 'remove' ? new UsageError('add or rm', actions, 'rm') : notOneOf(actions);
}

function checkRate(rate: string): string {
  if (parseRate(rate) === null) throw new UsageError('a rate from 1KB/s to 10GB/s, such as 1MB/s');
  return rate;
}
