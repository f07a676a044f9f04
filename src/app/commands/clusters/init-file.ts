import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterKind, EngineMode } from '../../../cluster/servers/kind.ts';
import { findEngine } from '../../../engines/engines.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import type { Context } from '../command.ts';
import {
  checkDumpOfLab,
  loadDumpFile,
  locateDumpError,
  unpackDump,
  type DumpFile,
} from '../shared/dump-file.ts';
import { nameInput, readInput } from '../shared/input.ts';

/** A folder stands for its SQL files in the order of their names, as docker-entrypoint-initdb.d does. */
export async function listInitFiles(context: Context, path: string): Promise<readonly string[]> {
  // If the path cannot be read at all, `readInitFile` says why.
  const names = path === '-' ? null : await readdir(path).catch(() => null);
  if (names === null) return [path];
  const paths = names
    .filter((name) => !name.startsWith('.'))
    .toSorted()
    .map((name) => join(path, name));
  const { sql = [], other = [] } = Object.groupBy(paths, (one) =>
    /\.sql(?:\.gz)?$/.test(one) ? 'sql' : 'other',
  );
  if (sql.length === 0)
    throw usageError(
      'up',
      escapeControls(
        `The folder ${path} has no .sql or .sql.gz file. Name other files with one --init each, or run your migrations with --setup.`,
      ),
    );
  for (const one of other) {
    const advice = one.endsWith('.sh') ? ' Run a script with --setup.' : '';
    context.announce(
      escapeControls(`warning: --init skips ${one}, which is not a .sql or .sql.gz file.${advice}`),
    );
  }
  return sql;
}

/** Reads the file before the cluster starts. Throws if the kind cannot load it. */
export async function readInitFile(context: Context, path: string, kind: ClusterKind): Promise<DumpFile> {
  const { dumps, title, modes } = findEngine(kind.engine.name)!;
  const hasSql = ({ face }: EngineMode): boolean => face.accepted.operations.includes('sql');
  if (dumps === undefined || (!hasSql(kind) && Object.values(modes).some(hasSql))) {
    const why =
      dumps === undefined ? `${title} has no files of statements` : `The mode ${kind.face.name} has no SQL`;
    throw usageError(
      'up',
      `${why}, so it cannot use --init. Write the first keys with a command: --setup 'replab put x 1'.`,
    );
  }
  const reader = await dumps.loadReader();
  context.progress(`reading ${nameInput(path)}`);
  const file = await unpackDump(
    context,
    reader,
    nameInput(path),
    await readInput(context, path, inputLimits.dump),
  );
  try {
    const dump = reader.read(file.text);
    checkDumpOfLab(context, dump);
    if (dump.statements.length === 0)
      context.announce(escapeControls(`warning: ${file.source} contains no statement.`));
    return { ...file, dump };
  } catch (error) {
    throw refuseInitFile(kind, file, error);
  }
}

/** On the built-in nodes, the user may have forgotten `--engine`. */
function refuseInitFile({ engine }: ClusterKind, file: Omit<DumpFile, 'dump'>, error: unknown): ReplabError {
  return new ReplabError('init-failed', {
    ...locateDumpError(file, error),
    isBuiltIn: engine.database === null,
  });
}

/** It does not wait for the followers. */
export async function loadInitFile(
  context: Context,
  cluster: ClusterConnection,
  file: DumpFile,
): Promise<void> {
  const { nodes, health } = await cluster.freshSnapshot();
  const [node] = health.shards[0]!.writers;
  if (node === undefined)
    throw new ReplabError('unavailable', { cluster: cluster.name, detail: 'no node takes writes' });
  const { warnings } = await loadDumpFile(context, cluster, file, {
    node,
    others: nodes.map(({ id }) => id).filter((id) => id !== node),
    region: null,
    findAddress: (wanted) => nodes.find(({ id }) => id === wanted)?.address.direct,
  }).catch((error: unknown) => {
    throw refuseInitFile(cluster.kind, file, error);
  });
  for (const warning of warnings) context.announce(escapeControls(`warning: ${warning}`));
}
