/**
 * Finds the TCP ports at which the user's own databases may listen. replab closes them to a program, because no pattern sees
 * each way in which a program learns an address.
 *
 *     REDIS_URL=redis://localhost:6380         6380
 *     DB_HOST=localhost, and DB_PORT=5433      5433 for both
 *     STORE=mongodb://localhost/shop           27017
 *     psql -p 5434                             5434
 *     db: { image: mysql, ports: [3307:3306] } 3307
 *
 * Any database counts, also one that the cluster does not replace. A result has no host or password.
 */
import { basename } from 'node:path';
import { engines } from '../../engines/engines.ts';
import type { ComposeService } from './compose.ts';
import { isSchemeOf, readScheme, readUrlForm } from './connection-strings.ts';
import type { ProjectVariable } from './env-files.ts';
import { readMakefile } from './makefile.ts';
import { describeSource, type Step } from './scripts.ts';
import { isNamedAfter, namePortOf, namesDatabase, splitName } from './variable-names.ts';

export interface NamedPort {
  readonly port: number;
  /** The variable, the option of a command or the Compose service. */
  readonly name: string;
  /** It completes "in …". */
  readonly source: string;
  /** The value is a port alone, or names this machine. */
  readonly isLocal: boolean;
}

/** They are closed in every project, because a default in the source code of a program or a driver leads there. */
export const defaultPorts: readonly number[] = [
  ...new Set(
    engines.flatMap(({ variables }) => [variables.defaultPort ?? [], variables.otherPorts ?? []].flat()),
  ),
].toSorted((a, b) => a - b);

/** For a URL without a port, of a database that replab cannot run. */
const foreignPorts = new Map([
  ['mongodb', 27_017],
  ['mssql', 1433],
  ['sqlserver', 1433],
]);

/** A rule names no host, so closing 22 or 443 for one database would cut a program off from Git and from the web. */
const usablePorts = { min: 1024, max: 65_535 };

/** `:5433`, `port=5433`, the `db,1433` of ADO.NET, or the default in `${DB_PORT:-5433}`. Digits before an `@` are a password. */
const portInValue = /(?:[:,]-?|\bport ?= ?)(\d{4,5})\b(?![^\s?,]{0,200}@)/gi;

/** The ports to which these variables lead. A host or a URL without a port leads to a default port. */
export function findVariablePorts(variables: readonly ProjectVariable[]): readonly NamedPort[] {
  const written = variables.map((variable) => ({ variable, ports: readPorts(variable) }));
  const byName = new Map<string, Set<number>>();
  for (const { variable, ports } of written)
    for (const port of ports) byName.getOrInsertComputed(variable.name, () => new Set()).add(port);

  return written.flatMap(({ variable, ports }) => {
    const all = ports.length > 0 ? ports : listImpliedPorts(variable, byName);
    const { name, source, value } = variable;
    const isLocal = /^\d+$|localhost|127\.0\.0\.1|::1\b/.test(value);
    return all.filter(isUsable).map((port) => ({ port, name, source, isLocal }));
  });
}

function isUsable(port: number): boolean {
  return port >= usablePorts.min && port <= usablePorts.max;
}

/** Empty unless the name or the value shows a database. */
function readPorts({ name, value }: ProjectVariable): readonly number[] {
  const { prefix, part } = splitName(name);
  const isConnectionString =
    namesDatabase(readScheme(value) ?? '') || engines.some((engine) => readUrlForm(value, engine) !== null);
  // REDIS_SENTINELS and ETCD_ENDPOINTS are addresses too, but DB_PASSWORD is none.
  const isAddress =
    namesDatabase(prefix) && (part !== null || /(?:host|endpoint|node|sentinel)s$/.test(prefix));
  if (!isConnectionString && !isAddress) return [];

  if (part === 'port' && /^\d+$/.test(value)) return [Number(value)];
  return Array.from(value.matchAll(portInValue), ([, digits]) => Number(digits));
}

/** Empty for a file or a Unix socket, which no closed port protects. */
function listImpliedPorts(
  { name, value }: ProjectVariable,
  written: ReadonlyMap<string, ReadonlySet<number>>,
): readonly number[] {
  if (value === '' || /^\/|=\/|:\/\/%2f|\.sock\b|^(?:file|sqlite\d?|unix)\b/i.test(value)) return [];
  const { prefix, part } = splitName(name);
  const scheme = readScheme(value) ?? '';
  const foreign = foreignPorts.get(scheme.split('+')[0]!);
  if (foreign !== undefined) return [foreign];

  const ofSibling = part === 'host' ? written.get(namePortOf(name)) : undefined;
  if (ofSibling !== undefined) return [...ofSibling];

  const byScheme = engines.filter((engine) => isSchemeOf(scheme, engine));
  const byName = engines.filter((engine) => part !== null && isNamedAfter(prefix, engine));
  return (byScheme.length > 0 ? byScheme : byName).flatMap(({ variables }) => variables.defaultPort ?? []);
}

/** The words of a step as variables: `A=1` has the name A, and the 5433 of `psql -p 5433` the name `psql --port`. */
export function listStepVariables(step: Step): readonly ProjectVariable[] {
  const { words } = step;
  const source = describeSource(step);
  const client = words
    .map((word) => basename(word))
    .find((word) => /^\w[\w-]*$/.test(word) && namesDatabase(word));

  const ofWords = words.map((word, at) => {
    const [, assigned, value = word] =
      /^([\w.-]{1,200})=(.*)$/.exec(word) ?? /^(-[pP])(\d+)$/.exec(word) ?? [];
    const name = assigned ?? /^--?[\w-]{1,200}$/.exec(words[at - 1] ?? '')?.[0] ?? 'a URL';
    // For MySQL's clients, -p is the password.
    const portFlag = /mysql|mariadb/.test(client ?? '') ? '-P' : '-p';
    const isClientPort = client !== undefined && [portFlag, '--port', 'port'].includes(name);
    return { name: isClientPort ? `${client} --port` : name, value, source };
  });
  return [...ofWords, ...(readMakefile(step, process.env)?.variables ?? [])];
}

/** Those of a database's container, and those that lead to a default port in any container. */
export function findServicePorts({ name, image, ports }: ComposeService): readonly NamedPort[] {
  const isDatabase = namesDatabase(`${name} ${image}`);
  return ports
    .filter(({ port, target }) => isUsable(port) && (isDatabase || defaultPorts.includes(target)))
    .map(({ port, source }) => ({ port, name: `the service ${name}`, source, isLocal: true }));
}
