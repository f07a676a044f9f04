/** Finds the directories of migrations. Each becomes a value of `init:`, a guess for it, or a sentence that says why not. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MigrationRefusal } from '../../../cluster/init/migrations/folder.ts';
import { findMigrationLayout } from '../../../cluster/init/migrations/layouts.ts';
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { sqlDatabaseWords } from '../../commands/shared/project/variable-names.ts';
import { addDoubt, type Finding, type Project } from './project.ts';

export interface MigrationDirectory extends Finding {
  /** Null for numbered SQL files, which any tool may have. */
  readonly tool: string | null;
}

export interface Migrations {
  /** The values for `init:`. Several are guesses, because the user has to choose. */
  readonly loadable: readonly MigrationDirectory[];
  /** The directories that only the project's own tool can run, such as those with migrations in code. */
  readonly unloadable: readonly string[];
}

export function findMigrations(project: Project, engine: EngineDescriptor | undefined): Migrations {
  const directories = project.find(/(?:migrat[^/]*(?:\/[^/]+)?|drizzle|schema)\/$/i);
  // A file that breaks the rules of its tool gets its own sentence.
  const found = directories.flatMap((path) => project.readOrWarn(path, () => readMigrations(path), []));

  const groups = Map.groupBy(
    found,
    ({ value }) => engine === undefined || suitsEngine(project, value, engine),
  );
  const [suitable = [], unsuitable = []] = [groups.get(true), groups.get(false)];
  if (unsuitable.length > 0)
    project.warn(
      `init leaves out ${joinWithAnd(unsuitable.map(({ value }) => value))}, which it cannot load into ${engine!.title}.`,
    );

  // A subdirectory is a part of its parent.
  const suitablePaths = new Set(suitable.map(({ value }) => value));
  const outer = suitable.filter(
    ({ value }) => !listParents(value).some((parent) => suitablePaths.has(parent)),
  );
  const doubt = outer.length > 1 ? 'init cannot tell which migrations to load' : undefined;

  const foundPaths = new Set(found.map(({ value }) => value));
  const unloadable = new Set<string>();
  for (const file of project.find(migrationFile))
    if (!listParents(file).some((parent) => foundPaths.has(parent)))
      unloadable.add(migrationFile.exec(file)![1]!);
  return { loadable: outer.map((finding) => addDoubt(finding, doubt)), unloadable: [...unloadable] };
}

/** A numbered file in a directory of migrations, or one level below it. The group is that directory. */
const migrationFile = /^((?:.*\/)?(?:\w+[-_])?(?:migrat(?:e|ions?)|alembic))\/(?:[^/]+\/)?[^/\d]*\d[^/]*$/i;

/** `a/b` and `a` for `a/b/c`. */
function listParents(path: string): readonly string[] {
  const parent = dirname(path);
  return parent === '.' ? [] : [parent, ...listParents(parent)];
}

/** The database that a file of Prisma or Drizzle names, such as `postgresql`. */
export function readDialect(text: string): string | null {
  const words = Array.from(
    text.matchAll(/^(?![ \t]*\/\/).*?(?:provider|dialect)"?\s*[=:]\s*["'](\w+)["']/gm),
  );
  return words[0]?.[1] ?? null;
}

/** A database in the path rules a directory out, as in `clickhouse/migrations`. It selects none: `postgres-exporter/migrations` is no schema. */
function suitsEngine(project: Project, path: string, engine: EngineDescriptor): boolean {
  const lock = [`${path}/migration_lock.toml`, `${path}/meta/_journal.json`].find((file) => existsSync(file));
  const dialect = lock && readDialect(project.read(lock));
  const pathWords = path.toLowerCase().split(/[^a-z\d]+/);
  const named = dialect ? [dialect] : pathWords.filter((word) => sqlDatabaseWords.includes(word));
  return (
    hasSql(engine) && (named.length === 0 || named.some((word) => engine.variables.words.includes(word)))
  );
}

function readMigrations(path: string): readonly MigrationDirectory[] {
  const names = readdirSync(path).filter((name) => !name.startsWith('.'));
  const layout = findMigrationLayout(path, names.toSorted());
  const [code] = layout?.unsupported ?? [];
  if (code !== undefined)
    throw new MigrationRefusal(
      join(path, code),
      'is a migration in code or a callback, which replab cannot run',
      layout!.tool,
    );
  if (layout === null || layout.sessions.flat().length === 0) return [];
  // Numbered SQL files among migrations in code, such as Django's, are only a part of the schema.
  const hasCode = [...names, ...readdirSync(dirname(path))].some((name) =>
    /^\d.*\.(?:[cm]?[jt]s|py|rb|php|exs|go)$/i.test(name),
  );
  if (layout.isGuess === true && hasCode) return [];
  const tool = layout.isGuess === true ? null : layout.tool;
  const source = tool === null ? 'numbered SQL files' : `${tool} migrations`;
  return [{ key: 'init', value: path.slice(0, -1), source, tool }];
}
