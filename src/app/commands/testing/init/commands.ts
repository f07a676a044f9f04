/** Finds `setup`, `serve` and `test`: in a Procfile, else by the framework, else in package.json. */
import { joinWithAnd } from '../../../../lib/text.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import type { FoundFramework } from './frameworks.ts';
import type { Detected, Project } from './project.ts';
import { isSensitiveCommand } from './sensitive-command.ts';

export interface ProjectCommands {
  readonly commands: readonly Detected[];
  /** The server runs its migrations at startup, which would fail on a schema that `init:` has loaded. */
  readonly serverMigrates: boolean;
}

type Scripts = ReadonlyMap<string, string>;

/** Unlike most loaders, these let `.env` replace the variables that replab has set. */
const overridingLoaders = [
  /\benv-cmd\b(?!.* --no-override)/,
  /\bdotenvx?\b.* (?:-o|--override|--overload)\b|dotenv_config_override/i,
  /\b(?:dotenv(?: -f \S+)?|pipenv|foreman|honcho) (?:run|start)\b(?! --no-override)/,
  /(?:\bsource|(?:^|\s)\.) +\S*\.env\b|\b(?:export|env|eval) +"?\$\(.*\.env\b/,
];
const backEndMarker =
  /^(?:composer\.json|pyproject\.toml|requirements\.txt|Gemfile|go\.mod|Cargo\.toml|pom\.xml|build\.gradle(?:\.kts)?)$/;
const databaseClient =
  /"(?:pg|postgres|mysql2?|mariadb|(?:io)?redis|prisma|@prisma\/client|drizzle-orm)"\s*:/;

/** `setNames`: the variables that the program will get from replab. */
export function detectCommands(
  project: Project,
  frameworks: readonly FoundFramework[],
  setNames: readonly string[],
): ProjectCommands {
  const manifest = project.paths.includes('package.json') ? project.read('package.json') : '';
  const scripts = project.tryOr('package.json', () => parseScripts(manifest), new Map());
  const backEnd = databaseClient.test(manifest)
    ? undefined
    : (project.find(backEndMarker)[0] ?? frameworks.find(({ test }) => test !== undefined)?.marker);
  const { release, processes } = readProcfile(project);
  const candidates = [
    ...processes,
    ...frameworks.flatMap((framework) => listFrameworkCommands(framework, setNames)),
    ...release,
    ...listScriptCommands(scripts, backEnd),
  ];

  const overriding = [...scripts].filter(([, script]) => letsEnvFileWin(script)).map(([name]) => name);
  if (overriding.length > 0)
    project.warn(
      `In package.json, ${joinWithAnd(overriding.slice(0, 3))}${overriding.length > 3 ? ' (among others)' : ''} let .env override the variables of replab, so they would use your own database.`,
    );

  const commands: Detected[] = [];
  for (const [key, [first]] of Map.groupBy(candidates, (candidate) => candidate.key)) {
    const command = first!;
    if (command.source === 'Procfile' && isSensitiveCommand(command.value))
      project.warn(
        `The command for ${key} in Procfile may contain a password or an address, so copy it yourself.`,
      );
    else if (letsEnvFileWin(expandScripts(command.value, scripts)))
      commands.push({ ...command, risk: 'it lets .env override the variables of replab' });
    else commands.push(command);
  }
  const serve = candidates.find(({ key }) => key === 'serve')?.value ?? '';
  return { commands, serverMigrates: runsMigrations(expandScripts(serve, scripts)) };
}

function readProcfile(project: Project): Readonly<Record<'release' | 'processes', readonly Detected[]>> {
  const text = project.paths.includes('Procfile') ? project.read('Procfile') : '';
  const find = (name: string, key: Detected['key']): readonly Detected[] => {
    const value = new RegExp(`^${name}:[ \\t]*(\\S.*)`, 'm').exec(text)?.[1]?.trim();
    return value === undefined ? [] : [{ key, value, source: 'Procfile' }];
  };
  const risk = 'a release process may do more than migrate';
  return {
    release: find('release', 'setup').map((command) => ({ ...command, risk })),
    processes: [...find('web', 'serve'), ...find('test', 'test')],
  };
}

/** With its address in a configuration file, each command of a framework would reach the user's own database. */
function listFrameworkCommands(framework: FoundFramework, setNames: readonly string[]): readonly Detected[] {
  const { marker: source, configs, obeysEnv } = framework;
  // django-environ reads DATABASE_URL in `env.db()`, without naming it.
  const readsEnv = new RegExp(`${setNames.join('|')}|env\\.db\\b`, 'i');
  const isSafe = obeysEnv || configs.size === 0 || [...configs.values()].some((text) => readsEnv.test(text));
  const risk = `${[...configs.keys()][0]} seems to read no variable for the database, so it would use your own`;
  return (['setup', 'serve', 'test'] as const).flatMap((key) => {
    const value = framework[key];
    return value === undefined ? [] : { key, value, source, ...(!isSafe && { risk }) };
  });
}

/** replab.yaml gets only the name of a script, because its text may hold a secret. */
function listScriptCommands(scripts: Scripts, backEnd: string | undefined): readonly Detected[] {
  const risk = `beside ${backEnd}, package.json probably belongs to the front end`;
  const commands: Detected[] = [];
  for (const [name, key] of [
    ['start', 'serve'],
    ['test', 'test'],
  ] as const) {
    // `npm init` writes a test script that only fails.
    if (/^\s*$|no test specified/.test(scripts.get(name) ?? '')) continue;
    commands.push({ key, value: `npm ${name}`, source: 'package.json', ...(backEnd && { risk }) });
  }
  return commands;
}

function parseScripts(text: string): Scripts {
  const manifest = tryOr(() => JSON.parse(text || '{}') as { scripts?: object } | null, null);
  if (manifest === null) throw new Error('It is not valid JSON');
  return new Map(Object.entries(manifest.scripts ?? {}).filter(([, script]) => typeof script === 'string'));
}

/** The command, followed by each script that it runs, one in a line. */
function expandScripts(command: string, scripts: Scripts): string {
  const lines = new Set([command]);
  for (const line of lines) {
    for (const [, name] of line.matchAll(/\b(?:npm|pnpm|yarn|bun) (?:run )?([\w:.-]+)/g))
      for (const hook of [`pre${name}`, name!]) lines.add(scripts.get(hook) ?? '');
  }
  return [...lines].join('\n');
}

function letsEnvFileWin(command: string): boolean {
  return overridingLoaders.some((loader) => loader.test(command));
}

/** `--no-migrate`, `SKIP_MIGRATIONS=1` and `--migrate=false` say the opposite. */
function runsMigrations(command: string): boolean {
  const mentions = command.split(/\s+/).filter((word) => /migrat/i.test(word));
  return mentions.some((word) => !/(?:\b|_)(?:no|skip|without|disable)[-_]|=(?:false|0|no|off)$/i.test(word));
}
