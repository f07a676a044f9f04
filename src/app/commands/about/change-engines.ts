/** `engines install` and `engines remove`. */
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { labRoots } from '../../../cluster/state/lab-cluster.ts';
import { listExecutables } from '../../../cluster/os/process-paths.ts';
import { listClusters } from '../../../cluster/state/state-dir.ts';
import { addDownload, removeDownload } from '../../../cluster/installations/change-downloads.ts';
import { isInDownload, listDownloads, type Download } from '../../../cluster/installations/downloads.ts';
import { readEnginePath } from '../../../cluster/servers/process/find-program.ts';
import { chooseInstallation } from '../../../cluster/installations/find.ts';
import type { Database, Installation } from '../../../cluster/servers/kind.ts';
import {
  findProduct,
  formatChoice,
  includesChoice,
  nameInstallation,
  nameMajorVersion,
  type ServerChoice,
} from '../../../cluster/servers/server-choice.ts';
import { advise } from '../../../lib/advice.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';

export async function installServer(
  context: Context,
  database: Database,
  choice: ServerChoice,
): Promise<DocumentResult> {
  const { installation, changed } = await addDownload(database, choice, process.env, context);
  const { version, server } = installation;
  const { title } = findProduct(database, choice.product);
  const json = {
    schema: 'replab.engines-install/1',
    engine: database.name,
    product: choice.product,
    version,
    server,
    changed,
  };
  if (readEnginePath(process.env) !== null)
    context.announce('warning: REPLAB_ENGINE_PATH is set. Unset it, or replab does not look in its cache.');
  return {
    kind: 'document',
    json,
    text: () =>
      changed || choice.version !== null
        ? `${title} ${version} is ${changed ? 'now' : 'already'} installed: ${server}`
        : `The download was ${title} ${version}, which is already installed: ${server}`,
    next: [advise('up', null, [], { engine: await findShortestWord(database, installation) })],
  };
}

/** The major version is enough, unless the machine has a newer release of it. */
async function findShortestWord(database: Database, installation: Installation): Promise<string> {
  const major = nameMajorVersion(database, installation);
  const chosen = await chooseInstallation(database, process.env, major);
  return formatChoice(
    chosen?.version === installation.version ? major : nameInstallation(database, installation),
  );
}

export async function removeServer(
  context: Context,
  database: Database,
  choice: ServerChoice,
): Promise<DocumentResult> {
  const [download, ...others] = listDownloads(choice.product, process.env).filter((one) =>
    includesChoice(database, choice, one),
  );
  if (download === undefined) {
    const names = listDownloads(null, process.env).map(formatChoice).toSorted().join(', ');
    throw new ReplabError('not-downloaded', { download: formatChoice(choice), names });
  }
  if (others.length > 0) {
    const names = [download, ...others].map(formatChoice).join(', ');
    throw usageError(
      'engines',
      `${formatChoice(choice)} means several versions. Name one of them: ${names}.`,
    );
  }
  await removeDownload(download, process.env, context, () => refuseUsed(context.root, download));
  const { product, version } = download;
  const json = { schema: 'replab.engines-remove/1', engine: database.name, product, version };
  return {
    kind: 'document',
    json,
    text: () => `replab has removed ${findProduct(database, product).title} ${version}.`,
  };
}

/** Kept clusters count too. Of other state directories, replab sees only the servers that run. */
async function refuseUsed(root: string, download: Download): Promise<void> {
  const facts = { download: formatChoice(download) };
  for (const { name, read } of [root, ...labRoots(root)].flatMap(listClusters)) {
    const server = read.type === 'record' ? read.record.serverProgram : undefined;
    if (server !== undefined && isInDownload(server, download))
      throw new ReplabError('server-in-use', { ...facts, cluster: name });
  }
  const running = await listExecutables();
  if (running.length === 0)
    throw new ReplabError('unsupported', {
      detail: `replab cannot see whether a process runs ${facts.download}`,
      advice: 'Put a working `lsof` or `ps` on the PATH.',
    });
  const pid = running.find(({ path }) =>
    [download.dir, download.link].some((dir) => path.startsWith(`${dir}/`)),
  )?.pid;
  if (pid !== undefined) throw new ReplabError('server-in-use', { ...facts, pid });
}
