/**
 * Finds the services that `docker compose up` would start, by the rules of the Compose specification. The first `image:` of a
 * file often is not the one that counts:
 *
 *     compose.yaml            db: { image: "postgres:${TAG:-15}" }    legacy: { image: mysql, profiles: [import] }
 *     compose.override.yaml   db: { image: "postgis/postgis:${TAG}" }
 *     .env                    TAG=17-3.5
 *
 * This starts only postgis/postgis:17-3.5. Of a service, only the fields that replab needs are merged.
 */
import { existsSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isAlias, isNode, isScalar, Pair, Scalar, visit, YAMLSeq, type Document, type Node } from 'yaml';
import { ReplabError } from '../../../../cluster/control/errors/errors.ts';
import { readUserYaml } from '../../../../cluster/user-files/yaml.ts';
import { inputLimits } from '../../../../lib/input-limits.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import { readEnvFile, type ProjectVariable } from './env-files.ts';
import { listDirectoriesUpToRoot, locate } from './project-paths.ts';

export interface ComposeService {
  readonly name: string;
  readonly image: string;
  /** The file that names the image. */
  readonly source: string;
  /** It has a `build`, so it runs code of the project. */
  readonly isBuilt?: true;
  readonly profiles: readonly string[];
  readonly environment: readonly ProjectVariable[];
  /** All that any file publishes, even if a later file overrides them. */
  readonly ports: readonly PublishedPort[];
}

/** `5433:5432` publishes the container's `target` 5432 at the machine's `port` 5433. */
interface PublishedPort {
  readonly port: number;
  readonly target: number;
  readonly source: string;
}

/** The services of `docker compose up`, those of other Compose files, and those of inactive profiles. */
export type ServiceTiers = readonly [
  started: ComposeService[],
  others: ComposeService[],
  inactive: ComposeService[],
];

type Services = Map<string, ComposeService>;
type Variables = Readonly<Record<string, string | undefined>>;
type Fields = Readonly<Record<string, unknown>>;

/** Where a service is defined. The paths in its fields begin in `directory`. */
interface Definition {
  readonly file: string;
  readonly document: Fields;
  readonly name: string;
  readonly directory: string;
}

/** Compose takes the first of each list that exists. */
const mainNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const overrideNames = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

const noService: ComposeService = {
  name: '',
  image: '',
  source: '',
  profiles: [],
  environment: [],
  ports: [],
};
/** Ends a cycle of `include` or `extends`. */
const maxDepth = 100;
/** Files that each include the next one twice need no cycle to take forever. A step is one service, profile or variable. */
const maxSteps = 500_000;
/** No database has more, and thousands of wide ranges would exhaust the memory. */
const maxRangePorts = 100;
/** An `include` also reads from the disk. */
const stepsPerInclude = 100;
/** Aliases of aliases grow exponentially. The size counts nodes and characters. */
const maxExpanded = { size: 4_000_000, depth: 200 };

/** Reads all Compose files of the project in `root`. `paths` lists its files. One that cannot be read goes to `onError`. */
export function readServiceTiers(
  root: string,
  paths: readonly string[],
  onError: (path: string, error: unknown) => void,
): ServiceTiers {
  const [started, others, inactive]: ServiceTiers = [[], [], []];
  const seen = new Set<string>();
  const read = (files: readonly string[], directory: string, tier: ComposeService[]): void => {
    if (files.length === 0 || seen.has(files[0]!)) return;
    for (const file of files) seen.add(file);
    try {
      const services = readServices(files, directory);
      tier.push(...services.started);
      inactive.push(...services.inactive);
    } catch (error) {
      onError(files[0]!, error);
    }
  };

  const home = listDirectoriesUpToRoot(root).find((parent) => listDefaultFiles(parent).length > 0) ?? root;
  read(listDefaultFiles(home), home, started);
  const composeFile = /^(?:[^/]+\/){0,2}[^/]*compose[^/]*\.ya?ml$/i;
  for (const path of paths.filter((one) => /\.ya?ml$/i.test(one) && composeFile.test(relative(root, one)))) {
    read(listDefaultFiles(dirname(path)), dirname(path), others);
    // A file with a default name was just read, or Compose ignores it. That leaves variants such as compose.dev.yaml and test-compose.yml.
    if (!/(?:^|\/)(?:docker-)?compose(?:\.override)?\.ya?ml$/.test(path)) read([path], dirname(path), others);
  }
  return [started, others, inactive];
}

/** The files that Compose reads in a directory without `-f`. */
export function listDefaultFiles(directory: string): readonly string[] {
  const variables = loadVariables([join(directory, '.env')], process.env);
  const chosen = variables['COMPOSE_FILE'];
  const separator = variables['COMPOSE_PATH_SEPARATOR'] || ':';
  if (chosen) return chosen.split(separator).map((path) => locate(directory, path));
  const findFirst = (names: readonly string[]): string | undefined =>
    names.map((name) => join(directory, name)).find((path) => existsSync(path));
  const main = findFirst(mainNames);
  return main === undefined ? [] : [main, findFirst(overrideNames)].filter((path) => path !== undefined);
}

/** Later files override earlier ones. `directory` has the `.env`. Throws if Compose could not read the files either. */
export function readServices(
  files: readonly string[],
  directory: string,
): Readonly<Record<'started' | 'inactive', readonly ComposeService[]>> {
  const outer = loadVariables([join(directory, '.env')], process.env);
  // With COMPOSE_FILE=deploy/db.yml, deploy/.env adds the variables that are still unset.
  const variables = loadVariables([join(dirname(files[0]!), '.env')], outer);
  const services = new ComposeReader().merge(files, variables, 0);

  const active = (variables['COMPOSE_PROFILES'] ?? '').split(',').map((name) => name.trim());
  const isStarted = ({ profiles }: ComposeService): boolean =>
    profiles.length === 0 || active.includes('*') || profiles.some((name) => active.includes(name));
  const all = [...services.values()];
  return { started: all.filter(isStarted), inactive: all.filter((service) => !isStarted(service)) };
}

class ComposeReader {
  readonly #documents = new Map<string, readonly Fields[]>();
  #steps = 0;

  /** The paths in all of these files begin in the directory of the first. A later document overrides as a later file does. */
  merge(files: readonly string[], variables: Variables, depth: number): Services {
    const directory = dirname(files[0]!);
    const services: Services = new Map();
    for (const file of files) {
      for (const document of this.#load(file)) {
        this.#spend(1, depth);
        for (const entry of asList(document['include']))
          for (const [name, service] of this.#include(entry, directory, variables, depth + 1))
            services.set(name, service);

        const names = Object.keys(asFields(document['services']));
        for (const name of names) if (name.startsWith('!')) services.delete(name.slice(1));
        for (const name of names.filter((one) => !one.startsWith('!')))
          services.set(
            name,
            this.#apply(services.get(name), { file, document, name, directory }, variables, depth),
          );
      }
    }
    return services;
  }

  /** An included project has a `.env` of its own, but the variables of the outer one win. */
  #include(entry: unknown, directory: string, variables: Variables, depth: number): Services {
    const fields = typeof entry === 'string' ? { path: entry } : asFields(entry);
    const listPaths = (key: string): readonly string[] =>
      asTexts(fields[key]).map((path) => locate(directory, interpolate(path, variables)));
    const files = listPaths('path');
    const usualEnv = join(listPaths('project_directory')[0] ?? dirname(files[0]!), '.env');
    const envFiles = 'env_file' in fields ? listPaths('env_file') : [usualEnv];
    const inner = loadVariables(envFiles, variables, (message) => {
      throw new ReplabError('usage', { message });
    });
    this.#spend(stepsPerInclude + Object.keys(inner).length, depth);
    return this.merge(files, inner, depth);
  }

  /** Lays a service of a file over `base`: first the service that it extends, and then its own fields. */
  #apply(
    base = noService,
    { file, document, name, directory }: Definition,
    variables: Variables,
    depth: number,
  ): ComposeService {
    const fields = asFields(asFields(document['services'])[name]);
    const expand = (text: unknown): string => interpolate(String(text), variables);

    const { extends: parent, image, profiles, environment, ports } = fields;
    let below = base;
    if (parent !== undefined) {
      const { file: other, service = parent } = asFields(parent);
      const parentFile = other === undefined ? file : locate(directory, expand(other));
      const at = { file: parentFile, name: expand(service), directory: dirname(parentFile) };
      this.#spend(1, depth + 1);
      for (const parentDocument of other === undefined ? [document] : this.#load(parentFile))
        below = this.#apply(below, { ...at, document: parentDocument }, variables, depth + 1);
    }

    const merged: ComposeService = {
      ...below,
      name,
      ...('build' in fields && { isBuilt: true }),
      ...('!image' in fields && { image: '' }),
      ...(image !== undefined && { image: expand(image), source: file }),
      profiles: [...('!profiles' in fields ? [] : below.profiles), ...asList(profiles).map(expand)],
      environment: [...below.environment, ...readEnvironment(environment, file)],
      ports: [...below.ports, ...asList(ports).flatMap((entry) => readPublishedPorts(entry, expand, file))],
    };
    this.#spend(1 + merged.profiles.length + merged.environment.length + merged.ports.length, depth);
    return merged;
  }

  #spend(steps: number, depth: number): void {
    this.#steps += steps;
    if (depth > maxDepth)
      throw new Error(`Its \`include\` or \`extends\` has a cycle, or more than ${maxDepth} levels`);
    if (this.#steps > maxSteps)
      throw new Error('Its `include`, `extends` or aliases expand to too many services and variables');
  }

  #load(file: string): readonly Fields[] {
    return this.#documents.getOrInsertComputed(file, () => {
      const { document, laterDocuments } = readUserYaml('init', file, inputLimits.project, {
        allowsSeveral: true,
      });
      // In Compose, an alias also finds an anchor of an earlier document. So all documents become one list.
      const items = [document, ...laterDocuments].map(({ contents }) => contents);
      document.contents = Object.assign(new YAMLSeq(), { items });
      markReplacements(document);
      document.setSchema('1.2', { schema: 'failsafe', merge: true });
      // The message does not quote the alias, which may be a password that begins with a star.
      const contents = tryOr<unknown>(() => expandAliases(document).toJS(), undefined);
      if (contents === undefined) throw new Error(`${file} has an alias that cannot be resolved`);
      return asList(contents).map(asFields);
    });
  }
}

/**
 * Replaces each alias with the node of its anchor. The library would search the whole document for each alias, which takes
 * quadratic time. `visit` also walks through a replacement, so it counts the expanded size.
 */
function expandAliases(document: Document): Document {
  const anchors = new Map<string, Node>();
  let size = 0;
  visit(document, (_, node, path) => {
    size += 1 + (isScalar(node) ? String(node.value).length : 0);
    if (size > maxExpanded.size || path.length > maxExpanded.depth)
      throw new Error('The aliases expand too far');
    if (isAlias(node)) {
      if (!anchors.has(node.source)) throw new Error('An alias has no anchor');
      return anchors.get(node.source);
    }
    if (isNode(node) && node.anchor !== undefined) {
      anchors.set(node.anchor, node);
      // A walk through a replacement must not bring back an anchor that was defined again since.
      delete node.anchor;
    }
    return undefined;
  });
  return document;
}

/**
 * `db: !override …` replaces the earlier value instead of merging with it, and `db: !reset …` removes it. Plain objects
 * have no tags, so each such key gets a sibling `!db`, which means: forget the earlier value.
 */
function markReplacements(document: Document): void {
  visit(document, {
    Map(_, map) {
      const marks: Pair[] = [];
      for (const { key, value } of map.items)
        if (isScalar(key) && ['!reset', '!override'].includes(readTag(value)))
          marks.push(new Pair(new Scalar(`!${String(key.value)}`), new Scalar('')));
      const kept = map.items.filter((pair) => readTag(pair.value) !== '!reset' && !isNullImage(pair));
      map.items = [...kept, ...marks];
    },
  });
}

/** `image:` without a value keeps the earlier image, but `image: ""` removes it. As plain objects, both would be ''. */
function isNullImage({ key, value }: Pair): boolean {
  const isNull =
    isScalar(value) && value.type === 'PLAIN' && /^(?:~|null|Null|NULL)?$/.test(String(value.value));
  return isNull && isScalar(key) && key.value === 'image';
}

function readTag(node: unknown): string {
  return (isNode(node) && node.tag) || '';
}

/** A map, or a list of `NAME=VALUE`. Only the form of a value matters, so it is interpolated with its defaults alone. */
function readEnvironment(environment: unknown, source: string): readonly ProjectVariable[] {
  const lines = Array.isArray(environment)
    ? asTexts(environment)
    : Object.entries(asFields(environment)).map(([name, value]) => `${name}=${String(value)}`);
  return lines.map((line) => {
    const [name = '', ...rest] = line.split('=');
    return { name, value: interpolate(rest.join('='), {}), source };
  });
}

/** `5433:5432`, `127.0.0.1:7000-7005:7000-7005/tcp`, or a map. Without a published port, Docker chooses one, which no file tells. */
function readPublishedPorts(
  entry: unknown,
  expand: (text: unknown) => string,
  source: string,
): readonly PublishedPort[] {
  const { published = '', target: inContainer = '' } = asFields(entry);
  const text = typeof entry === 'string' ? expand(entry) : `${expand(published)}:${expand(inContainer)}`;
  const [, first, last = first, target] = /(?:^|:)(\d{1,5})(?:-(\d{1,5}))?:(\d+)[^:]*$/.exec(text) ?? [];
  const length = first === undefined ? 0 : Math.min(Number(last) - Number(first) + 1, maxRangePorts);
  return Array.from({ length }, (_, at) => ({ port: Number(first) + at, target: Number(target), source }));
}

/**
 * `outer` wins over the files, and a later line over an earlier one. `init` reads the project's `.env` files itself, and warns
 * of an unreadable one then. Only a file of another name needs `warn`.
 */
function loadVariables(
  files: readonly string[],
  outer: Variables,
  warn: (sentence: string) => void = () => {},
): Variables {
  const variables = { ...outer };
  for (const { name, value } of files.flatMap((file) => readEnvFile(file, warn, { quotesSpanLines: true })))
    if (!Object.hasOwn(outer, name)) variables[name] = interpolate(value, variables).slice(0, maxValueLength);
  return variables;
}

/** Lines such as `A=$A$A` double a value each time. */
const maxValueLength = 4096;

/** Expands `$NAME`, `${NAME}`, `${NAME:-default}` and `${NAME:+other}`, the innermost first. `$$` is a dollar sign. */
function interpolate(text: string, variables: Variables): string {
  const reference = /\$(?:(\w+)|\{(\w+)(?:(:?)([-+?])([^${}]*))?\})/g;
  const resolve = (_: string, ...[bare, braced, colon, operator, word]: (string | undefined)[]): string => {
    const value = Object.hasOwn(variables, (bare ?? braced)!) ? variables[(bare ?? braced)!] : undefined;
    const isSet = value !== undefined && (colon !== ':' || value !== '');
    if (operator === '+') return isSet ? word! : '';
    return operator === '-' && !isSet ? word! : (value ?? '').replaceAll('$', '\0');
  };
  // NUL protects a literal dollar sign until the end.
  let expanded = text.slice(0, maxValueLength).replaceAll('$$', '\0');
  while (expanded.search(reference) >= 0) expanded = expanded.replaceAll(reference, resolve);
  return expanded.replaceAll('\0', '$');
}

function asFields(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

function asTexts(value: unknown): readonly string[] {
  return [value].flat().filter((item) => typeof item === 'string');
}
