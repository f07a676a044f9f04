/** Reads and loads all that the `--init` options of one command name. */
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import type { DumpSetting } from '../../../cluster/client/dumps/contract.ts';
import type { Spool } from '../../../cluster/client/dumps/spool.ts';
import { hasErrorCode, summarizeError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { escapeControls } from '../../../lib/controls.ts';
import type { Context } from '../command.ts';
import type { DumpFile } from '../shared/dump-file.ts';
import { loadInitFiles, readInitFile } from './init-file.ts';
import { listInitFiles, type InitFiles } from './init-folder.ts';

/** The checked files of one `--init`. */
export interface InitPath extends Omit<InitFiles, 'sessions'> {
  /** One list for each connection. */
  readonly sessions: readonly (readonly DumpFile[])[];
}

export async function readInitPath(
  context: Context,
  spool: Spool,
  path: string,
  { kind, config }: { readonly kind: ClusterKind } & Pick<DumpSetting, 'config'>,
): Promise<InitPath> {
  const listed = listInitFiles(context, path, kind.engine.database === null);
  const sessions: DumpFile[][] = [];
  for (const session of listed.sessions) {
    const files: DumpFile[] = [];
    for (const file of session) {
      const setting = { kind, config: files.at(-1)?.dump.configAfter ?? config, layout: listed.layout };
      files.push(await readInitFile(context, spool, file, setting));
    }
    sessions.push(files);
  }
  return { ...listed, sessions };
}

/**
 * Returns the paths in the form in which they have loaded. Numbered files that fail in the order of their numbers may
 * be plain scripts, which releases ran in the order of their names. So that order gets a second attempt.
 */
export async function loadInitPaths(
  context: Context,
  cluster: ClusterConnection,
  paths: readonly InitPath[],
): Promise<readonly InitPath[]> {
  const load = async (wanted: readonly InitPath[]): Promise<readonly InitPath[]> => {
    for (const { sessions, layout } of wanted)
      for (const files of sessions) await loadInitFiles(context, cluster, files, layout);
    return wanted;
  };
  try {
    return await load(paths);
  } catch (error) {
    const byName = paths.map(sortGuessByName);
    const sorted = byName.filter((path, i) => path !== paths[i]);
    if (!hasErrorCode(error, 'init-failed') || sorted.length === 0) throw error;
    await cluster.request('reset', { empty: true }, { signal: context.signal });
    await load(byName).catch((later: unknown) => {
      throw hasErrorCode(later, 'init-failed') ? error : later;
    });
    for (const { report } of sorted)
      context.announce(
        escapeControls(
          `warning: replab has reset the cluster, and has applied the files of ${report!.path} in the order of their names, which sqlx would not do. The order of their numbers failed: ${summarizeError(error)}`,
        ),
      );
    return byName;
  }
}

/** Returns `path` itself if the order stays. Each file of a guess has its own connection. */
function sortGuessByName(path: InitPath): InitPath {
  const { layout, report, sessions } = path;
  if (layout?.isGuess !== true || report === undefined) return path;
  const applied = report.applied.toSorted();
  if (applied.every((name, i) => name === report.applied[i])) return path;
  const sorted = applied.map((name) => sessions[report.applied.indexOf(name)]!);
  return { layout, report: { ...report, applied }, sessions: sorted };
}
