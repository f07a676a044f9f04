import { ReplabError, errorFromWire } from '../../../cluster/control/errors/errors.ts';
import { readEvent, type ClusterEvent } from '../../../model/event.ts';
import { defineCommand, type Context, type CommandResult, type StreamItem } from '../../cli/command.ts';
import { count } from '../../../lib/text.ts';
import { eventItem } from '../shared/event-text.ts';
import { withModeFlags } from '../shared/mode-options.ts';
import { flag, text } from '../../cli/params.ts';
import { modePresetNotes } from '../shared/presets.ts';
import { presetsNote } from './regions.ts';
import { statusText } from '../../text/status-text.ts';
import { pushed } from '../shared/streams.ts';
import type { Style } from '../../../lib/style.ts';
import { describeVerifiedLinks } from '../shared/verified-links.ts';
import { advise } from '../../../lib/advice.ts';
import { engineNames } from '../../../engines/engines.ts';
import { parseClusterEngine } from '../shared/nearest-cluster.ts';
import { offerEngines, startOptions } from './up-options.ts';
import { asksForBaseline, endStarted, startCluster, type StartedCluster } from './start-cluster.ts';
import { describeStartLag } from './start-lag.ts';

/** The name of the cluster if the user gives none. */
const defaultName = 'c1';

export const upCommand = defineCommand({
  name: 'up',
  summary: 'start a cluster in the background, and wait until it is ready',
  notes: [
    `Without -c NAME, the cluster is called ${defaultName}. In single-leader mode, n1 is the first leader. Interrupting the command stops the cluster.`,
    'With --shards 2, the keys are divided into two halves: n1 leads one and n2 the other, each with its own log. Every node has a replica of both. `put` prints the shard of a key. Keys with the same hash tag, such as `cart:{alice}`, are in the same shard.',
    'With --regions, a message between two regions takes half a round trip. Without --latency, the regions us, eu, ap, au and sa are as far apart as these continents, and other regions 100 ms; within a region there is no added latency. A file for --latency has one round trip per line, such as `eu:us=80ms` (or `eu:eu=1ms` within a region), or JSON: `{"eu:us": "80ms"}`.',
    "With --program, each node runs your program, which reads and prints Maelstrom's JSON messages. These nodes are n0, n1 and so on. `replab help own-nodes` describes the messages.",
    presetsNote,
    ...modePresetNotes,
    'After `replab down --keep`, `replab up` with the same name reuses the persisted data. You can then change only the settings that `replab help set` lists, --config, --program, --port, --lag and --sql-time-limit.',
  ],
  args: {},
  takesModeOptions: true,
  readsOptionsFile: true,
  options: withModeFlags({
    ...startOptions,
    engine: offerEngines(engineNames, parseClusterEngine),
    program: text('COMMAND', 'run this shell command as each node'),
    foreground: flag(
      'stay in the foreground and print events; the cluster stops when this process exits (for CI)',
    ),
  }),
  effectCheck: () => ['ls'],
  mainOptions: ['engine', 'nodes', 'mode', 'init', 'setup', 'lag', 'sync'],
  examples: [
    { run: 'replab up', does: 'start three nodes with asynchronous replication' },
    { run: 'replab up -c t7 --mode leaderless', does: 'start three nodes with quorum reads and writes' },
    { run: 'replab up -c p1 --engine postgres --sync 1', does: 'start three real PostgreSQL servers' },
    {
      run: 'replab up -c t1 --nodes 5 --sync 1',
      does: 'start five nodes; each write waits for one follower',
    },
    { run: 'replab up -c t3 --regions eu,us,ap', does: 'start one node on each of three continents' },
    {
      run: 'replab up -c t5 --preset consensus',
      does: 'fail over automatically, and lose no acknowledged write',
    },
    {
      run: 'replab up -c t6 --mode multi-leader --regions eu:n1,n2/us:n3',
      does: 'start a leader in each region',
    },
    { run: 'replab up -c t4 --shards 2', does: 'start two shards, led by n1 and n2' },
    {
      run: 'replab up -c t2 --sync majority --write-timeout 2s --json',
      does: 'print the result as JSON, for a script',
    },
  ],
  endless: ({ options }) => options.foreground,
  // With the default `--timeout`, this allows one minute in total, because fifty nodes start slowly on a busy machine.
  // A file or a command of the user takes as long as it needs.
  waitMs: ({ options }) => (asksForBaseline(options) ? Infinity : 30_000 + (options.lag?.delayMs ?? 0)),
  unwindMs: 5000,
  async run(context, { options }): Promise<CommandResult> {
    const cluster = context.cluster ?? defaultName;
    const guard =
      options.setup !== null &&
      context.startsPrograms &&
      (await import('./guard-database.ts')).guardDatabase(context, cluster, options);
    const launched = await startCluster(context, cluster, { ...options, ...(guard && { guard }) });
    const { kind, snapshot } = launched;
    const { name } = launched.spec;
    if (options.foreground) return { kind: 'stream', items: foreground(context, launched) };
    if (!context.bound) await launched.release();
    launched.client.close();
    const { id: last } = snapshot.nodes.findLast(({ stopped }) => stopped === null) ?? snapshot.nodes[0]!;
    return {
      kind: 'document',
      json: jsonOf(launched),
      text: (style) => upText(launched, style),
      next: [
        advise('watch', name),
        advise('put', name, ['x', '1']),
        advise(
          'get',
          name,
          ['x'],
          kind.descriptor.accepted.operations.includes('versions') ? { all: true } : { read: last },
        ),
        advise('isolate', name, [last]),
      ],
    };
  },
});

function jsonOf({
  dir,
  kept,
  migrated,
  reaped,
  spec,
  event,
  verified,
  init,
  serverChange,
  snapshot,
}: StartedCluster) {
  return {
    schema: 'replab.up/1',
    cluster: spec.name,
    event,
    kept,
    migrated,
    reaped,
    dir,
    verified,
    ...(init && { init }),
    ...(serverChange && { serverChange }),
    snapshot,
  };
}

function upText(
  { kind, spec, kept, migrated, reaped, verified, serverChange, snapshot }: StartedCluster,
  style: Style,
): string {
  const warnings = kind.descriptor.listWarnings?.(snapshot.options, snapshot.nodes.length) ?? [];
  const notes = [
    ...describeVerifiedLinks(verified, style),
    ...describeStartLag(kind.lagging(spec.options), snapshot),
    ...warnings.map((line) => style.caution(line)),
    ...(kept ? [style.caution('The cluster uses its kept data again.')] : []),
    ...(serverChange ? [style.caution(serverChange)] : []),
    ...(migrated
      ? [style.caution('replab has migrated them, so their earlier release cannot open them.')]
      : []),
    ...(reaped > 0
      ? [style.caution(`replab ended ${count(reaped, 'process')} that an old supervisor had left.`)]
      : []),
  ];
  return [...notes, statusText(kind, snapshot, style)].join('\n');
}

/** Yields the status, then events until another command takes the cluster down or this command ends. */
async function* foreground(context: Context, launched: StartedCluster): AsyncGenerator<StreamItem> {
  const { client, spec, snapshot } = launched;
  const failures: ReplabError[] = [];
  try {
    yield { json: jsonOf(launched), text: (style) => upText(launched, style) };
    const events = pushed((push: (item: StreamItem) => void) =>
      client.request(
        'events',
        { after: snapshot.events, follow: true },
        {
          signal: context.signal,
          onItem(event) {
            failures.push(...failuresIn(readEvent(event), spec.name));
            push(eventItem(event));
          },
        },
      ),
    );
    yield* events;
  } catch (error) {
    if (!context.signal.aborted) throw error;
    // If the supervisor does not answer, this ends the cluster by force.
    await endStarted(context, launched);
    context.signal.throwIfAborted();
  } finally {
    client.close();
  }
  // Without a failure, another command has taken the cluster down, and that is no error.
  const [failure] = failures;
  if (failure !== undefined) throw failure;
}

/** The reason why a cluster ended although no command asked for it. Empty for all other events. */
function failuresIn({ name, fields }: ClusterEvent, cluster: string): readonly ReplabError[] {
  if (name === 'state-lost') return [errorFromWire(name, fields)];
  return name === 'proxy-ended'
    ? [new ReplabError('internal', { message: `the proxy of ${cluster} ended: ${fields.reason}` })]
    : [];
}
