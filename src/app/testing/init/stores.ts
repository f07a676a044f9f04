/**
 * Chooses `engine` and `with`. A wrong engine would test another database than the project uses, so doubt leaves the choice
 * to the user. The SQL database is, in this order:
 *
 * 1. the one that `docker compose up` starts;
 * 2. the one of another Compose file, or of an inactive profile;
 * 3. the one that Prisma, Drizzle, the URLs or a variable such as DB_CLIENT name. They also decide between several images.
 *
 * If 3 contradicts 1, the user has to choose: Symfony writes a PostgreSQL service even for a project whose URL names MySQL.
 */
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import { formatChoice } from '../../../cluster/servers/server-choice.ts';
import {
  engineWords,
  findEngineByAlias,
  findEngineOf,
  secondStoreWords,
} from '../../../engines/engine-names.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import { engines } from '../../../engines/engines.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { isSchemeOf, readScheme } from '../../commands/shared/project/connection-strings.ts';
import { mapVariables } from '../../commands/shared/project/database-variables.ts';
import { listDriverChoices } from '../../commands/shared/project/driver-variables.ts';
import { foreignServers, foreignWords } from '../../commands/shared/project/variable-names.ts';
import type { ComposeService, ServiceTiers } from '../../commands/shared/project/compose.ts';
import { readDialect } from './migrations.ts';
import type { Project } from './project.ts';
import type { ProjectVariables } from './variables.ts';

export interface Store {
  /** As `--engine` takes it, such as `postgres@16`. */
  readonly word: string;
  readonly engine: EngineDescriptor;
  readonly source: string;
  /** An extension of the image, which a plain server lacks. */
  readonly extension?: string | undefined;
}

interface Evidence {
  readonly tiers: ServiceTiers;
  readonly variables: ProjectVariables;
  readonly hasFramework: boolean;
}

/** `main` is undefined if the user has to choose. */
export function chooseStores(
  project: Project,
  { tiers, variables, hasFramework }: Evidence,
): Readonly<Record<'main' | 'second', Store | undefined>> {
  const [started = [], ...optional] = tiers.map((tier) => tier.flatMap((one) => parseImage(one) ?? []));
  const all = [started, ...optional].flat();
  const named = listDeclaredStores(project, variables);
  // Redis is the main store only if nothing suggests another.
  const hasOtherDatabase =
    named.length > 0 ||
    hasFramework ||
    tiers[0].some(({ image }) => image.split(/[^a-z\d]+/).some((word) => foreignWords.includes(word))) ||
    engines.filter(hasSql).some((engine) => mapVariables(variables.all, engine).length > 0);

  const usable = started.length > 0 && !hasOtherDatabase ? [started] : [started, ...optional];
  const candidates = usable.map((tier) => tier.filter(isSql)).find((tier) => tier.length > 0) ?? [];
  const main =
    candidates.length > 0 || hasOtherDatabase
      ? chooseSqlStore(candidates, named, started.some(isSql))
      : pickIfSameEngine(usable.find((tier) => tier.length > 0) ?? []);

  // Beside a database that Compose starts, a Redis of another file or profile is optional.
  const neighbours = started.some(isSql) ? started : all;
  const second = neighbours.find(({ engine }) => secondStoreWords.includes(engine.name));
  const chosen = { main, second: main === undefined || isSql(main) ? second : undefined };
  const foreign = listForeignImages(tiers);
  if (foreign.length > 0) project.warn(suggestUpstream(foreign));
  // Beside such an image, no engine is no surprise.
  if (main !== undefined || foreign.length === 0 || all.some(isSql)) {
    const withoutImage = named.filter(({ word }) => !all.some(({ engine }) => isSchemeOf(word, engine)));
    warnOfOthers(project, chosen, [...all, ...withoutImage], started);
  }
  // The service that Compose does start may build its image, which init cannot read.
  if (main !== undefined && optional.flat().includes(main) && tiers[0].length > 0)
    project.warn(
      `\`docker compose up\` does not start the ${main.word} of ${main.source}. Check that it is your database.`,
    );
  return chosen;
}

function chooseSqlStore(
  candidates: readonly Store[],
  named: readonly Store[],
  composeStartsSql: boolean,
): Store | undefined {
  // The user's own files come before their templates.
  const [first] = named;
  if (first === undefined) return pickIfSameEngine(candidates);
  // MariaDB and MySQL share their words, so the image tells more than a URL.
  const agreeing = candidates.filter(({ engine }) => isSchemeOf(first.word, engine));
  if (agreeing.length === 0 && composeStartsSql) return undefined;

  if (pickIfSameEngine(named) === undefined) return pickIfSameEngine(candidates);
  return agreeing.length > 0 ? pickIfSameEngine(agreeing) : first;
}

function warnOfOthers(
  { warn }: Project,
  { main, second }: Readonly<Record<'main' | 'second', Store | undefined>>,
  all: readonly Store[],
  started: readonly Store[],
): void {
  const chosen = [main, second].filter((store) => store !== undefined);
  // Another version matters only if Compose starts it too.
  const isOther = (store: Store): boolean =>
    !chosen.some(({ word, engine }) =>
      started.includes(store) ? word === store.word : engine === store.engine,
    );
  const others = joinWithAnd([...new Set(all.filter(isOther).map(({ word }) => word))]);
  if (main === undefined) warn(`init cannot tell the database${others && `. The project has ${others}`}.`);
  else if (others !== '')
    warn(
      `The project also has ${others}, but replab starts only ${joinWithAnd(chosen.map(({ word }) => word))}.`,
    );

  for (const { source, word, extension } of chosen)
    if (extension !== undefined)
      warn(
        `The image in ${source} has the extension ${extension}, which a plain ${word} lacks. \`replab help projects\` says how to use a server that has it. Or drill your own container, with \`replab drill --upstream URL\`.`,
      );
}

/** `mongo:8` and `mcr.microsoft.com/mssql/server` are such servers, but `mongo-express` and `kafka-ui` only show one. */
export function listForeignImages(tiers: ServiceTiers): readonly string[] {
  const found = new Set<string>();
  for (const { image } of tiers.find((tier) => tier.length > 0) ?? []) {
    const path = image.replace(/(?::[^/]*|@.*)$/, '');
    if (/-(?:express|ui|exporter)$|kibana|dashboards/.test(path)) continue;
    if (path.split(/[^a-z\d]+/).some((word) => foreignServers.includes(word))) found.add(path);
  }
  return [...found];
}

export function hasSqlImage(tiers: ServiceTiers): boolean {
  return tiers
    .flat()
    .flatMap((service) => parseImage(service) ?? [])
    .some(isSql);
}

function suggestUpstream(images: readonly string[]): string {
  return `replab cannot run ${joinWithAnd(images)}. But \`replab drill --upstream\` breaks the connections to your own container: see \`replab help drill-upstream\`.`;
}

/** The engines that the files of Prisma and Drizzle name, or else the URLs. Where those do not agree, the driver variables may. */
function listDeclaredStores(project: Project, { all, inEnvFiles }: ProjectVariables): readonly Store[] {
  const files = project.find(
    /(?:^|\/)(?:migration_lock\.toml|schema\.prisma|_journal\.json|drizzle\.config\.\w+)$/,
  );
  const dialects = files.map((source) => ({ word: readDialect(project.read(source)), source }));
  if (dialects.some(({ word }) => word !== null)) return listNamedEngines(dialects);

  // Doctrine has one scheme for MySQL and MariaDB, and names the product in a parameter.
  const schemes = all.map(({ value, source }) => ({
    word: /[?&]serverVersion=[\d.-]*mariadb/i.test(value) ? 'mariadb' : readScheme(value),
    source,
  }));
  // The first value of a variable is the user's own, but tests often run on SQLite.
  const ofServer = inEnvFiles.filter(({ source }) => !/test/i.test(source));
  const drivers = Array.from(listDriverChoices(ofServer).values(), ([first]) => first!);
  const [ofUrls, ofDrivers] = [listNamedEngines(schemes), listNamedEngines(drivers)];
  return [ofUrls, ofDrivers].find(pickIfSameEngine) ?? ofUrls;
}

/** Each word is a scheme or a driver. Those of other databases do not count. */
function listNamedEngines(
  words: readonly { readonly word: string | null; readonly source: string }[],
): readonly Store[] {
  const stores: Store[] = [];
  for (const { word, source } of words) {
    const fitting = engines.filter((engine) => hasSql(engine) && isSchemeOf(word ?? '', engine));
    // `mysql2://` suits MariaDB too, but is named after MySQL.
    const engine = fitting.find(({ name }) => word!.startsWith(name)) ?? fitting[0];
    if (engine !== undefined) stores.push({ word: engine.name, engine, source });
  }
  return stores;
}

/** The first store, if all have its engine. */
function pickIfSameEngine(stores: readonly Store[]): Store | undefined {
  return stores.every(({ engine }) => engine === stores[0]!.engine) ? stores[0] : undefined;
}

function isSql({ engine }: Store): boolean {
  return hasSql(engine);
}

/** Images of PostgreSQL that are named after their extension. */
const postgresImage = /postgis|pgvector|pgvecto[.-]?rs|vectorchord|vchord|timescaledb|paradedb|citus/;

/** `docker.io/bitnami/postgresql:16.4` is `postgres@16`. Null for an image that is no engine. */
export function parseImage({ image, source }: ComposeService): Store | null {
  const [name = '', tag = ''] = image.split('@')[0]!.split('/').at(-1)!.split(':');
  const isExtended = new RegExp(`^(?:${postgresImage.source})(?:-ha|-postgres)?$`).test(name);
  const plain = isExtended ? 'postgres' : name.replace(/(?:-stack)?(?:-server)?$/, '');
  const product = engineWords.includes(plain) ? plain : findEngineByAlias(plain);
  const engine = findEngineOf(product);
  if (product === null || engine.database === null) return null;

  // The tag of most extensions begins with their own version, as in `0.8.0-pg16`.
  const version = (isExtended && name !== 'postgis' ? /pg(\d+)/ : /^v?(\d+(?:\.\d+)*)/).exec(tag)?.[1];
  const major = version?.split('.', engine.database.majorParts).join('.') ?? null;
  const extension = (postgresImage.exec(image) ?? /redis-stack|supabase/.exec(image))?.[0];
  return { word: formatChoice({ product, version: major }), engine, source, extension };
}
