/**
 * If `init` cannot choose an engine, it asks a weaker question: does the project use any database? A package.json that
 * depends on `pg` does. Its replab.yaml gets an empty `engine:`, which replab refuses, because on the built-in nodes the
 * program would keep its own DATABASE_URL. A project without any sign runs on the built-in nodes.
 */
import { engines } from '../../../engines/engines.ts';
import { mapVariables } from '../../commands/shared/project/database-variables.ts';
import type { ProjectVariable } from '../../commands/shared/project/env-files.ts';
import { foreignServers, foreignWords } from '../../commands/shared/project/variable-names.ts';
import type { Project } from './project.ts';
import type { ServiceTiers } from '../../commands/shared/project/compose.ts';

/** The files that list a project's libraries, and direnv's variables, at its top or at most two directories below. */
const manifest =
  /^(?:[^/]+\/){0,2}(?:package\.json|[^/]*requirements[^/]*\.txt|requirements\/[^/]+\.txt|setup\.(?:py|cfg)|\.envrc|pyproject\.toml|Pipfile|Gemfile|go\.mod|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?|composer\.json|[^/]+\.csproj)$/;

/** A file or directory of a schema. */
const schemaPath = /\.(?:sql|prisma)$|(?:^|\/)migrations\/$/i;

/** The drivers and ORMs that are not named after a database. Each is one lower-case word of a package's name. */
const libraryWords =
  'aiomysql asyncpg bullmq drizzle etcd3 gorm ioredis jedis knex kysely libsql mikro mongoose mysqlclient neondatabase npgsql pgx planetscale pq prisma psycopg psycopg2 pymongo pymysql sequelize slonik sqlalchemy sqlx supabase typeorm'.split(
    ' ',
  );

const databaseWords: ReadonlySet<string> = new Set([
  ...engines.flatMap(({ variables }) => variables.words),
  ...foreignWords,
  ...foreignServers,
  ...libraryWords,
]);

export function hasDatabaseSign(
  project: Project,
  tiers: ServiceTiers,
  variables: readonly ProjectVariable[],
): boolean {
  if (project.find(schemaPath).length > 0) return true;
  if (engines.some((engine) => mapVariables(variables, engine).length > 0)) return true;

  // The program would inherit an exported DATABASE_URL.
  const exported = Object.entries(process.env).map(([name, value = '']) => ({ name, value, source: '' }));
  if (engines.some((engine) => mapVariables(exported, engine).some(({ hasAddress }) => hasAddress)))
    return true;

  const texts = [
    ...tiers.flat().map(({ image }) => image),
    ...variables.map(({ name, value }) => `${name} ${value.split(':')[0]}`),
    ...project.find(manifest).map((path) => project.read(path)),
  ];
  const words = texts.flatMap((text) => text.toLowerCase().split(/[^a-z\d]+/));
  // A file that cannot be read may have a sign.
  return project.hasSkippedFile || words.some((word) => databaseWords.has(word));
}
