/**
 * The check `wrong-database` keeps a program away from the user's own databases. Before the start, it refuses what it can see,
 * such as an unmapped POSTGRES_URL in `.env`. Then the kernel closes the ports of those databases to each command of the user.
 */
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { whyNoLandlock } from '../../../cluster/os/landlock.ts';
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import { readRecord } from '../../../cluster/state/cluster-record.ts';
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import { findEngine } from '../../../engines/engines.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { prepareRestriction } from '../shared/program/restricted-spawn.ts';
import {
  describeClosedPorts,
  describeUnreplaced,
  findSharedPorts,
  listClosedPorts,
  listHarmful,
} from '../shared/project/closed-ports.ts';
import { readProjectFiles, type Launch } from '../shared/project/launch.ts';
import { findHazards } from '../shared/project/wrong-database.ts';
import type { Context } from '../../cli/command.ts';
import { withCluster } from '../shared/with-cluster.ts';
import { isChecked } from './check-option.ts';
import type { StartValues } from './up-options.ts';

export interface DatabaseGuard {
  /** Returns the variables with which a program starts restricted. The ports of `clusters` stay open, and so do `ownPorts`. */
  closePorts(clusters: readonly string[], ownPorts?: readonly number[]): Promise<Variables>;
  /** Says once which ports were closed, and how to map or keep each. */
  explainClosedPorts(this: void): void;
}

/** The options that take a shell command, beside `setup`. */
const commandOptions = ['serve', 'ready', 'before-each', 'verify', 'count'] as const;

type GuardedValues = StartValues &
  Readonly<Partial<Record<'with' | 'upstream' | (typeof commandOptions)[number], string | null>>>;

/** `cluster`: the name for the new cluster, whose kept data may decide the engine. `argv`: the user's command, if any. */
export function guardDatabase(
  context: Context,
  cluster: string,
  options: GuardedValues,
  argv: readonly string[] = [],
): DatabaseGuard {
  const launch = describeLaunch(context, cluster, options, argv);
  const project = readProjectFiles(launch);
  const whyOpen = whyNoLandlock();
  const isClosing = whyOpen === null && isChecked(options, 'wrong-database');
  let closed = isClosing ? listClosedPorts(launch, project) : [];

  const hazards = [
    ...findHazards(launch, project),
    ...(isClosing ? findSharedPorts(launch, project, closed) : []),
  ];
  for (const { detail, advice, isCertain } of listHarmful(hazards, launch, project, closed)) {
    const doubt = isCertain || whyOpen === null ? '' : ` It may be harmless, but ${whyOpen}.`;
    const error = new ReplabError('wrong-database', { detail: detail + doubt, advice });
    if (isChecked(options, 'wrong-database')) throw error;
    context.warn(`${describeError(error).what} ${detail}`);
  }
  for (const sentence of isClosing ? [...project.unreadable.values(), ...project.unreadableCompose] : [])
    context.warn(`${sentence} A database at an unusual port may stay open to your program.`);
  const unreplaced = describeUnreplaced(launch, hazards, closed, project);
  if (unreplaced !== null) context.announce(unreplaced);

  // The rules take a tenth of a second, which passes while the cluster starts. A failure shows when they are needed.
  if (closed.length > 0) prepareRestriction(closed).catch(() => {});
  let isExplained = false;
  return {
    async closePorts(clusters, ownPorts = []) {
      if (closed.length === 0) return {};
      const snapshots = await awaitAll(
        clusters.map((name) => withCluster({ ...context, cluster: name }, (one) => one.recentSnapshot())),
      );
      const open = new Set([...ownPorts, ...snapshots.flatMap(listClusterPorts)]);
      closed = closed.filter((port) => !open.has(port));
      return await prepareRestriction(closed);
    },
    explainClosedPorts() {
      if (closed.length > 0 && !isExplained) context.warn(describeClosedPorts(hazards, project, closed));
      isExplained = true;
    },
  };
}

function describeLaunch(
  context: Context,
  cluster: string,
  options: GuardedValues,
  argv: readonly string[],
): Launch {
  const isUpstream = Boolean(options.upstream);
  const kept = readRecord(clusterDir(context.root, cluster));
  const keptEngine = kept.type === 'record' ? findEngine(kept.record.spec.engine) : null;
  const main = keptEngine ?? findEngineOf(options.engine);
  const stores = typeof options.with === 'string' ? [main, findEngineOf(options.with)] : [main];

  // With --upstream, the commands that inspect the data are meant to reach the user's database.
  const commands = commandOptions.filter((name) => !isUpstream || !['verify', 'count'].includes(name));
  const lines = [
    options.setup,
    ...commands.map((name) => options[name]),
    context.fileCommand ?? argv.join(' '),
  ];
  return {
    stores: isUpstream && options.engine === null ? [] : stores,
    isEngineChosen: options.engine !== null || keptEngine !== null,
    ignoresSecondStore: context.ignoresSecondStore === true,
    canAddRedis: options.with === null && !isUpstream && hasSql(main),
    isUpstream,
    fixedPort: options.port,
    env: options.env,
    commands: lines.filter((line) => typeof line === 'string'),
    optionsFile: context.optionsFile,
  };
}

/** Kept data bring their ports back, and the user's shell may still name them, from `replab env`. */
function listClusterPorts({ addresses, replicaAddresses = [], nodes }: Snapshot): readonly number[] {
  const ofNodes = nodes.flatMap(({ address: { clientAt, ...others } }) => [
    ...Object.values(clientAt),
    ...Object.values(others),
  ]);
  const all = [...[...addresses, ...replicaAddresses].map(({ address }) => address), ...ofNodes];
  return all.map((address) => Number(address?.split(':').at(-1)));
}
