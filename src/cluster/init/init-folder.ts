/**
 * Chooses the SQL files that `--init PATH` loads into a new cluster, and their order. A folder with the layout of a
 * migration tool (Flyway, Prisma, goose, ...) runs as that tool would run it on an empty database. Any other folder runs
 * as plain scripts, sorted by name, each on its own connection.
 *
 *     the folder has                            tool             files that run
 *     2_a.up.sql, 2_a.down.sql, 10_b.up.sql     golang-migrate   2_a.up.sql, then 10_b.up.sql
 *     schema.sql, data.sql, notes.txt           none             data.sql, then schema.sql
 *     schema.sql, rollback.sql                  none             none: the folder is refused
 *     1_a.sql, 2_b.go                           goose            none: replab cannot run all of it
 */
import { readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import {
  listFiles,
  maxLevels,
  mayBeDownMigration,
  MigrationRefusal,
  programName,
  sqlName,
  sureDownName,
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

/** docker-entrypoint-initdb.d unpacks these too. */
const packedSqlName = /\.sql\.(?:xz|zst|bz2)$/i;

/** Subfolders with SQL that is not meant to fill a database. */
const unloadedFolder = /^(?:downs?|undo|rollbacks?|reverts?|archived?|old|query|queries)$/i;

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
  if (layout === null || layout.isGuess === true) refuseLeftOutScripts(path, leftOut, options);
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
  const [code] = layout?.unsupported ?? [];
  if (code !== undefined)
    throw refuse(
      `Only ${layout!.tool} can run ${join(path, code)}, so --init would load a part of the schema. To get all of it, ${adviseTool(layout!.tool, sql)}${sql.isEmbedded ? ', or run it with --setup on a real engine' : ''}. To load only the SQL files, name them with one --init each.`,
    );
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

/** With no tool to say which files belong, a skipped `03_seed.sh` or `seeds/a.sql` may be a part of the data. */
function refuseLeftOutScripts(folder: string, leftOut: readonly string[], options: InitOptions): void {
  for (const name of leftOut) {
    const path = join(folder, name);
    const way = isGiven(path, options) ? null : adviseLoading(path, options);
    if (way === null) continue;
    throw refuse(`--init cannot run ${path}, so it would load only a part of ${folder}. ${way}`);
  }
}

/** Null for a path that is no part of the data, or whose SQL files other `--init` options load. */
function adviseLoading(path: string, options: InitOptions): string | null {
  const name = basename(path);
  if (programName.test(name))
    return 'If the data need it, name the SQL files with one --init each, and run the rest with --setup. If not, move it out of the folder.';
  if (packedSqlName.test(name)) return 'Unpack that file, or pack it with gzip.';
  if (/\.(?:[a-z]+sql|ddl)$/i.test(name))
    return 'Give that file an --init of its own, or let its name end in .sql.';

  const missed = listFiles(path, maxLevels).find((file) => {
    const names = [name, ...file.split('/')];
    const isData = sqlName.test(file) && !sureDownName.test(basename(file));
    // A folder with an `--init` of its own is checked by itself.
    const isLoaded = names.some((_, depth) => isGiven(join(path, ...names.slice(1, depth + 1)), options));
    return isData && !isLoaded && !names.some((one) => unloadedFolder.test(one));
  });
  if (missed === undefined) return null;
  return `Nothing loads ${join(path, missed)}. Give that subfolder an --init of its own, or name the files to load with one --init each. If it must not run, move it out of the folder.`;
}

function isGiven(path: string, { paths }: InitOptions): boolean {
  return paths.some((given) => resolve(given) === resolve(path));
}

function refuse(sentence: string): Error {
  return usageError('up', escapeControls(sentence));
}
