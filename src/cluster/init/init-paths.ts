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
import type { FolderReport, InitOptions } from './folder-messages.ts';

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

type ReadPath = (listed: InitFiles) => Promise<InitPath>;
type InitSetting = { readonly kind: ClusterKind } & Pick<DumpSetting, 'config'>;

/** Checks the files, and returns the function that loads them. */
export async function readInitPaths(
  host: InitHost,
  spool: Spool,
  given: readonly string[],
  setting: InitSetting,
): Promise<(cluster: ClusterConnection) => Promise<readonly FolderReport[]>> {
  const options = { paths: given, sql: setting.kind.engine.sql, pathsGivenIn: host.pathsGivenIn };
  const attempts = new InitAttempts(host, options, (listed) => readInitPath(host, spool, listed, setting));
  const first = await attempts.readNext();
  return (cluster) => attempts.load(cluster, first);
}

/**
 * Tries `folderRules` in their order, until the files of one pass the check and load. If all fail, the error names the
 * first failure, and any other that may be the real cause.
 */
class InitAttempts {
  readonly #host: InitHost;
  readonly #options: InitOptions;
  readonly #read: ReadPath;
  readonly #rulesLeft: FolderRule[] = [...folderRules];
  /** A pipe can be read only once, so attempts share the paths on which their rules agree. */
  readonly #reads = new Map<string, Promise<InitPath>>();
  readonly #tried = new Set<string>();
  /** The first choice of files, which the user has been told of. */
  #announced: readonly InitFiles[] | undefined;
  #failure: ReplabError | undefined;

  constructor(host: InitHost, options: InitOptions, read: ReadPath) {
    [this.#host, this.#options, this.#read] = [host, options, read];
  }

  /** Throws the failure if no rule is left. */
  async readNext(): Promise<Attempt> {
    while (this.#rulesLeft.length > 0) {
      const rule = this.#rulesLeft.shift()!;
      try {
        const lists = this.#chooseFiles(rule);
        if (lists !== null) return { rule, paths: await this.#readFiles(lists) };
      } catch (error) {
        if (this.#host.signal.aborted || !(error instanceof ReplabError)) throw error;
        this.#failure ??= error;
      }
    }
    throw this.#failure!;
  }

  async load(cluster: ClusterConnection, { rule, paths }: Attempt): Promise<readonly FolderReport[]> {
    try {
      for (const { sessions, listed } of paths)
        for (const files of sessions) await loadInitFiles(this.#host, cluster, files, listed.layout);
    } catch (error) {
      if (!hasErrorCode(error, 'init-failed', 'over-limit')) throw error;
      if (hasErrorCode(error, 'init-failed') && error.given.advice === connectionAdvice) throw error;
      this.#failure = this.#failure === undefined ? error : joinFailures(rule, this.#failure, error);
      const next = await this.readNext();
      await cluster.request('reset', { empty: true }, { signal: this.#host.signal });
      return await this.load(cluster, next);
    }
    const lists = paths.map(({ listed }) => listed);
    if (this.#failure !== undefined)
      this.#say([describeFallback(rule, this.#announced!, lists, this.#failure)]);
    return lists.flatMap(({ report }) => report ?? []);
  }

  /** Null if the rule is not worth an attempt. */
  #chooseFiles(rule: FolderRule): readonly InitFiles[] | null {
    const lists = this.#options.paths.map((path) => listInitFiles(path, rule, this.#options));
    if (this.#announced === undefined) this.#say(lists.flatMap(({ messages }) => messages));
    this.#announced ??= lists;
    // A fallback must not succeed by omitting the migration that has failed.
    if (rule === 'plain' && !listNames(this.#announced).isSubsetOf(listNames(lists))) return null;
    this.#say(lists.flatMap(({ downWarnings = [] }) => downWarnings));
    const key = JSON.stringify(lists.map(({ sessions }) => sessions));
    if (this.#tried.has(key)) return null;
    this.#tried.add(key);
    return lists;
  }

  async #readFiles(lists: readonly InitFiles[]): Promise<readonly InitPath[]> {
    const paths: InitPath[] = [];
    for (const [i, listed] of lists.entries()) {
      const key = JSON.stringify([i, listed.sessions]);
      if (!this.#reads.has(key)) this.#reads.set(key, this.#read(listed));
      paths.push(await this.#reads.get(key)!);
    }
    return paths;
  }

  #say(messages: readonly string[]): void {
    for (const message of messages) this.#host.announce(escapeControls(message));
  }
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
  const names = listNames(loaded);
  const omitted = [...listNames(first).difference(names)];
  const changes = [
    ...(rule === 'required' ? [] : [`has run ${joinWithAnd([...names])} in the order of their names`]),
    ...(omitted.length === 0 ? [] : [`has skipped ${joinWithAnd(omitted)}`]),
  ];
  return `warning: in a second attempt, --init ${joinWithAnd(changes)}. The first attempt failed: ${describeError(failure).what}`;
}

function joinFailures(rule: FolderRule, earlier: ReplabError, later: ReplabError): ReplabError {
  const [first, second] = [describeError(earlier).what, describeError(later).what];
  if (rule === 'plain' || first === second || !hasErrorCode(earlier, 'init-failed')) return earlier;
  if (rule === 'by-name') {
    const advice = `That is in the order of the numbers. In the order of the names, the load fails at ${second} Correct the line for the order that you mean.`;
    return new ReplabError('init-failed', { ...earlier.given, advice });
  }
  if (!hasErrorCode(later, 'init-failed')) return later;
  const advice = `${later.given.advice} This attempt skipped the optional callbacks, because the first one failed at ${first}`;
  return new ReplabError('init-failed', { ...later.given, advice });
}
