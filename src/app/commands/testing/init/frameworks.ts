/** A framework is known by a marker file, at the top of the project or one directory below. To add one, give it a row. */
import { quoteWord } from '../../../../lib/shell-words.ts';
import type { Project } from './project.ts';

interface Framework {
  readonly marker: string;
  readonly setup?: string;
  readonly serve?: string;
  readonly test?: string;
  /** The files that say where the database is, relative to the framework's directory. Their variables go into `env`. */
  readonly config: RegExp;
  /** The framework takes its database from the environment, whatever these files say. */
  readonly obeysEnv?: true;
  /** The scheme that its driver needs in DATABASE_URL, by the scheme that replab would give. */
  readonly schemes?: Readonly<Record<string, string>>;
}

const pythonConfig =
  /^(?:[^/]+\/){0,2}(?:(?:\w*settings|config|env|db|database)\.py|(?:settings|config)\/\w+\.py)$/;
const sqlAlchemy = { test: 'pytest', config: pythonConfig, schemes: { postgres: 'postgresql' } };
const rails = { config: /^config\/database\.yml/, obeysEnv: true, schemes: { mysql: 'mysql2' } } as const;

/** For each key, the first row that has it wins. No command here drops a table by itself. */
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
    obeysEnv: true,
  },
  { marker: 'mix.exs', setup: 'mix ecto.migrate', serve: 'mix phx.server', config: /^config\/dev\.exs$/ },
  { marker: 'mix.exs', test: 'mix test', config: /^config\/test\.exs$/ },
  // Its variables usually count only in production, so they make no command safe.
  { marker: 'mix.exs', config: /^config\/runtime\.exs$/ },
  { marker: 'prisma/schema.prisma', setup: 'npx prisma db push', config: /^prisma(?:\/schema|\.config)\./ },
];

export interface FoundFramework extends Omit<Framework, 'config'> {
  /** The text of each configuration file, by its path. */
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
  return listRows(directory).map(({ config, marker, setup, serve, test, ...rest }) => {
    const files = inside.filter((path) => config.test(path.slice(directory.length)));
    return {
      ...rest,
      marker: directory + marker,
      configs: new Map(files.map((path) => [path, project.read(path)])),
      ...(setup && { setup: enter + setup }),
      ...(serve && { serve: enter + serve }),
      ...(test && { test: enter + test }),
    };
  });
}
