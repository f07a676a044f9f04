/**
 * Decides which TCP ports the kernel closes to a program, and explains them after a failure. With `DATABASE_URL` at port 5433
 * and `ANALYTICS_URL` at 5439 in `.env`, and `ANALYTICS_URL: keep` under `env`, these are 5433 and all default ports.
 */
import { count, joinWithAnd } from '../../../../lib/text.ts';
import { defaultPorts, type NamedPort } from './database-ports.ts';
import { mapVariables } from './database-variables.ts';
import { isKept, listSetNames, type Launch, type ProjectFiles } from './launch.ts';
import { describeVariables, type Hazard } from './wrong-database.ts';

const maxExplainedPorts = 8;

/** In ascending order. */
export function listClosedPorts(
  launch: Launch,
  { seen, ports, hintedPorts }: ProjectFiles,
): readonly number[] {
  // For a connection string that replab cannot write, `keep` means that the command builds it from the cluster's address.
  const entries = launch.stores.flatMap((store) => mapVariables(seen, store));
  const rebuilt = new Set(entries.filter(({ format }) => format === 'foreign').map(({ name }) => name));
  const kept = ports.filter(({ name }) => isKept(launch, name) && !rebuilt.has(name));
  const open = new Set([launch.fixedPort, ...kept.map(({ port }) => port)]);
  const all = new Set([...defaultPorts, ...[...ports, ...hintedPorts].map(({ port }) => port)]);
  return [...all]
    .filter((port) => !open.has(port) && !isKept(launch, String(port)))
    .toSorted((a, b) => a - b);
}

/**
 * The hazards that stop the start. A doubtful one is harmless if each of its variables leads only to ports that are closed, that
 * the user has kept by number, or that are the cluster's own. A Unix socket or an SQLite file has no port, and so stays a hazard.
 */
export function listHarmful(
  hazards: readonly Hazard[],
  launch: Launch,
  { ports }: ProjectFiles,
  closed: readonly number[],
): readonly Hazard[] {
  const isSafe = ({ port, isLocal }: Pick<NamedPort, 'port' | 'isLocal'>): boolean =>
    closed.includes(port) || isKept(launch, String(port)) || (port === launch.fixedPort && isLocal);
  const byPlace = Map.groupBy(ports, ({ name, source }) => `${name} ${source}`);
  const isHarmless = ({ variables }: Hazard): boolean =>
    variables.length === 0
      ? launch.stores.every((store) => isSafe({ port: store.variables.defaultPort ?? 0, isLocal: true }))
      : variables.every(({ name, source }) => byPlace.get(`${name} ${source}`)?.every(isSafe) === true);
  return hazards.filter((hazard) => hazard.isCertain || !isHarmless(hazard));
}

/**
 * A rule names no host. So with the development database at localhost:5432, `ANALYTICS_URL: keep` for warehouse:5432 opens both.
 * Such a port needs the user's consent by its number.
 */
export function findSharedPorts(
  launch: Launch,
  { ports, hintedPorts }: ProjectFiles,
  closed: readonly number[],
): readonly Hazard[] {
  const setNames = listSetNames(launch);
  const replaced = ports.filter(({ name }) => setNames.has(name));

  // A container at the port of a kept local address is the database that the user means.
  const keptRemote = ports.filter(({ name, isLocal }) => isKept(launch, name) && !isLocal);
  const hinted = hintedPorts.filter(({ port }) => keptRemote.some((kept) => kept.port === port));

  const isOpenedByName = (port: number): boolean =>
    !closed.includes(port) && port !== launch.fixedPort && !isKept(launch, String(port));
  const exposed = [...replaced, ...hinted].filter(
    ({ name, port }) => !isKept(launch, name) && isOpenedByName(port),
  );

  return Array.from(
    Map.groupBy(exposed, ({ port }) => port),
    ([port, variables]) => ({
      detail: `A variable with \`keep\` opens port ${port} for all hosts, and so also the database of ${describeVariables(variables)}.`,
      advice: `Move one of the two databases to another port. If the program may reach both, add \`--env ${port}=keep\`.`,
      isCertain: true,
      variables,
    }),
  );
}

/** The kernel tells only the program of a refused connection, so replab cannot say whether there was one. */
export function describeClosedPorts(
  hazards: readonly Hazard[],
  { ports, hintedPorts }: ProjectFiles,
  closed: readonly number[],
): string {
  const named = [...ports, ...hintedPorts].filter(({ port }) => closed.includes(port));
  const byPort = Map.groupBy(named, ({ port }) => port);
  const items = [...byPort]
    .slice(0, maxExplainedPorts)
    .map(([port, [first]]) => `${port} of ${describeVariables([first!])}`);
  if (byPort.size > maxExplainedPorts) items.push(count(byPort.size - maxExplainedPorts, 'more port'));
  items.push(`the default ports ${closed.filter((port) => !byPort.has(port)).join(' ')}`);

  return [
    `If a connection was denied (EACCES): replab had closed ${joinWithAnd(items)}.`,
    ...hazards.map(({ detail, advice }) => `${detail} ${advice}`),
    "Let the program use replab's variables. `--env NUMBER=keep` opens a port, and so lets it write to your own database.",
  ].join(' ');
}

/** A program may ignore the errors of a database that no store replaces, and pass without it. Null if there is none. */
export function describeUnreplaced(
  launch: Launch,
  hazards: readonly Hazard[],
  closed: readonly number[],
  { ports }: ProjectFiles,
): string | null {
  const names = new Set(hazards.flatMap(({ variables }) => variables.map(({ name }) => name))).difference(
    listSetNames(launch),
  );
  const places = ports.filter(({ name, port }) => names.has(name) && closed.includes(port));
  if (places.length === 0) return null;
  return `Your program runs without the database of ${describeVariables(places)}: replab does not replace it, and closes its port.`;
}
