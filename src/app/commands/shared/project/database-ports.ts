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
import { hasSql } from '../../../../cluster/servers/engine-lists.ts';
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';
import { engines } from '../../../../engines/engines.ts';
import type { ComposeService } from './compose.ts';
import { dropOddLogin, isSchemeOf, readScheme, readUrlForm } from './connection-strings.ts';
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

/** For an address without a port, of a database that replab cannot run. */
const foreignPorts: readonly (readonly [RegExp, number])[] = [
  [/mongo/, 27_017],
  [/mssql|sqlserver/, 1433],
];

/** The command-line clients. Those of MySQL take the port with -P, because -p is the password. */
const clientName =
  /^(?:psql|pg_\w+|pgbench|(?:create|drop)db|mysql\w*|mariadb[\w-]*|(?:redis|valkey)-cli|mongo\w+)$/;

/** A rule names no host, so closing 22 or 443 for one database would cut a program off from Git and from the web. */
const usablePorts = { min: 1024, max: 65_535 };

/** `:5433`, `port=5433`, the `db,1433` of ADO.NET, or the default in `${DB_PORT:-5433}`. Digits before an `@` are a password. */
const portInValue = /(?:[:,]-?|\bport ?= ?)(\d{4,5})\b(?![^\s?,;]{0,200}@)/gi;

/** The ports to which these variables lead. A host or a URL without a port leads to a default port. */
export function findVariablePorts(variables: readonly ProjectVariable[]): readonly NamedPort[] {
  // The port of `redis://localhost:${CACHE_PORT}` is in another variable.
  const numbers = new Map(
    variables.flatMap(({ name, value }) => (/^\d{4,5}$/.test(value) ? [[name, value]] : [])),
  );
  const expand = (value: string): string =>
    value.replaceAll(/\$\{?(\w{1,200})\}?/g, (reference, name: string) => numbers.get(name) ?? reference);
  const written = variables.map((variable) => ({
    variable,
    ports: readPorts({ ...variable, value: expand(variable.value) }),
  }));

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
  const isConnectionString =
    namesDatabase(readScheme(value) ?? '') || engines.some((engine) => readUrlForm(value, engine) !== null);
  const { prefix, part } = splitName(name);
  const isOfClient = clientName.test(name.split(' ')[0]!);
  const isAddress = (isOfClient || namesDatabase(prefix)) && !/pass|pwd|secret|token|image/.test(prefix);
  if (!isConnectionString && !isAddress) return [];

  // DB_PORT_EXTERNAL is a port too, but DB_POOL is none.
  const number = /^\d+(?=#|$)/.exec(value)?.[0];
  if (number !== undefined)
    return part === 'port' || /(?:^|_)port(?:_|$)/.test(prefix) ? [Number(number)] : [];

  // Semicolons separate keywords, among which a password with an `@` may follow the port.
  const address = value.includes('://') && !value.includes(';') ? dropOddLogin(value) : value;
  return Array.from(address.matchAll(portInValue), ([, digits]) => Number(digits));
}

/** Empty for a file or a Unix socket, which no closed port protects. */
function listImpliedPorts(
  variable: ProjectVariable,
  written: ReadonlyMap<string, ReadonlySet<number>>,
): readonly number[] {
  const { name, value } = variable;
  if (value === '' || isSocket(variable) || /^(?:file|sqlite\d?)\b/i.test(value)) return [];
  const { prefix, part } = splitName(name);
  const ofSibling = part === 'host' ? written.get(namePortOf(name)) : undefined;
  if (ofSibling !== undefined) return [...ofSibling];

  // The scheme tells the database. Only etcd and CouchDB speak HTTP, and Ecto has one scheme for all SQL engines.
  const scheme = readScheme(value);
  const word = scheme ?? (part === null ? '' : prefix);
  const isNamed = (engine: EngineDescriptor): boolean =>
    part !== null &&
    isNamedAfter(prefix, engine) &&
    (scheme === null || scheme === 'ecto' || !hasSql(engine));
  const fitting = engines.filter((engine) => isSchemeOf(scheme ?? '', engine) || isNamed(engine));
  return [
    ...fitting.flatMap(({ variables }) => variables.defaultPort ?? []),
    ...foreignPorts.flatMap(([pattern, port]) => (pattern.test(word) ? port : [])),
  ];
}

/** `unix:///run/redis`, `redis+socket://…`, `postgres:///shop?host=/run`, or a path in place of a host. */
export function isSocket({ name, value }: ProjectVariable): boolean {
  const { part } = splitName(name);
  if (value.startsWith('/') && (part === 'host' || part === 'socket')) return true;
  return /^unix\b|\+(?:socket|unix):|(?:host|socket)=\/|:\/\/%2f|\.sock\b/i.test(value);
}

/** What a step and its Makefile say about ports, as variables. */
export function listStepVariables(step: Step): readonly ProjectVariable[] {
  const makefile = readMakefile(step, process.env);
  const lines = makefile?.text.split('\n') ?? [];
  const ofMakefile = lines.flatMap((line) => readWords(splitMakefileLine(line), makefile!.path));
  return [...readWords(step.words, describeSource(step)), ...ofMakefile];
}

/** The words as a shell would have them: the recipe `@psql` becomes `psql`, and `DB_PORT ?= 5433` becomes `DB_PORT=5433`. */
function splitMakefileLine(line: string): readonly string[] {
  const withoutPrefix = line.replace(/^\t[@+-]+/, '');
  const withAssignment = withoutPrefix.replace(/ ?[?:]?= ?/, '=');
  return withAssignment.split(/[\s"']+/);
}

/** `A=1` has the name A, and the 5433 of `psql -p 5433` the name `psql --port`. A name is printed, so no value may become one. */
function readWords(words: readonly string[], source: string): readonly ProjectVariable[] {
  const client = words.map((word) => basename(word)).find((word) => clientName.test(word));
  const portFlags = [/^(?:mysql|mariadb)/.test(client ?? '') ? '-P' : '-p', '--port', 'port'];

  return words.map((word, at) => {
    const assignment = /^((?:--|-D)?[a-z_][\w.-]{0,200})=(.*)$/i.exec(word) ?? /^(-[pP])(\d+)$/.exec(word);
    const option = /^(?:-[a-z]|--[\w-]{1,200})$/i.exec(words[at - 1] ?? '')?.[0];
    const name = assignment?.[1] ?? option ?? 'a URL';
    const isClientPort = client !== undefined && portFlags.includes(name);
    return { name: isClientPort ? `${client} --port` : name, value: assignment?.[2] ?? word, source };
  });
}

/** Those of a database's container, and those that lead to a default port in any container. */
export function findServicePorts({ name, image, ports }: ComposeService): readonly NamedPort[] {
  const isDatabase = namesDatabase(name) || namesDatabase(image);
  return ports
    .filter(({ port, target }) => isUsable(port) && (isDatabase || defaultPorts.includes(target)))
    .map(({ port, source }) => ({ port, name: `the service ${name}`, source, isLocal: true }));
}
