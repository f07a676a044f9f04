/**
 * A program that reads POSTGRES_URL from `.env` ignores replab's DATABASE_URL, and sends its migrations and its tests to the
 * user's own database. So replab looks for such hazards before it starts anything. It refuses a certain one with a clear
 * message. A doubtful one is refused too, unless the kernel closes the ports to which it leads (`closed-ports.ts`).
 *
 * The option `env` (`--env`, or in replab.yaml) maps a variable to the cluster. So the message for this example advises
 * `--env POSTGRES_URL=leader`. A store is a database that replab starts: the main one, or a second one, the Redis of `--with`.
 */
import { statSync } from 'node:fs';
import { hasSql } from '../../../../cluster/servers/engine-lists.ts';
import { findEngineOf } from '../../../../engines/engine-names.ts';
import { engines } from '../../../../engines/engines.ts';
import { quoteWord } from '../../../../lib/shell-words.ts';
import { capitalize, joinWithAnd } from '../../../../lib/text.ts';
import {
  findClientPort,
  formatMapping,
  isAddress,
  listDefaultNames,
  mapStoreVariables,
  mapVariables,
  type EnvEntry,
} from './database-variables.ts';
import { choosesEngine, listDriverChoices } from './driver-variables.ts';
import { readScheme } from './connection-strings.ts';
import { isSocket } from './database-ports.ts';
import type { ProjectVariable } from './env-files.ts';
import { findFixedAddresses, namesOtherServer, pickAddresses } from './fixed-addresses.ts';
import { isKept, listSetNames, type Launch, type ProjectFiles } from './launch.ts';
import type { Step } from './scripts.ts';
import { namesDatabase, splitName } from './variable-names.ts';

/** A way in which the program may reach the user's own database. Both texts are whole sentences. */
export interface Hazard {
  readonly detail: string;
  readonly advice: string;
  /** Otherwise the program may well use the cluster. */
  readonly isCertain: boolean;
  /** The variables through which it would reach that database. Empty if it would use the default port of a store. */
  readonly variables: readonly Pick<ProjectVariable, 'name' | 'source'>[];
}

export function findHazards(launch: Launch, project: ProjectFiles): readonly Hazard[] {
  const { seen, inFiles, steps, unreadable } = project;
  const ofStores =
    launch.stores.length === 0
      ? []
      : [
          ...findUnmapped(launch, seen),
          ...findMissingPorts(launch, inFiles),
          ...findOverridingLoaders(launch, project),
          ...findOwnAddresses(launch, steps),
          ...findOtherDrivers(launch, seen),
        ];
  return [...Array.from(unreadable, toUnreadableHazard), ...ofStores, ...findOtherDatabases(launch, project)];
}

/** A password manager may serve `.env` as a pipe, which no user can correct. A refusal would make them switch off the whole check. */
function toUnreadableHazard([path, detail]: readonly [string, string]): Hazard {
  const isCertain = !statSync(path).isFIFO();
  const advice = isCertain
    ? 'Correct that file, or move it out of the project.'
    : 'If its addresses are harmless, pass `--check no-wrong-database`.';
  return { detail, advice, isCertain, variables: [] };
}

/** REDIS_URL in an SQL project: a database that no store replaces. The program may not use it at all. */
function findOtherDatabases(launch: Launch, { seen, ports }: ProjectFiles): readonly Hazard[] {
  const ofStores = launch.stores.flatMap((store) => mapVariables(seen, store));
  const handled = new Set([...ofStores.map(({ name }) => name), ...listSetNames(launch)]);
  const withPort = new Set(ports.map(({ name, source }) => `${name} ${source}`));
  const leadsToDatabase = (variable: ProjectVariable): boolean => {
    const { name, value, source } = variable;
    if (isSocket(variable)) return namesDatabase(name) || namesDatabase(readScheme(value) ?? '');
    // A port without a host usually only configures Compose.
    return withPort.has(`${name} ${source}`) && splitName(name).part !== 'port' && !/^\d+$/.test(value);
  };
  const variables = seen.filter((variable) => !handled.has(variable.name) && leadsToDatabase(variable));
  if (variables.length === 0) return [];

  const isRedis = launch.canAddRedis && mapVariables(variables, findEngineOf('redis')).length > 0;
  const keeps = new Set(variables.map(({ name }) => `--env ${name}=keep`));
  const advice = `${isRedis ? 'Add `--with redis` for a temporary Redis. ' : ''}If the program may write there, add \`${[...keeps].join(' ')}\`.`;
  return [
    {
      detail: `replab does not replace ${describeVariables(variables)}.`,
      advice,
      isCertain: false,
      variables,
    },
  ];
}

/** The variables that hold the address of a database, and that replab will not point at the cluster. */
function findUnmapped(launch: Launch, variables: readonly ProjectVariable[]): readonly Hazard[] {
  const hazards: Hazard[] = [];

  // The built-in nodes are only a default, so a user with an SQL database has probably forgotten the engine.
  if (!launch.isEngineChosen) {
    const ofSql = engines.filter(hasSql).flatMap((engine) => mapVariables(variables, engine));
    const advice =
      'Choose its engine, such as `--engine postgres`, or `--engine replab` for the built-in nodes.';
    hazards.push(...describeUnmapped(launch, ofSql, advice));
  }

  if (launch.ignoresSecondStore) {
    // `keep` would be bad advice here, because `run` shares the file and would then use that Redis too.
    const advice = launch.isUpstream
      ? '--upstream starts no second store. If the probes may write to that Redis, allow it, as in `--env REDIS_URL=keep`.'
      : '`up` starts no second store. Use `replab run`, or `up --env REDIS_URL=keep` if the setup needs no Redis.';
    hazards.push(...describeUnmapped(launch, mapVariables(variables, findEngineOf('redis')), advice));
  }
  return [...hazards, ...describeUnmapped(launch, mapStoreVariables(variables, launch.stores))];
}

/** At most two hazards: one for the variables that surely name the database, and one for the guesses beside them. */
function describeUnmapped(launch: Launch, entries: readonly EnvEntry[], advice?: string): readonly Hazard[] {
  const setNames = listSetNames(launch);
  const isUnmapped = ({ name }: EnvEntry): boolean => !setNames.has(name);

  // VECTOR_DB_HOST is probably another service if DATABASE_URL names the database. Without that, it is the best sign there is.
  const clear = entries.filter((entry) => isAddress(entry) && entry.guess === undefined);
  const clearStores = new Set(clear.map(({ isSecond }) => isSecond));
  const isCertain = ({ guess, isSecond }: EnvEntry): boolean =>
    guess !== 'by-name' || !clearStores.has(isSecond);

  const hazards: Hazard[] = [];
  for (const [certainty, unmapped] of Map.groupBy(entries.filter(isUnmapped), isCertain)) {
    const found = unmapped.filter(({ hasAddress }) => hasAddress);
    if (found.length === 0) continue;
    const keep = `\`${formatEntry(launch, found[0]!.name, 'keep')}\``;
    const otherwise = certainty ? 'If the program needs such a database too' : 'If it is another service';
    hazards.push({
      detail: `replab does not replace ${describeVariables(found)}.`,
      advice: advice ?? `${adviseEntries(launch, unmapped)} ${otherwise}, use ${keep}.`,
      isCertain: certainty,
      variables: found,
    });
  }
  return hazards;
}

/** `DB_HOST: host` without a mapping to `port`: 127.0.0.1 with the default port is the user's own server. But the program may read PGPORT. */
function findMissingPorts({ env, stores }: Launch, inFiles: readonly ProjectVariable[]): readonly Hazard[] {
  const alwaysSet = listDefaultNames(stores);
  const hazards: Hazard[] = [];
  // Each store needs its own port. Only a mapping that is meant for Redis names a `store`.
  for (const [isMain, mappings] of Map.groupBy(env, ({ store }) => store === undefined)) {
    const host = mappings.find(({ name, part }) => part === 'host' && !alwaysSet.includes(name));
    const clientPort = findClientPort(inFiles, stores.at(isMain ? 0 : -1)!);
    if (host === undefined || clientPort !== undefined || mappings.some(({ part }) => part === 'port'))
      continue;
    const detail = `\`env\` gives it the host in ${host.name}, but no port.`;
    hazards.push({ detail, advice: 'Map a variable to `port` too.', isCertain: false, variables: [] });
  }
  return hazards;
}

/** Under a loader that lets `.env` win, even a variable that replab sets leads to the user's database. */
function findOverridingLoaders(launch: Launch, { loaders, inFiles }: ProjectFiles): readonly Hazard[] {
  const hazards = new Map<string, Hazard>();
  for (const { title, loaded, areFilesKnown, advice, certainty } of loaders) {
    const direct = listExposed(launch, loaded);
    // Without an address, the file may still set a port or an SQLite file, and the loader may take another file.
    const partial = pickAddresses(loaded, launch.stores).filter(({ name }) => isReplaced(launch, name));
    const ofOtherFiles = areFilesKnown ? [] : listExposed(launch, inFiles);
    const exposed = [direct, partial, ofOtherFiles].find(({ length }) => length > 0) ?? [];
    if (exposed.length === 0) continue;

    const isProven = certainty === 'certain' || (certainty === 'main-step' && leadsElsewhere(launch, loaded));
    const isCertain = direct.length > 0 && isProven;
    const detail = `A command uses ${title}, which ${isCertain ? 'prefers' : 'may prefer'} ${describeVariables(exposed)} to the cluster's address.`;
    // Many scripts may use one loader.
    hazards.set(detail, {
      detail,
      advice: `${capitalize(advice)}, or take the address out of that file.`,
      isCertain,
      variables: exposed,
    });
  }
  return [...hazards.values()];
}

/** `DATABASE_URL=postgres://db.example/test jest`, in a command or in a script that it runs. */
function findOwnAddresses(launch: Launch, steps: readonly Step[]): readonly Hazard[] {
  const fixed = findFixedAddresses(steps, launch.stores).filter(({ name }) => !isKept(launch, name));
  if (fixed.length === 0) return [];
  const { name } = fixed[0]!;
  return [
    {
      detail: `A command sets a fixed address in ${describeVariables(fixed)}, which wins over the cluster's.`,
      advice: `Make that address a default, as in \`${name}=\${${name}:-…}\`, or with \`?=\` in a Makefile.`,
      isCertain: leadsElsewhere(
        launch,
        fixed.filter(({ isMain }) => isMain),
      ),
      variables: fixed,
    },
  ];
}

/** Whether one of these values replaces a part of the cluster's address with that of another server. */
function leadsElsewhere(launch: Launch, variables: readonly ProjectVariable[]): boolean {
  if (launch.fixedPort !== null) return false;
  const elsewhere = variables.filter(
    ({ name, value }) => isReplaced(launch, name) && namesOtherServer(value),
  );
  return mapStoreVariables(elsewhere, launch.stores).some(
    (entry) => isAddress(entry) || entry.part === 'port',
  );
}

/** `DB_CLIENT=sqlite3` beside `--engine postgres`. The first value of a name counts. The program may not load its file. */
function findOtherDrivers(launch: Launch, variables: readonly ProjectVariable[]): readonly Hazard[] {
  const engine = launch.stores[0]!;
  if (!hasSql(engine)) return [];
  const hazards: Hazard[] = [];
  for (const [name, [choice]] of listDriverChoices(variables)) {
    if (choosesEngine(choice!, engine) || isKept(launch, name)) continue;
    const [own, kept] = [engine.name, 'keep'].map((value) => formatEntry(launch, name, value));
    hazards.push({
      detail: `${name} (in ${choice!.source}) chooses the driver ${choice!.value}, but the cluster is ${engine.title}.`,
      advice: `Give it your program's word for ${engine.title}, as in \`${own}\`, or allow it with \`${kept}\`.`,
      isCertain: false,
      variables: [choice!],
    });
  }
  return hazards;
}

/** Those of `variables` that hold an address, and that the user has not allowed. */
function listExposed(launch: Launch, variables: readonly ProjectVariable[]): readonly EnvEntry[] {
  // `NAME=${NAME:-default}` keeps the environment.
  const overriding = variables.filter(({ name, value }) => !value.startsWith(`\${${name}:-`));
  const entries = mapStoreVariables(overriding, launch.stores);
  return entries.filter(({ name, hasAddress }) => hasAddress && !isKept(launch, name));
}

/** Whether the program surely reads the variable, and should get the cluster in it. PGPORT may be unused beside a URL. */
function isReplaced(launch: Launch, name: string): boolean {
  const isUrl = launch.stores.some(({ variables }) => variables.url === name);
  return (isUrl || launch.env.some((mapping) => mapping.name === name)) && !isKept(launch, name);
}

/** `DB_HOST and DB_PORT (in .env)`. */
export function describeVariables(entries: readonly Pick<EnvEntry, 'name' | 'source'>[]): string {
  const groups: string[] = [];
  for (const [source, group] of Map.groupBy(entries, (entry) => entry.source))
    groups.push(`${joinWithAnd([...new Set(group.map(({ name }) => name))])} (in ${source})`);
  return groups.join(', or ');
}

function adviseEntries(launch: Launch, entries: readonly EnvEntry[]): string {
  const sentences: string[] = [];
  const writable = entries.filter(({ format }) => format !== 'foreign');
  const formatted = writable.map((entry) => formatEntry(launch, entry.name, formatMapping(entry)));
  if (formatted.length > 0 && launch.optionsFile === undefined)
    sentences.push(`Add \`${formatted.join(' ')}\`.`);
  else if (formatted.length > 0)
    sentences.push(
      `Add to ${launch.optionsFile}, or to the \`env\` that it has: \`env: { ${formatted.join(', ')} }\`.`,
    );

  const foreign = entries.filter(({ format }) => format === 'foreign').map(({ name }) => name);
  if (foreign.length > 0)
    sentences.push(
      `replab cannot write the form of ${joinWithAnd(foreign)}. Let your command build it from the host, port and login that \`env\` provides, and map it to \`keep\`.`,
    );
  return sentences.join(' ');
}

/** As replab.yaml takes it inside braces, or else as a flag. */
function formatEntry({ optionsFile }: Launch, name: string, value: string): string {
  if (optionsFile === undefined) return `--env ${quoteWord(`${name}=${value}`)}`;
  return `${name}: ${/^\w+$/.test(value) ? value : JSON.stringify(value)}`;
}
