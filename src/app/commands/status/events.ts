import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { snapshotToSelect, selectNodes } from '../../../cluster/client/selectors.ts';
import type { StoredEvent } from '../../../model/event.ts';
import { defineCommand, type Context, type StreamItem } from '../../cli/command.ts';
import { eventsLine, repeats, eventItem } from '../shared/event-text.ts';
import { flag, integerOr, text, nodeOption } from '../../cli/params.ts';
import { pushed } from '../shared/streams.ts';
import { openClusterOf } from '../shared/with-cluster.ts';

export const eventsCommand = defineCommand({
  name: 'events',
  summary: 'list cluster events: state-changing commands and node activity',
  notes: [
    'Repeated events with the same node and name share a line; `--json` and `--follow` print each event.',
    'Every event has a number. A command that changes something prints the number of its event: use it with `--after` to see what followed.',
  ],
  args: {},
  options: {
    after: integerOr('show only events with a higher number', 0, Number.MAX_SAFE_INTEGER, 0),
    node: nodeOption('show only events of these nodes (names or selectors, such as n1,n2 or @leader)'),
    name: text('NAME', 'show only events with these names, such as promoted,discarded'),
    follow: flag('keep printing new events as they happen'),
  },
  examples: [
    { run: 'replab events', does: 'list all events' },
    { run: 'replab events --after 10 --json', does: 'the events after number 10, as JSON lines' },
    { run: 'replab events --node @leader --name started', does: "show when the leader's process started" },
  ],
  endless: ({ options }) => options.follow,
  async run(context, { options }) {
    const { after, follow } = options;
    const cluster = await openClusterOf(context);
    const wanted = await filterOf(context, cluster, options);
    const all = pushed<StoredEvent>((push) =>
      cluster.request('events', { after, follow }, { onItem: push }).finally(() => cluster.close()),
    );
    return {
      kind: 'stream',
      items: follow ? lines(all, wanted) : groups(all, wanted),
      empty: emptyText(options),
    };
  },
});

interface Filters {
  readonly after: number;
  readonly node: string | null;
  readonly name: string | null;
}

async function filterOf(
  { rng }: Context,
  cluster: ClusterConnection,
  { node, name }: Filters,
): Promise<(event: StoredEvent) => boolean> {
  const nodes = node === null ? null : selectNodes([node], await snapshotToSelect([node], cluster), { rng });
  const names = name?.split(',') ?? null;
  return (event) =>
    (names === null || names.includes(event.name)) &&
    (nodes === null || (event.node !== null && nodes.includes(event.node)));
}

function emptyText({ after, node, name }: Filters): string {
  const filters = [node === null ? '' : ` of ${node}`, name === null ? '' : ` called ${name}`].join('');
  return `There are no events${filters} after number ${after}.`;
}

async function* lines(
  all: AsyncIterable<StoredEvent>,
  wanted: (event: StoredEvent) => boolean,
): AsyncGenerator<StreamItem> {
  for await (const event of all) if (wanted(event)) yield eventItem(event);
}

/** In JSON, each event is an item. The text has one line per group, which comes with the last event of the group. */
async function* groups(
  all: AsyncIterable<StoredEvent>,
  wanted: (event: StoredEvent) => boolean,
): AsyncGenerator<StreamItem> {
  let group: StoredEvent[] = [];
  const lastOf = (same: readonly StoredEvent[], isEnd: boolean): StreamItem => ({
    json: { schema: 'replab.event/1', ...same.at(-1)! },
    text: (style, columns) => (isEnd ? eventsLine(same, style, columns) : null),
  });
  for await (const event of all) {
    if (!wanted(event)) continue;
    const before = group.at(-1);
    const goesOn = before !== undefined && repeats(event, before);
    if (before !== undefined) yield lastOf(group, !goesOn);
    group = goesOn ? [...group, event] : [event];
  }
  if (group.length > 0) yield lastOf(group, true);
}
