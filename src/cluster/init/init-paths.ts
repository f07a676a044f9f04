/**
 * Loads the paths of `--init` into a new cluster: dumps, SQL scripts, or folders of migrations.
 *
 * For `--init migrations --init seed.sql`, all files are read and checked first, so that most mistakes are found before a
 * cluster starts. They then load in that order, and the first one that fails ends the start.
 */
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { DumpSetting } from './dumps/contract.ts';
import type { Spool } from './dumps/spool.ts';
import type { ClusterKind } from '../servers/kind.ts';
import type { InitHost } from './host.ts';
import type { DumpFile } from './dump-file.ts';
import { loadInitFiles, readInitFile } from './init-file.ts';
import { listInitFiles, type InitFiles } from './init-folder.ts';
import { hashInitFiles, type InitIdentity } from './kept-init.ts';
import type { FolderReport } from './folder-messages.ts';

/** The checked files of one `--init`. */
interface InitPath {
  readonly listed: InitFiles;
  /** One list for each database session: the files of a list run on one connection. */
  readonly sessions: readonly (readonly DumpFile[])[];
}

type InitSetting = { readonly kind: ClusterKind } & Pick<DumpSetting, 'config'>;

export interface CheckedInit extends InitIdentity {
  load(cluster: ClusterConnection): Promise<readonly FolderReport[]>;
}

/** Reads and checks the files, which needs no cluster yet. `spool` keeps their bytes. */
export async function readInitPaths(
  host: InitHost,
  spool: Spool,
  given: readonly string[],
  setting: InitSetting,
): Promise<CheckedInit> {
  const options = { paths: given, sql: setting.kind.engine.sql, pathsGivenIn: host.pathsGivenIn };
  const lists = given.map((path) => listInitFiles(path, options));
  for (const message of lists.flatMap(({ messages }) => messages)) host.report(message);

  const paths: InitPath[] = [];
  for (const listed of lists) paths.push(await readInitPath(host, spool, listed, setting));

  return {
    hash: hashInitFiles(paths.flatMap(({ sessions }) => sessions.flat().map(({ text }) => text))),
    sources: lists.flatMap(({ sessions }) => sessions.flat().map(({ name }) => name)),
    async load(cluster) {
      for (const { sessions, listed } of paths)
        for (const files of sessions) await loadInitFiles(host, cluster, files, listed.layout);
      return lists.flatMap(({ report }) => report ?? []);
    },
  };
}

async function readInitPath(
  host: InitHost,
  spool: Spool,
  listed: InitFiles,
  { kind, config }: InitSetting,
): Promise<InitPath> {
  const sessions: DumpFile[][] = [];
  for (const session of listed.sessions) {
    const files: DumpFile[] = [];
    for (const file of session) {
      // A file can change settings that affect how the next file of its session is parsed.
      const setting = { kind, config: files.at(-1)?.dump.configAfter ?? config, layout: listed.layout };
      files.push(await readInitFile(host, spool, file, setting));
    }
    sessions.push(files);
  }
  return { listed, sessions };
}
