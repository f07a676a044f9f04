/** Finds `setup`, `serve` and `test`: in a Procfile, else by the framework, else in package.json. */
import { expandScripts, letsEnvFileWin, parseScripts, type Scripts } from '../scripts.ts';
import { findConfigRisk, type FoundFramework } from './frameworks.ts';
import type { Detected, Project } from './project.ts';
import { isSensitiveCommand } from './sensitive-command.ts';

export interface Command extends Detected {
  /** A `setup` that counts only if the project has no migrations that `init:` can load. */
  readonly isFallback?: boolean | undefined;
}

export interface ProjectCommands {
  readonly commands: readonly Command[];
  /** The server runs its migrations at startup, which would fail on a schema that `init:` has loaded. */
  readonly serverMigrates: boolean;
}

/** `DATABASE_URL=postgres://localhost/test jest`, or `DB_HOST=localhost node .`. */
const inlineAddress =
  /=["']?(?:postgres|mysql|mariadb|redis)[\w+]*:\/\/(?!\S*\$)|(?:DB|DATABASE|PG|POSTGRES|MYSQL)_?HOST=["']?\w/;
const maxNamed = 8;
const backEndMarker =
  /^(?:composer\.json|pyproject\.toml|requirements\.txt|Gemfile|go\.mod|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?)$/;
const databaseClient =
  /"(?:pg|postgres|mysql2?|mariadb|(?:io)?redis|prisma|@prisma\/client|drizzle-orm)"\s*:/;

/** `setNames`: the database variables that the project is known to read, and that replab will set. */
export function detectCommands(
  project: Project,
  frameworks: readonly FoundFramework[],
  setNames: readonly string[],
): ProjectCommands {
  const manifest = project.paths.includes('package.json') ? project.read('package.json') : '';
  const scripts = project.readOrWarn('package.json', () => parseScripts(manifest), new Map());
  const backEnd = databaseClient.test(manifest)
    ? undefined
    : (project.find(backEndMarker)[0] ?? frameworks.find(({ test }) => test !== undefined)?.marker);
  const configRisks = frameworks.map((framework) => findConfigRisk(framework, ['DATABASE_URL', ...setNames]));
  const configRisk = configRisks.find((risk) => risk !== undefined);
  const { release, processes } = readProcfile(project);
  const candidates = [
    ...processes,
    ...frameworks.flatMap(listFrameworkCommands),
    ...listScriptCommands(scripts, backEnd, setNames.length > 0),
    ...release,
  ].map((command) => markIfMigrating(command, scripts));

  warnOfOverrides(project, scripts);

  const commands: Command[] = [];
  for (const [key, [first]] of Map.groupBy(candidates, (candidate) => candidate.key)) {
    const command = first!;
    if (command.isSensitive)
      project.warn(
        `The command for ${key} in Procfile may contain a password or an address, so copy it yourself.`,
      );
    else if (command.risk === undefined && overridesVariables(command.value, scripts))
      commands.push({
        ...command,
        risk: 'a loader such as env-cmd, or a fixed address, overrides the variables of replab',
      });
    else commands.push({ ...command, risk: command.risk ?? configRisk });
  }
  const serve = candidates.find(({ key }) => key === 'serve');
  return { commands, serverMigrates: serve?.migrates === true };
}

/** The user may choose any script for replab.yaml, so all of them count. */
function warnOfOverrides({ warn }: Project, scripts: Scripts): void {
  const names = [...scripts.keys()].filter((name) => overridesVariables(scripts.get(name)!, scripts));
  const list = names.slice(0, maxNamed).join(', ') + (names.length > maxNamed ? ' and others' : '');
  if (names.length > 0)
    warn(
      `These scripts of package.json override the variables of replab with .env or a fixed address, and would use your own database: ${list}.`,
    );
}

function readProcfile(project: Project): Readonly<Record<'release' | 'processes', readonly Detected[]>> {
  const text = project.paths.includes('Procfile') ? project.read('Procfile') : '';
  const find = (name: string, key: Detected['key']): readonly Detected[] => {
    const value = new RegExp(`^${name}:[ \\t]*(\\S.*)`, 'm').exec(text)?.[1]?.trim();
    if (value === undefined) return [];
    const isSensitive = isSensitiveCommand(value);
    return [{ key, value, source: 'Procfile', ...(isSensitive && { isSensitive }) }];
  };
  const risk = 'a release process may do more than migrate';
  return {
    release: find('release', 'setup').map((command) => ({ ...command, risk })),
    processes: [...find('web', 'serve'), ...find('test', 'test')],
  };
}

function listFrameworkCommands(framework: FoundFramework): readonly Command[] {
  const { marker: source, isFallback } = framework;
  return (['setup', 'serve', 'test'] as const).flatMap((key) => {
    const value = framework[key];
    return value === undefined ? [] : { key, value, source, ...(key === 'setup' && { isFallback }) };
  });
}

/** replab.yaml gets only the name of a script, because its text may hold a secret. */
function listScriptCommands(
  scripts: Scripts,
  backEnd: string | undefined,
  readsVariable: boolean,
): readonly Command[] {
  const source = 'package.json';
  const risk = backEnd && `beside ${backEnd}, package.json probably belongs to the front end`;
  // `npm init` writes a test script that only fails.
  const has = (name: string): boolean => !/^\s*$|no test specified/.test(scripts.get(name) ?? '');

  const commands: Command[] = [];
  if (has('start')) commands.push({ key: 'serve', value: 'npm start', source, risk });
  if (has('test')) commands.push({ key: 'test', value: 'npm test', source, risk });

  const migrate = ['migrate', 'db:migrate', 'migration:run'].find(has);
  if (migrate === undefined) return commands;
  const value = `npm run ${migrate}`;
  let setupRisk = risk;
  if (!readsVariable) setupRisk ??= 'no file names the variable from which it takes its database';
  if (/reset|drop|fresh/.test(expandScripts(value, scripts))) setupRisk ??= 'it seems to drop tables';
  return [...commands, { key: 'setup', value, source, risk: setupRisk, isFallback: true }];
}

function overridesVariables(command: string, scripts: Scripts): boolean {
  const text = expandScripts(command, scripts);
  return letsEnvFileWin(text) || inlineAddress.test(text);
}

/** `--no-migrate`, `SKIP_MIGRATIONS=1` and `--migrate=false` turn migrations off. */
const negation = /(?:\b|_)(?:no|skip|without|disable)[-_]|=(?:false|0|no|off)$/i;

function markIfMigrating(command: Command, scripts: Scripts): Command {
  const words = expandScripts(command.value, scripts).split(/\s+/);
  const migrates = words.some((word) => /migrat/i.test(word) && !negation.test(word));
  return migrates ? { ...command, migrates } : command;
}
