/** Describes how replab is about to start a program, and reads what the program's project says about its databases. */
import { dirname } from 'node:path';
import type { EngineDescriptor } from '../../../../engines/engine-descriptor.ts';
import { dropFolder } from '../../../../lib/shell-words.ts';
import { readServiceTiers } from './compose.ts';
import { findServicePorts, findVariablePorts, listStepVariables, type NamedPort } from './database-ports.ts';
import { listDefaultNames } from './database-variables.ts';
import { listEnvFiles, readEnvFile, type ProjectVariable } from './env-files.ts';
import { findLoaders, type Loader } from './loaders.ts';
import { describeFileError, listNearPaths } from './project-paths.ts';
import { listSteps, type Step } from './scripts.ts';

/** A parsed value of `--env`. */
interface Mapping {
  readonly name: string;
  readonly part: string | null;
  readonly store?: 'second' | 'any';
  readonly constant?: string;
  readonly isKept?: true;
}

export interface Launch {
  /** The main store, and that of `--with`. Empty if `--upstream` names a database that replab does not know. */
  readonly stores: readonly EngineDescriptor[];
  /** False if the built-in nodes are only the default. */
  readonly isEngineChosen: boolean;
  /** replab.yaml has `with`, but this command starts no second store. */
  readonly ignoresSecondStore: boolean;
  /** The command would take `--with redis`. */
  readonly canAddRedis: boolean;
  readonly isUpstream: boolean;
  /** That of `--port` or `--upstream`. It is known before the start, so a command may have it written out. */
  readonly fixedPort: number | null;
  readonly env: readonly Mapping[];
  /** All shell commands of the user, such as `setup`, `serve` and the program. */
  readonly commands: readonly string[];
  /** The path of replab.yaml, if there is one. */
  readonly optionsFile: string | undefined;
}

/** The values of its variables are secrets. */
export interface ProjectFiles {
  /** The variables of the `.env` files. */
  readonly inFiles: readonly ProjectVariable[];
  /** Also those of the environment, and the constants of `env`. */
  readonly seen: readonly ProjectVariable[];
  readonly steps: readonly Step[];
  /** The overriding loaders of those steps, each with the variables that it loads. */
  readonly loaders: readonly (Loader & { readonly loaded: readonly ProjectVariable[] })[];
  /** Each place that names the port of a database, and whose value a program may get. */
  readonly ports: readonly NamedPort[];
  /** Further places, which are only hints: templates such as `.env.example`, and Compose. */
  readonly hintedPorts: readonly NamedPort[];
  /** By its path, a sentence for each file of variables that could not be read. */
  readonly unreadable: ReadonlyMap<string, string>;
  /** The sentences for Compose files. */
  readonly unreadableCompose: readonly string[];
}

/** The files of direnv, Flask and Wrangler. */
const toolEnvFile = /(?:^|\/)\.(?:envrc|flaskenv|dev\.vars)$/;

export function readProjectFiles(launch: Launch): ProjectFiles {
  const projectDirectory = dirname(launch.optionsFile ?? '.');
  const directories = [...new Set(['.', projectDirectory])];

  const unreadable = new Map<string, string>();
  const read = (path: string): readonly ProjectVariable[] =>
    readEnvFile(path, (detail) => void unreadable.set(path, detail));
  const files = directories.map((directory) => listEnvFiles(directory));
  const inFiles = [...new Set(files.flatMap(({ loaded }) => loaded))].flatMap(read);
  const inEnvironment = Object.entries(process.env).map(([name, value = '']) => ({
    name,
    value,
    source: 'the environment',
  }));
  const inherited = [...inEnvironment, ...inFiles].filter(({ name }) => /^\w{1,200}$/.test(name));
  const seen = listSeenVariables(inherited, launch.env);

  // A command of a replab.yaml in another directory begins by entering that.
  const steps = launch.commands.flatMap((command) => {
    const line = dropFolder(command);
    return listSteps(line, line === command ? '.' : projectDirectory);
  });
  const loaders = findLoaders(steps).map((one) => ({ ...one, loaded: one.files?.flatMap(read) ?? inFiles }));

  // A program may load its file over a constant of `env`, so the variables that `seen` hides count too.
  const loaded = loaders.flatMap((loader) => loader.loaded);
  const ports = findVariablePorts([
    ...new Set([...seen, ...inherited, ...loaded, ...steps.flatMap(listStepVariables)]),
  ]);

  const unreadableCompose: string[] = [];
  const hintedPorts = directories.flatMap((directory, at) =>
    findHintedPorts(directory, files[at]!.examples, (sentence) => unreadableCompose.push(sentence)),
  );
  return { inFiles, seen, steps, loaders, ports, hintedPorts, unreadable, unreadableCompose };
}

/** The user may have started any Compose file and any profile. */
function findHintedPorts(
  directory: string,
  templates: readonly string[],
  warn: (sentence: string) => void,
): readonly NamedPort[] {
  const paths = listNearPaths(directory);
  const services = readServiceTiers(directory, paths, (path, error) =>
    warn(`replab cannot see which ports ${path} publishes. ${describeFileError(error)}`),
  ).flat();
  const files = [...templates, ...paths.filter((path) => toolEnvFile.test(path))];
  const variables = [
    ...files.flatMap((path) => readEnvFile(path, () => {})),
    ...services.flatMap(({ environment }) => environment),
  ];
  return [...services.flatMap(findServicePorts), ...findVariablePorts(variables)];
}

/** A constant of `env` hides the other values of its variable, but may itself be an address. */
function listSeenVariables(
  inherited: readonly ProjectVariable[],
  env: readonly Mapping[],
): readonly ProjectVariable[] {
  const constants = env.flatMap(({ name, constant: value }) =>
    value === undefined ? [] : { name, value, source: '`env`, as a constant' },
  );
  const isHidden = ({ name }: ProjectVariable): boolean => constants.some((one) => one.name === name);
  return [...constants, ...inherited.filter((one) => !isHidden(one))];
}

/** The variables that replab points at a store, and those with `keep`, the user's consent. */
export function listSetNames({ stores, env }: Launch): ReadonlySet<string> {
  const names = new Set(listDefaultNames(stores));
  for (const { name, constant, store } of env) {
    // A constant is a fixed text, and not the cluster's address. Without a second store, `QUEUE_URL: redis` sets nothing.
    const isUnset = constant !== undefined || (store === 'second' && stores.length < 2);
    if (isUnset) names.delete(name);
    else names.add(name);
  }
  return names;
}

/** `name` is that of a variable, or a port. */
export function isKept({ env }: Launch, name: string): boolean {
  return env.some((mapping) => mapping.name === name && mapping.isKept);
}
