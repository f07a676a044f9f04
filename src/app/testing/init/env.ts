/**
 * Finds the entries of `env`, and decides whether they surely lead the program to the cluster. Each command depends on that.
 *
 *     the project names             env                                the commands
 *     DATABASE_URL                  nothing: replab sets it anyway     active
 *     DB_HOST and DB_PORT           DB_HOST: host, DB_PORT: port       active
 *     only DB_HOST                  # DB_HOST: host, # DB_PORT: port   guesses: the port may be fixed
 *     only VECTOR_DB_HOST           # VECTOR_DB_HOST: host             guesses
 *     no variable                   nothing                            guesses
 */
import { hasSql } from '../../../cluster/servers/engine-lists.ts';
import { findEngineOf } from '../../../engines/engine-names.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import {
  formatMapping,
  isAddress,
  listDefaultNames,
  mapVariables,
  type EnvEntry,
} from '../../commands/shared/project/database-variables.ts';
import { namePortOf } from '../../commands/shared/project/variable-names.ts';
import type { FoundFramework } from './frameworks.ts';
import type { Finding, Project } from './project.ts';
import type { SourceCode } from './source-code.ts';
import type { ProjectVariables } from './variables.ts';

export interface EnvDetection {
  readonly findings: readonly Finding[];
  /** The entries of the main store that are certain, also those that replab sets anyway. */
  readonly entries: readonly EnvEntry[];
  /** Why the program may not get the address of a store. */
  readonly doubt: string | undefined;
}

type JudgedEntry = EnvEntry & Pick<Finding, 'doubt'>;

/** Stands in until the user has chosen an engine. It has no words of its own, so only names such as DB_HOST match. */
export const anySqlEngine: EngineDescriptor = {
  ...findEngineOf('postgres'),
  title: 'the database',
  variables: { url: 'DATABASE_URL', words: [] },
};

/** `stores`: the main one, and that of `with`. */
export function detectEnv(
  project: Project,
  variables: ProjectVariables,
  stores: readonly EngineDescriptor[],
  frameworks: readonly FoundFramework[],
): EnvDetection {
  const { source } = project;
  const byStore = stores.map((store, index) => {
    const entries = addSchemes(mapVariables(variables.all, store), store, frameworks);
    return doubtHostsWithoutPort(
      entries.map((entry) => judgeEntry({ ...entry, isSecond: index > 0 }, store, variables, source)),
    );
  });
  const doubts = stores.map((store, index) => findAddressDoubt(byStore[index]!, store, variables, source));

  const defaults = listDefaultNames(stores);
  const written = byStore.flatMap((entries) => dropDefaults(entries, defaults));
  written.push(...listUrlWithScheme(byStore[0]!, stores[0]!, frameworks));

  warnOfParameters(project, byStore.flat());
  if (stores.length === 1 && hasSql(stores[0]!)) warnOfRedis(project, variables);
  return {
    findings: written.map(toFinding),
    entries: byStore[0]!.filter(({ doubt }) => doubt === undefined),
    doubt: doubts.find((doubt) => doubt !== undefined),
  };
}

/** A URL whose value is not known needs the scheme of the project's other URLs, or else that of its framework. */
function addSchemes(
  entries: readonly EnvEntry[],
  store: EngineDescriptor,
  frameworks: readonly FoundFramework[],
): readonly EnvEntry[] {
  const isUrl = ({ part, format }: EnvEntry): boolean => part === 'url' && format === undefined;
  const ofProject = entries.find((entry) => isUrl(entry) && entry.hasAddress)?.scheme;
  const ofFramework = findFrameworkScheme(store, frameworks)?.scheme;
  return entries.map((entry) => {
    if (!isUrl(entry) || entry.scheme !== undefined) return entry;
    return { ...entry, scheme: entry.hasAddress ? ofFramework : (ofProject ?? ofFramework) };
  });
}

/** The framework needs its scheme in DATABASE_URL, even if no file names that variable. */
function listUrlWithScheme(
  entries: readonly EnvEntry[],
  store: EngineDescriptor,
  frameworks: readonly FoundFramework[],
): readonly EnvEntry[] {
  const needed = findFrameworkScheme(store, frameworks);
  const name = store.variables.url;
  if (needed === undefined || entries.some((entry) => entry.name === name)) return [];
  return [{ ...needed, name, part: 'url', hasAddress: false, isReplica: false }];
}

function findFrameworkScheme(
  store: EngineDescriptor,
  frameworks: readonly FoundFramework[],
): Readonly<Record<'scheme' | 'source', string>> | undefined {
  if (store === anySqlEngine) return undefined;
  for (const { marker, schemes } of frameworks) {
    const scheme = schemes?.[store.database!.schemes[0]];
    if (scheme !== undefined) return { scheme: `${scheme}://`, source: marker };
  }
  return undefined;
}

function judgeEntry(
  entry: EnvEntry,
  store: EngineDescriptor,
  { ofOtherImages }: ProjectVariables,
  source: SourceCode,
): JudgedEntry {
  const { name, guess, format } = entry;
  if (format === 'foreign')
    return {
      ...entry,
      doubt:
        'replab cannot write such a connection string: let your commands build it from variables that you map to host, port, user, password and database',
    };
  if (guess === 'by-name') return { ...entry, doubt: `only the name suggests ${store.title}` };
  if (guess !== 'invented' && !ofOtherImages.has(name)) return entry;

  const reader = source.findReader(name);
  if (reader !== undefined) return { ...entry, source: reader };
  if (guess === undefined)
    return { ...entry, doubt: 'the variable may belong to another program that Compose starts' };
  return { ...entry, doubt: portDoubt, source: 'a guess' };
}

const portDoubt =
  'no file names a variable for the port: check the name that init has made up, and uncomment the host with it';

/** replab's host with the default port is the user's own server, so a host and its port are active only together. */
function doubtHostsWithoutPort(entries: readonly JudgedEntry[]): readonly JudgedEntry[] {
  const ports = new Set(entries.filter(({ doubt }) => doubt === portDoubt).map(({ name }) => name));
  return entries.map((entry) =>
    entry.part === 'host' && ports.has(namePortOf(entry.name)) ? { ...entry, doubt: portDoubt } : entry,
  );
}

/** Undefined if the project clearly takes the whole address of the store from variables that replab sets. */
function findAddressDoubt(
  entries: readonly JudgedEntry[],
  store: EngineDescriptor,
  { inEnvFiles }: ProjectVariables,
  source: SourceCode,
): string | undefined {
  const foreign = entries.find(({ format }) => format === 'foreign');
  if (foreign !== undefined) return `your program would keep its own ${foreign.name}`;

  if (entries.some((entry) => isAddress(entry) && entry.doubt === undefined)) return undefined;

  // replab also replaces a DATABASE_URL that names SQLite.
  if (inEnvFiles.some(({ name }) => name === store.variables.url)) return undefined;

  const defaults = listDefaultNames([store]).filter(
    (name) => name === store.variables.url || name.endsWith('PORT'),
  );
  if (defaults.some((name) => source.findReader(name) !== undefined)) return undefined;
  const missing = entries.some(({ doubt }) => doubt === portDoubt) ? 'port' : 'address';
  return `init has found no variable from which your program takes the ${missing} of ${store.title}, so it may use your own`;
}

/** replab sets DATABASE_URL anyway, but a driver may need it in another form. */
function dropDefaults(entries: readonly JudgedEntry[], defaults: readonly string[]): readonly JudgedEntry[] {
  const others = entries.filter(({ name }) => !defaults.includes(name));
  // The check `wrong-database` wants a mapped port beside a mapped host, and it reads no template in which it would see PGPORT.
  const lacksPort = others.some(({ part }) => part === 'host') && !others.some(({ part }) => part === 'port');
  return entries.filter(({ name, part, format, scheme, parameters = [] }) => {
    const hasOtherForm = format !== undefined || scheme !== undefined || parameters.length > 0;
    return !defaults.includes(name) || hasOtherForm || part === 'host:port' || (part === 'port' && lacksPort);
  });
}

function toFinding(entry: JudgedEntry): Finding {
  const value = entry.format === 'foreign' ? 'keep' : formatMapping(entry);
  return { key: 'env', value: `${entry.name}=${value}`, source: entry.source, doubt: entry.doubt };
}

function warnOfParameters({ warn }: Project, entries: readonly JudgedEntry[]): void {
  for (const entry of entries.filter(({ doubt }) => doubt === undefined)) {
    const { name, source, parameters = [], droppedParameters = [] } = entry;
    const extended = formatMapping({ ...entry, parameters: [...parameters, 'NAME=VALUE'] });
    if (droppedParameters.length > 0)
      warn(
        `init leaves out these parameters of ${name} in ${source}, which may be secret or describe your own server: ${droppedParameters.join(', ')}. If your program needs one, write \`${name}: ${extended}\` under env.`,
      );
    if (entry.hasDatabaseNumber)
      warn(`${name} in ${source} chooses a numbered database of Redis, but gets database 0 of the cluster.`);
  }
}

function warnOfRedis({ warn }: Project, { all, ofOtherImages }: ProjectVariables): void {
  const entries = mapVariables(all, findEngineOf('redis'));
  const unserved = entries.find(({ name, hasAddress }) => hasAddress && !ofOtherImages.has(name));
  if (unserved !== undefined)
    warn(
      `${unserved.name} in ${unserved.source} names a Redis, which replab does not replace. If your program uses it, add \`with: redis\`.`,
    );
}
