import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { applyOptionsFile } from '../../src/app/main/options-file.ts';
import { parseWords } from '../../src/app/cli/parse.ts';
import { drillCommand } from '../../src/app/testing/commands/drill.ts';
import { exampleNames } from '../../src/app/testing/init/examples.ts';
import { Cluster } from '../../src/app/main/library/index.ts';
import { expectSample } from '../house/samples.ts';
import { foldersIn, read } from '../house/sources.ts';
import { enterProject } from '../support/project.ts';
import { root } from '../support/root.ts';
import { enterTempDir, tempDir, until } from '../support/until.ts';
import { shell } from './replab.ts';

const own = shell();

async function init(files: Record<string, string>) {
  enterProject(files);
  const { warnings, guesses } = await own.json<{ warnings: string[]; guesses: Record<string, string>[] }>(
    'init',
  );
  const text = readFileSync('replab.yaml', 'utf8');
  const { engine, ...rest } = (parse(text) ?? {}) as Record<string, unknown>;
  // These two warnings depend on the machine, and on an engine that most tests leave out.
  const others = warnings.filter((line) => !/is not installed|cannot tell the database\.$/.test(line));
  const values: Record<string, unknown> = { ...(engine != null && { engine }), ...rest };
  // So does whether a version is a guess.
  for (const { key, value, doubt } of guesses) if (doubt!.includes('is not installed')) values[key!] = value;
  return { text, values, warnings: others.join('\n') };
}

const compose = (...images: string[]) =>
  `services:\n${images.map((image, i) => `  s${i}:\n    image: ${image}\n`).join('')}`;

test('init reads each sign, and copies no password or address', async () => {
  const { text, values, warnings } = await init({
    'compose.yaml': `\uFEFF${compose('redis:7', 'postgres:16.4-alpine')}    environment: [POSTGRES_PASSWORD=hunter2]\r\n`,
    'compose.ci.yaml': compose('postgres:13'),
    'my: db/migrations/1_a/migration.sql': 'select 1',
    'node_modules/x/migrations/1_a.sql': 'select 1',
    '.env.example': 'DATABASE_URL=postgres://me:hunter2@db.example/a?password=hunter2\nREDIS_URL=',
    'package.json': '{"scripts": {"start": "KEY=hunter2 node . db.example", "test": "jest"}}',
  });
  expect(values).toEqual({
    engine: 'postgres@16',
    with: 'redis@7',
    init: 'my: db/migrations',
    serve: 'npm start',
    test: 'npm test',
  });
  expect(text).not.toMatch(/hunter2|db\.example/);
  expect(warnings).not.toContain('also has');
  expect(await own.say(['drill', '--file', 'replab.yaml'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('`probe:`'),
  });
});

test.for([
  ['postgres', 'postgres'],
  ['localhost:5000/bitnami/postgresql:${TAG:-15.2}@sha256:12', 'postgres@15'],
  ['postgres:${TAG}', 'postgres'],
  ['postgis/postgis:16-3.4', 'postgres@16'],
  ['pgvector/pgvector:0.8.0-pg17', 'postgres@17'],
  ['mysql:8.4.2', 'mysql@8.4'],
  ['mariadb:lts', 'mariadb'],
  ['valkey/valkey:8-alpine', 'valkey@8'],
  ['coreos/etcd:v3.5.9', 'etcd@3.5'],
  ['postgrest/postgrest:v12', undefined],
  ['prometheuscommunity/postgres-exporter', undefined],
])('the image %s is the engine %s', async ([image, engine]) => {
  expect((await init({ 'docker/docker-compose.yml': compose(image!) })).values['engine']).toBe(engine);
});

test.for([
  ['mcr.microsoft.com/mssql/server:2022-latest', true],
  ['mongo:8', true],
  ['postgis/postgis:16-3.4', true],
  ['mongo-express', false],
  ['postgres:15', false],
] as const)('for the image %s, init suggests --upstream: %s', async ([image, isSuggested]) => {
  const { warnings } = await init({ 'compose.yaml': compose(image) });
  expect(warnings.includes('drill --upstream')).toBe(isSuggested);
});

test('a project whose database replab cannot run has to fill in upstream, and no engine', async () => {
  enterProject({ 'compose.yaml': compose('rabbitmq:3') });
  expect(await own.json('init')).toMatchObject({
    missing: ['engine', 'serve', 'probe'],
    warnings: [expect.stringMatching(/^replab cannot run rabbitmq/)],
  });
  expect(readFileSync('replab.yaml', 'utf8')).toContain('# upstream: ');
});

test.for([
  ['bundle exec puma -C config/puma.rb', true],
  ['rails server -p ${PORT:-5000} -e $RAILS_ENV', true],
  ['gunicorn shop.wsgi:application -w 3 -b 0.0.0.0:$PORT --log-file -', true],
  ['python -m uvicorn main:app --host 0.0.0.0 --port $PORT', true],
  ['java -Dserver.port=$PORT -jar target/app.jar', true],
  ['bundle exec passenger start -p $PORT', true],
  ['./server db.prod.example.com', false],
  ['bundle exec puma -t 5:5 -p ${PORT:-3000} -e ${RACK_ENV:-development}', true],
  ['gunicorn -k uvicorn.workers.UvicornWorker --log-level debug main:app', true],
  ['gunicorn --env=DB=hunter2 main:app', false],
  ['node s.js --db ${DB:-hunter2}', false],
  ['cd api;DB=hunter2 node s.js', false],
  ['KEY=hunter2 ./server', false],
  ['./server postgres://db.example/hunter2', false],
  ['./server --db hunter2.example', false],
  ['./server -phunter2', false],
  ['node server.js --services=web,sockets --log-level debug', true],
  ['./server --db-host primary', false],
  ['./server --pw hunter', false],
] as const)('the Procfile command %s is copied: %s', async ([line, isCopied]) => {
  const { values, warnings } = await init({
    Procfile: `worker: jobs\r\nweb: ${line}\r\n`,
    'package.json': '{"scripts": {"start": "vite"}}',
  });
  expect(values['serve']).toBe(isCopied ? line : undefined);
  expect(warnings).toMatch(isCopied ? /^$/ : /may contain a password/);
});

const prisma = {
  'prisma/migrations/1_a/migration.sql': '',
  'prisma/migrations/migration_lock.toml': 'provider = "postgresql"',
};

test.for<[Record<string, string>, object, RegExp]>([
  [{ 'package.json': '{"scripts": {"test": "echo no test specified"}}' }, {}, /^$/],
  [{ Procfile: 'web: node .\ntest: KEY=1 pytest' }, { serve: 'node .' }, /for test in Procfile/],
  [
    {
      Procfile: 'web: npm start',
      'package.json': '{"scripts": {"prestart": "node migrate", "start": "node ."}}',
      'migrations/1_a.sql': '',
      '.env': 'DATABASE_URL=',
    },
    { serve: 'npm start' },
    /^init has commented out `init: migrations`, because the server may run the migrations itself/,
  ],
  [{ 'migrations/1_a.py': '', 'migrations/sql/7_view.sql': '' }, {}, /only your own tool can run/],
  [{ 'package.json': '{', 'compose.yml': 'a: [' }, {}, /not valid YAML[^]*not valid JSON/],
  [{ 'a/migrations/1_a.sql': '', 'b/migrations/1_a.sql': '' }, {}, /a\/migrations` and `init: b\/migrations/],
  [{ 'db/migration/V1__a.sql': '', 'db/migration/V2__B.java': '' }, {}, /migration in code/],
  [{ 'db/migration/V1__a.sql': '', 'db/migration/2026/V2__b.sql': '' }, { init: 'db/migration' }, /^$/],
  [
    { 'compose.yml': compose('mysql'), 'migrations/mysql/1_a.sql': '', 'migrations/sqlite/1_a.sql': '' },
    { engine: 'mysql', init: 'migrations/mysql' },
    /leaves out migrations\/sqlite/,
  ],
  [
    { 'compose.yml': compose('redis'), 'migrations/1_a.sql': '' },
    { engine: 'redis' },
    /cannot load into Redis/,
  ],
  [
    { 'compose.yml': compose('mysql'), 'migrations/postgres/1_a.sql': '' },
    { engine: 'mysql' },
    /cannot load into MySQL/,
  ],
  [
    {
      'compose.yml': compose('postgres'),
      'db/migrations/1_a.sql': '',
      'ops/postgres-exporter/migrations/1_a.sql': '',
    },
    { engine: 'postgres' },
    /cannot tell which migrations/,
  ],
  [
    {
      'compose.yml': compose('postgres'),
      'migrations/1_a.sql': '',
      'migrations/postgres_archive/1_a.sql': '',
    },
    { engine: 'postgres', init: 'migrations' },
    /^$/,
  ],
  [
    { ...prisma, 'compose.yml': compose('mysql') },
    { init: 'prisma/migrations' },
    /The project has mysql and postgres/,
  ],
  [
    { ...prisma, 'db/clickhouse/migrations/1_a.sql': '' },
    { engine: 'postgres', init: 'prisma/migrations' },
    /leaves out db\/clickhouse/,
  ],
  [
    {
      'package.json': '{"scripts": {"start": "node . --no-migrate"}}',
      'migrations/1_a.sql': '',
      '.env': 'DATABASE_URL=',
    },
    { serve: 'npm start', init: 'migrations' },
    /^$/,
  ],
  [
    { 'compose.yml': compose('mysql', 'postgres') },
    {},
    /cannot tell the database. The project has mysql and postgres/,
  ],
  [
    { 'compose.yml': compose('mysql', 'postgres'), '.env': 'DATABASE_URL=postgres://h' },
    { engine: 'postgres' },
    /also has mysql/,
  ],
  [
    { 'compose.yml': compose('redis'), 'compose.ci.yml': compose('mysql') },
    { engine: 'redis' },
    /also has mysql/,
  ],
  [
    { 'compose.yml': compose('redis'), ...prisma },
    { engine: 'postgres', with: 'redis', init: 'prisma/migrations' },
    /^$/,
  ],
  [
    { 'compose.yml': compose('redis'), '.env': 'DB_URL=x' },
    { with: 'redis', env: { DB_URL: 'leader' } },
    /^$/,
  ],
  [{ 'compose.yml': `include: [gone.yml]\n${compose('redis')}` }, {}, /gone.yml cannot be read/],
  [
    { 'compose.yml': compose('postgres:12') },
    { engine: 'postgres' },
    /postgres@12`, because that version is too old/,
  ],
  [{ 'compose.yml': compose('postgis/postgis') }, { engine: 'postgres' }, /extension postgis/],
  [{ Procfile: 'release: ./migrate' }, {}, /commented out setup/],
  [{ 'go.mod': '', 'package.json': '{"scripts": {"test": "jest"}}' }, {}, /front end/],
  [
    {
      'package.json':
        '{"scripts": {"start": "npm run go", "go": "env-cmd node .", "test": "dotenv -- jest"}}',
    },
    { test: 'npm test' },
    /commented out serve, because env-cmd/,
  ],
  [
    { 'mix.exs': '', 'config/dev.exs': 'hostname: "localhost"', 'config/test.exs': '' },
    {},
    /config.dev.exs has a fixed address/,
  ],
  [
    { 'manage.py': 'import django', 'a/b/c/settings.py': '# DATABASE_URL', Procfile: 'web: gunicorn a' },
    {},
    /seems to read no variable/,
  ],
  [
    { 'alembic.ini': 'sqlalchemy.url = postgresql://localhost/a', 'db.py': 'getenv("DATABASE_URL")' },
    {},
    /alembic.ini has a fixed address/,
  ],
  [{ 'package.json': '{"scripts": {"test": "DB_HOST=localhost jest"}}' }, {}, /commented out test/],
  [{ 'package.json': '{"scripts": {"migrate": "knex"}}' }, {}, /commented out setup/],
  [
    { 'package.json': '{"scripts": {"migrate": "knex"}}', '.env': 'DATABASE_URL=' },
    { setup: 'npm run migrate' },
    /^$/,
  ],
  [{ 'package.json': '{"scripts": {"migrate": "db reset"}}', '.env': 'DATABASE_URL=' }, {}, /drop tables/],
  [{ '.env': 'DB_HOST=h' }, { env: null }, /commented out DB_HOST and DB_PORT/],
  [{ 'compose.yml': compose('mongo', 'redis') }, { with: 'redis' }, /^replab cannot run mongo/],
  [
    { 'compose.yml': compose('nginx'), 'compose.ci.yml': compose('mysql') },
    { engine: 'mysql' },
    /does not start the mysql/,
  ],
  [{ 'compose.yml': 'a: *hunter2' }, {}, /has an alias that cannot be resolved.$/],
])('init guesses nothing in %j', async ([files, values, warning]) => {
  expect(await init(files)).toEqual({
    text: expect.any(String),
    values,
    warnings: expect.stringMatching(warning),
  });
});

test.for<[Record<string, string>, object]>([
  [
    {
      'app/manage.py': 'import django',
      'app/shop/settings.py': 'os.getenv("DB_HOST"), os.getenv("DB_PORT")',
      '.env.example': 'DB=mysql\nDB_USER=hunter2',
    },
    {
      setup: 'cd ./app && python3 manage.py migrate',
      env: { DB: 'mysql', DB_HOST: 'host', DB_PORT: 'port', DB_USER: 'user' },
    },
  ],
  [
    { 'alembic.ini': '', 'alembic/env.py': 'environ["DATABASE_URL"]', 'conftest.py': '' },
    { setup: 'alembic upgrade head', test: 'pytest' },
  ],
  [
    { 'bin/rails': '', 'spec/rails_helper.rb': '' },
    { test: 'bundle exec rspec', env: { DATABASE_URL: 'mysql2://' } },
  ],
  [{ artisan: '', 'package.json': '{"scripts": {"test": "jest"}}' }, { test: 'php artisan test' }],
  [{ 'mix.exs': '', 'config/dev.exs': 'System.get_env("DATABASE_URL")' }, { setup: 'mix ecto.migrate' }],
  [
    { 'prisma/schema.prisma': 'url = env("SHOP_DB_URL")' },
    { setup: 'npx prisma db push', env: { SHOP_DB_URL: 'leader' } },
  ],
])('init knows the framework in %j', async ([files, expected]) => {
  const { text, values } = await init({ ...files, 'compose.yml': compose('mysql') });
  expect(values).toMatchObject(expected);
  expect(text).not.toContain('hunter2');
});

test('the JSON of init marks a command that runs migrations, and lists the guesses apart', async () => {
  enterProject({
    'package.json': '{"scripts": {"start": "knex migrate:latest && node .", "test": "env-cmd jest"}}',
    '.env': 'DATABASE_URL=',
  });
  const { detected, guesses } = await own.json<Record<string, object[]>>('init');
  expect(detected).toEqual([{ key: 'serve', value: 'npm start', source: 'package.json', migrates: true }]);
  expect(guesses).toEqual([
    { key: 'test', value: 'npm test', source: 'package.json', doubt: expect.stringContaining('env-cmd') },
  ]);
});

test('init prints its guesses and the probe as the manual shows, and each guess is valid when uncommented', async () => {
  enterProject({
    'compose.yaml': compose('postgres:99'),
    '.env.example': 'DATABASE_URL=postgres://localhost/shop?connect_timeout=5\nVECTOR_DB_HOST=localhost',
    'migrations/1_orders.sql': '',
    'package.json': '{"scripts": {"start": "node .", "test": "env-cmd jest"}}',
  });
  const { stdout, stderr } = await own.run(['init']);
  expectSample('docs/projects.md', 'VECTOR_DB_HOST, because', stdout + stderr);

  const text = readFileSync('replab.yaml', 'utf8');
  expect(text).toContain(/```yaml\n([^`]*)/.exec(read('docs/projects.md'))![1]);
  expect(parse(text.replaceAll(/^# (?=  VECTOR|test: )/gm, ''))).toMatchObject({
    env: { DATABASE_URL: 'leader?connect_timeout=5', VECTOR_DB_HOST: 'host' },
    test: 'npm test',
  });
});

test('a project without a sign of a database runs on the built-in nodes', async () => {
  await init({ 'package.json': '{"dependencies": {"express": "5"}}', '.env': 'API_URL=https://a.example' });
  const program = 'test -n "$REDIS_URL" && replab put x 1';
  const { exit, stderr } = await own.run(['run', '--nodes', '1', '--', 'sh', '-c', program]);
  expect(exit, stderr).toBe(0);
});

test.for<Record<string, string>>([
  { '.env': 'DB_HOST=localhost' },
  { '.env.example': 'REDIS_URL=' },
  { '.env': 'STORE=mongodb+srv://a.example/shop' },
  { 'compose.yaml': compose('mongo:8') },
  { 'manage.py': 'import django' },
  { 'db/schema.sql': '' },
  { 'api/requirements.txt': 'psycopg[binary]==3.2' },
  { 'requirements/base.txt': 'psycopg2' },
  { '.envrc': 'export DATABASE_URL=postgres://localhost/shop' },
  { 'compose.yaml': 'services: [' },
  { 'go.mod': 'require github.com/jackc/pgx/v5 v5.7.1' },
])('with the sign %j, the engine stays empty', async (files) => {
  expect((await init(files)).text).toMatch(/^engine:$/m);
});

test('an exported DATABASE_URL is a sign too', async () => {
  enterProject({});
  await own.run(['init'], { env: { DATABASE_URL: 'postgres://127.0.0.1:1/mine' } });
  expect(readFileSync('replab.yaml', 'utf8')).toMatch(/^engine:$/m);
});

test('a file without an engine is refused until the user chooses one', async () => {
  await init({ 'package.json': '{"dependencies": {"pg": "8"}}' });
  expect(await own.run(['run', '--', 'true'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('engine has no value. Name the database'),
  });
  const flags = ['--engine', 'replab', '--nodes', '1'];
  expect(await own.run(['run', ...flags, '--check', 'none', '--', 'true'])).toMatchObject({
    exit: 0,
  });
});

test('`next:` names the keys to fill in, and replab takes a file whose `env` has only guesses', async () => {
  enterProject({
    'compose.yml': compose('postgres', 'mysql', 'rabbitmq'),
    '.env.example': 'DB_HOST=localhost',
  });
  expect((await own.run(['init'])).stderr).toContain('# fill in engine, env, serve and probe in replab.yaml');
  const typed = parseWords(drillCommand, ['--engine', 'postgres']);
  expect((await applyOptionsFile(drillCommand, typed, 'replab.yaml')).sentence).toBe('');
});

test('each commented line is valid when uncommented', async () => {
  const { text } = await init({ 'compose.yml': compose('postgres') });
  writeFileSync('replab.yaml', text.replaceAll(/^# (?=[a-z]+: | )/gm, ''));
  const describeWith = async (...flags: string[]) =>
    (await applyOptionsFile(drillCommand, parseWords(drillCommand, flags), 'replab.yaml')).sentence;
  expect(await describeWith('--upstream=none')).toContain(': engine, with, init, setup, env, serve, probe.');
  expect(await describeWith()).toContain(': upstream, env, serve, probe.');
});

test.for(['replab.yaml', 'replab.yml', 'orders'])(
  'init does not overwrite %s, even as a broken link',
  async (name) => {
    enterTempDir();
    symlinkSync('gone', name);
    const { exit, stderr } = await own.say(name === 'orders' ? ['init', '--example', name] : ['init']);
    expect([exit, readdirSync('.')]).toEqual([3, [name]]);
    expect(stderr).toContain(`${name} already exists`);
  },
);

test('each example has a README with the printed steps, and a copy finds replab', async () => {
  enterTempDir();
  expect(exampleNames.toSorted()).toEqual(foldersIn('docs/examples'));
  for (const name of exampleNames) {
    const { next } = await own.json<{ next: string[] }>('init', '--example', name);
    expect(readFileSync(`${name}/README.md`, 'utf8')).toContain(next.slice(1).join('\n'));
    expect(read('docs/examples/README.md')).toContain(`[${name}]`);
  }
  expect(resolve(/"file:(.+)"/.exec(readFileSync('library/package.json', 'utf8'))![1]!)).toBe(resolve(root));
  const { exit, stderr } = await own.run(['drill'], {
    cwd: 'orders',
    env: { REPLAB_ENGINE_PATH: tempDir() },
  });
  expect(stderr).toContain('`replab engines install postgres`');
  expect(exit).toBe(7);
});

test('the errors that follow from a detected value say how to change it', async () => {
  expect((await own.say(['up', '--engine', 'postgres@99'])).stderr).toContain('remove @99 from the engine');
  const serve = `echo 'relation "a" already exists'; false`;
  const { stderr } = await own.run(['run', '--nodes', '1', '--serve', serve, '--', 'true']);
  expect(stderr).toContain('leave out --init');
});

test('`test:` runs in the directory of its file and stops at a failure, and a command after -- wins', async () => {
  enterProject({ 'app/replab.yaml': 'nodes: 1\ntest: |\n  ls\n  (exit 4)\n  true\n' });
  const words = ['run', '--file', 'app/replab.yaml', '--check', 'none'];
  expect(await own.run(words)).toMatchObject({ exit: 4, stdout: 'replab.yaml\n' });
  expect(await own.run([...words, '--', 'ls'])).toMatchObject({ exit: 0, stdout: 'app\n' });
  expect(await own.say([...words, '--'])).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('is empty'),
  });
  expect(await Cluster.runProgram([], { file: 'app/replab.yaml' })).toMatchObject({ exit: 4 });
});

test('the program of `test:` gets SIGTERM once, and finishes its cleanup on the cluster', async () => {
  enterProject({
    'replab.yaml': 'nodes: 1\ntest: sh suite.sh\n',
    'suite.sh': 'trap "echo signal; replab put x 1 && exit" TERM; echo ready; while :; do sleep 0.1; done',
  });
  const { child, seen, ended } = own.start(['run']);
  await until('the program', () => seen.stdout.includes('ready'));
  child.kill('SIGTERM');
  expect(await ended).toMatchObject({ exit: 143, stdout: expect.stringMatching(/^ready\nsignal\nok .*\n$/) });
});

test('a command from the file has the name that it would have after --', async () => {
  enterProject({ 'app/replab.yaml': 'nodes: 1\ntest: echo a\n' });
  const { stdout } = await own.run(['run', '--json', '--file', 'app/replab.yaml']);
  expect(stdout).toContain('"command":["echo","a"]');
});
