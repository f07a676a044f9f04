/** Reads and loads all that the `--init` options of one command name. */
import { normalize } from 'node:path';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { DumpSetting } from './dumps/contract.ts';
import type { Spool } from './dumps/spool.ts';
import { describeError, hasErrorCode, ReplabError } from '../control/errors/errors.ts';
import type { ClusterKind } from '../servers/kind.ts';
import { escapeControls } from '../../lib/controls.ts';
import { joinWithAnd } from '../../lib/text.ts';
import type { InitHost } from './host.ts';
import type { DumpFile } from './dump-file.ts';
import { connectionAdvice, loadInitFiles, readInitFile } from './init-file.ts';
import { folderRules, listInitFiles, type FolderRule, type InitFiles } from './init-folder.ts';
import type { FolderReport } from './folder-messages.ts';

/** The checked files of one `--init`. */
interface InitPath {
  readonly listed: InitFiles;
  /** One list for each connection. */
  readonly sessions: readonly (readonly DumpFile[])[];
}

interface Attempt {
  readonly rule: FolderRule;
  readonly paths: readonly InitPath[];
}

type InitSetting = { readonly kind: ClusterKind } & Pick<DumpSetting, 'config'>;

/**
 * Checks the files, and returns the function that loads them. If either step fails, the next of `folderRules` gets an
 * attempt. If all fail, the first error counts.
 */
export async function readInitPaths(
  host: InitHost,
  spool: Spool,
  given: readonly string[],
  setting: InitSetting,
): Promise<(cluster: ClusterConnection) => Promise<readonly FolderReport[]>> {
  const options = { paths: given, sql: setting.kind.engine.sql, initFile: host.initFile };
  const say = (message: string): void => host.announce(escapeControls(message));
  const rules = [...folderRules];
  const tried = new Set<string>();
  // A pipe can be read only once.
  const reads = new Map<string, Promise<InitPath>>();
  let failure: ReplabError | undefined;
  let first: readonly InitFiles[] | undefined;
  const readNext = async (): Promise<Attempt> => {
    const rule = rules.shift();
    if (rule === undefined) throw failure!;
    try {
      const lists = given.map((path) => listInitFiles(path, rule, options));
      const keys = lists.map(({ sessions }, i) => JSON.stringify([i, sessions]));
      if (first === undefined) lists.flatMap(({ messages }) => messages).forEach(say);
      first ??= lists;
      // A fallback must not succeed by omitting the migration that has failed.
      if (rule === 'plain' && !listNames(first).isSubsetOf(listNames(lists))) throw failure!;
      lists.flatMap(({ downWarnings = [] }) => downWarnings).forEach(say);
      const paths: InitPath[] = [];
      for (const [i, key] of keys.entries()) {
        if (!reads.has(key)) reads.set(key, readInitPath(host, spool, lists[i]!, setting));
        paths.push(await reads.get(key)!);
      }
      const isNew = !tried.has(keys.join());
      tried.add(keys.join());
      if (isNew) return { rule, paths };
    } catch (error) {
      if (host.signal.aborted || !(error instanceof ReplabError)) throw error;
      failure ??= error;
    }
    return await readNext();
  };
  const load = async (
    cluster: ClusterConnection,
    { rule, paths }: Attempt,
  ): Promise<readonly FolderReport[]> => {
    try {
      for (const { sessions, listed } of paths)
        for (const files of sessions) await loadInitFiles(host, cluster, files, listed.layout);
    } catch (error) {
      if (!hasErrorCode(error, 'init-failed', 'over-limit')) throw error;
      if (hasErrorCode(error, 'init-failed') && error.given.advice === connectionAdvice) throw error;
      failure = rule === 'by-name' ? joinFailures(failure!, error) : (failure ?? error);
      const next = await readNext();
      await cluster.request('reset', { empty: true }, { signal: host.signal });
      return await load(cluster, next);
    }
    const lists = paths.map(({ listed }) => listed);
    if (failure !== undefined) say(describeFallback(rule, first!, lists, failure));
    return lists.flatMap(({ report }) => report ?? []);
  };
  const attempt = await readNext();
  return (cluster) => load(cluster, attempt);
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
      const setting = { kind, config: files.at(-1)?.dump.configAfter ?? config, layout: listed.layout };
      files.push(await readInitFile(host, spool, file, setting));
    }
    sessions.push(files);
  }
  return { listed, sessions };
}

function listNames(lists: readonly InitFiles[]): ReadonlySet<string> {
  return new Set(lists.flatMap(({ sessions }) => sessions.flat().map(({ name }) => normalize(name))));
}

function describeFallback(
  rule: FolderRule,
  first: readonly InitFiles[],
  loaded: readonly InitFiles[],
  failure: ReplabError,
): string {
  const [before, after] = [listNames(first), listNames(loaded)];
  const changes = [
    ...(rule === 'required' ? [] : ['as plain scripts in the order of their names']),
    ...[...after.difference(before)].map((name) => `with ${name}`),
    ...[...before.difference(after)].map((name) => `without ${name}`),
  ];
  return `warning: --init has loaded the files ${joinWithAnd(changes) || 'that are not named as skipped'}, because its first attempt failed: ${describeError(failure).what}`;
}

function joinFailures(byNumber: ReplabError, byName: ReplabError): ReplabError {
  const [first, second] = [describeError(byNumber).what, describeError(byName).what];
  if (first === second || !hasErrorCode(byNumber, 'init-failed')) return byNumber;
  const advice = `That is in the order of the numbers. In the order of the names, the load fails at ${second} Correct the line for the order that you mean.`;
  return new ReplabError('init-failed', { ...byNumber.given, advice });
}
