/**
 * Chooses the SQL files that `--init PATH` loads into a new cluster, and their order. A folder with the layout of a
 * migration tool (Flyway, Prisma, goose, ...) runs as that tool would run it on an empty database. Any other folder runs
 * as plain scripts, sorted by name, each on its own connection.
 *
 *     the folder has                            tool             files that run
 *     2_a.up.sql, 2_a.down.sql, 10_b.up.sql     golang-migrate   2_a.up.sql, then 10_b.up.sql
 *     schema.sql, data.sql, notes.txt           none             data.sql, then schema.sql
 *     schema.sql, rollback.sql                  none             none: the folder is refused
 */
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  listFiles,
  mayBeDownMigration,
  MigrationRefusal,
  sqlName,
  type Migration,
  type MigrationLayout,
} from './migrations/folder.ts';
import { findMigrationLayout } from './migrations/layouts.ts';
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
import type { InitMessage } from './message.ts';

/** The files of one `--init`. */
export interface InitFiles {
  /** The files in their order, with one list for each database connection. Their names include the folder. */
  readonly sessions: MigrationLayout['sessions'];
  readonly layout?: MigrationLayout;
  readonly report?: FolderReport;
  /** Notes and warnings about the choice of the files. */
  readonly messages: readonly InitMessage[];
}

export function listInitFiles(path: string, options: InitOptions): InitFiles {
  const entries = path === '-' ? null : tryOr(() => readdirSync(path), null);
  // It is standard input, a file, or unreadable. In the last case, `readInitFile` later says why.
  if (entries === null) return { sessions: [[{ name: path }]], messages: [] };

  // Choose the files.
  const names = entries.filter((name) => !name.startsWith('.')).toSorted();
  const layout = findLayout(path, names, options.sql);
  const chosen = layout?.sessions ?? listScripts(path, names);
  const withFolder = (file: Migration): Migration => ({ ...file, name: join(path, file.name) });
  const sessions = chosen.map((session) => session.map(withFolder));

  // Tell the user what runs, and what does not.
  const applied = new Set(chosen.flat().map(({ name }) => name));
  const leftOut = (layout?.names ?? names).filter((name) => !applied.has(name));
  if (layout === null) return { sessions, messages: describeScripts(path, [...applied], leftOut, options) };
  const report = { path, tool: layout.tool, applied: [...applied], leftOut };
  return { sessions, layout, report, messages: describeLayout(layout, report, options) };
}

/** Null if no tool has made the folder. Throws if one has, but replab cannot run the folder as that tool would. */
function findLayout(path: string, names: readonly string[], sql: SqlDialect): MigrationLayout | null {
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

/** The SQL files in the order of their names, as docker-entrypoint-initdb.d runs them. */
function listScripts(path: string, names: readonly string[]): InitFiles['sessions'] {
  const scripts = names.filter((name) => sqlName.test(name));
  if (scripts.length === 0) {
    const nested = listFiles(path, 3).find((name) => sqlName.test(name));
    const hint =
      nested === undefined ? '' : ` The folder ${join(path, dirname(nested).split('/')[0]!)} has some.`;
    throw refuse(
      `The folder ${path} has no .sql or .sql.gz file.${hint} Name other files with one --init each, or run your migrations with --setup.`,
    );
  }

  // Only the user can tell: running `rollback.sql` may destroy the data, and skipping `cool_down.sql` may leave some out.
  const down = scripts.find(mayBeDownMigration);
  if (down !== undefined)
    throw refuse(
      `${join(path, down)} looks like a down migration, and replab cannot tell whether it should run. Move or rename it, name the files to load with one --init each, or run your migrations with --setup.`,
    );
  return scripts.map((name) => [{ name }]);
}

function refuse(sentence: string): Error {
  return usageError('up', escapeControls(sentence));
}
