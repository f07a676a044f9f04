import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import {
  hasUpperExtension,
  listFiles,
  lowerSqlName,
  MigrationRefusal,
  sqlName,
  type Migration,
  type MigrationLayout,
} from './migrations/folder.ts';
import { findMigrationLayout, guessLineRules } from './migrations/layouts.ts';
import { usageError } from '../control/errors/errors.ts';
import type { SqlDialect } from '../servers/kind.ts';
import { escapeControls } from '../../lib/controls.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { count, joinWithAnd } from '../../lib/text.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { InitHost } from './host.ts';

const downName = /(?:^|[._-])(?:down|undo|rollback|revert)\./i;
const sureDownName = /^U\d[\d._]*__|^\d+_.*\.down\.sql/i;
const mayBeMigration = /\.(?:sql|sql\.gz|sh)$|^\d.*\.(?:go|[cm]?[jt]s|py|rb|rs|php|exs|java|kt)$/i;

/** More files than these, of those that belong to a layout, would fill the screen. */
const maxNamed = 8;

/** What `--json` tells of a folder of migrations. The files are paths from the folder. */
export interface FolderReport {
  readonly path: string;
  readonly tool: string;
  readonly applied: readonly string[];
  readonly leftOut: readonly string[];
}

/** The files of one `--init`. */
export interface InitFiles {
  /** One list for each connection, with whole paths as names. */
  readonly sessions: MigrationLayout['sessions'];
  readonly layout?: MigrationLayout;
  readonly report?: FolderReport;
  /** Notes and warnings about the choice of the files. */
  readonly messages: readonly string[];
  /** About the chosen files that may be down migrations. */
  readonly downWarnings?: readonly string[];
}

/**
 * The ways to read a folder. Each later one is a fallback that keeps the folders of a release loading.
 * - `required` (0.3.0) skips the optional callbacks of a layout.
 * - `by-name` (0.3.0) also sorts numbered files by name, if they may be plain scripts.
 * - `plain` (0.2.0) knows no tool, but skips down migrations.
 */
export const folderRules = ['full', 'required', 'by-name', 'plain'] as const;
export type FolderRule = (typeof folderRules)[number];

interface InitOptions extends Pick<InitHost, 'initFile'> {
  /** The values of all `--init` options. */
  readonly paths: readonly string[];
  readonly sql: SqlDialect;
}

/** The way round all that replab cannot do for a tool. */
export function adviseTool(tool: string, sql: SqlDialect): string {
  return sql.isEmbedded
    ? `let ${tool} migrate a file of SQLite, and give the output of \`sqlite3 FILE .dump\` to --init`
    : `run ${tool} itself with --setup, in place of --init`;
}

export function listInitFiles(path: string, rule: FolderRule, options: InitOptions): InitFiles {
  // If the path cannot be read at all, `readInitFile` says why.
  const entries = path === '-' ? null : tryOr(() => readdirSync(path), null);
  if (entries === null) {
    // The user may have added a file that the folder's tool skips. As a plain script, it must not run twice.
    const isInFolder = options.paths.some((folder) => resolve(folder) === resolve(path, '..'));
    const isCovered = rule === 'plain' && isInFolder && isPlainScript(basename(path)) && existsSync(path);
    return { sessions: isCovered ? [] : [[{ name: path }]], messages: [] };
  }
  const top = entries.filter((name) => !name.startsWith('.')).toSorted();
  const isPlain = rule === 'plain' && top.some(isPlainScript);
  const seen = top.filter((name) => !isPlain || !sureDownName.test(name));
  const layout = isPlain ? null : findLayout(path, seen, options.sql);
  const byName = layout === null || (rule === 'by-name' && layout.mayGoByName === true);
  const runs = ({ name }: Migration): boolean => rule === 'full' || layout?.optional?.includes(name) !== true;
  const files = byName
    ? listScripts(path, seen, isPlain)
    : layout.sessions.map((session) => session.filter(runs));
  const sessions = files.map((session) => session.map((file) => ({ ...file, name: join(path, file.name) })));
  const applied = new Set(files.flat().map(({ name }) => name));
  const leftOut = (layout?.names ?? top).filter((name) => !applied.has(name));
  const downWarnings = [...applied]
    .filter((name) => (layout === null || layout.isGuess === true) && downName.test(name))
    .map(
      (name) =>
        `warning: --init runs ${join(path, name)}, although its name looks like that of a down migration. If it is one, run its tool with --setup.`,
    );
  if (layout === null)
    return { sessions, downWarnings, messages: describeScripts(path, [...applied], leftOut, options) };
  const report = { path, tool: layout.tool, applied: [...applied], leftOut };
  return { sessions, layout, report, downWarnings, messages: describeLayout(layout, report, options) };
}

function isPlainScript(name: string): boolean {
  return sqlName.test(name) && !sureDownName.test(name) && !name.startsWith('.');
}

function findLayout(path: string, top: readonly string[], sql: SqlDialect): MigrationLayout | null {
  const refuse = (sentence: string): Error => usageError('up', escapeControls(sentence));
  let layout: MigrationLayout | null;
  try {
    layout = findMigrationLayout(path, top);
  } catch (error) {
    if (!(error instanceof MigrationRefusal)) throw error;
    throw refuse(
      `${error.message}. Correct the folder, or ${adviseTool(error.tool, sql)}. With one --init for each file, they run as plain SQL.`,
    );
  }
  const unreadable = layout?.names.find((name) => name.endsWith('/'));
  if (unreadable !== undefined)
    throw refuse(`${join(path, unreadable)} cannot be read, and may have migrations.`);
  if (layout?.sessions.flat().length === 0)
    throw refuse(`${path} has the layout of ${layout.tool}, but no up migration in SQL.`);
  return layout;
}

function describeLayout(
  { table, unused, isGuess, unsupported = [], warnings = [] }: MigrationLayout,
  { path, tool, applied, leftOut }: FolderReport,
  options: InitOptions,
): readonly string[] {
  const { sql } = options;
  const {
    own = [],
    stray = [],
    other = [],
  } = Object.groupBy(
    leftOut.filter((name) => !unsupported.includes(name)),
    (name) => (unused?.test(name) === true ? 'own' : mayBeMigration.test(name) ? 'stray' : 'other'),
  );
  const named = [
    ...other,
    ...(own.length > maxNamed ? [`${own.length} files such as ${own[0]} (--json lists them)`] : own),
  ];
  const files = count(applied.length, 'file');
  const versions = `It does not fill the table ${table}; for that, run the tool with --setup in place of --init${sql.isEmbedded ? ', on a real engine' : ''}.`;
  return [
    isGuess === true
      ? `${path} has numbered files, which is the layout of ${tool}, so replab applies ${files} in the order of their numbers. ${versions}`
      : `${path} has the layout of ${tool}, so replab applies ${files} in the tool's order, and no down part. ${versions}`,
    ...(named.length === 0 ? [] : [`--init leaves out ${joinWithAnd(named)}.`]),
    ...stray.flatMap((name) => {
      const why =
        tool !== 'Flyway' && hasUpperExtension(name) ? ': that tool needs a lower-case extension' : '';
      return describeSkip(path, name, `is no migration of ${tool}${why}`, options);
    }),
    ...unsupported.map(
      (name) =>
        `warning: --init skips ${join(path, name)}, which only its tool can run. If the data need it, ${adviseTool(tool, sql)}.`,
    ),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
}

/** A warning with the options that load the skipped path too. There is none if they do so already. */
function describeSkip(
  folder: string,
  name: string,
  why: string,
  { paths, initFile }: InitOptions,
): readonly string[] {
  const skipped = join(folder, name);
  if (paths.some((path) => resolve(path) === resolve(skipped))) return [];
  const warning = `warning: --init skips ${skipped}, which ${why}.`;
  if (/\.sh$/i.test(name)) return [`${warning} Run a script with --setup.`];
  if (sureDownName.test(name) || ![name, ...listFiles(skipped, 2)].some((file) => sqlName.test(file)))
    return [warning];
  const last = paths.findLastIndex((path) => path === folder || resolve(path, '..') === resolve(folder));
  const all = paths.toSpliced(last + 1, 0, skipped);
  if (initFile === undefined)
    return [
      `${warning} To load it too, use \`${all.map((path) => `--init ${quoteWord(path)}`).join(' ')}\`.`,
    ];
  const values = all.map((path) => JSON.stringify(relative(dirname(initFile), path) || '.'));
  return [`${warning} To load it too, use \`init: [${values.join(', ')}]\` in ${initFile}.`];
}

/** Any other folder stands for its SQL files in the order of their names, as docker-entrypoint-initdb.d does. */
function listScripts(
  path: string,
  top: readonly string[],
  isFallback: boolean,
): readonly (readonly Migration[])[] {
  // Releases skipped a file such as `rollback.SQL`, and running it would destroy the data that they loaded.
  const sql = top.filter((name) => (downName.test(name) ? lowerSqlName : sqlName).test(name));
  if (sql.length === 0) {
    const inner = listFiles(path, 3).find((name) => sqlName.test(name));
    const hint =
      inner === undefined ? '' : ` The folder ${join(path, dirname(inner).split('/')[0]!)} has some.`;
    throw usageError(
      'up',
      escapeControls(
        `The folder ${path} has no .sql or .sql.gz file.${hint} Name other files with one --init each, or run your migrations with --setup.`,
      ),
    );
  }
  return sql.map((name) => [{ name, ...(isFallback && guessLineRules(join(path, name))) }]);
}

function describeScripts(
  path: string,
  sql: readonly string[],
  leftOut: readonly string[],
  options: InitOptions,
): readonly string[] {
  const messages = leftOut.flatMap((name) => {
    const why =
      downName.test(name) || sureDownName.test(name)
        ? 'looks like a down migration'
        : 'is not a .sql or .sql.gz file';
    return describeSkip(path, name, why, options);
  });
  const early = sql.findIndex((name, i) => Number.parseInt(name, 10) > Number.parseInt(sql[i + 1] ?? '', 10));
  if (early !== -1)
    messages.push(
      `warning: --init runs ${join(path, sql[early]!)} before ${sql[early + 1]}. It sorts by number only in a folder called migrations, in which each script is NUMBER_NAME.sql with a number of its own. For another order, give --init once for each file.`,
    );
  return messages;
}
