/** A framework is known by a marker file, at the top of the project or one directory below. To add one, give it a row. */
import { quoteWord } from '../../../lib/shell-words.ts';
import type { Project } from './project.ts';

type CommandKey = 'setup' | 'serve' | 'test';

interface Framework extends Readonly<Partial<Record<CommandKey, string>>> {
  readonly marker: string;
  /** The files that say where the database is, relative to the framework's directory. The variables that they read go into `env`. */
  readonly config: RegExp;
  /** The variables that the framework reads by itself. */
  readonly variables?: readonly string[];
  /** The scheme that its driver needs in DATABASE_URL, by the scheme that replab would give. */
  readonly schemes?: Readonly<Record<string, string>>;
  /** `setup` counts only if the project has no migrations that `init:` can load. */
  readonly isFallback?: true;
}

const pythonConfig =
  /(?:^|\/)(?:\w*settings\.py|settings\/\w+\.py|alembic\.ini)$|^(?:[^/]+\/){0,2}(?:config|env|db|database|conf(?:ig)?\/\w+)\.py$/;
const sqlAlchemy = { test: 'pytest', config: pythonConfig, schemes: { postgres: 'postgresql' } };
const rails = { config: /^config\/database\.yml/, variables: ['DATABASE_URL'], schemes: { mysql: 'mysql2' } };

/** For each key, the first row that has it wins. `findConfigRisk` decides whether the commands are active. */
const frameworks: readonly Framework[] = [
  {
    marker: 'manage.py',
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
    variables: ['DB_HOST', 'DB_PORT', 'DB_DATABASE', 'DB_USERNAME', 'DB_PASSWORD'],
  },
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
    config: /^prisma(?:\/schema|\.config)\./,
    isFallback: true,
  },
];

export interface FoundFramework extends Omit<Framework, 'config'> {
  /** The lines of each configuration file without its comments, by its path. */
  readonly configs: ReadonlyMap<string, string>;
}

/** The rows for the nearest directory that has a marker. Their markers and commands begin at the top of the project. */
export function findFrameworks(project: Project): readonly FoundFramework[] {
  const listRows = (directory: string): readonly Framework[] =>
    frameworks.filter(({ marker }) => project.paths.includes(directory + marker));
  const directory = ['', ...project.find(/^[^/]+\/$/)].find((one) => listRows(one).length > 0);
  if (directory === undefined) return [];

  const enter = directory === '' ? '' : `cd ${quoteWord(`./${directory.slice(0, -1)}`)} && `;
  const inside = project.paths.filter((path) => path.startsWith(directory));
  const readCode = (path: string): string => project.read(path).replaceAll(/^[ \t]*(?:#|;|\/\/).*/gm, '');
  return listRows(directory).map(({ config, marker, setup, serve, test, ...rest }) => {
    const files = inside.filter((path) => config.test(path.slice(directory.length)));
    return {
      ...rest,
      marker: directory + marker,
      configs: new Map(files.map((path) => [path, readCode(path)])),
      ...(setup && { setup: enter + setup }),
      ...(serve && { serve: enter + serve }),
      ...(test && { test: enter + test }),
    };
  });
}

/** A URL or a host that is written out, as in `'HOST': 'localhost'`. */
const literalAddress = /\b(?:postgres|mysql|mariadb|ecto)[\w+]*:\/\/\w|(?:["']HOST["']|\bhostname): *["']\w/;
/** Such a line only has a default, or a template. */
const computedLine = /env|default|[$%{][({\w]|<%/i;

/**
 * Says why the program would reach the user's own database in spite of replab's variables; undefined if nothing suggests that.
 * `setNames`: the variables that the program will get.
 */
export function findConfigRisk(
  { configs, variables }: FoundFramework,
  setNames: readonly string[],
): string | undefined {
  for (const [path, text] of configs)
    if (text.split('\n').some((line) => literalAddress.test(line) && !computedLine.test(line)))
      return `${path} has a fixed address, which may be your own database`;

  if (variables !== undefined || configs.size === 0) return undefined;
  // django-environ reads DATABASE_URL in `env.db()`, without naming it.
  const readsVariable = new RegExp(`${setNames.join('|')}|env\\.db\\b`, 'i');
  if ([...configs.values()].some((text) => readsVariable.test(text))) return undefined;
  return `${[...configs.keys()][0]} seems to read no variable for the database, so your own may be used`;
}
