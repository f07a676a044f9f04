import {
  isRunByFirstRelease,
  readRecord,
  type ClusterRecord,
} from '../../../cluster/control/cluster-record.ts';
import { summarizeClusters, type ClusterSummary } from '../../../cluster/control/attach.ts';
import { ReplabError, errorFromWire, usageError } from '../../../cluster/control/errors/errors.ts';
import { clusterDir } from '../../../cluster/control/state-dir.ts';
import { takeDownCluster } from '../../../cluster/control/take-down.ts';
import type { ClusterEvent } from '../../../model/event.ts';
import { maxNodes, type ClusterSpec, type Durability, builtInEngine } from '../../../model/spec.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterKind, EngineAndMode } from '../../../cluster/servers/kind.ts';
import { replicationModes, modeNames } from '../../../replication/modes.ts';
import { maxShards } from '../../../replication/shard.ts';
import { launchCluster, type Launched } from '../../../cluster/supervisor/launch.ts';
import { renewKeptOptions } from '../../../replication/check-options.ts';
import { defineCommand, type Context, type Option, type CommandResult, type StreamItem } from '../command.ts';
import { count } from '../../../lib/text.ts';
import { eventItem } from '../shared/event-text.ts';
import { checkGivenOptions, pickModeOptions, withModeFlags } from '../shared/mode-options.ts';
import { fixed } from '../shared/completes.ts';
import { withCompletion, flag, oneOf, text, notOneOf, UsageError, choice, integer } from '../params.ts';
import { expandPreset, modePresetNotes, presetOption } from '../shared/presets.ts';
import { dealtBy, presetNames, presetsNote, regionsFor } from './regions.ts';
import { statusText } from '../shared/status-text.ts';
import { pushed } from '../shared/streams.ts';
import type { Style } from '../style.ts';
import { describeVerifiedLinks, readVerifiedLinks, type VerifiedLinks } from '../shared/verified-links.ts';
import { advise } from '../../../lib/advice.ts';
import { engineNames, findEngine, requireKind, refuseNewerKind } from '../../../engines/engines.ts';
import { requireInstallation } from '../../../cluster/servers/require-engine.ts';
import { findEngineByAlias } from '../shared/engine-names.ts';
import { nodesUpTo } from '../../../model/regions.ts';

/** `--engine`, an option of `up`. */
const engineOption = withCompletion(
  fixed(...engineNames),
  text(
    'ENGINE',
    `the program that runs on the nodes: ${engineNames.join(', ')}; the default is ${builtInEngine}, which needs no installation`,
    parseEngine,
  ),
);

/**
 * The time limit to take the cluster down after an interruption. It is shorter than the time that the command line
 * allows for that.
 */
const endMs = 1500;
/** The name of the cluster if the user gives none. */
const defaultName = 'c1';
const defaultNodes = 3;
const defaultShards = 1;
const defaultDurability: Durability = 'normal';

/** The value is null if the option is absent, because kept data may then determine it. */
function orAsKept<T>(option: Option<T | null>, fallback: T): Option<T | null> {
  return { ...option, fallback: String(fallback) };
}

export const upCommand = defineCommand({
  name: 'up',
  summary: 'start a cluster in the background, and return when it is ready',
  notes: [
    `Without -c NAME, the cluster is called ${defaultName}. With the mode single-leader, n1 is the first leader. If you interrupt the command, it ends the cluster again.`,
    'With --shards 2, the keys are divided into two halves: n1 leads one and n2 the other, each with its own log. Every node has a replica of both. `put` prints the shard of a key. Keys with the same tag in braces, such as `cart:{alice}`, are in the same shard.',
    'With --regions, a message between two regions takes half a round trip. Without --latency, the regions us, eu, ap, au and sa are as far apart as these continents, and other regions 100 ms; within a region there is no distance. A file for --latency has one round trip per line, such as `eu:us=80ms` (or `eu:eu=1ms` within a region), or JSON: `{"eu:us": "80ms"}`.',
    presetsNote,
    ...modePresetNotes,
    'If the data of a cluster were kept (`replab down --keep`), `replab up` with its name uses them again. It can change only the settings that `replab help set` lists, and `--sql-time-limit`.',
  ],
  args: {},
  takesModeOptions: true,
  options: withModeFlags({
    nodes: orAsKept(integer('N', 'the number of nodes', 1, maxNodes), defaultNodes),
    mode: orAsKept(choice('MODE', 'the replication protocol', modeNames), modeNames[0]!),
    engine: engineOption,
    preset: presetOption,
    durability: orAsKept(
      choice<Durability>(
        'normal|full',
        'normal: data survive a kill of the process; full: also a power failure, with an fsync for each commit',
        ['normal', 'full'],
      ),
      defaultDurability,
    ),
    shards: orAsKept(
      integer('N', `the number of shards, each with its own log; at most ${maxShards}`, 1, maxShards),
      defaultShards,
    ),
    regions: text('WORDS', 'the regions of the nodes: eu,us,ap in turn, or eu:n1,n2/us:n3'),
    latency: withCompletion(
      fixed(...presetNames),
      text('WORDS|FILE', 'round trips between regions: a preset, 150ms for all, eu:us=80ms,..., or a file'),
    ),
    recording: oneOf('on|off', 'record messages and snapshots, for reports and replays', ['on', 'off'], 'on'),
    foreground: flag(
      'do not return, but print events as they happen; the cluster ends together with this process (for CI)',
    ),
  }),
  look: () => ['ls'],
  examples: [
    { run: 'replab up', does: 'start three nodes with asynchronous replication' },
    { run: 'replab up -c t1 --nodes 5 --sync 1', does: 'five nodes; a write waits for one follower' },
    { run: 'replab up -c t3 --regions eu,us,ap', does: 'start one node on each of three continents' },
    { run: 'replab up -c t5 --preset consensus', does: 'fail over automatically, and lose no write' },
    {
      run: 'replab up -c t6 --mode multi-leader --regions eu:n1,n2/us:n3',
      does: 'start a leader in each region',
    },
    { run: 'replab up -c p1 --engine postgres --sync 1', does: 'start three real PostgreSQL servers' },
    { run: 'replab up -c t4 --shards 2', does: 'start two shards, led by n1 and n2' },
    { run: 'replab up -c t2 --sync majority --write-timeout 2s --json', does: 'use it in a script' },
  ],
  endless: ({ options }) => options.foreground,
  // With the default `--timeout`, this allows one minute in total, because fifty nodes start slowly on a busy machine.
  waitMs: () => 30_000,
  unwindMs: 5000,
  async run(context, { options }): Promise<CommandResult> {
    const name = context.cluster ?? defaultName;
    const running = summarizeClusters(context.root).find((one) => one.name === name && one.state === 'up');
    const read = readRecord(clusterDir(context.root, name));
    const kept = read.type === 'record' ? read.record : null;
    // This check comes before the options are compared with those of the cluster, which do not matter if it is up.
    if (running !== undefined) throw refuseRunning(running, kept !== null && isRunByFirstRelease(kept));
    const kind = await chooseKind(name, options, kept?.spec ?? null);
    const preset = expandPreset(options.preset, kind, 'up');
    const given = { ...preset, ...pickModeOptions(options) };
    const { nodes, durability, shards, regions, latency } = options;
    const asked = { nodes, durability, shards, regions, latency };
    const spec = await specOf(context, { name, ...kind }, kept, asked, given);
    const started = await launchCluster({
      root: context.root,
      name,
      spec,
      engine: kind.engine,
      bound: options.foreground || context.bound,
      isRecorded: options.recording === 'on',
      signal: context.signal,
      onProgress: context.progress,
    });
    const snapshot = await withSettings(context, started, given);
    const launched = { ...started, kind, verified: await readVerifiedLinks(started.client, started.event) };
    if (options.foreground) return { kind: 'stream', items: foreground(context, launched, snapshot) };
    launched.client.close();
    const { id: last } = snapshot.nodes.findLast(({ stopped }) => stopped === null) ?? snapshot.nodes[0]!;
    return {
      kind: 'document',
      json: jsonOf(launched, snapshot),
      text: (style) => upText(launched, snapshot, style),
      next: [
        advise('put', name, ['x', '1']),
        advise(
          'get',
          name,
          ['x'],
          kind.face.accepted.operations.includes('versions') ? { all: true } : { read: last },
        ),
        advise('isolate', name, [last]),
      ],
    };
  },
});

type Up = Launched & { readonly kind: ClusterKind; readonly verified: VerifiedLinks | null };

interface Asked {
  readonly nodes: number | null;
  readonly durability: Durability | null;
  readonly shards: number | null;
  readonly regions: string | null;
  readonly latency: string | null;
}

type Texts = Readonly<Record<string, string>>;

/**
 * The specification of the cluster; null if kept data are used without changes. The options are checked here, because
 * the error can name the flag here.
 */
async function specOf(
  context: Context,
  { name, engine, face: mode }: ClusterKind & { readonly name: string },
  kept: ClusterRecord | null,
  asked: Asked,
  given: Texts,
): Promise<ClusterSpec | null> {
  const size = asked.nodes ?? kept?.spec.nodes.length ?? null;
  // After `node rm`, the names of kept nodes have gaps.
  const counted = size === null ? null : size === kept?.spec.nodes.length ? kept.spec.nodes : nodesUpTo(size);
  const dealt = asked.regions === null ? null : dealtBy(asked.regions, counted, defaultNodes);
  const nodes = counted ?? dealt?.nodes ?? nodesUpTo(defaultNodes);
  const options = kept === null ? given : renewKeptOptions(mode, kept.spec.options, given);
  checkGivenOptions({ cluster: name, engine: engine.name, mode, nodes, kept: kept && options }, given);
  if (options === kept?.spec.options && Object.values(asked).every((one) => one === null)) return null;
  const regions = await regionsFor(context, dealt, asked.latency, kept?.spec.regions);
  const durability = asked.durability ?? kept?.spec.durability ?? defaultDurability;
  return {
    name,
    mode: mode.name,
    engine: engine.name,
    nodes,
    shards: asked.shards ?? kept?.spec.shards ?? defaultShards,
    options,
    durability,
    ...(regions === undefined ? {} : { regions }),
  };
}

/**
 * Kept data keep their settings, which are in their log. Settings that the user gives now are changed there. If that
 * fails, the cluster goes down again, because it would run with other settings than the user asked for.
 */
async function withSettings(
  { root, signal }: Context,
  { client, kept, snapshot, spec }: Launched,
  given: Texts,
): Promise<Snapshot> {
  const differing = Object.entries(given).filter(([name, value]) => snapshot.options[name] !== value);
  if (!kept || differing.length === 0) return snapshot;
  try {
    await client.request('set', { settings: Object.fromEntries(differing) }, { signal });
    return await client.request('snapshot', { fresh: true }, { signal });
  } catch (error) {
    await takeDownCluster(root, spec.name, { keep: true, ...(signal.aborted ? { withinMs: endMs } : {}) });
    throw error;
  }
}

function jsonOf({ dir, kept, migrated, reaped, spec, event, verified }: Up, snapshot: Snapshot) {
  return {
    schema: 'replab.up/1',
    cluster: spec.name,
    event,
    kept,
    migrated,
    reaped,
    dir,
    verified,
    snapshot,
  };
}

function upText({ kind, kept, migrated, reaped, verified }: Up, snapshot: Snapshot, style: Style): string {
  const warnings = kind.face.listWarnings?.(snapshot.options, snapshot.nodes.length) ?? [];
  const { warning } = kind.engine;
  const notes = [
    ...describeVerifiedLinks(verified, style),
    ...(warning === undefined ? [] : [style.caution(warning)]),
    ...warnings.map((line) => style.caution(line)),
    ...(kept ? [style.caution('The cluster uses its kept data again.')] : []),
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
async function* foreground(context: Context, launched: Up, snapshot: Snapshot): AsyncGenerator<StreamItem> {
  const { client, spec } = launched;
  const failures: ReplabError[] = [];
  try {
    yield { json: jsonOf(launched, snapshot), text: (style) => upText(launched, snapshot, style) };
    const events = pushed((push: (item: StreamItem) => void) =>
      client.request(
        'events',
        { after: snapshot.events, follow: true },
        {
          signal: context.signal,
          onItem(event) {
            failures.push(...failuresIn(event, spec.name));
            push(eventItem(event));
          },
        },
      ),
    );
    yield* events;
  } catch (error) {
    if (!context.signal.aborted) throw error;
    // If the supervisor does not answer, this ends the cluster by force.
    await takeDownCluster(context.root, spec.name, { keep: launched.kept, withinMs: endMs });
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
    ? [new ReplabError('internal', { message: `the proxy of ${cluster} ended: ${fields['reason']}` })]
    : [];
}

function parseEngine(given: string): string {
  if (engineNames.includes(given)) return given;
  throw new UsageError(notOneOf(engineNames).message, engineNames, findEngineByAlias(given));
}

/** The error names the mode and the engine, because the user may have asked for others. */
function refuseRunning({ name, spec }: ClusterSummary, isOutdated: boolean): ReplabError {
  const database = findEngine(spec?.engine ?? '')?.database?.title;
  return new ReplabError('cluster-exists', {
    cluster: name,
    mode: spec?.mode ?? null,
    ...(database && { database }),
    ...(isOutdated && { isOutdated }),
  });
}

/** Kept data decide what the user does not name. Throws if the engine lacks the mode, or is not installed. */
async function chooseKind(
  cluster: string,
  asked: Readonly<Record<keyof EngineAndMode, string | null>>,
  kept: EngineAndMode | null,
): Promise<ClusterKind> {
  if (kept !== null) refuseNewerKind(cluster, kept);
  const chosen = {
    mode: asked.mode ?? kept?.mode ?? replicationModes[0]!.name,
    engine: asked.engine ?? kept?.engine ?? builtInEngine,
  };
  for (const field of ['mode', 'engine'] as const) {
    if (kept !== null && kept[field] !== chosen[field])
      throw new ReplabError('kept-differs', { cluster, field, kept: kept[field], asked: chosen[field] });
  }
  const engine = findEngine(chosen.engine)!;
  if (!Object.hasOwn(engine.modes, chosen.mode)) {
    const message = `The engine ${engine.name} has no mode ${chosen.mode}; it has ${Object.keys(engine.modes).join(' and ')}.`;
    throw usageError('up', message);
  }
  // For kept data, the launch also looks where the server was last time.
  if (kept === null) await requireInstallation(engine, process.env);
  return requireKind(chosen);
}
