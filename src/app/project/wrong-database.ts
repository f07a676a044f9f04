/**
 * A program that reads POSTGRES_URL from `.env` ignores replab's DATABASE_URL, and sends its migrations and its tests to the
 * user's own database. So replab looks for such variables before it starts anything. It warns, and with `--check wrong-database`
 * it refuses. It cannot see an address in source or configuration; only a missing connection shows that, afterwards.
 *
 * The option `env` (`--env`, or in replab.yaml) maps a variable to the cluster. So the warning for this example advises
 * `--env POSTGRES_URL=leader`. A store is a database that replab starts: the main one, or a second one, the Redis of `--with`.
 */
import { dirname, join } from 'node:path';
import { hasSql } from '../../cluster/servers/engine-lists.ts';
import { readUserFile } from '../../cluster/user-files/read.ts';
import { findEngineOf } from '../../engines/engine-names.ts';
import type { EngineRow } from '../../engines/engine-row.ts';
import { engines } from '../../engines/engines.ts';
import { inputLimits } from '../../lib/input-limits.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { joinWithAnd } from '../../lib/text.ts';
import { tryOr } from '../../lib/try-or.ts';
import { type EnvEntry, listDefaultNames, mapStoreVariables, mapVariables } from './database-variables.ts';
import { listEnvFiles, readEnvFile, type ProjectVariable } from './env-files.ts';
import { expandScripts, letsEnvFileWin, parseScripts } from './scripts.ts';

/** A parsed value of `--env`. */
interface Mapping {
  readonly name: string;
  readonly part: string | null;
  readonly store?: 'second' | 'any';
  readonly constant?: string;
  readonly isKept?: true;
}

/** How replab is about to start a program. */
export interface Launch {
  /** The main store, and that of `--with`. */
  readonly stores: readonly EngineRow[];
  /** False if the built-in nodes are only the default. */
  readonly isEngineChosen: boolean;
  /** replab.yaml has `with`, but this command starts no second store. */
  readonly ignoresSecondStore: boolean;
  readonly isUpstream: boolean;
  readonly env: readonly Mapping[];
  /** The shell commands of `setup`, `serve` and the program. */
  readonly commands: readonly string[];
  /** The path of replab.yaml, if there is one. */
  readonly optionsFile: string | undefined;
}

/** Both texts are whole sentences. */
export interface Hazard {
  readonly detail: string;
  readonly advice: string;
}

interface Guard {
  /** The variables of the project's `.env` files. */
  readonly inFiles: readonly ProjectVariable[];
  readonly report: (detail: string, advice: string) => void;
}

export function findHazards(launch: Launch): readonly Hazard[] {
  const hazards: Hazard[] = [];
  const report: Guard['report'] = (detail, advice) => void hazards.push({ detail, advice });

  const projectDirectory = dirname(launch.optionsFile ?? '.');
  const files = new Set(
    [...new Set(['.', projectDirectory])].flatMap((directory) => listEnvFiles(directory).loaded),
  );
  const reportUnreadable = (sentences: string): void =>
    report(sentences, 'Make it a readable file, or pass `--check none`.');
  const inFiles = [...files].flatMap((path) => readEnvFile(path, reportUnreadable));

  const guard = { inFiles, report };
  guardUnmapped(launch, guard);
  guardPort(launch, guard);
  guardLoaders(launch, guard, projectDirectory);
  return hazards;
}

/** Reports the variables that hold the address of a database, and that replab will not point at the cluster. */
function guardUnmapped(launch: Launch, { inFiles, report }: Guard): void {
  const { env, stores, isEngineChosen } = launch;
  const variables = listSeenVariables(inFiles, env);
  const alwaysSet = listDefaultNames(stores);
  const isUnmapped = ({ name }: EnvEntry): boolean => {
    const mapping = env.findLast((one) => one.name === name);
    if (mapping === undefined) return !alwaysSet.includes(name);
    // A constant is a fixed text, and not the cluster's address.
    if (mapping.constant !== undefined) return true;
    // Without a second store, `QUEUE_URL: redis` sets nothing. Any other mapping is fine, even `keep`, the user's consent.
    return mapping.store === 'second' && stores.length === 1;
  };
  const reportUnmapped = (entries: readonly EnvEntry[], advice?: string): void => {
    const unmapped = entries.filter(isUnmapped);
    const found = unmapped.filter(({ hasAddress }) => hasAddress);
    if (found.length === 0) return;
    const keep = formatEntry(launch, { name: found[0]!.name, which: 'keep' });
    const usual = `${adviseEntries(launch, unmapped)} If the program needs such a database too, use \`${keep}\`.`;
    report(`replab does not replace ${describeVariables(found)}.`, advice ?? usual);
  };

  // The built-in nodes are only a default, so a user with an SQL database has probably forgotten the engine.
  if (!isEngineChosen) {
    const ofSql = engines.filter(hasSql).flatMap((engine) => mapVariables(variables, engine));
    reportUnmapped(
      ofSql,
      'Choose its engine, such as `--engine postgres`, or `--engine replab` for the built-in nodes.',
    );
  }
  if (launch.ignoresSecondStore) {
    const ofRedis = mapVariables(variables, findEngineOf('redis'));
    // `keep` would be bad advice here, because `run` shares the file and would then use that Redis too.
    reportUnmapped(
      ofRedis,
      launch.isUpstream
        ? '--upstream starts no second store. If the probes may write to that Redis, allow it, as in `--env REDIS_URL=keep`.'
        : '`up` starts no second store. Use `replab run`, or `up --check none` if the setup needs no Redis.',
    );
  }
  reportUnmapped(mapStoreVariables(variables, stores));
}

/** Reports `DB_HOST: host` without a mapping to `port`: 127.0.0.1 with the default port is the user's own server. */
function guardPort({ env, stores }: Launch, { report }: Guard): void {
  const alwaysSet = listDefaultNames(stores);
  // Each store needs its own port. Only a mapping that is meant for Redis names a `store`.
  const mappingsByStore = Map.groupBy(env, ({ store }) => (store === undefined ? 'main' : 'redis'));
  for (const mappings of mappingsByStore.values()) {
    const host = mappings.find(({ name, part }) => part === 'host' && !alwaysSet.includes(name));
    if (host !== undefined && !mappings.some(({ part }) => part === 'port'))
      report(`\`env\` gives it the host in ${host.name}, but no port.`, 'Map a variable to `port` too.');
  }
}

/** Under a loader that lets `.env` win, even a variable that replab sets leads to the user's database. */
function guardLoaders(
  { env, stores, commands }: Launch,
  { inFiles, report }: Guard,
  directory: string,
): void {
  const keptNames = env.filter(({ isKept }) => isKept).map(({ name }) => name);
  const exposed = mapStoreVariables(inFiles, stores).filter(
    ({ name, hasAddress }) => hasAddress && !keptNames.includes(name),
  );
  if (exposed.length === 0) return;

  const manifest = join(directory, 'package.json');
  const scripts = tryOr(() => parseScripts(readUserFile(manifest, inputLimits.project)), new Map());
  if (commands.some((command) => letsEnvFileWin(expandScripts(command, scripts))))
    report(
      `A command uses a loader such as env-cmd, which prefers ${describeVariables(exposed)} to the cluster's address.`,
      'Run the command without that loader, or give the loader an option such as --no-override. If it loads no such file, pass `--check none`.',
    );
}

/** A constant of `env` hides the other values of its variable, but may itself be an address. */
function listSeenVariables(
  inFiles: readonly ProjectVariable[],
  env: readonly Mapping[],
): readonly ProjectVariable[] {
  const inherited = [
    ...Object.entries(process.env).map(([name, value = '']) => ({ name, value, source: 'the environment' })),
    ...inFiles,
  ];
  const constants = env.flatMap(({ name, constant: value }) =>
    value === undefined ? [] : { name, value, source: '`env`, as a constant' },
  );
  const isHidden = ({ name }: ProjectVariable): boolean => constants.some((one) => one.name === name);
  return [...constants, ...inherited.filter((one) => /^\w{1,200}$/.test(one.name) && !isHidden(one))];
}

/** `DB_HOST and DB_PORT (in .env)`. */
function describeVariables(entries: readonly EnvEntry[]): string {
  const groups: string[] = [];
  for (const [source, group] of Map.groupBy(entries, (entry) => entry.source))
    groups.push(`${joinWithAnd([...new Set(group.map(({ name }) => name))])} (in ${source})`);
  return groups.join(', or ');
}

function adviseEntries(launch: Launch, entries: readonly EnvEntry[]): string {
  const formatted = entries.map((entry) => formatEntry(launch, entry));
  if (launch.optionsFile === undefined) return `Add \`${formatted.join(' ')}\`.`;
  return `Add to ${launch.optionsFile}, or to the \`env\` that it has: \`env: { ${formatted.join(', ')} }\`.`;
}

/** As replab.yaml takes it inside braces, or else as a flag. */
function formatEntry({ optionsFile }: Launch, { name, which }: Pick<EnvEntry, 'name' | 'which'>): string {
  if (optionsFile === undefined) return `--env ${quoteWord(`${name}=${which}`)}`;
  return `${name}: ${/^\w+$/.test(which) ? which : JSON.stringify(which)}`;
}
