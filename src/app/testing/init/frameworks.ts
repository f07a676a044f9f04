/** A framework is known by a marker file, at the top of the project or one directory below. To add one, give it a row. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { quoteWord } from '../../../lib/shell-words.ts';
import type { ProjectVariable } from '../../commands/shared/project/env-files.ts';
import type { Project } from './project.ts';
import { dropComments, listReadNames } from './source-code.ts';

export type CommandKey = 'setup' | 'serve' | 'test';

/** Only the form of a value matters. */
type Variables = readonly (readonly [name: string, value?: string])[];

interface Framework extends Readonly<Partial<Record<CommandKey, string>>> {
  readonly marker: string;
  /** What the marker has to contain, because other tools have a file of that name too. */
  readonly sign?: RegExp;
  /** The files that say where the database is, relative to the framework's directory. The variables that they read go into `env`. */
  readonly config: RegExp;
  /**
   * The variables that the framework reads by itself, given the text of its configuration, which then need not read any.
   * `shared/project/variable-names.ts` has to know their names.
   */
  readonly listVariables?: (config: string) => Variables;
  /** Those variables win over an address in the configuration. */
  readonly prefersEnvironment?: true;
  /** The scheme that its driver needs in a URL, by the scheme that replab would give. */
  readonly schemes?: Readonly<Record<string, string>>;
  /** The variable that chooses its driver, and its value by the scheme that replab would give. */
  readonly driver?: { readonly name: string; readonly values: Readonly<Record<string, string>> };
  /** Why the program may reach another database in spite of these variables. */
  readonly findDoubt?: (framework: FoundFramework) => string | undefined;
  /** Why a command is only a guess, whatever the project. */
  readonly doubts?: Readonly<Partial<Record<CommandKey, string>>>;
  /** `setup` counts only if the project has no migrations that `init:` can load. */
  readonly isFallback?: true;
  /** What the marker contains if the server runs the migrations at startup. */
  readonly migratesAtStartup?: RegExp;
}

const pythonConfig =
  /(?:^|\/)(?:\w*settings\.py|settings\/\w+\.py|alembic\.ini)$|^(?:[^/]+\/){0,2}(?:config|env|db|database|conf(?:ig)?\/\w+)\.py$/;
const sqlAlchemy = { test: 'pytest', config: pythonConfig, schemes: { postgres: 'postgresql' } };
const rails = {
  config: /^config\/database\.yml/,
  listVariables: listRailsVariables,
  findDoubt: findRailsDoubt,
  schemes: { mysql: 'mysql2' },
};
const symfony = { config: /^config\/packages\/doctrine\.yaml$/ };
const spring = {
  sign: /org\.springframework\.boot|spring[.-]boot/,
  config: /(?:^|\/)src\/main\/resources\/(?:config\/)?application[^/]*\.(?:ya?ml|properties)$/,
  listVariables: listSpringVariables,
  prefersEnvironment: true,
  findDoubt: findSpringDoubt,
  migratesAtStartup: /flyway|liquibase/,
} as const;
const gradle = {
  ...spring,
  // A daemon would run the server outside the processes that replab watches.
  serve: 'SERVER_PORT=$PORT ./gradlew --no-daemon bootRun',
  test: './gradlew --no-daemon cleanTest test',
};

/** For each key, the first row that has it wins. `findConfigDoubt` decides whether the commands are active. */
const frameworks: readonly Framework[] = [
  {
    marker: 'manage.py',
    sign: /django/i,
    findDoubt: findDjangoDoubt,
    setup: 'python3 manage.py migrate',
    serve: 'python3 manage.py runserver --noreload 127.0.0.1:$PORT',
    test: 'python3 manage.py test',
    config: pythonConfig,
  },
  {
    marker: 'migrations/alembic.ini',
    setup: 'flask db upgrade',
    serve: 'flask run --port $PORT',
    ...sqlAlchemy,
  },
  { marker: 'alembic.ini', setup: 'alembic upgrade head', ...sqlAlchemy },
  { marker: 'spec/rails_helper.rb', test: 'bundle exec rspec', ...rails },
  {
    marker: 'bin/rails',
    setup: 'bin/rails db:prepare',
    serve: 'bin/rails server -b 127.0.0.1 -p $PORT -P tmp/pids/$PORT.pid',
    test: 'bin/rails test',
    ...rails,
  },
  {
    marker: 'artisan',
    setup: 'php artisan migrate --force',
    // Without --no-reload, the server gets the variables of .env instead of those of its environment.
    serve: 'php artisan serve --no-reload --host 127.0.0.1 --port $PORT',
    test: 'php artisan test',
    config: /config\/database\.php$/i,
    listVariables: () => [['DB_HOST'], ['DB_PORT'], ['DB_DATABASE'], ['DB_USERNAME'], ['DB_PASSWORD']],
    findDoubt: findLaravelDoubt,
    driver: { name: 'DB_CONNECTION', values: { postgres: 'pgsql', mysql: 'mysql' } },
  },
  {
    marker: 'config/packages/doctrine_migrations.yaml',
    setup: 'php bin/console doctrine:migrations:migrate --no-interaction',
    ...symfony,
  },
  {
    marker: 'public/index.php',
    sign: /App\\Kernel/,
    // Without the E, PHP's own server hides the environment from Symfony, which then takes the values of .env.
    serve: 'php -d variables_order=EGPCS -S 127.0.0.1:$PORT -t public',
    ...symfony,
  },
  {
    marker: 'bin/console',
    sign: /Symfony/,
    test: 'php vendor/bin/phpunit',
    doubts: { test: 'the tests of Symfony usually add _test to the name of the database' },
    ...symfony,
  },
  { marker: 'pom.xml', serve: 'SERVER_PORT=$PORT ./mvnw spring-boot:run', test: './mvnw test', ...spring },
  { marker: 'build.gradle', ...gradle },
  { marker: 'build.gradle.kts', ...gradle },
  {
    marker: 'mix.exs',
    setup: 'mix ecto.migrate',
    serve: 'mix phx.server',
    test: 'mix test',
    config: /^config\/(?:dev|test|runtime)\.exs$/,
  },
  {
    marker: 'prisma/schema.prisma',
    setup: 'npx prisma db push',
    config: /^(?:prisma(?:\/schema|\.config)|\.config\/prisma)\./,
    isFallback: true,
  },
];

export interface FoundFramework extends Omit<Framework, 'config'> {
  /** Empty if the row has no `sign`. */
  readonly markerText: string;
  /** The lines of each configuration file without its comments, by its path. */
  readonly configs: ReadonlyMap<string, string>;
}

/** The rows for the nearest directory that has a marker. Their markers and commands begin at the top of the project. */
export function findFrameworks(project: Project): readonly FoundFramework[] {
  const listRows = (directory: string): readonly Framework[] =>
    frameworks.filter(
      ({ marker, sign }) =>
        project.has(directory + marker) && (sign?.test(project.read(directory + marker)) ?? true),
    );
  const directory = ['', ...project.find(/^[^/]+\/$/)].find((one) => listRows(one).length > 0);
  if (directory === undefined) return [];

  const enter = directory === '' ? '' : `cd ${quoteWord(`./${directory.slice(0, -1)}`)} && `;
  const inside = project.paths.filter((path) => path.startsWith(directory));
  return listRows(directory).map(({ config, marker, setup, serve, test, ...rest }) => {
    const files = inside.filter((path) => config.test(path.slice(directory.length)));
    return {
      ...rest,
      marker: directory + marker,
      markerText: rest.sign === undefined ? '' : project.read(directory + marker),
      configs: new Map(files.map((path) => [path, dropComments(project.read(path))])),
      ...(setup && { setup: enter + setup }),
      ...(serve && { serve: enter + serve }),
      ...(test && { test: enter + test }),
    };
  });
}

/** Those that the framework reads by itself, and those that its configuration reads. */
export function listFrameworkVariables({
  marker,
  configs,
  listVariables,
}: FoundFramework): readonly ProjectVariable[] {
  const variables: ProjectVariable[] = [];
  for (const [source, text] of configs.size > 0 ? configs : [[marker, ''] as const]) {
    for (const [name, value = ''] of listVariables?.(text) ?? []) variables.push({ name, value, source });
    for (const name of listReadNames(text)) variables.push({ name, value: '', source });
    if (readsUrlWithoutQuotes.test(text)) variables.push({ name: 'DATABASE_URL', value: '', source });
  }
  return variables;
}

/** Symfony's `%env(DATABASE_URL)%`, django-environ's `env.db()`, or a field of pydantic. A constant of that name reads nothing. */
const readsUrlWithoutQuotes = /env\((?:\w+:)?DATABASE_URL\)|env\.db\b|database_url(?:\.config|:)/i;

/** The scheme of DATABASE_URL replaces the adapter of database.yml, so it has to be that adapter. */
function listRailsVariables(config: string): Variables {
  // `adapter: postgis`, or the default in `adapter: <%= ENV['ADAPTER'] || 'mysql2' %>`.
  const adapters = config.matchAll(/^ *adapter: *(?:<%.{0,200}["']([a-z]\w+)["']|["']?(\w+))/gm);
  const urls = Array.from(adapters, ([, fallback, plain]) => `${fallback ?? plain}://`);
  return [...urls, ''].map((url) => ['DATABASE_URL', url]);
}

/** DATABASE_URL replaces only the primary database, and yields to a `url`. Production often has more, but does not run here. */
function findRailsDoubt({ configs }: FoundFramework): string | undefined {
  for (const [path, text] of configs) {
    const local = text.split(/^(?=\w)/m).filter((section) => !/^(?:production|staging)/.test(section));
    if (local.some((section) => /^ +(?:primary:|url:(?!.*DATABASE_URL))/m.test(section)))
      return `${path} has several databases or a url, which DATABASE_URL does not replace`;
  }
  return undefined;
}

/** With `settings/dev.py` as the default of manage.py, the variables that only `settings/docker.py` reads do nothing. */
function findDjangoDoubt({ configs, markerText }: FoundFramework): string | undefined {
  const name = /DJANGO_SETTINGS_MODULE["'], *["'][\w.]*settings\.(\w+)/.exec(markerText)?.[1];
  const modules = new Map([...configs].map(([path, text]) => [/settings\/(\w+)\.py$/.exec(path)?.[1], text]));
  if (name === undefined || !modules.has(name)) return undefined;

  // The loop also visits the modules that it adds.
  const used = new Set([name]);
  for (const module of used)
    for (const [, imported] of (modules.get(module) ?? '').matchAll(/^from [\w.]*\.(\w+) import/gm))
      used.add(imported!);
  const text = [...used].map((module) => modules.get(module) ?? '').join('\n');
  const readsDatabase =
    readsUrlWithoutQuotes.test(text) ||
    listReadNames(text).some((one) => /(?:DB|DATABASE|SQL|POSTGRES|PG)\w*(?:HOST|URL)/.test(one));
  return readsDatabase
    ? undefined
    : `the default settings, ${name}.py, read no variable for the database: set DJANGO_SETTINGS_MODULE under env`;
}

function findLaravelDoubt({ marker }: FoundFramework): string | undefined {
  const cache = join(dirname(marker), 'bootstrap/cache/config.php');
  return existsSync(cache) ? `${cache} hides the environment: run \`php artisan config:clear\`` : undefined;
}

function findSpringDoubt({ configs, marker, markerText }: FoundFramework): string | undefined {
  if (/spring-boot-docker-compose|spring-boot-testcontainers/.test(markerText))
    return `${marker} lets Spring start a container, whose address wins`;
  const urls = [...configs.values()].flatMap((text) => text.match(/\b(?:jdbc|r2dbc):\w/g) ?? []);
  if (urls.length > 1)
    return 'the configuration of Spring has several database URLs: choose a profile that has only that of spring.datasource';
  if (urls.length === 1 && !configs.values().some((text) => findJdbcKey(text) === 'spring.datasource.url'))
    return 'the database URL of Spring is not in spring.datasource.url, the only property that replab replaces: move it there, or map its own variable under env';
  return undefined;
}

/** The full name of the first property with a JDBC URL, in a properties file or in YAML that nests its keys by indentation. */
function findJdbcKey(config: string): string | undefined {
  const nested: { depth: number; key: string }[] = [];
  for (const [, indent = '', key = '', value = ''] of config.matchAll(/^( *)([\w.-]+) *[:=](.*)/gm)) {
    while (nested.length > 0 && nested.at(-1)!.depth >= indent.length) nested.pop();
    nested.push({ depth: indent.length, key });
    if (value.includes('jdbc:')) return nested.map((one) => one.key).join('.');
  }
  return undefined;
}

/** These variables win over `spring.datasource.*` of any profile. */
function listSpringVariables(config: string): Variables {
  if (!config.includes('datasource')) return [];
  const urls = config.match(/\bjdbc:\w+:\/\/[^\s"']*/g) ?? [];
  return [
    ...[...urls, ''].map((url) => ['SPRING_DATASOURCE_URL', url] as const),
    ['SPRING_DATASOURCE_USERNAME'],
    ['SPRING_DATASOURCE_PASSWORD'],
  ];
}

/** A URL or a host that is written out, as in `'HOST': 'localhost'`. */
const literalAddress =
  /\b(?:postgres|mysql|mariadb|ecto)[\w+]{0,30}:\/\/\w|(?:["']HOST["']|\bhostname): *["']\w/;
/** Such a line only has a default, or a template. */
const computedLine = /env|default|[$%{][({\w]|<%/i;

/**
 * Says why the program would reach the user's own database in spite of replab's variables; undefined if nothing suggests that.
 * `setNames`: the variables that the program will get.
 */
export function findConfigDoubt(
  framework: FoundFramework,
  setNames: ReadonlySet<string>,
): string | undefined {
  const { configs, listVariables, prefersEnvironment, findDoubt } = framework;
  const ownDoubt = findDoubt?.(framework);
  if (ownDoubt !== undefined || prefersEnvironment) return ownDoubt;

  for (const [path, text] of configs)
    if (text.split('\n').some((line) => literalAddress.test(line) && !computedLine.test(line)))
      return `${path} has a fixed address, which may be your own database`;

  if (listVariables !== undefined || configs.size === 0) return undefined;
  for (const text of configs.values()) {
    const words = text.toUpperCase().split(/\W+/);
    if (readsUrlWithoutQuotes.test(text) || words.some((word) => setNames.has(word))) return undefined;
  }
  return `${[...configs.keys()][0]} seems to read no variable for the database, so your own may be used`;
}
