/**
 * Chooses which installed database server runs a cluster, or explains why none can. This needs care for a kept cluster:
 * one that was stopped with its data left on disk. Not every version can open these data.
 *
 * For example, PostgreSQL 16 wrote the data, and opens only those of its own major version:
 *
 *     --engine      installed   result
 *     postgres      16 and 18   16, the version that wrote the data
 *     postgres@18   16 and 18   the error `kept-differs`
 *     postgres      18          the error `not-installed`, with advice to install 16
 */
import type { ClusterSpec } from '../../model/spec.ts';
import type { ClusterRecord } from '../state/cluster-record.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { isProgram } from '../os/is-program.ts';
import { readEnginePath } from '../servers/process/find-program.ts';
import { chooseInstallation } from './find.ts';
import type { Database, Installation, EngineMode, Engine, Product } from '../servers/kind.ts';
import {
  findProduct,
  formatChoice,
  includesChoice,
  nameMajorVersion,
  readChoice,
  type ServerChoice,
} from '../servers/server-choice.ts';

/** `engineOption` is the value of `--engine`. Returns undefined if replab starts no installed server for the cluster. */
export async function requireInstallation(
  { name, database }: Engine,
  env: NodeJS.ProcessEnv,
  engineOption: string | null = null,
  kept: (ClusterRecord & { readonly dir: string }) | null = null,
): Promise<Installation | undefined> {
  // replab's built-in nodes need no server, and an attached cluster is one that the user runs.
  if (database === null || kept?.attached !== undefined) return undefined;

  // A choice is a parsed value of `--engine`: a product, perhaps with a version.
  const asked = readChoice(engineOption ?? name);
  // The major version that wrote the kept data. Null if there are no data, or if it is unknown.
  const writer = kept === null ? null : await findKeptVersion(database, kept, env);
  const preferred = writer !== null && includesChoice(database, asked, writer) ? writer : asked;

  const matchesWriter = (choice: ServerChoice): boolean =>
    writer === null || includesChoice(database, writer, choice);
  const canOpenData = (server: Installation): boolean | Promise<boolean> => {
    // An engine may have its own rule. MariaDB, for example, also opens the data of older versions.
    if (kept !== null && database.opensKept !== undefined)
      return database.opensKept(server, { dir: kept.dir, options: kept.spec.options, writer });
    return matchesWriter(nameMajorVersion(database, server));
  };

  // Try the writer's version if `--engine` allows it, and then any version that `--engine` allows.
  for (const choice of new Set([preferred, asked])) {
    const installation = await chooseInstallation(database, env, choice, kept?.serverProgram, canOpenData);
    if (installation !== null) return installation;
  }

  // No server fits. Either `--engine` names another version than the writer's, ...
  const cluster = kept?.spec.name ?? null;
  const detail = `No installed ${formatChoice(preferred)} can read the data of cluster ${cluster}`;
  if (!matchesWriter(preferred)) {
    const facts = { field: 'engine', kept: formatChoice(writer!), asked: formatChoice(asked) };
    throw new ReplabError('kept-differs', { cluster, detail, ...facts });
  }

  // ... or the server is installed but cannot open the data, or it is not installed.
  const isInstalled = (await chooseInstallation(database, env, preferred, kept?.serverProgram)) !== null;
  if (isInstalled) {
    const advice = `Install the server that wrote them, or a newer version of it, and run \`replab up -c ${cluster}\`.`;
    throw new ReplabError('unsupported', { cluster, detail, advice });
  }
  throw new ReplabError('not-installed', {
    ...listInstallFacts(database, preferred, env),
    ...(writer !== null && { cluster }),
  });
}

/** A note for the user if another major version or product has opened the kept data; else null. */
export async function describeServerChange(
  { database }: Engine,
  kept: ClusterRecord | null,
  installation: Installation | undefined,
): Promise<string | null> {
  if (database === null || kept === null || installation === undefined) return null;

  const writer = await findKeptVersion(database, kept, process.env);
  const before = writer === null ? kept.serverProgram : formatChoice(writer);
  const now = formatChoice(nameMajorVersion(database, installation));
  if (before === undefined || before === now) return null;

  const { title } = findProduct(database, installation.variant);
  return `${title} ${installation.version} has opened the kept data of ${before}. The earlier server may no longer be able to read them.`;
}

/** The major version that wrote the kept data. Null if it is unknown, so that `--engine` alone decides. */
async function findKeptVersion(
  database: Database,
  { serverMajor, serverProgram }: ClusterRecord,
  env: NodeJS.ProcessEnv,
): Promise<ServerChoice | null> {
  if (serverMajor !== undefined) return readChoice(serverMajor);
  // Earlier releases of replab recorded only the path of the server. If it still exists, it tells its version.
  if (serverProgram === undefined || !isProgram(serverProgram)) return null;
  const lastUsed = await database.search.inspect(serverProgram, env);
  return lastUsed && nameMajorVersion(database, lastUsed);
}

/** Whether conda-forge has the server for this machine. CONDA_SUBDIR can select x64 builds on ARM, as for Rosetta. */
export function hasDownload({ conda, isCondaX64Only }: Product['packages'], env: NodeJS.ProcessEnv): boolean {
  const isX64 = process.arch === 'x64' || env['CONDA_SUBDIR']?.endsWith('-64') === true;
  return conda !== undefined && (isX64 || isCondaX64Only !== true);
}

type InstallFacts = Readonly<
  Record<'program' | 'database' | 'brew', string> &
    Record<'debian' | 'version' | 'download' | 'onlyIn', string | null>
>;

/** The fields of the error `not-installed`, from which its advice to install the server is made. */
export function listInstallFacts(
  database: Database,
  choice: ServerChoice,
  env: NodeJS.ProcessEnv,
): InstallFacts {
  const { title, packages } = findProduct(database, choice.product);
  return {
    program: title,
    database: title,
    version: choice.version,
    debian: packages.debian ?? null,
    brew: packages.brew,
    download: hasDownload(packages, env) ? formatChoice(choice) : null,
    onlyIn: readEnginePath(env),
  };
}

/** Throws `unsupported` if the installed version cannot run a cluster with these options. `misfit` is the reason. */
export function requireFit(
  { packages }: Database,
  mode: EngineMode,
  installation: Installation,
  spec: ClusterSpec,
): void {
  const misfit = mode.findMisfit?.(installation, spec.options) ?? null;
  if (misfit === null) return;
  const download = hasDownload(packages, process.env)
    ? `, and \`replab engines install ${spec.engine}@VERSION\` adds one`
    : '';
  const advice = `replab has found ${installation.server}. Choose another version with \`--engine ${spec.engine}@VERSION\`. \`replab engines\` lists those that are installed${download}.`;
  throw new ReplabError('unsupported', { detail: misfit.replace(/\.$/, ''), advice });
}
