/**
 * Tells from the files of a folder which migration tool has made it, and what that tool would run on an empty database.
 *
 *     meta/_journal.json       Drizzle        1_a.sql with `-- +goose Up`     goose
 *     1_a/migration.sql        Prisma         1_a.sql with `-- migrate:up`    dbmate
 *     1_a/up.sql               Diesel         1_a.up.sql, 1_a.down.sql        golang-migrate or sqlx
 *     V1__a.sql                Flyway         1_a.sql alone                   sqlx, as a guess
 */
import { basename, dirname, join, resolve } from 'node:path';
import { inputLimits } from '../../../lib/input-limits.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { checkJsonDepth, readUserFile } from '../../user-files/read.ts';
import { findFlywayLayout } from './flyway.ts';
import {
  hasUpperExtension,
  listFiles,
  lowerSqlName,
  padNumber,
  readHead,
  mayBeDownMigration,
  MigrationRefusal,
  sortByVersion,
  sqlName,
  type Migration,
  type MigrationLayout,
} from './folder.ts';

/** `top` has the entries of the folder itself. Null: the folder is not of this tool. */
type FindLayout = (folder: string, top: readonly string[]) => MigrationLayout | null;

const numbered = /^(\d+)_/;

const findDrizzleJournal: FindLayout = (folder) => {
  const tool = 'Drizzle';
  const journal = 'meta/_journal.json';
  const names = listFiles(folder, 2);
  if (!names.includes(journal)) return null;
  const path = join(folder, journal);
  const json = checkJsonDepth(readUserFile(path, inputLimits.document), path);
  const tags = tryOr(
    () => (JSON.parse(json) as { entries: { tag: unknown }[] }).entries.map(({ tag }) => tag),
    [null],
  );
  if (!tags.every((tag) => typeof tag === 'string'))
    throw new MigrationRefusal(path, 'is no JSON with a list of entries that each have a tag', tool);
  const listed = tags.map((tag) => `${String(tag)}.sql`);
  const missing = listed.find((name) => !names.includes(name));
  if (missing !== undefined) throw new MigrationRefusal(path, `lists ${missing}, which does not exist`, tool);
  const steps = listed.map((name) => ({ name, asTransaction: true, hasBreakpoints: true }));
  return { tool, table: '__drizzle_migrations', names, sessions: [steps], unused: /^meta\// };
};

/** Drizzle has the layout of Prisma from its version 1 on. Both sort by the name of the folder. */
const findPrisma: FindLayout = (folder, top) => {
  const names = listFiles(folder, 2);
  const isDrizzle = names.some((name) => name.endsWith('/snapshot.json'));
  const tool = isDrizzle ? 'Drizzle' : 'Prisma';
  const isSure = isDrizzle || top.includes('migration_lock.toml');
  const found = listInSubfolders(folder, top, 'migration.sql', tool, isSure);
  if (found.length === 0) return null;
  const ordered = isDrizzle ? found.toSorted((a, b) => a.localeCompare(b)) : found;
  return {
    tool,
    table: isDrizzle ? '__drizzle_migrations' : '_prisma_migrations',
    names,
    sessions: [ordered.map((name) => ({ name, asTransaction: true, hasBreakpoints: isDrizzle }))],
    unused: /\/(?:down\.sql|snapshot\.json)$/,
  };
};

const findDiesel: FindLayout = (folder, top) => {
  const names = listFiles(folder, 2);
  const hasDown = names.some((name) => /^\d.*\/down\.sql$/.test(name));
  const found = listInSubfolders(folder, top, 'up.sql', 'Diesel', hasDown);
  if (found.length === 0) return null;

  // `2024-01-31-120000_users/up.sql` has the version 20240131120000.
  const findVersion = (name: string): string => name.split(/[_/]/)[0]!.replaceAll('-', '');
  const steps = sortByVersion(folder, 'Diesel', found, findVersion).map((name) => {
    const metadata = readHead(join(folder, name, '../metadata.toml'));
    return { name, asTransaction: !/^\s*run_in_transaction\s*=\s*false/m.test(metadata) };
  });
  return {
    tool: 'Diesel',
    table: '__diesel_schema_migrations',
    names,
    sessions: [steps],
    unused: /\/down\.sql$/,
  };
};

const findGoose: FindLayout = (folder, top) => {
  const mark = /^--[ \t]*\+goose[ \t]+up\b|"github\.com\/pressly\/goose/im;
  const versioned = top.filter((name) => /^0*[1-9]\d*_.*(?:\.sql|(?<!_test)\.go)$/.test(name));
  if (!versioned.some((name) => mark.test(readHead(join(folder, name))))) return null;
  const { sql = [], go = [] } = Object.groupBy(versioned, (name) => (name.endsWith('.go') ? 'go' : 'sql'));
  const sessions = [sortByNumber(folder, 'goose', sql, { markedBy: 'goose' })];
  return { tool: 'goose', table: 'goose_db_version', names: top, sessions, unsupported: go };
};

/** dbmate sorts by name, so `10` comes before `2`. */
const findDbmate: FindLayout = (folder, top) => {
  const versioned = top.filter((name) => /^\d.*\.sql$/.test(name));
  if (!versioned.some((name) => /^--\s*migrate:up\b/m.test(readHead(join(folder, name))))) return null;
  const steps = versioned.map((name) => ({ name, asTransaction: true, markedBy: 'dbmate' as const }));
  return { tool: 'dbmate', table: 'schema_migrations', names: top, sessions: [steps] };
};

/** golang-migrate and sqlx name their pairs of files alike. Only sqlx also has migrations without a down part. */
const findPairs: FindLayout = (folder, top) => {
  const paired = top.filter((name) => /^\d+_.*\.(?:up|down)\.\w+(?:\.gz)?$/i.test(name));
  const unused = /\.down\.\w+(?:\.gz)?$/i;
  // Without a down file, the folder may have plain scripts, and this layout would skip the unnumbered ones. So the
  // layout then applies only if all scripts are numbered.
  if (paired.length === 0 || !(paired.some((name) => unused.test(name)) || isAllNumbered(top))) return null;

  const unsupported = paired.filter((name) => /\.up\.(?!\w*sql|sqlite)\w+$/i.test(name));
  const ups = paired.filter((name) => !unused.test(name) && !unsupported.includes(name));
  // golang-migrate needs `.up.` in lower case, and sqlx `.sql`. If no file suits either tool, all up files run.
  const exact = ups.filter((name) => name.includes('.up.') || lowerSqlName.test(name));
  const single = top.filter(
    (name) => numbered.test(name) && lowerSqlName.test(name) && !paired.includes(name),
  );
  const tool = single.length > 0 ? 'sqlx' : 'golang-migrate or sqlx';
  return {
    tool,
    table: single.length > 0 ? '_sqlx_migrations' : 'schema_migrations or _sqlx_migrations',
    names: top,
    sessions: [sortByNumber(folder, tool, [...(exact.length > 0 ? exact : ups), ...single])],
    unsupported,
    unused,
  };
};

/**
 * Numbered files such as `1_a.sql`. Many folders of plain scripts look like this too, so each file keeps its own connection and
 * gets no transaction. If numbers and names give different orders, Cargo.toml or the folder's name must also point to sqlx.
 */
const findSqlx: FindLayout = (folder, top) => {
  const hasCargo = /^[^#\n]*\bsqlx\b/m.test(readHead(join(resolve(folder), '../Cargo.toml')));
  const candidates = top.filter((name) => !hasCargo || !hasUpperExtension(name));
  const sql = candidates.filter((name) => sqlName.test(name));
  if (sql.length === 0 || !isAllNumbered(candidates)) return null;
  // sqlx would run `99_rollback.sql`, but among plain scripts it may undo the others. `listScripts` refuses those.
  if (!hasCargo && sql.some(mayBeDownMigration)) return null;
  const steps = sortByNumber(folder, 'sqlx', sql);
  const mayGoByName = !hasCargo && steps.some(({ name }, i) => name !== sql[i]);
  if (mayGoByName && !isNamedForSqlx(resolve(folder))) return null;
  const sessions = steps.map(({ name }) => [{ name }]);
  return { tool: 'sqlx', table: '_sqlx_migrations', names: top, sessions, isGuess: true, mayGoByName };
};

/** sqlx calls its folder `migrations`, and a project may have one in it for each database. */
function isNamedForSqlx(path: string): boolean {
  return /migrat|sqlx/i.test(basename(path)) || /^migrations$/i.test(basename(dirname(path)));
}

/** The layouts with the clearest signs come first. The last one takes numbered scripts. */
const layouts = [
  findDrizzleJournal,
  findPrisma,
  findDiesel,
  findGoose,
  findDbmate,
  findPairs,
  findFlywayLayout,
  findSqlx,
];

/** Null for any other folder. Throws MigrationRefusal. */
export function findMigrationLayout(folder: string, top: readonly string[]): MigrationLayout | null {
  for (const find of layouts) {
    const layout = find(folder, top);
    if (layout !== null) return layout;
  }
  return null;
}

/** Whether each script is plain SQL, and has a number of its own. */
function isAllNumbered(top: readonly string[]): boolean {
  const scripts = top.filter((name) => sqlName.test(name) || name.endsWith('.sh'));
  const versions = new Set(scripts.map((name) => /^0*(\d+)_.*\.sql$/i.exec(name)?.[1]));
  return !versions.has(undefined) && versions.size === scripts.length;
}

function sortByNumber(
  folder: string,
  tool: string,
  names: readonly string[],
  more: Partial<Migration> = {},
): readonly Migration[] {
  const sorted = sortByVersion(folder, tool, names, (name) => padNumber(numbered.exec(name)![1]!));
  return sorted.map((name) => ({ name, asTransaction: true, ...more }));
}

/**
 * The migrations of a tool that gives each one a subfolder, such as `1_a/up.sql`. If the folder itself has SQL files,
 * it may be one of plain scripts, so the result is empty unless other signs confirm the tool (`isSure`).
 */
function listInSubfolders(
  folder: string,
  top: readonly string[],
  file: string,
  tool: string,
  isSure: boolean,
): readonly string[] {
  const inner = new Map(top.map((name) => [name, listFiles(join(folder, name), 1)]));
  const found = top.filter((name) => inner.get(name)!.includes(file));
  if (found.length === 0 || (!isSure && top.some((name) => lowerSqlName.test(name)))) return [];
  const other = top.find((name) => /^\d/.test(name) && inner.get(name)!.length > 0 && !found.includes(name));
  if (other !== undefined)
    throw new MigrationRefusal(
      join(folder, other),
      `has no ${file}, but only ${inner.get(other)!.join(', ')}`,
      tool,
    );
  return found.map((name) => `${name}/${file}`);
}
