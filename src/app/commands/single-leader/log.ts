import { type ClusterConnection, openCluster } from '../../../cluster/client/cluster-connection.ts';
import { followLog, listLog, type LogItem } from '../../../cluster/client/single-leader/log-follower.ts';
import { type NodeReader, openNodeReader } from '../../../cluster/client/node-reader.ts';
import { observedRoles, selectNode } from '../../../cluster/client/selectors.ts';
import { positionView } from '../../../replication/position-view.ts';
import { ofShard } from '../../../model/shard-view.ts';
import type { SingleLeaderNode, SingleLeaderSnapshot } from '../../../model/single-leader/snapshot.ts';
import type { UnreadableView } from '../../../replication/single-leader/observer/view.ts';
import { withLeaders } from '../../../cluster/client/single-leader/snapshot.ts';
import { ReplabError } from '../../../cluster/control/errors.ts';
import type { Entry } from '../../../replication/entry.ts';
import { formatPosition, parsePosition } from '../../../replication/position.ts';
import { type CommandResult, type Option, type StreamItem, defineCommand } from '../command.ts';
import { type DiscardedFilter, type GivenUp, readDiscarded } from './discarded.ts';
import { entryLine } from './entry-line.ts';
import { opening } from '../opening.ts';
import { nodeWords } from '../completes.ts';
import { UsageError, completing, flag, integer, optional } from '../params.ts';
import { checkedShard, shardOption } from '../shards.ts';
import type { Style } from '../style.ts';
import { diskName, nodeOfDisk, parseDisk } from '../../../replication/node-id.ts';
import { count } from '../../../lib/text.ts';

const shownAtFirst = 20;

const after: Option<number | null> = {
  placeholder: 'INDEX',
  summary: 'show only entries after this index, or after a position such as 1@n1/12',
  fallback: null,
  parse(given) {
    if (given === undefined) return null;
    const index = /^\d{1,15}$/.test(given) ? Number(given) : parsePosition(given)?.index;
    if (index === undefined) throw new UsageError('an index such as 12, or a position such as 1@n1/12');
    return index;
  },
};

export const logCommand = defineCommand({
  name: 'log',
  summary: 'print the replication log of a node in a readable form',
  notes: [
    `Without --after, the command prints the newest ${shownAtFirst} entries. A position such as 1@n1/12 consists of the epoch, 1@n1 (its number and its leader), and the index in the log, 12. In 3@n1.2/5, n1 has its second disk: \`reset\` and \`kill --wipe\` replace a disk.`,
    'A log may begin later than at index 1: nodes trim old entries (`--log-keep`), and a new node gets a snapshot instead of them. A line says so if entries that you asked for are gone.',
    '--discarded lists the entries that nodes discarded when they began to follow another leader, and whether the write had been acknowledged. `perhaps acknowledged` means that the process that knew it has ended. If no running node has the value of a lost write, only its position is shown. `replab lost` also reads the disks of nodes that are down.',
  ],
  args: {
    node: completing(
      nodeWords,
      optional('NODE', 'a node, or a selector that matches one; the default is the leader'),
    ),
  },
  options: {
    after,
    limit: integer('N', 'show at most this many entries, the newest ones', 1, 1_000_000),
    follow: flag('continue, and print new entries as they arrive'),
    discarded: flag('show the entries that nodes discarded, of all nodes and shards unless you name one'),
    shard: shardOption('the shard whose log to show (default 0)'),
  },
  examples: [
    { run: 'replab log', does: 'the newest entries of the leader' },
    { run: 'replab log n2 --after 1@n1/1 --json', does: 'all entries of n2 after a position, as JSON lines' },
    { run: 'replab log --discarded', does: 'the entries that nodes have cut off their logs' },
    { run: 'replab log --shard 1', does: 'the log of shard 1, from its leader' },
  ],
  endless: ({ options }) => options.follow,
  async run(context, { args, options }): Promise<CommandResult> {
    const cluster = await openCluster(opening(context));
    const snapshot = withLeaders(await cluster.freshSnapshot(), 'replication log');
    const shard = checkedShard(options.shard ?? 0, snapshot);
    const asked = args.node === null ? null : selectNode(args.node, snapshot, { chance: context.chance });
    if (options.discarded)
      return {
        kind: 'stream',
        items: discarded(cluster, snapshot, { node: asked, shard: options.shard, limit: options.limit }),
        empty: 'No node has discarded an entry.',
      };
    const seen = ofShard(snapshot, shard);
    const view = viewOf(seen, asked ?? longest(seen));
    const reader = openNodeReader(view, { cluster: cluster.name, shard });
    const last = view.received?.index ?? 0;
    const limit = options.limit ?? (options.after === null ? shownAtFirst : last);
    const from = Math.max(options.after ?? 0, last - limit);
    const items = options.follow ? followLog(reader, from, context.signal) : listLog(reader, from, last);
    return {
      kind: 'stream',
      items: closing(describeItems(items, view.id, shard), reader, cluster),
      empty: 'There are no entries after this position.',
    };
  },
});

/** The leader, or else the node with the longest log among those that answer. */
function longest(snapshot: SingleLeaderSnapshot): string {
  const leader = snapshot.leaders.find(({ newest }) => newest)?.id;
  if (leader !== undefined) return leader;
  const byIndex = (node: SingleLeaderNode): number => node.received?.index ?? -1;
  const best = snapshot.nodes.toSorted((a, b) => byIndex(b) - byIndex(a))[0];
  if (best === undefined || best.received === null) {
    throw new ReplabError('selector-empty', {
      selector: '@leader',
      roles: observedRoles(snapshot),
      cluster: snapshot.cluster,
    });
  }
  return best.id;
}

function viewOf(snapshot: SingleLeaderSnapshot, id: string): SingleLeaderNode {
  const view = snapshot.nodes.find((node) => node.id === id)!;
  if (view.received === null)
    throw new ReplabError('node-down', { cluster: snapshot.cluster, node: id, state: view.state });
  return view;
}

async function* closing(
  items: AsyncIterable<StreamItem>,
  reader: NodeReader,
  cluster: ClusterConnection,
): AsyncGenerator<StreamItem> {
  try {
    yield* items;
  } finally {
    reader.close();
    cluster.close();
  }
}

async function* describeItems(
  items: AsyncIterable<LogItem>,
  node: string,
  shard: number,
): AsyncGenerator<StreamItem> {
  for await (const item of items) {
    if (item.kind === 'entry') yield itemOf(node, shard, item.entry);
    else if (item.kind === 'trimmed') {
      yield {
        json: { schema: 'replab.log-trimmed/1', node, shard, base: positionView(item.base) },
        text: (style) =>
          style.caution(
            `the log of ${node} begins after ${formatPosition(item.base)}; it has only the result of earlier entries`,
          ),
      };
    } else {
      yield {
        json: { schema: 'replab.log-rewound/1', node, shard, index: item.index },
        text: (style) => style.caution(`${node} discarded the entries after index ${item.index}`),
      };
    }
  }
}

async function* discarded(
  cluster: ClusterConnection,
  snapshot: SingleLeaderSnapshot,
  asked: { readonly node: string | null; readonly shard: number | null; readonly limit: number | null },
): AsyncGenerator<StreamItem> {
  try {
    const entries = await readDiscarded(cluster.name, snapshot, asked);
    const items = [...unreadableItems(snapshot, asked), ...entries.map(givenUp)];
    yield* asked.limit === null ? items : items.slice(-asked.limit);
  } finally {
    cluster.close();
  }
}

function givenUp({ nodes, shard, entry, acknowledged }: GivenUp): StreamItem {
  return {
    json: { ...jsonOf(nodes[0]!, shard, entry), discarded: true, nodes, acknowledged },
    text: (style) =>
      `${nodes.join(' ')} discarded  ${entryLine(entry, style)}${toldText(entry, acknowledged, style)}`,
  };
}

/** Only writes of clients are acknowledged, not the first entry of an epoch and not settings. */
function toldText({ body }: Entry, acknowledged: boolean | null, style: Style): string {
  if (body.kind !== 'rows') return '';
  if (acknowledged === null) return style.caution('  perhaps acknowledged');
  return acknowledged ? style.bad('  acknowledged') : style.dim('  never acknowledged');
}

function itemOf(node: string, shard: number, entry: Entry): StreamItem {
  return {
    json: { ...jsonOf(node, shard, entry), discarded: false },
    text: (style) => entryLine(entry, style),
  };
}

function jsonOf(node: string, shard: number, entry: Entry): object {
  return { schema: 'replab.log-entry/1', node, shard, ...entry, at: positionView(entry.at) };
}

/** Lost writes whose values cannot be read: they are trimmed, their disk is gone, or its node does not answer. */
export function unreadableItems(
  { nodes, lost }: SingleLeaderSnapshot,
  asked: DiscardedFilter,
): readonly StreamItem[] {
  return lost.unreadable.flatMap((run) => {
    const node = nodeOfDisk(parseDisk(run.disk)!);
    const isAsked = (asked.node ?? node) === node && (asked.shard ?? run.shard) === run.shard;
    return isAsked
      ? [
          unreadableItem(
            run,
            node,
            nodes.find(({ disk }) => diskName(disk) === run.disk),
          ),
        ]
      : [];
  });
}

function unreadableItem(
  run: UnreadableView,
  node: string,
  owner: SingleLeaderSnapshot['nodes'][number] | undefined,
): StreamItem {
  const { disk, shard, acknowledged } = run;
  const first = parsePosition(run.first)!;
  const last = formatPosition({ ...first, index: first.index + run.count - 1 });
  const places = run.count === 1 ? run.first : `${run.first} to ${last}`;
  const values = run.count === 1 ? 'the value' : 'the values';
  const hidden =
    owner?.role === null
      ? `${node} does not answer, and only its disk has ${values}`
      : `${node} has trimmed ${values} from its log`;
  const why = owner === undefined ? `only the old disk ${disk} had ${values}` : hidden;
  const told = acknowledged === true ? 'acknowledged' : 'perhaps acknowledged';
  return {
    json: {
      schema: 'replab.log-unreadable/1',
      node,
      disk,
      shard,
      at: positionView(first),
      count: run.count,
      acknowledged,
    },
    text: (style) => `${places}  ${style.bad(`${count(run.count, 'lost write')}, ${told}`)}: ${why}`,
  };
}
