import { readRecord, type ClusterRecord } from '../../../cluster/state/cluster-record.ts';
import { requireSameVersion } from '../../../cluster/state/same-version.ts';
import { summarizeClusters, type ClusterSummary } from '../../../cluster/state/attach.ts';
import { hasErrorCode, ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { takeDownCluster } from '../../../cluster/state/take-down.ts';
import type { AddressChoice } from '../../../model/address.ts';
import {
  programEngineName,
  type ClusterSpec,
  type Durability,
  type NodeProgram,
} from '../../../model/spec.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { ClusterKind, EngineAndMode } from '../../../cluster/servers/kind.ts';
import { launchCluster, type Launched } from '../../../cluster/supervisor/start/launch.ts';
import { renewKeptOptions } from '../../../replication/options/check-options.ts';
import type { Context } from '../../cli/command.ts';
import { checkGivenOptions, pickModeOptions } from '../shared/mode-options.ts';
import { expandPreset } from '../shared/presets.ts';
import { checkNamedUrls } from './env-option.ts';
import { dealtBy, regionsFor } from './regions.ts';
import { readVerifiedLinks, type VerifiedLinks } from '../shared/verified-links.ts';
import { findEngine, nameDefaultMode, requireKind, refuseNewerKind } from '../../../engines/engines.ts';
import { describeServerChange, requireInstallation } from '../../../cluster/installations/require-engine.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import { nodesUpTo } from '../../../model/regions.ts';
import { startDefaults, type StartValues } from './up-options.ts';
import { chooseDatabase } from './choose-database.ts';
import type { InitReport } from '../../../cluster/init/init-report.ts';
import { addLag, checkLaggingNode, startLag } from './start-lag.ts';
import { chooseProgram } from './choose-program.ts';

/**
 * The time limit to take the cluster down after an interruption. It is shorter than the time that the command line
 * allows for that.
 */
const endMs = 1500;
export interface StartedCluster extends Launched {
  readonly kind: ClusterKind;
  readonly verified: VerifiedLinks | null;
  readonly init: InitReport | null;
  /** The note for kept data that another server has opened. */
  readonly serverChange: string | null;
}

/**
 * Starts a cluster, which ends with this process until the caller releases it. If a step fails, the cluster goes down
 * again, because it would differ from what the user asked for.
 */
export async function startCluster(
  context: Context,
  name: string,
  options: StartValues,
  isForProgram: boolean = asksForBaseline(options),
): Promise<StartedCluster> {
  const running = summarizeClusters(context.root).find((one) => one.name === name && one.state === 'up');
  const dir = clusterDir(context.root, name);
  const read = readRecord(dir);
  const kept = read.type === 'record' ? read.record : null;
  // This check comes before the options are compared with those of the cluster, which do not matter if it is up.
  if (running !== undefined) refuseRunning(running, kept);
  const program = chooseProgram(context, options, kept?.spec ?? null);
  const chosen = program === null ? options : { ...options, engine: programEngineName };
  const kind = chooseKind(name, chosen, kept?.spec ?? null);
  const installation = await requireInstallation(
    kind.engine,
    process.env,
    options.engine,
    kept && { ...kept, dir },
  );
  const preset = expandPreset(options.preset, kind, 'up');
  const given = { ...preset, ...pickModeOptions(options) };
  const { nodes, durability, shards, regions, latency } = options;
  const usual = isForProgram && kept === null ? kind.engine.databaseNames?.forPrograms : undefined;
  const database = options.database ?? usual ?? null;
  const asked = { database, nodes, durability, shards, regions, latency, program };
  const plain = await specOf(context, { name, ...kind }, kept, asked, given);
  const base = plain ?? kept!.spec;
  checkNamedUrls(options.env, kind.engine, base.nodes);
  const configs = options.config.length === 0 ? null : await import('./check-config.ts');
  const spec =
    (await configs?.addServerConfig(context, kind.engine, base, kept, options.config, installation)) ?? plain;
  const withLag = options.lag === null ? spec : addLag(spec ?? base, options.lag);
  const baseline =
    asksForBaseline(options) || options.isResetOften === true
      ? await (
          await import('./make-baseline.ts')
        ).planBaseline(context, options, kind, kept, spec?.config ?? {})
      : null;
  const launched = await launchCluster({
    root: context.root,
    name,
    spec: withLag,
    installation,
    bound: true,
    address: pickAddressOptions(options),
    settings: given,
    isRecorded: options.recording === 'on',
    signal: context.signal,
    onProgress: context.progress,
  }).catch((error: unknown) => {
    baseline?.close();
    throw configs?.blameServerConfig(error) ?? error;
  });
  try {
    const serverChange = await describeServerChange(kind.engine, kept, installation);
    const set = await withSettings(context, launched, given);
    checkLaggingNode(context, launched.spec, set, options.lag !== null);
    const snapshot = (await baseline?.make(name)) ?? set;
    const verified = await readVerifiedLinks(launched.client, launched.event);
    const lagged = await startLag(context, launched.client, kind, launched.spec);
    const init = baseline?.report ?? null;
    return { ...launched, snapshot: lagged ?? snapshot, kind, verified, serverChange, init };
  } catch (error) {
    baseline?.close();
    await endStarted(context, launched);
    throw error;
  }
}

/** The specification of a cluster without kept data or a program. It starts nothing, and throws what `up` would for its options. */
export async function specifyNewCluster(
  context: Context,
  kind: ClusterKind,
  options: StartValues,
): Promise<ClusterSpec> {
  const given = { ...expandPreset(options.preset, kind, 'up'), ...pickModeOptions(options) };
  return (await specOf(context, { name: '', ...kind }, null, { ...options, program: null }, given))!;
}

function pickAddressOptions(options: StartValues): AddressChoice {
  return {
    behaviour: options.address ?? undefined,
    replicaBehaviour: options['replica-address'] ?? undefined,
    port: options.port ?? undefined,
  };
}

export function asksForBaseline({ init, setup }: StartValues): boolean {
  return init.length > 0 || setup !== null;
}

/** Takes the cluster down, also after an interruption. Data from before the start stay. */
export async function endStarted({ root, signal }: Context, { spec, kept, client }: Launched): Promise<void> {
  client.close();
  await takeDownCluster(root, spec.name, { keep: kept, ...(signal.aborted && { withinMs: endMs }) }).catch(
    (error: unknown) => {
      // A program of the user may have taken it down.
      if (!hasErrorCode(error, 'no-such-cluster')) throw error;
    },
  );
}

interface Asked {
  readonly nodes: number | null;
  readonly durability: Durability | null;
  readonly shards: number | null;
  readonly regions: string | null;
  readonly latency: string | null;
  readonly database: string | null;
  readonly program: NodeProgram | null;
}

type Texts = Readonly<Record<string, string>>;

/**
 * The specification of the cluster; null if kept data are used without changes. The options are checked here, because
 * the error can name the flag here.
 */
async function specOf(
  context: Context,
  { name, engine, descriptor: mode }: ClusterKind & { readonly name: string },
  kept: ClusterRecord | null,
  asked: Asked,
  given: Texts,
): Promise<ClusterSpec | null> {
  const { program } = asked;
  const size = asked.nodes ?? kept?.spec.nodes.length ?? (program && countPrograms(asked.regions));
  // After `node rm`, the names of kept nodes have gaps.
  const counted =
    size === null
      ? null
      : size === kept?.spec.nodes.length
        ? kept.spec.nodes
        : nodesUpTo(size, program === null ? 1 : 0);
  const dealt = asked.regions === null ? null : dealtBy(asked.regions, counted, startDefaults.nodes);
  const nodes = counted ?? dealt?.nodes ?? nodesUpTo(startDefaults.nodes);
  const options = kept === null ? given : renewKeptOptions(mode, kept.spec.options, given);
  checkGivenOptions({ cluster: name, engine: engine.name, mode, nodes, kept: kept && options }, given);
  if (options === kept?.spec.options && Object.values(asked).every((one) => one === null)) return null;
  const regions = await regionsFor(context, dealt, asked.latency, kept?.spec.regions);
  const durability = asked.durability ?? kept?.spec.durability ?? startDefaults.durability;
  return {
    name,
    mode: mode.name,
    engine: engine.name,
    nodes,
    shards: asked.shards ?? kept?.spec.shards ?? startDefaults.shards,
    options,
    durability,
    ...chooseDatabase(engine, asked.database, kept?.spec),
    ...(regions === undefined ? {} : { regions }),
    ...(program && { program }),
  };
}

/** `--regions` would add nodes from n1 on, so their number must be known before it is read. */
function countPrograms(regions: string | null): number {
  const named = new Set(regions?.match(/(?<=[:,])n\d+\b/g)).size;
  return named > 0 ? named : Math.max(startDefaults.nodes, regions?.split(',').length ?? 0);
}

/** Kept data keep their settings, which are in their log. Settings that the user gives now are changed there. */
async function withSettings(
  { signal }: Context,
  { client, kept, snapshot }: Launched,
  given: Texts,
): Promise<Snapshot> {
  const differing = Object.entries(given).filter(([name, value]) => snapshot.options[name] !== value);
  if (!kept || differing.length === 0) return snapshot;
  await client.request('set', { settings: Object.fromEntries(differing) }, { signal });
  return await client.request('snapshot', { fresh: true }, { signal });
}

/** The error names the mode and the engine, because the user may have asked for others. */
function refuseRunning({ name, spec }: ClusterSummary, record: ClusterRecord | null): never {
  if (record !== null) requireSameVersion(record);
  const database = findEngine(spec?.engine ?? '')?.productTitle;
  throw new ReplabError('cluster-exists', {
    cluster: name,
    mode: spec?.mode ?? null,
    ...(database && { database }),
  });
}

/** Kept data decide what the user does not name. Throws if the engine lacks the mode. */
export function chooseKind(
  cluster: string,
  asked: Readonly<Record<keyof EngineAndMode, string | null>>,
  kept: EngineAndMode | null,
): ClusterKind {
  if (kept !== null) refuseNewerKind(cluster, kept);
  const word = asked.engine ?? kept?.engine ?? null;
  const engine = findEngine(word ?? '') ?? findEngineOf(word);
  const chosen = { mode: asked.mode ?? kept?.mode ?? nameDefaultMode(engine), engine: engine.name };
  for (const field of ['mode', 'engine'] as const) {
    if (kept !== null && kept[field] !== chosen[field])
      throw new ReplabError('kept-differs', { cluster, field, kept: kept[field], asked: chosen[field] });
  }
  if (!Object.hasOwn(engine.modes, chosen.mode)) {
    const message = `The engine ${engine.name} has no mode ${chosen.mode}; it has ${Object.keys(engine.modes).join(' and ')}.`;
    throw usageError('up', message);
  }
  return requireKind(chosen);
}
