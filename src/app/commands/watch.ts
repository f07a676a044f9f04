import { type ClusterConnection, openCluster } from '../../cluster/client/cluster-connection.ts';
import type { ClusterEvent } from '../../model/event.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import { type StreamItem, type StreamResult, defineCommand } from './command.ts';
import { opening } from './opening.ts';
import { eventLine } from './event-text.ts';
import { duration, flag, oneOf } from './params.ts';
import { pushed } from './streams.ts';
import { eachShard } from '../../model/shard-view.ts';
import type { Style } from './style.ts';

/** The views, in the order of their keys. */
export const viewNames = ['overview', 'links', 'keys', 'events', 'map'] as const;
export type ViewName = (typeof viewNames)[number];

export const watchCommand = defineCommand({
  name: 'watch',
  summary: 'show the cluster live on a screen, with keys that kill, isolate and heal nodes',
  notes: [
    'On the screen, `?` lists the keys, and `q` leaves the screen while the cluster goes on. A key that changes something also shows the command that does the same.',
    'If there is no terminal, or with `--plain`, the command prints lines: each event, and the state of the cluster when it changes. With `--json` it prints a snapshot per line when something changes.',
  ],
  args: {},
  options: {
    view: oneOf('VIEW', `the first view: ${viewNames.join(', ')}`, viewNames, 'overview'),
    every: duration('the shortest time between two updates', 250),
    once: flag('show the current state once, and end'),
    plain: flag('print lines instead of a screen'),
    ascii: flag('use only ASCII characters'),
  },
  examples: [
    { run: 'replab watch', does: 'open the screen; `q` leaves it' },
    { run: 'replab watch --once --view links', does: 'print the links once' },
    { run: 'replab watch --json', does: 'print a snapshot per line when something changes' },
  ],
  endless: ({ options }) => !options.once,
  unwindMs: 1000,
  async run(context, { options: { every, ...options } }) {
    const cluster = await openCluster(opening(context));
    return {
      kind: 'screen',
      cluster,
      invoke: context.invoke,
      options: { everyMs: every, named: context.cluster !== null, ...options },
      stream: () => (options.once ? onceStream(cluster) : stream(cluster, every)),
    };
  },
});

function onceStream(cluster: ClusterConnection): StreamResult {
  const items = pushed<StreamItem>(async (push) => {
    push(itemOf(await cluster.freshSnapshot().finally(() => cluster.close())));
  });
  return { kind: 'stream', items };
}

type Seen = { readonly event: ClusterEvent } | { readonly snapshot: Snapshot };

function stream(cluster: ClusterConnection, everyMs: number): StreamResult {
  const seen = pushed<Seen>((push) => follow(cluster, everyMs, push).finally(() => cluster.close()));
  return { kind: 'stream', items: lines(seen) };
}

/** Pushes new events and snapshots until the cluster ends. */
async function follow(
  cluster: ClusterConnection,
  everyMs: number,
  push: (seen: Seen) => void,
): Promise<void> {
  const { events: after } = await cluster.recentSnapshot();
  await Promise.all([
    cluster.request('events', { after, follow: true }, { onItem: (event) => push({ event }) }),
    cluster.request('watch', { everyMs }, { onItem: (snapshot) => push({ snapshot }) }),
  ]);
}

/** JSON output has only snapshots. Text has the events, and the state of the cluster when it changes. */
async function* lines(all: AsyncIterable<Seen>): AsyncGenerator<StreamItem> {
  let before = '';
  for await (const seen of all) {
    if ('event' in seen) {
      yield { json: null, text: (style, columns) => eventLine(seen.event, style, columns) };
      continue;
    }
    const state = stateFields(seen.snapshot);
    yield state === before ? { json: seen.snapshot, text: () => null } : itemOf(seen.snapshot);
    before = state;
  }
}

function itemOf(snapshot: Snapshot): StreamItem {
  return { json: snapshot, text: (style) => stateLine(snapshot, style) };
}

/**
 * `n1=leader n2=follower n3=follower,behind  contents=behind  faults=f1`: the part of the state that gets a new line
 * when it changes. It contains only that a node is behind, and not how far, because the distance changes all the time.
 * With several shards, a node has a role in each: `leader/follower`.
 */
export function stateFields(snapshot: Snapshot): string {
  const { nodes, faults, divergence, phase, health } = snapshot;
  const shards = eachShard(snapshot);
  return [
    ...nodes.map(({ id }, i) => `${id}=${shards.map((shard) => stateWord(shard.nodes[i]!)).join('/')}`),
    ...Object.entries(health.facts).map(([name, value]) => `${name}=${value}`),
    `contents=${divergence.state}`,
    `faults=${faults.map(({ id }) => id).join(',') || '-'}`,
    ...(phase === 'ready' ? [] : [`phase=${phase}`]),
  ].join(' ');
}

/** The state in the form of an event line without a number and a node. The verdict follows in words. */
export function stateLine(snapshot: Snapshot, style: Style): string {
  const since = `+${(snapshot.tMs / 1000).toFixed(2)}s`.padStart(9);
  const { level, summary } = snapshot.health;
  const head = `${style.dim(`${'-'.padEnd(5)} ${since}`)}  -    ${style.bold('state')}`;
  return `${head}  ${stateFields(snapshot)}  ${style[level](`verdict=${JSON.stringify(summary)}`)}`;
}

function stateWord({ state, role, behind, stopped, troubles }: NodeView): string {
  if (state !== 'running') return state;
  return [
    role ?? 'silent',
    ...(stopped === null ? [] : ['halted']),
    ...(troubles ?? []),
    ...((behind ?? 0) > 0 ? ['behind'] : []),
  ].join(',');
}
