/** Chooses the migration directory for `init:`. If several remain, the user chooses. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { MigrationRefusal } from '../../../cluster/init/migrations/folder.ts';
import { findMigrationLayout } from '../../../cluster/init/migrations/layouts.ts';
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import type { EngineRow } from '../../../engines/engine-row.ts';
import { engines } from '../../../engines/engines.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { foreignWords } from '../database-variables.ts';
import type { Detected, Project } from './project.ts';

const databaseWords = [
  ...foreignWords,
  ...engines.filter(hasSql).flatMap(({ variables }) => variables.words),
];

export function chooseMigrations(project: Project, engine: EngineRow | undefined): readonly Detected[] {
  const found = project
    .find(/(?:migrat[^/]*(?:\/[^/]+)?|drizzle|schema)\/$/i)
    .flatMap((path) => project.readOrWarn(path, () => readMigrations(path), []));
  const list = (some: readonly Detected[]): string => joinWithAnd(some.map(({ value }) => value));

  const ofEngine = found.filter(({ value }) => engine === undefined || suitsEngine(project, value, engine));
  if (ofEngine.length === 0 && found.length > 0)
    project.warn(`init leaves out ${list(found)}, which it cannot load into ${engine!.title}.`);

  // A subdirectory is a part of its parent.
  const outer = ofEngine.filter(({ value }) => !ofEngine.some((one) => value.startsWith(`${one.value}/`)));
  if (outer.length > 1)
    project.warn(`init cannot tell which migrations to load. It has found ${list(outer)}.`);
  return outer.length === 1 ? outer : [];
}

/** The database that a file of Prisma or Drizzle names, such as `postgresql`. */
export function readDialect(text: string): string | null {
  const words = Array.from(
    text.matchAll(/^(?![ \t]*\/\/).*?(?:provider|dialect)"?\s*[=:]\s*["'](\w+)["']/gm),
  );
  return words[0]?.[1] ?? null;
}

/** A database in the path rules a directory out, as in `clickhouse/migrations`. It selects none: `postgres-exporter/migrations` is no schema. */
function suitsEngine(project: Project, path: string, engine: EngineRow): boolean {
  const lock = [`${path}/migration_lock.toml`, `${path}/meta/_journal.json`].find((file) => existsSync(file));
  const dialect = lock && readDialect(project.read(lock));
  const pathWords = path.toLowerCase().split(/[^a-z\d]+/);
  const named = dialect ? [dialect] : pathWords.filter((word) => databaseWords.includes(word));
  return (
    hasSql(engine) && (named.length === 0 || named.some((word) => engine.variables.words.includes(word)))
  );
}

function readMigrations(path: string): readonly Detected[] {
  const names = readdirSync(path).filter((name) => !name.startsWith('.'));
  const layout = findMigrationLayout(path, names.toSorted());
  const [code] = layout?.unsupported ?? [];
  if (code !== undefined)
    throw new MigrationRefusal(
      path + code,
      'is a migration in code or a callback, which replab cannot run',
      layout!.tool,
    );
  if (layout === null || layout.sessions.flat().length === 0) return [];
  // Numbered SQL files among migrations in code, such as Django's, are only a part of the schema.
  const hasCode = [...names, ...readdirSync(dirname(path))].some((name) =>
    /^\d.*\.(?:[cm]?[jt]s|py|rb|php|exs|go)$/i.test(name),
  );
  if (layout.isGuess === true && hasCode) return [];
  const source = layout.isGuess === true ? 'numbered SQL files' : `${layout.tool} migrations`;
  return [{ key: 'init', value: path.slice(0, -1), source }];
}
