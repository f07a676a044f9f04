/** Finds `setup`, `serve` and `test`: in a Procfile, else by the framework, else in package.json. */
import { isProgram } from '../../../cluster/os/is-program.ts';
import type { EngineDescriptor } from '../../../engines/engine-descriptor.ts';
import type { ProjectVariable } from '../../commands/shared/project/env-files.ts';
import { findFixedAddresses } from '../../commands/shared/project/fixed-addresses.ts';
import { findLoaders } from '../../commands/shared/project/loaders.ts';
import { locate } from '../../commands/shared/project/project-paths.ts';
import { listSteps, parseManifest, type Manifest, type Step } from '../../commands/shared/project/scripts.ts';
import type { CommandKey, FoundFramework } from './frameworks.ts';
import { addDoubt, type Finding, type Project } from './project.ts';
import { isSensitiveCommand } from './sensitive-command.ts';

export interface Command extends Finding {
  readonly key: CommandKey;
  /** A `setup` that counts only if the project has no migrations that `init:` can load. */
  readonly isFallback?: boolean | undefined;
}

/** For each command, why it may reach the user's own database, whatever its text is. */
export type CommandDoubts = Partial<Record<CommandKey, string | undefined>>;

export interface ProjectCommands {
  readonly commands: readonly Command[];
  /** The server seems to run its migrations at startup, which would fail on a schema that `init:` has loaded. */
  readonly serverMigrates: boolean;
}

export const commandKeys: readonly CommandKey[] = ['setup', 'serve', 'test'];

const backEndMarker =
  /^(?:composer\.json|pyproject\.toml|requirements\.txt|Gemfile|go\.mod|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?)$/;
const databaseClient = /^(?:pg|postgres|mysql2?|mariadb|(?:io)?redis|prisma|@prisma\/client|drizzle-orm)$/;
/** Any other word in a Procfile may exist only on its platform, or hide the real command, as `make run` does. */
const knownProgram =
  /^(?:npm|npx|yarn|pnpm|bun|node|bundle|ruby|rails|puma|python3?|flask|alembic|gunicorn|uvicorn|daphne|hypercorn|pytest|java|php|mix)$/;
const pytestFile = /(?:^|\/)(?:conftest|test_\w+|\w+_test)\.py$/;
/** The files that may configure pytest or depend on it. */
const pytestConfig =
  /(?:^|\/)(?:conftest\.py|pytest\.(?:ini|toml)|pyproject\.toml|setup\.cfg|tox\.ini|Pipfile)$|requirements.{0,50}\.txt$/;
/** `db:reset`, `dropdb` and `migrate:refresh`, but not `refresh-views.js` or `--preset`. */
const dropsTables = /(?<![a-z])(?:reset|drop|fresh)|:refresh/;
/** `--no-migrate`, `SKIP_MIGRATIONS=1` and `--migrate=false` turn migrations off. */
const negation = /(?:\b|_)(?:no|skip|without|disable)[-_]|=(?:false|0|no|off)$/i;

/** `stores`: the databases for which a command may have a fixed address. */
export function detectCommands(
  project: Project,
  frameworks: readonly FoundFramework[],
  stores: readonly EngineDescriptor[],
  doubts: CommandDoubts,
): ProjectCommands {
  const text = project.has('package.json') ? project.read('package.json') : '';
  const manifest = project.readOrWarn('package.json', () => parseManifest(text, '.'), parseManifest('', '.'));

  const { release, processes } = readProcfile(project);
  const candidates = [
    ...processes,
    ...frameworks.flatMap(listFrameworkCommands),
    ...listScriptCommands(manifest, findOtherBackEnd(project, manifest, frameworks)),
    ...release,
  ];

  const commands: Command[] = [];
  let serverMigrates = frameworks.some(({ migratesAtStartup, markerText }) =>
    migratesAtStartup?.test(markerText),
  );
  for (const [key, [first]] of Map.groupBy(candidates, (candidate) => candidate.key)) {
    const steps = listSteps(first!.value, '.');
    const migrates = steps.some(({ words }) =>
      words.some((word) => /migrat/i.test(word) && !negation.test(word)),
    );
    serverMigrates ||= key === 'serve' && migrates;
    if (first!.isSensitive) {
      project.warn(
        `The command for ${key} in Procfile may contain a password or an address, so copy it yourself.`,
      );
      continue;
    }
    const command = addDoubt(
      { ...first!, ...(migrates && { migrates }) },
      findStepDoubt(project, key, steps),
    );
    commands.push(addDoubt(command, describeOverride(steps, stores) ?? doubts[key]));
  }
  return { commands, serverMigrates };
}

/** A server that takes its port from APP_PORT would not listen at replab's PORT. */
export function warnOfServerPort(
  { warn }: Project,
  variables: readonly ProjectVariable[],
  commands: readonly Command[],
): void {
  const serve = commands.find(({ key }) => key === 'serve')?.value;
  const own = variables.find(({ name }) => /^(?:APP|API|HTTP|SERVER)_PORT$/.test(name));
  if (
    serve === undefined ||
    serve.includes('PORT') ||
    own === undefined ||
    variables.some(({ name }) => name === 'PORT')
  )
    return;
  warn(
    `${own.source} has ${own.name}. If that is your server's port, put \`${own.name}=$PORT\` before the command of serve.`,
  );
}

/** A reason against the command that has nothing to do with the address of the database. */
function findStepDoubt(project: Project, key: CommandKey, steps: readonly Step[]): string | undefined {
  if (key === 'setup' && steps.some(({ words }) => words.some((word) => dropsTables.test(word))))
    return 'it seems to drop tables';
  // A Procfile names the result of a build, and a project may lack the wrapper of its build tool.
  const [first] = steps;
  const program = first?.words.find((word) => !word.includes('=')) ?? '';
  if (program.includes('/') && !isProgram(locate(first!.directory, program)))
    return `${program} does not exist yet, or is not executable`;
  if (!program.includes('/') && !knownProgram.test(program)) return `init cannot tell what ${program} runs`;
  if (program === 'pytest' && project.find(pytestFile).length === 0)
    return 'the project has no file that pytest would collect';
  if (key === 'test' && first?.words.includes('manage.py')) {
    const sign = project.find(pytestConfig).find((path) => /pytest|conftest/.test(path + project.read(path)));
    if (sign !== undefined)
      return `${sign} suggests pytest, whose test functions manage.py skips: write \`test: pytest\``;
  }
  return undefined;
}

/** Any loader counts, because the user may create its file later. Undefined if no step overrides replab's variables. */
function describeOverride(steps: readonly Step[], stores: readonly EngineDescriptor[]): string | undefined {
  const [loader] = findLoaders(steps);
  if (loader !== undefined)
    return `${loader.title} may let a file override the variables of replab: ${loader.advice}`;
  const [fixed] = findFixedAddresses(steps, stores);
  return fixed && `${fixed.source} sets ${fixed.name} to a fixed address`;
}

function readProcfile(project: Project): Readonly<Record<'release' | 'processes', readonly Command[]>> {
  const text = project.has('Procfile') ? project.read('Procfile') : '';
  const find = (name: string, key: CommandKey, doubt?: string): readonly Command[] => {
    const value = new RegExp(`^${name}:[ \\t]*(\\S.*)`, 'm').exec(text)?.[1]?.trim();
    if (value === undefined) return [];
    return [{ key, value, source: 'Procfile', doubt, isSensitive: isSensitiveCommand(value) }];
  };
  return {
    release: find('release', 'setup', 'a release process may do more than migrate'),
    processes: [...find('web', 'serve'), ...find('test', 'test')],
  };
}

function listFrameworkCommands(framework: FoundFramework): readonly Command[] {
  const { marker: source, isFallback, doubts } = framework;
  return commandKeys.flatMap((key) => {
    const value = framework[key];
    return value === undefined ? [] : { key, value, source, doubt: doubts?.[key], isFallback };
  });
}

/** The file of a server in another language, unless package.json has a database client too. */
function findOtherBackEnd(
  project: Project,
  { packages }: Manifest,
  frameworks: readonly FoundFramework[],
): string | undefined {
  if (packages.values().some((name) => databaseClient.test(name))) return undefined;
  return project.find(backEndMarker)[0] ?? frameworks.find(({ test }) => test !== undefined)?.marker;
}

/** replab.yaml gets only the name of a script, because its text may hold a secret. */
function listScriptCommands({ scripts }: Manifest, backEnd: string | undefined): readonly Command[] {
  const source = 'package.json';
  const doubt = backEnd && `beside ${backEnd}, package.json probably belongs to the front end`;
  // `npm init` writes a test script that only fails.
  const has = (name: string): boolean => !/^\s*$|no test specified/.test(scripts.get(name) ?? '');

  const commands: Command[] = [];
  if (has('start')) commands.push({ key: 'serve', value: 'npm start', source, doubt });
  if (has('test')) commands.push({ key: 'test', value: 'npm test', source, doubt });
  const migrate = ['migrate', 'db:migrate', 'migration:run'].find(has);
  if (migrate !== undefined)
    commands.push({ key: 'setup', value: `npm run ${migrate}`, source, doubt, isFallback: true });
  return commands;
}
