/**
 * Chooses the SQL files that `--init PATH` loads into a new cluster, and their order. A folder with the layout of a
 * migration tool (Flyway, Prisma, goose, ...) runs as that tool would run it on an empty database. Any other folder runs
 * as plain scripts, sorted by name, each on its own connection.
 *
 *     the folder has                            tool             files that run
 *     2_a.up.sql, 2_a.down.sql, 10_b.up.sql     golang-migrate   2_a.up.sql, then 10_b.up.sql
 *     schema.sql, data.sql, notes.txt           none             data.sql, then schema.sql
 */
import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  downName,
  listFiles,
  lowerSqlName,
  maxLevels,
  MigrationRefusal,
  padVersion,
  sqlName,
  sureDownName,
  type Migration,
  type MigrationLayout,
} from './migrations/folder.ts';
import { findMigrationLayout, guessLineRules } from './migrations/layouts.ts';
import { usageError } from '../control/errors/errors.ts';
import type { SqlDialect } from '../servers/kind.ts';
import { escapeControls } from '../../lib/controls.ts';
import { tryOr } from '../../lib/try-or.ts';
import {
  adviseTool,
  describeLayout,
  describeScripts,
  type FolderReport,
  type InitOptions,
} from './folder-messages.ts';
import { asWarning, type InitMessage } from './message.ts';

/** The files of one `--init`. */
export interface InitFiles {
  /** The files in their order, with one list for each database connection. Their names include the folder. */
  readonly sessions: MigrationLayout['sessions'];
  readonly layout?: MigrationLayout;
  readonly report?: FolderReport;
  /** Notes and warnings about the choice of the files. */
  readonly messages: readonly InitMessage[];
  /** A warning for each chosen file that may be a down migration, which undoes another one. */
  readonly downWarnings?: readonly InitMessage[];
}

/**
 * The ways to read a folder. The caller tries them in this order, until the files load. All but the first imitate an
 * earlier release of replab, so that a folder that loaded then still loads.
 * - `full` runs all that the tool would run.
 * - `required` (0.3.0) skips the tool's optional callbacks, such as Flyway's afterValidate.sql.
 * - `by-name` (0.3.0) also sorts numbered files by name (10 before 2), if they may be plain scripts.
 * - `plain` (0.2.0) ignores the tool, but skips down migrations. Where that would give wrong data, it is like `required`.
 */
export const folderRules = ['full', 'required', 'by-name', 'plain'] as const;
export type FolderRule = (typeof folderRules)[number];

export function listInitFiles(path: string, rule: FolderRule, options: InitOptions): InitFiles {
  const entries = path === '-' ? null : tryOr(() => readdirSync(path), null);
  // It is standard input, a file, or unreadable. In the last case, `readInitFile` later says why.
  if (entries === null)
    return { sessions: runsWithItsFolder(path, rule, options) ? [] : [[{ name: path }]], messages: [] };

  // Find the tool. Null: the folder has plain scripts.
  const names = entries.filter((name) => !name.startsWith('.')).toSorted();
  const ignoresTool = rule === 'plain' && listPlainScripts(path).length > 0;
  const candidates = ignoresTool ? names.filter((name) => !sureDownName.test(name)) : names;
  const layout = ignoresTool ? null : findLayout(path, candidates, options.sql);

  // Choose the files.
  const goesByName = layout === null || (rule === 'by-name' && layout.mayGoByName === true);
  const runs = ({ name }: Migration): boolean => rule === 'full' || layout?.optional?.includes(name) !== true;
  const chosen = goesByName
    ? listScripts(path, candidates, ignoresTool)
    : layout.sessions.map((session) => session.filter(runs));
  const withFolder = (file: Migration): Migration => ({ ...file, name: join(path, file.name) });
  const sessions = chosen.map((session) => session.map(withFolder));

  // Tell the user what runs, and what does not.
  const applied = new Set(chosen.flat().map(({ name }) => name));
  const leftOut = (layout?.names ?? names).filter((name) => !applied.has(name));
  const isToolCertain = layout !== null && layout.isGuess !== true;
  const mayBeDown = isToolCertain ? [] : [...applied].filter((name) => downName.test(name));
  const downWarnings = mayBeDown.map((name) => warnOfDownMigration(join(path, name)));
  if (layout === null)
    return { sessions, downWarnings, messages: describeScripts(path, [...applied], leftOut, options) };
  const report = { path, tool: layout.tool, applied: [...applied], leftOut };
  return { sessions, layout, report, downWarnings, messages: describeLayout(layout, report, options) };
}

/**
 * With `--init db --init db/seed.sql`, the user adds a file that the folder's tool skips. But under the rule `plain`, the
 * folder runs that file too, and it must not run twice.
 */
function runsWithItsFolder(file: string, rule: FolderRule, { paths }: InitOptions): boolean {
  const isFolderGiven = paths.some((folder) => resolve(folder) === resolve(file, '..'));
  return rule === 'plain' && isFolderGiven && listPlainScripts(dirname(file)).includes(basename(file));
}

function warnOfDownMigration(file: string): InitMessage {
  return asWarning(
    `--init runs ${file}, although its name looks like that of a down migration. If it is one, run its tool with --setup.`,
  );
}

/** The SQL files of a folder without down migrations. Empty if running them by name would give wrong data. */
function listPlainScripts(path: string): readonly string[] {
  const names = listFiles(path, maxLevels);
  const scripts = names.filter((name) => sqlName.test(name) && !sureDownName.test(name));

  // A subfolder has SQL, or may have some: a name that ends with a slash is a folder that cannot be read.
  if (scripts.some((name) => name.includes('/')) || names.some((name) => name.endsWith('/'))) return [];
  // Only Flyway knows when to run a file with a .conf, a callback, or a repeatable (R) or baseline (B) migration.
  if (names.some((name) => name.endsWith('.sql.conf'))) return [];
  if (scripts.some((name) => /^(?:(?:before|after)[A-Z]|R__|B[\d._]+__)/.test(name))) return [];

  // The names must sort as their versions do, which V10__b.sql and V2__a.sql do not.
  let previousVersion = '';
  for (const name of scripts) {
    const [, prefix, digits] = /^(V?)(\d+(?:[._]\d+)*)/.exec(name) ?? [];
    if (digits === undefined) continue;
    const version = prefix + padVersion(digits);
    if (version < previousVersion) return [];
    previousVersion = version;
  }
  return scripts;
}

/** Null if no tool has made the folder. Throws if one has, but replab cannot run the folder as that tool would. */
function findLayout(path: string, names: readonly string[], sql: SqlDialect): MigrationLayout | null {
  const refuse = (sentence: string): Error => usageError('up', escapeControls(sentence));
  let layout: MigrationLayout | null;
  try {
    layout = findMigrationLayout(path, names);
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

/**
 * The SQL files in the order of their names, as docker-entrypoint-initdb.d runs them. With `guessesLineRules`, a file
 * with a mark such as `-- +goose Down` still runs without its down part.
 */
function listScripts(
  path: string,
  names: readonly string[],
  guessesLineRules: boolean,
): InitFiles['sessions'] {
  // The extension may have any case, except in a name such as `rollback.SQL`. Earlier releases skipped that file, and
  // running it now would destroy the data that the other files load.
  const scripts = names.filter((name) => (downName.test(name) ? lowerSqlName : sqlName).test(name));
  if (scripts.length === 0) {
    const nested = listFiles(path, 3).find((name) => sqlName.test(name));
    const hint =
      nested === undefined ? '' : ` The folder ${join(path, dirname(nested).split('/')[0]!)} has some.`;
    throw usageError(
      'up',
      escapeControls(
        `The folder ${path} has no .sql or .sql.gz file.${hint} Name other files with one --init each, or run your migrations with --setup.`,
      ),
    );
  }
  return scripts.map((name) => [{ name, ...(guessesLineRules && guessLineRules(join(path, name))) }]);
}
