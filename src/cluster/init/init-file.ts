/**
 * Checks and loads single files of `--init`, and turns a failure into the error `init-failed`, with the advice that fits. For
 * example, if a Flyway migration fails on the table `flyway_schema_history`, the advice is that only the tool creates this
 * table.
 */
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { DumpSetting } from './dumps/contract.ts';
import type { Migration, MigrationLayout } from './migrations/folder.ts';
import type { Spool } from './dumps/spool.ts';
import { ReplabError, usageError } from '../control/errors/errors.ts';
import type { ClusterKind, EngineMode } from '../servers/kind.ts';
import type { InitHost } from './host.ts';
import { loadDumpFiles, spoolInput, readDump, type DumpFile, type DumpLocation } from './dump-file.ts';
import { nameInput } from '../user-files/input.ts';
import { adviseTool } from './folder-messages.ts';
import { asWarning } from './message.ts';
import { waitForSilentNodes } from '../client/await-answers.ts';

/** The advice of a load that has failed for its connection, and not for a statement. */
const connectionAdvice = 'The line may be right. Start again.';

interface FileSetting extends Pick<DumpSetting, 'config'> {
  readonly kind: ClusterKind;
  /** The layout of the migration tool to which the file belongs. */
  readonly layout: MigrationLayout | undefined;
}

/** Reads the file before the cluster starts. Throws if the cluster's engine or mode cannot load it. */
export async function readInitFile(
  host: InitHost,
  spool: Spool,
  { name: path, asTransaction = false, ...rules }: Migration,
  { kind, config, layout }: FileSetting,
): Promise<DumpFile> {
  const { dumps, title, modes } = host.engine;
  const hasSql = ({ descriptor }: EngineMode): boolean => descriptor.accepted.operations.includes('sql');
  if (dumps === undefined || (!hasSql(kind) && Object.values(modes).some(hasSql))) {
    const why =
      dumps === undefined
        ? `${title} has no files of statements`
        : `The mode ${kind.descriptor.name} has no SQL`;
    throw usageError(
      'up',
      `${why}, so it cannot use --init. Write the first keys with a command: --setup 'replab put x 1'.`,
    );
  }

  const reader = await dumps.loadReader();
  host.progress(`reading ${nameInput(path)}`);
  const given = await spoolInput(host, spool, path);
  const read = await readDump(host, spool, reader, given, { config, asTransaction, ...rules });
  if ('refusal' in read) {
    // The default advice suggests another engine, which helps only against a refusal by this engine's parser.
    const plain = read.mayBeRequest
      ? undefined
      : 'Correct the file, or load the data with a command in --setup.';
    const advice = adviseForLayout(kind, layout, read.refusal, read.mayBeRequest) ?? plain;
    throw refuseInitFile(kind, read.refusal, advice);
  }
  for (const warning of read.file.warnings) host.report(asWarning(warning));
  if (read.file.statementCount === 0) host.report(asWarning(`${read.file.source} contains no statement.`));
  return read.file;
}

/** The error `init-failed`. With `isBuiltIn`, its default advice suggests that the user has forgotten `--engine`. */
function refuseInitFile(
  { engine }: ClusterKind,
  location: DumpLocation,
  advice: string | undefined,
): ReplabError {
  return new ReplabError('init-failed', {
    ...location,
    isBuiltIn: engine.sql.isEmbedded === true,
    ...(advice && { advice }),
  });
}

/**
 * The advice for a failed file of a migration tool. Such a file is seldom wrong: more often it needs the tool itself,
 * is for another database, or its folder only looks like the tool's. `dependsOnEngine`: the same file might load on
 * another engine.
 */
function adviseForLayout(
  kind: ClusterKind,
  layout: MigrationLayout | undefined,
  location: DumpLocation,
  dependsOnEngine: boolean,
): string | undefined {
  // If numbers and names give the same order, the folder may be plain scripts, and gets their advice.
  if (layout === undefined || (layout.isGuess === true && layout.mayGoByName !== true)) return undefined;
  const forCause = adviseForCause(kind, layout, location, dependsOnEngine);
  return `${forCause} To choose the files and their order yourself, give --init once for each file.`;
}

function adviseForCause(
  { engine }: ClusterKind,
  { tool, table, isGuess }: MigrationLayout,
  { detail }: DumpLocation,
  dependsOnEngine: boolean,
): string {
  const way = adviseTool(isGuess === true ? 'your tool' : tool, engine.sql);
  if (!dependsOnEngine) return `Correct the file, or ${way}.`;
  if (table.split(' or ').some((name) => detail.includes(name)))
    return `Only the tool creates its table of versions, so ${way}.`;
  return engine.sql.isEmbedded
    ? `If the migrations are for another database, name its engine, such as --engine postgres. If they are for SQLite, ${way}; \`replab help sql-tables\` lists what the built-in nodes lack.`
    : `If the line is right, ${way}.`;
}

/** Loads the files on one connection to a node that takes writes. It does not wait for the followers. */
export async function loadInitFiles(
  host: InitHost,
  cluster: ClusterConnection,
  files: readonly DumpFile[],
  layout: MigrationLayout | undefined,
): Promise<void> {
  const { nodes, health } = await waitForSilentNodes(cluster);
  const [node] = health.shards[0]!.writers;
  if (node === undefined)
    throw new ReplabError('unavailable', { cluster: cluster.name, detail: 'no node takes writes' });
  const { warnings } = await loadDumpFiles(host, cluster, files, {
    node,
    others: nodes.map(({ id }) => id).filter((id) => id !== node),
    region: null,
    findAddress: (wanted) => nodes.find(({ id }) => id === wanted)?.address.direct,
    refuse(location, isOfLine) {
      const causes = files.find(({ source }) => source === location.source)?.toolWarnings ?? [];
      const advice = [...causes, adviseForLayout(cluster.kind, layout, location, causes.length === 0)]
        .join(' ')
        .trim();
      return refuseInitFile(cluster.kind, location, isOfLine ? advice : connectionAdvice);
    },
  });
  for (const warning of warnings) host.report(asWarning(warning));
}
