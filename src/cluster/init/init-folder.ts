import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  listFiles,
  MigrationRefusal,
  sqlName,
  type Migration,
  type MigrationLayout,
} from './migrations/folder.ts';
import { findMigrationLayout } from './migrations/layouts.ts';
import { usageError } from '../control/errors/errors.ts';
import type { SqlDialect } from '../servers/kind.ts';
import { escapeControls } from '../../lib/controls.ts';
import { count, joinWithAnd } from '../../lib/text.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { InitHost } from './host.ts';

const downName = /(?:^|[._-])(?:down|undo|rollback|revert)\./i;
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
}

/** The way round all that replab cannot do for a tool. */
export function adviseTool(tool: string, sql: SqlDialect): string {
  return sql.isEmbedded
    ? `let ${tool} migrate a file of SQLite, and give the output of \`sqlite3 FILE .dump\` to --init`
    : `run ${tool} itself with --setup, in place of --init`;
}

export function listInitFiles(host: Pick<InitHost, 'announce'>, path: string, sql: SqlDialect): InitFiles {
  // If the path cannot be read at all, `readInitFile` says why.
  const entries = path === '-' ? null : tryOr(() => readdirSync(path), null);
  if (entries === null) return { sessions: [[{ name: path }]] };
  const top = entries.filter((name) => !name.startsWith('.')).toSorted();
  const say = (sentence: string): void => host.announce(escapeControls(sentence));
  const locate = (sessions: InitFiles['sessions']): InitFiles['sessions'] =>
    sessions.map((files) => files.map((file) => ({ ...file, name: join(path, file.name) })));
  const layout = findLayout(path, top, sql);
  if (layout === null || layout.isGuess === true)
    for (const name of top.filter((one) => downName.test(one) && sqlName.test(one)))
      say(
        `warning: --init runs ${join(path, name)}, although its name looks like that of a down migration. If it is one, run its tool with --setup.`,
      );
  if (layout === null) return { sessions: locate(listScripts(path, top, say)) };
  const applied = new Set(layout.sessions.flat().map(({ name }) => name));
  const leftOut = layout.names.filter((name) => !applied.has(name));
  const report = { path, tool: layout.tool, applied: [...applied], leftOut };
  for (const sentence of describeLayout(layout, report, sql)) say(sentence);
  return { sessions: locate(layout.sessions), layout, report };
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
    throw refuse(`${path} has the layout of ${layout.tool}, but no up migration.`);
  return layout;
}

function describeLayout(
  { table, unused, isGuess, warnings = [] }: MigrationLayout,
  { path, tool, applied, leftOut }: FolderReport,
  sql: SqlDialect,
): readonly string[] {
  const {
    own = [],
    stray = [],
    other = [],
  } = Object.groupBy(leftOut, (name) =>
    unused?.test(name) === true ? 'own' : mayBeMigration.test(name) ? 'stray' : 'other',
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
    ...stray.map((name) => `warning: --init skips ${join(path, name)}, which is no migration of ${tool}.`),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
}

/** Any other folder stands for its SQL files in the order of their names, as docker-entrypoint-initdb.d does. */
function listScripts(
  path: string,
  top: readonly string[],
  say: (sentence: string) => void,
): readonly (readonly Migration[])[] {
  if (!top.some((name) => sqlName.test(name))) {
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
  for (const name of top.filter((one) => !sqlName.test(one))) {
    const skipped = join(path, name);
    const hasSql = listFiles(skipped, 2).some((inner) => sqlName.test(inner));
    const advice = hasSql ? ` To load its SQL too, give --init ${skipped}.` : '';
    say(
      `warning: --init skips ${skipped}, which is not a .sql or .sql.gz file.${name.endsWith('.sh') ? ' Run a script with --setup.' : advice}`,
    );
  }
  const sql = top.filter((name) => sqlName.test(name));
  const early = sql.findIndex((name, i) => Number.parseInt(name, 10) > Number.parseInt(sql[i + 1] ?? '', 10));
  if (early !== -1)
    say(
      `warning: --init runs ${join(path, sql[early]!)} before ${sql[early + 1]}. It sorts by number only in a folder called migrations, in which each script is NUMBER_NAME.sql with a number of its own. For another order, give --init once for each file.`,
    );
  return sql.map((name) => [{ name }]);
}
