/**
 * Fills a new cluster and saves its baseline: the data to which `replab reset` returns, for example between tests.
 *
 * `replab up --init schema.sql --setup 'npm run seed'` loads the file, runs the command, waits until all replicas have the
 * data, and saves the baseline. A cluster that starts with data kept from an earlier run skips all of that, and says so. It
 * does not start if the files of `--init` are not those that it has loaded.
 */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { waitFor } from '../../../cluster/client/wait-for.ts';
import type { ClusterRecord } from '../../../cluster/state/cluster-record.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { findEngine } from '../../../engines/engines.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { conditionIn } from '../../../modes/conditions.ts';
import type { Context } from '../../cli/command.ts';
import { openClusterOf, relayProgress } from '../shared/with-cluster.ts';
import { Spool } from '../../../cluster/init/dumps/spool.ts';
import type { DumpSetting } from '../../../cluster/init/dumps/contract.ts';
import type { FolderReport } from '../../../cluster/init/folder-messages.ts';
import { readInitPaths } from '../../../cluster/init/init-paths.ts';
import type { InitHost } from '../../../cluster/init/host.ts';
import { requireSameInit, saveInitHash } from '../../../cluster/init/kept-init.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import type { InitReport } from '../../../cluster/init/init-report.ts';
import type { InitMessage } from '../../../cluster/init/message.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { StartValues } from './up-options.ts';
import { refuseProgramInLab, runSetupCommand } from './setup-command.ts';

/** The limit for the data to reach all nodes. It is long, because after a large file a follower may need a whole new copy. */
const maxWaitMs = 600_000;
/** How long replication may look stuck before the wait fails. A subscriber that has halted tries again within this time. */
const maxStuckMs = 3000;

export interface BaselinePlan {
  /** Null without `--init`. It is complete after `make`. */
  readonly report: InitReport | null;
  /** Call it when the cluster runs. */
  make(name: string): Promise<Snapshot | null>;
  /** Frees the copies of the files. */
  close(): void;
}

/** Checks `--init` and `--setup` before the cluster starts. `kept` describes the data of an earlier run, if any. */
export async function planBaseline(
  context: Context,
  options: StartValues,
  kind: ClusterKind,
  kept: ClusterRecord | null,
  config: DumpSetting['config'],
): Promise<BaselinePlan> {
  const { init, setup, prepare, awaitSecond, isResetOften } = options;
  if (setup !== null) refuseProgramInLab(context, 'up', '--setup');
  if (kept !== null) return await planKept(context, options, kind, kept);

  const spool = new Spool();
  const folders: FolderReport[] = [];
  const messages: string[] = [];
  const warnings: string[] = [];
  const report = (message: InitMessage): void => {
    const isWarning = message.level === 'warning';
    const text = escapeControls(message.text);
    const line = isWarning ? `warning: ${text}` : text;
    // Many files of a folder can have the same warning.
    if (messages.includes(line)) return;

    messages.push(line);
    if (isWarning) warnings.push(text);
    context.announce(line, isWarning);
  };
  const host = createInitHost(context, kind, report);
  const checked = await readInitPaths(host, spool, init, { kind, config }).catch((error: unknown) => {
    spool.close();
    throw error;
  });

  const make: BaselinePlan['make'] = async (name) => {
    const own = { ...context, cluster: name };
    using cluster = await openClusterOf(own);
    folders.push(...(await checked.load(cluster)));
    spool.close();
    // The command of `--setup` may read from a follower, so the loaded data must be there first.
    if (init.length > 0 && setup !== null) await awaitAllNodes(own, cluster);
    const secondStore = await awaitSecond?.();
    if (setup !== null) await runSetupCommand(own, cluster, setup, options, secondStore);
    if (prepare !== undefined) await awaitAllNodes(own, cluster).then(() => prepare(cluster));
    await saveBaseline(own, cluster, isResetOften);
    if (init.length > 0) saveInitHash(cluster.dir, checked.hash);
    return await cluster.freshSnapshot();
  };
  return {
    report: init.length === 0 ? null : { folders, messages, warnings },
    make,
    close: () => spool.close(),
  };
}

/** Kept data get nothing from `--init` and `--setup`. Throws unless they have loaded the same files before. */
async function planKept(
  context: Context,
  { init, setup }: StartValues,
  kind: ClusterKind,
  kept: ClusterRecord,
): Promise<BaselinePlan> {
  const { name, config = {} } = kept.spec;
  if (init.length > 0) {
    const spool = new Spool();
    const quiet = createInitHost(context, kind, () => {});
    const checked = await readInitPaths(quiet, spool, init, { kind, config }).finally(() => spool.close());
    requireSameInit(kept, clusterDir(context.root, name), checked);
  }

  const skipped = [...(init.length > 0 ? ['--init'] : []), ...(setup === null ? [] : ['--setup'])];
  const saved = kept.baseline === undefined ? 'They have no baseline' : '`reset` returns to their baseline';
  const make: BaselinePlan['make'] = async () => {
    context.announce(
      `replab skips ${skipped.join(' and ')}, because ${name} has kept data. ${saved}. To begin anew, first run \`replab down -c ${name}\`.`,
    );
    return null;
  };
  return { report: null, make, close() {} };
}

function createInitHost(context: Context, kind: ClusterKind, report: InitHost['report']): InitHost {
  const pathsGivenIn = context.typed?.options['init']?.length ? undefined : context.optionsFile;
  return { ...context, report, pathsGivenIn, engine: findEngine(kind.engine.name)! };
}

export async function saveBaseline(
  context: Context,
  cluster: ClusterConnection,
  keepsRows = false,
): Promise<void> {
  await awaitAllNodes(context, cluster);
  // This step also restores the table of replab, which a set-up may have dropped.
  await cluster.request('baseline', { keepsRows }, relayProgress(context));
}

/** Waits until every node has all data. Throws after `maxWaitMs`, or once replication has looked stuck for `maxStuckMs`. */
async function awaitAllNodes(context: Context, cluster: ClusterConnection): Promise<void> {
  const { kind, name } = cluster;
  const nodes = (await cluster.freshSnapshot()).nodes.map(({ id }) => id);

  // Nodes without a replication log, as in leaderless replication, get what they lack from an anti-entropy repair.
  const hasLog = kind.rules.back === 'caught-up';
  if (!hasLog) await cluster.request('repair', { nodes });

  // Log positions prove equal data only if the log also carries schema changes. Otherwise the data itself is compared.
  const logHasAll = hasLog && kind.omitsSchema?.(cluster.spec.options) !== true;
  const condition = logHasAll
    ? conditionIn(kind, 'caught-up').create(nodes, kind)
    : conditionIn(kind, 'converged').create([], kind);

  const refuse = (detail: string): Error => new ReplabError('baseline-incomplete', { cluster: name, detail });
  let lastHealthyMs = performance.now();
  const findMissing = (snapshot: Snapshot): string | null => {
    const missing = condition(snapshot)?.text ?? null;
    if (missing === null) return null;
    if (!mayBeStuck(snapshot)) lastHealthyMs = performance.now();
    if (performance.now() - lastHealthyMs > maxStuckMs) throw refuse(missing);
    context.progress(`waiting until all nodes have the data: ${missing}`);
    return missing;
  };
  const { missing } = await waitFor(cluster.freshSnapshot, findMissing, maxWaitMs, {
    signal: context.signal,
  });
  if (missing !== null) throw refuse(missing);
}

function mayBeStuck({ nodes, faults, health, divergence }: Snapshot): boolean {
  return (
    faults.length > 0 ||
    divergence.state === 'diverged' ||
    health.shards.some(({ findings }) => findings.some(({ manualFix }) => manualFix !== undefined)) ||
    nodes.some(({ state, stopped }) => stopped !== null || !['running', 'starting'].includes(state))
  );
}
