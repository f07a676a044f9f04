/**
 * Loads the paths of `--init` into a new cluster: dumps, SQL scripts, or folders of migrations.
 *
 * replab guesses from a folder's layout which migration tool it is for, and so which files run in which order. The guess can
 * be wrong. So if a file fails, the cluster is emptied, and the next of these rules chooses the files for a new attempt:
 *
 *     full       all files that the tool would run, in its order
 *     required   the same without optional callbacks, which often need the tool's own table
 *     by-name    the same, but numbered files that may be plain scripts run in the order of their names (10 before 2)
 *     plain      the SQL files in the order of their names, without down migrations, as if there were no tool
 */
import { normalize } from 'node:path';
import type { ClusterConnection } from '../client/cluster-connection.ts';
import type { DumpSetting } from './dumps/contract.ts';
import type { Spool } from './dumps/spool.ts';
import { describeError, hasErrorCode, ReplabError } from '../control/errors/errors.ts';
import type { ClusterKind } from '../servers/kind.ts';
import { joinWithAnd } from '../../lib/text.ts';
import type { InitHost } from './host.ts';
import type { DumpFile } from './dump-file.ts';
import { connectionAdvice, loadInitFiles, readInitFile } from './init-file.ts';
import { folderRules, listInitFiles, type FolderRule, type InitFiles } from './init-folder.ts';
import type { FolderReport, InitOptions } from './folder-messages.ts';
import { asWarning, type InitMessage } from './message.ts';

/** The checked files of one `--init`. */
interface InitPath {
  readonly listed: InitFiles;
  /** One list for each database session: the files of a list run on one connection. */
  readonly sessions: readonly (readonly DumpFile[])[];
}

interface Attempt {
  readonly rule: FolderRule;
  readonly paths: readonly InitPath[];
}

type ReadPath = (listed: InitFiles) => Promise<InitPath>;
type InitSetting = { readonly kind: ClusterKind } & Pick<DumpSetting, 'config'>;

/** Reads and checks the files, which needs no cluster yet. Returns the function that loads them. `spool` keeps their bytes. */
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
 * Tries `folderRules` in their order, until the files of one pass the check and load.
 *
 * Example: a Flyway folder has `V1__users.sql`, and a callback `beforeValidate.sql` that reads `flyway_schema_history`.
 * replab does not create that table, so `full` fails. `required` then loads only `V1__users.sql`, and the user reads:
 *
 *     warning: in a second attempt, --init has skipped db/beforeValidate.sql. The first attempt failed: …
 */
class InitAttempts {
  readonly #host: InitHost;
  readonly #options: InitOptions;
  readonly #read: ReadPath;
  readonly #rulesLeft: FolderRule[] = [...folderRules];
  /** A cache of the paths that have been read. Attempts share it, because a pipe can be read only once. */
  readonly #reads = new Map<string, Promise<InitPath>>();
  /** The choices of files so far, as JSON. */
  readonly #triedChoices = new Set<string>();
  /** The first choice of files. Only this one is announced to the user. */
  #firstChoice: readonly InitFiles[] | undefined;
  /** The error to report if no attempt succeeds. See `joinFailures`. */
  #failure: ReplabError | undefined;

  constructor(host: InitHost, options: InitOptions, read: ReadPath) {
    this.#host = host;
    this.#options = options;
    this.#read = read;
  }

  /** Finds the next rule whose files can be read and pass the check. Throws `#failure` if no rule is left. */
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

  /** Runs the files of an attempt. If one fails, empties the cluster and goes on with the next attempt. */
  async load(cluster: ClusterConnection, { rule, paths }: Attempt): Promise<readonly FolderReport[]> {
    try {
      for (const { sessions, listed } of paths)
        for (const files of sessions) await loadInitFiles(this.#host, cluster, files, listed.layout);
    } catch (error) {
      // Other files can help only if a file is to blame, and not the connection.
      if (!hasErrorCode(error, 'init-failed', 'over-limit')) throw error;
      if (hasErrorCode(error, 'init-failed') && error.given.advice === connectionAdvice) throw error;

      this.#failure = this.#failure === undefined ? error : joinFailures(rule, this.#failure, error);
      const next = await this.readNext();
      await cluster.request('reset', { empty: true }, { signal: this.#host.signal });
      return await this.load(cluster, next);
    }

    const lists = paths.map(({ listed }) => listed);
    if (this.#failure !== undefined)
      this.#report([asWarning(describeFallback(rule, this.#firstChoice!, lists, this.#failure))]);
    return lists.flatMap(({ report }) => report ?? []);
  }

  /** The files that the rule chooses, one entry for each `--init`. Null if the rule is not worth an attempt. */
  #chooseFiles(rule: FolderRule): readonly InitFiles[] | null {
    const lists = this.#options.paths.map((path) => listInitFiles(path, rule, this.#options));
    if (this.#firstChoice === undefined) {
      this.#report(lists.flatMap(({ messages }) => messages));
      this.#firstChoice = lists;
    }

    // `plain` must run all files of the first choice, or it could succeed by omitting the migration that has failed.
    if (rule === 'plain' && !listNames(this.#firstChoice).isSubsetOf(listNames(lists))) return null;
    this.#report(lists.flatMap(({ downWarnings = [] }) => downWarnings));

    // The same files in the same order would fail again.
    const choice = JSON.stringify(lists.map(({ sessions }) => sessions));
    if (this.#triedChoices.has(choice)) return null;
    this.#triedChoices.add(choice);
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

  #report(messages: readonly InitMessage[]): void {
    for (const message of messages) this.#host.report(message);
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
      // A file can change settings that affect how the next file of its session is parsed.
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
  const changes: string[] = [];
  if (rule !== 'required') changes.push(`has run ${joinWithAnd([...names])} in the order of their names`);
  if (omitted.length > 0) changes.push(`has skipped ${joinWithAnd(omitted)}`);
  return `in a second attempt, --init ${joinWithAnd(changes)}. The first attempt failed: ${describeError(failure).what}`;
}

/** The one error to report when the attempt under `rule` has failed too. It names both failures if either may be the cause. */
function joinFailures(rule: FolderRule, earlier: ReplabError, later: ReplabError): ReplabError {
  const first = describeError(earlier).what;
  const second = describeError(later).what;
  if (rule === 'plain' || first === second || !hasErrorCode(earlier, 'init-failed')) return earlier;

  // Only the user knows which order is meant.
  if (rule === 'by-name') {
    const advice = `That is in the order of the numbers. In the order of the names, the load fails at ${second} Correct the line for the order that you mean.`;
    return new ReplabError('init-failed', { ...earlier.given, advice });
  }

  // The rule is `required`. It has failed without the callbacks too, so its failure comes first.
  if (!hasErrorCode(later, 'init-failed')) return later;
  const advice = `${later.given.advice} This attempt skipped the optional callbacks, because the first one failed at ${first}`;
  return new ReplabError('init-failed', { ...later.given, advice });
}
