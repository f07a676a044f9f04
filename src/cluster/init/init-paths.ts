/** Reads and loads all that the `--init` options of one command name. */
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { DumpSetting } from './dumps/contract.ts';
import type { Spool } from './dumps/spool.ts';
import { describeError, hasErrorCode, ReplabError } from '../control/errors/errors.ts';
import type { ClusterKind } from '../servers/kind.ts';
import { escapeControls } from '../../lib/controls.ts';
import type { InitHost } from './host.ts';
import type { DumpFile } from './dump-file.ts';
import { loadInitFiles, readInitFile } from './init-file.ts';
import { listInitFiles, type InitFiles } from './init-folder.ts';

/** The checked files of one `--init`. */
export interface InitPath extends Omit<InitFiles, 'sessions'> {
  /** One list for each connection. */
  readonly sessions: readonly (readonly DumpFile[])[];
}

export async function readInitPath(
  host: InitHost,
  spool: Spool,
  path: string,
  { kind, config }: { readonly kind: ClusterKind } & Pick<DumpSetting, 'config'>,
): Promise<InitPath> {
  const listed = listInitFiles(host, path, kind.engine.sql);
  const sessions: DumpFile[][] = [];
  for (const session of listed.sessions) {
    const files: DumpFile[] = [];
    for (const file of session) {
      const setting = { kind, config: files.at(-1)?.dump.configAfter ?? config, layout: listed.layout };
      files.push(await readInitFile(host, spool, file, setting));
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
  host: InitHost,
  cluster: ClusterConnection,
  paths: readonly InitPath[],
): Promise<readonly InitPath[]> {
  const load = async (wanted: readonly InitPath[]): Promise<readonly InitPath[]> => {
    for (const { sessions, layout } of wanted)
      for (const files of sessions) await loadInitFiles(host, cluster, files, layout);
    return wanted;
  };
  try {
    return await load(paths);
  } catch (error) {
    const doubtful = paths.filter(({ layout }) => layout?.mayGoByName === true);
    if (!hasErrorCode(error, 'init-failed') || doubtful.length === 0) throw error;
    await cluster.request('reset', { empty: true }, { signal: host.signal });
    const loaded = await load(paths.map((path) => (doubtful.includes(path) ? sortByName(path) : path))).catch(
      (later: unknown) =>
        Promise.reject(hasErrorCode(later, 'init-failed') ? joinFailures(error, later) : later),
    );
    for (const { report } of doubtful)
      host.announce(
        escapeControls(
          `warning: replab has reset the cluster, and has applied the files of ${report!.path} in the order of their names, which sqlx would not do. The order of their numbers failed at ${describeError(error).what}`,
        ),
      );
    return loaded;
  }
}

/** Each file of such a folder has its own connection. */
function sortByName({ report, sessions, ...rest }: InitPath): InitPath {
  return {
    ...rest,
    report: { ...report!, applied: report!.applied.toSorted() },
    sessions: sessions.toSorted(([a], [b]) => (a!.source < b!.source ? -1 : 1)),
  };
}

function joinFailures(byNumber: ReplabError<'init-failed'>, byName: ReplabError): ReplabError {
  const [first, second] = [describeError(byNumber).what, describeError(byName).what];
  if (first === second) return byNumber;
  const advice = `That is in the order of the numbers. In the order of the names, the load fails at ${second} Correct the line for the order that you mean.`;
  return new ReplabError('init-failed', { ...byNumber.given, advice });
}
