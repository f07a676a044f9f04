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

/**
 * `word`: the value of `--engine`. Kept data get their own major version if the word allows that, and else a server that
 * can open them. Throws `not-installed` if the machine lacks the server, and `kept-differs` if the word names an unfit one.
 */
export async function requireInstallation(
  { name, database }: Engine,
  env: NodeJS.ProcessEnv,
  word: string | null = null,
  kept: (ClusterRecord & { readonly dir: string }) | null = null,
): Promise<Installation | undefined> {
  if (database === null || kept?.attached !== undefined) return undefined;
  const asked = readChoice(word ?? name);
  const own = kept && (await findKeptVersion(database, kept, env));
  const choice = own !== null && includesChoice(database, asked, own) ? own : asked;
  const isOwn = (other: ServerChoice): boolean => own === null || includesChoice(database, own, other);
  const data = kept && { dir: kept.dir, options: kept.spec.options, writer: own };
  const opens = (server: Installation): boolean | Promise<boolean> =>
    (data && database.opensKept?.(server, data)) ?? isOwn(nameMajorVersion(database, server));
  for (const wanted of new Set([choice, asked])) {
    const installation = await chooseInstallation(database, env, wanted, kept?.serverProgram, opens);
    if (installation !== null) return installation;
  }
  const cluster = kept?.spec.name ?? null;
  const detail = `No installed ${formatChoice(choice)} can read the data of cluster ${cluster}`;
  if (!isOwn(choice)) {
    const facts = { field: 'engine', kept: formatChoice(own!), asked: formatChoice(asked) };
    throw new ReplabError('kept-differs', { cluster, detail, ...facts });
  }
  if ((await chooseInstallation(database, env, choice, kept?.serverProgram)) !== null) {
    const advice = `Install the server that wrote them, or a newer version of it, and run \`replab up -c ${cluster}\`.`;
    throw new ReplabError('unsupported', { cluster, detail, advice });
  }
  throw new ReplabError('not-installed', {
    ...listInstallFacts(database, choice, env),
    ...(own !== null && { cluster }),
  });
}

/** The note for kept data that get another major version or product; null if they keep theirs. */
export async function describeServerChange(
  { database }: Engine,
  kept: ClusterRecord | null,
  installation: Installation | undefined,
): Promise<string | null> {
  if (database === null || kept === null || installation === undefined) return null;
  const own = await findKeptVersion(database, kept, process.env);
  const before = own === null ? kept.serverProgram : formatChoice(own);
  if (before === undefined || before === formatChoice(nameMajorVersion(database, installation))) return null;
  const { title } = findProduct(database, installation.variant);
  return `${title} ${installation.version} has opened the kept data of ${before}. The earlier server may no longer be able to read them.`;
}

/** Earlier releases recorded only the program. Null if that is gone too, so that the user's word decides. */
async function findKeptVersion(
  database: Database,
  { serverMajor, serverProgram }: ClusterRecord,
  env: NodeJS.ProcessEnv,
): Promise<ServerChoice | null> {
  if (serverMajor !== undefined) return readChoice(serverMajor);
  if (serverProgram === undefined || !isProgram(serverProgram)) return null;
  const last = await database.search.inspect(serverProgram, env);
  return last && nameMajorVersion(database, last);
}

/** Whether conda-forge has the server for this machine. CONDA_SUBDIR selects the builds of another, as for Rosetta. */
export function hasDownload({ conda, isCondaX64Only }: Product['packages'], env: NodeJS.ProcessEnv): boolean {
  const isX64 = process.arch === 'x64' || env['CONDA_SUBDIR']?.endsWith('-64') === true;
  return conda !== undefined && (isX64 || isCondaX64Only !== true);
}

type InstallFacts = Readonly<
  Record<'program' | 'database' | 'debian' | 'brew', string> &
    Record<'version' | 'download' | 'onlyIn', string | null>
>;

/** The facts for the advice to install a server. The releases declare a text for `debian`, so none is an empty one. */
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
    debian: packages.debian ?? '',
    brew: packages.brew,
    download: hasDownload(packages, env) ? formatChoice(choice) : null,
    onlyIn: readEnginePath(env),
  };
}

/** Throws `unsupported` if the installed version cannot run this cluster. */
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
