/**
 * Tells the user which files of a folder `--init` loads, and which it skips. A file that the folder's tool would skip too gets a warning
 * with the way to load it: "--init skips db/seed.sql, which is not a Flyway migration. To load it too, use
 * `--init db --init db/seed.sql`."
 */
import { dirname, join, relative, resolve } from 'node:path';
import type { SqlDialect } from '../servers/kind.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { count, joinWithAnd } from '../../lib/text.ts';
import type { InitHost } from './host.ts';
import { asNote, asWarning, type InitMessage } from './message.ts';
import {
  hasUpperExtension,
  programName,
  sqlName,
  sureDownName,
  type MigrationLayout,
} from './migrations/folder.ts';

/** More files than these, of those that belong to a layout, would fill the screen. */
const maxNamed = 8;

/** What `--json` tells of a folder of migrations. The files are paths from the folder. */
export interface FolderReport {
  readonly path: string;
  readonly tool: string;
  readonly applied: readonly string[];
  readonly leftOut: readonly string[];
}

export interface InitOptions extends Pick<InitHost, 'pathsGivenIn'> {
  /** The values of all `--init` options. */
  readonly paths: readonly string[];
  readonly sql: SqlDialect;
}

/** The advice if replab cannot imitate a migration tool: let the tool itself do the work. */
export function adviseTool(tool: string, sql: SqlDialect): string {
  return sql.isEmbedded
    ? `let ${tool} migrate a file of SQLite, and give the output of \`sqlite3 FILE .dump\` to --init`
    : `run ${tool} itself with --setup, in place of --init`;
}

/** The messages for a folder with the layout of a migration tool. */
export function describeLayout(
  { table, unused, isGuess }: MigrationLayout,
  { path, tool, applied, leftOut }: FolderReport,
  options: InitOptions,
): readonly InitMessage[] {
  const { sql } = options;
  // A skipped file belongs to the tool (such as a down migration), or may be a stray migration, or is something else.
  const classify = (name: string): 'ofTool' | 'stray' | 'other' => {
    if (unused?.test(name) === true) return 'ofTool';
    return sqlName.test(name) || programName.test(name) ? 'stray' : 'other';
  };
  const { ofTool = [], stray = [], other = [] } = Object.groupBy(leftOut, classify);
  const summary = `${ofTool.length} files such as ${ofTool[0]} (--json lists them)`;
  const named = [...other, ...(ofTool.length > maxNamed ? [summary] : ofTool)];

  const files = count(applied.length, 'file');
  const versions = `It does not fill the table ${table}; for that, run the tool with --setup in place of --init${sql.isEmbedded ? ', on a real engine' : ''}.`;
  const layout =
    isGuess === true
      ? `${path} has numbered files, which is the layout of ${tool}, so replab applies ${files} in the order of their numbers. ${versions}`
      : `${path} has the layout of ${tool}, so replab applies ${files} in the tool's order, and no down part. ${versions}`;
  return [
    asNote(layout),
    ...(named.length === 0 ? [] : [asNote(`--init leaves out ${joinWithAnd(named)}.`)]),
    ...stray.flatMap((name) => {
      const why =
        tool !== 'Flyway' && hasUpperExtension(name) ? ': that tool needs a lower-case extension' : '';
      const comesFirst = /^\d/.test(name) && name < applied[0]!;
      return describeSkip(path, name, `is not a ${tool} migration${why}`, options, comesFirst);
    }),
  ];
}

/** A warning with the options that load the skipped path too. There is none if it, or something in it, has an `--init`. */
function describeSkip(
  folder: string,
  name: string,
  why: string,
  options: InitOptions,
  comesFirst = false,
): readonly InitMessage[] {
  const { paths, pathsGivenIn } = options;
  const skipped = join(folder, name);
  if (paths.some((given) => `${resolve(given)}/`.startsWith(`${resolve(skipped)}/`))) return [];
  const warning = `--init skips ${skipped}, which ${why}.`;
  if (/\.sh$/i.test(name)) return [asWarning(`${warning} Run a script with --setup.`)];
  if (sureDownName.test(name) || !sqlName.test(name)) return [asWarning(warning)];

  // The advice inserts the path after the folder and the files of it that are given already, or before the folder.
  const last = paths.findLastIndex((path) => path === folder || resolve(path, '..') === resolve(folder));
  const all = paths.toSpliced(comesFirst ? paths.indexOf(folder) : last + 1, 0, skipped);
  if (pathsGivenIn === undefined)
    return [
      asWarning(
        `${warning} To load it too, use \`${all.map((path) => `--init ${quoteWord(path)}`).join(' ')}\`.`,
      ),
    ];
  const values = all.map((path) => JSON.stringify(relative(dirname(pathsGivenIn), path) || '.'));
  return [asWarning(`${warning} To load it too, use \`init: [${values.join(', ')}]\` in ${pathsGivenIn}.`)];
}

/** The messages for a folder of plain scripts. It warns if the order of the names puts `10_b.sql` before `2_a.sql`. */
export function describeScripts(
  path: string,
  sql: readonly string[],
  leftOut: readonly string[],
  options: InitOptions,
): readonly InitMessage[] {
  const messages = leftOut.flatMap((name) =>
    describeSkip(path, name, 'is not a .sql or .sql.gz file', options),
  );
  const early = sql.findIndex((name, i) => Number.parseInt(name, 10) > Number.parseInt(sql[i + 1] ?? '', 10));
  if (early !== -1)
    messages.push(
      asWarning(
        `--init runs ${join(path, sql[early]!)} before ${sql[early + 1]}. It sorts by number only in a folder called migrations, in which each script is NUMBER_NAME.sql with a number of its own. For another order, give --init once for each file.`,
      ),
    );
  return messages;
}
