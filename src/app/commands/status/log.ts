import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { snapshotToSelect, selectNode, checkedShard } from '../../../cluster/client/selectors.ts';
import { withLeaders, unsupportedWithoutLeader } from '../../../modes/single-leader/client/view.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { ofShard, shardCount } from '../../../model/shard-view.ts';
import { readLogFormat } from '../../../replication/log/log-kinds.ts';
import { type CommandResult, defineCommand, type ValuesOf } from '../../cli/command.ts';
import { flag, integer, optionalNode } from '../../cli/params.ts';
import { shardOption } from '../shared/shards.ts';
import { listChanges } from './log/change-lines.ts';
import { afterOption } from './log/cursor.ts';
import { describeItems, listDiscarded } from './log/entry-items.ts';
import { sumUpLog } from './log/totals.ts';
import { openClusterOf } from '../shared/with-cluster.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { unsupportedByEngine } from '../../../cluster/client/exchange-errors.ts';
import { hasOneLog } from '../../cli/abilities.ts';

const shownAtFirst = 20;

const logOptions = {
  after: afterOption,
  limit: integer(
    'N',
    'show only this many of the newest entries; with --cdc, of the oldest changes',
    1,
    1_000_000,
  ),
  follow: flag('keep printing new entries as they arrive'),
  discarded: flag('show discarded entries, by default of all nodes and shards'),
  sizes: flag('show the size of each entry in bytes'),
  totals: flag('print only the total bytes, rows and pages written'),
  cdc: flag('print each row change as a JSON line, with a cursor for resuming'),
  shard: shardOption('the shard whose log to show (default 0)'),
};

type LogOptions = ValuesOf<typeof logOptions>;

export const logCommand = defineCommand({
  name: 'log',
  needs: hasOneLog,
  summary: "print a node's replication log in readable form",
  notes: [
    `Without --after, the command prints the newest ${shownAtFirst} entries. A position such as 1@n1/12 consists of the epoch, 1@n1 (its number and its leader), and the index in the log, 12. In 3@n1.2/5, n1 has its second disk: \`reset\` and \`kill --wipe\` replace a disk.`,
    'A log may start after index 1: nodes trim old entries (`--log-keep`), and a new node gets a snapshot instead. The output says if entries that you asked for are gone.',
    '--discarded lists the entries that nodes discarded when they began to follow another leader, and whether the write had been acknowledged. `perhaps acknowledged` means that the only process that knew has exited. If no running node has the value of a lost write, only its position is shown. `replab lost` also reads the disks of nodes that are down.',
    'Text output truncates long values and lists; --json has the whole entry, with `bytes` and `rows`. The size is that of the entry as JSON, in which pages are base64. --totals adds up write entries, in the whole log unless --after or --limit narrows it: `writes`, `bytes`, `rows`, `pages`, `bytesPerWrite`, `rowsPerWrite` and `pagesPerWrite`.',
    '--cdc (change data capture) prints one line of JSON for each change, from the beginning of the log: `op` is insert, update or delete with `table`, `old` and `new`, or schema with `sql`. Keys are rows of the table kv. `last` marks the last change of a transaction. `--after CURSOR` resumes right after the line with this `cursor`, and rejects a cursor from another log; a bare position or index is not checked for that. --cdc needs `up --log logical` or `--log trigger`, because the other logs contain no rows.',
    'On a real engine, the lines are the records of its own log: the offset, the position as the engine writes it, the type and the contents. --cdc, --discarded, --totals and --sizes need the built-in nodes.',
    'Without a node, --cdc --follow moves to the new leader after a failover. It also prints writes that are not acknowledged yet. It never skips a change: if a failover has discarded its position, or the log is trimmed beyond it, it exits with 8 and says where to resume.',
  ],
  args: {
    node: optionalNode('a node, or a selector that matches one; the default is the leader'),
  },
  options: logOptions,
  mainOptions: ['follow', 'after', 'limit', 'discarded', 'cdc'],
  examples: [
    { run: 'replab log', does: 'the newest entries of the leader' },
    { run: 'replab log n2 --after 1@n1/1 --json', does: 'all entries of n2 after a position, as JSON lines' },
    { run: 'replab log --discarded', does: 'the entries that nodes have discarded' },
    { run: 'replab log --totals', does: 'the bytes and rows per write, to compare log formats' },
    {
      run: 'replab log --cdc --shard 0 --after 1@n1/1',
      does: 'the changed rows after a position or a cursor',
    },
    { run: 'replab log --shard 1', does: 'the log of shard 1, from its leader' },
  ],
  endless: ({ options }) => options.follow && !(options.cdc && options.limit !== null),
  async run(context, { args, options }): Promise<CommandResult> {
    checkOptions(options);
    const cluster = await openClusterOf(context);
    try {
      const { engine, descriptor, rules } = cluster.kind;
      for (const name of ['cdc', 'discarded', 'totals', 'sizes'] as const)
        if (options[name] && !engine.logsEntries)
          throw unsupportedByEngine(cluster, `--${name}`, `Leave out \`--${name}\`.`);
      const snapshot = await snapshotToSelect([args.node], cluster);
      if (rules.chooseLog === undefined) throw unsupportedWithoutLeader(snapshot, 'single log of all writes');
      const node = args.node === null ? null : selectNode(args.node, snapshot, context);
      const shard = descriptor.hasShards
        ? chooseShard(options, snapshot)
        : checkedShard(options.shard ?? 0, snapshot);
      const asked = { ...options, node, shard, signal: context.signal };
      if (options.discarded) {
        const items = listDiscarded(cluster, withLeaders(snapshot, 'log'), {
          ...asked,
          shard: options.shard,
        });
        return { kind: 'stream', items: closing(items, cluster), empty: 'No node has discarded an entry.' };
      }
      if (!options.cdc) return await showLog(cluster, rules.chooseLog(ofShard(snapshot, shard), node), asked);
      return { kind: 'stream', items: closing(listChanges(cluster, asked), cluster), paced: options.follow };
    } catch (error) {
      cluster.close();
      throw error;
    }
  },
});

const exclusions = [
  ['cdc', 'discarded'],
  ['cdc', 'totals'],
  ['cdc', 'sizes'],
  ['totals', 'discarded'],
  ['totals', 'follow'],
] as const;

function checkOptions(options: LogOptions): void {
  const pair = exclusions.find((names) => names.every((name) => options[name]));
  if (pair !== undefined)
    throw new ReplabError('usage', { message: `--${pair[0]} cannot be combined with --${pair[1]}.` });
  if (!options.cdc && typeof options.after?.done === 'number')
    throw new ReplabError('usage', { message: 'A cursor inside a transaction needs --cdc.' });
}

function chooseShard({ after, shard, cdc }: LogOptions, snapshot: Snapshot): number {
  const named = after?.shard ?? shard;
  if (shard !== null && named !== shard)
    throw new ReplabError('usage', {
      message: `The cursor belongs to shard ${named}, not to shard ${shard}.`,
    });
  // A program that silently got only shard 0 would miss changes.
  if (named === null && cdc && shardCount(snapshot) > 1) {
    const message = `Each of the ${shardCount(snapshot)} shards has its own changes: choose one with --shard. Tables are in shard 0.`;
    throw new ReplabError('usage', { message });
  }
  return checkedShard(named ?? 0, snapshot);
}

async function showLog(
  cluster: ClusterConnection,
  view: NodeView,
  asked: LogOptions & { readonly shard: number; readonly signal: AbortSignal },
): Promise<CommandResult> {
  const { shard, totals } = asked;
  const limit = asked.limit ?? (asked.after === null && !totals ? shownAtFirst : null);
  const at = asked.after?.at ?? 0;
  const after = typeof at === 'object' ? at.index : at;
  const items = closing(
    await cluster.kind.access.readLog(cluster, view, { ...asked, after, limit }),
    cluster,
  );
  if (totals) {
    const log = readLogFormat(cluster.spec.options, view.id).kind;
    return await sumUpLog(items, { cluster: cluster.name, node: view.id, shard, log });
  }
  return {
    kind: 'stream',
    items: describeItems(items, view.id, shard, asked.sizes),
    empty: 'There are no entries after this position.',
    paced: asked.follow,
  };
}

async function* closing<T>(items: AsyncIterable<T>, cluster: ClusterConnection): AsyncGenerator<T> {
  try {
    yield* items;
  } finally {
    cluster.close();
  }
}
