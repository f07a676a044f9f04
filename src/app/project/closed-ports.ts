/**
 * Decides which TCP ports the kernel closes to a program, and explains them after a failure. With `DATABASE_URL` at port 5433
 * and `ANALYTICS_URL` at 5439 in `.env`, and `ANALYTICS_URL: keep` under `env`, these are 5433 and all default ports.
 */
import { findEngineOf } from '../../engines/engine-names.ts';
import { quoteWord } from '../../lib/shell-words.ts';
import { count } from '../../lib/text.ts';
import {
  defaultPorts,
  findServicePorts,
  findVariablePorts,
  listStepVariables,
  type NamedPort,
} from './database-ports.ts';
import { formatMapping, mapStoreVariables, mapVariables } from './database-variables.ts';
import { isKept, listSetNames, type Launch, type ProjectFiles } from './launch.ts';
import { findLoaders } from './loaders.ts';
import { describeVariables, type Hazard } from './wrong-database.ts';

const maxExplainedPorts = 8;

/** Each place in the project that names the port of a database. */
export function listNamedPorts({
  seen,
  inTemplates,
  steps,
  services,
  read,
}: ProjectFiles): readonly NamedPort[] {
  return [
    ...findVariablePorts([
      ...seen,
      ...inTemplates,
      ...findLoaders(steps).flatMap(({ files }) => files?.flatMap(read) ?? []),
      ...steps.flatMap(listStepVariables),
    ]),
    ...services.flatMap(findServicePorts),
  ];
}

/** In ascending order. A template opens no port, because no program gets its value. */
export function listClosedPorts(
  launch: Launch,
  { inTemplates }: ProjectFiles,
  named: readonly NamedPort[],
): readonly number[] {
  const templates = new Set(inTemplates.map(({ source }) => source));
  const kept = named.filter(({ name, source }) => isKept(launch, name) && !templates.has(source));
  const open = new Set([launch.fixedPort, ...kept.map(({ port }) => port)]);
  const all = new Set([...defaultPorts, ...named.map(({ port }) => port)]);
  return [...all]
    .filter((port) => !open.has(port) && !isKept(launch, String(port)))
    .toSorted((a, b) => a - b);
}

/**
 * Whether a doubtful hazard can do no harm, because each of its variables leads only to ports that are closed, that the user has
 * kept by number, or that are the cluster's own. A Unix socket or an SQLite file has no port, and so stays a hazard.
 */
export function isHarmless(
  { variables }: Hazard,
  launch: Launch,
  named: readonly NamedPort[],
  closed: readonly number[],
): boolean {
  const isSafe = ({ port, isLocal }: Pick<NamedPort, 'port' | 'isLocal'>): boolean =>
    closed.includes(port) || isKept(launch, String(port)) || (port === launch.fixedPort && isLocal);
  if (variables.length === 0)
    return launch.stores.every((store) => isSafe({ port: store.variables.defaultPort!, isLocal: true }));

  const byPlace = Map.groupBy(named, ({ name, source }) => `${name} ${source}`);
  return variables.every(({ name, source }) => byPlace.get(`${name} ${source}`)?.every(isSafe) === true);
}

/** The kernel tells only the program of a refused connection, so replab cannot say whether there was one. */
export function describeClosedPorts(
  launch: Launch,
  project: ProjectFiles,
  named: readonly NamedPort[],
  closed: readonly number[],
): string {
  const byPort = Map.groupBy(
    named.filter(({ port }) => closed.includes(port)),
    ({ port }) => port,
  );
  const advise = createAdviser(launch, project);
  const lines = [...byPort]
    .slice(0, maxExplainedPorts)
    .map(
      ([port, places]) => `${port}, from ${describeVariables(places.slice(0, 3))}: ${advise(port, places)}`,
    );
  if (byPort.size > maxExplainedPorts) lines.push(count(byPort.size - maxExplainedPorts, 'more port'));

  const defaults = closed.filter((port) => !byPort.has(port));
  const example = defaults.find((port) => port === launch.stores[0]?.variables.defaultPort) ?? defaults[0];
  if (example !== undefined) lines.push(`the default ports ${defaults.join(' ')}: ${advise(example, [])}`);
  const head = 'If a connection was denied (EACCES): replab had closed these ports of your own databases.';
  return [head, ...lines].join('\n  ');
}

/** The returned function says how to lead the program from a port to a store, or else how to open that port. */
function createAdviser(
  launch: Launch,
  { seen }: ProjectFiles,
): (port: number, places: readonly NamedPort[]) => string {
  const setNames = listSetNames(launch);
  const entries = launch.stores.length === 0 ? [] : mapStoreVariables(seen, launch.stores);
  const unmapped = entries.filter(({ name, format }) => !setNames.has(name) && format !== 'foreign');
  const ofRedis = launch.canAddRedis ? mapVariables(seen, findEngineOf('redis')) : [];
  const url = launch.stores[0]?.variables.url ?? 'a variable of `env`';

  return (port, places) => {
    const isHere = ({ name }: { readonly name: string }): boolean => places.some((one) => one.name === name);
    const flags = unmapped
      .filter(isHere)
      .map((one) => `--env ${quoteWord(`${one.name}=${formatMapping(one)}`)}`);
    const keep = `or keep it open with \`--env ${port}=keep\``;
    if (flags.length > 0) return `add \`${flags.join(' ')}\`, ${keep}`;
    if (ofRedis.some(isHere)) return `add \`--with redis\`, ${keep}`;
    return `let the program use ${url} from its environment, ${keep}`;
  };
}
