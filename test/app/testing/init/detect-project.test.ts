import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { detectProject } from '../../../../src/app/testing/init/detect-project.ts';
import { enterProject } from '../../../support/project.ts';
import { atEnd, tempDir } from '../../../support/until.ts';

/** One line for each finding, with `#` before a guess. */
async function detect(
  files: Record<string, string>,
  env: Record<string, string> = { REPLAB_ENGINE_PATH: tempDir() },
) {
  enterProject(files);
  for (const program of ['mvnw', 'bin/rails']) if (program in files) chmodSync(program, 0o755);
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
  atEnd(() => void vi.unstubAllEnvs());
  const { findings, warnings, downloads } = await detectProject();
  expect(JSON.stringify([findings, warnings])).not.toContain('hunter2');
  const lines = findings.map(({ key, value, doubt }) => `${doubt ? '# ' : ''}${key}: ${value}`);
  const reasons = [
    ...findings.map(({ doubt }) => doubt),
    ...warnings.filter((one) => !one.includes('not installed')),
  ];
  return { lines, reasons: reasons.join('\n'), downloads };
}

const compose = (image: string, more = '') => ({
  'compose.yaml': `services:\n  db: { image: "${image}" }\n${more}`,
});
const postgres = compose('postgres');
const scripts = (all: object) => ({
  'package.json': JSON.stringify({ scripts: all, dependencies: { pg: '8' } }),
});
const server = scripts({ start: 'node .' });
const django = (imported: string) => ({
  ...postgres,
  'manage.py': 'setdefault("DJANGO_SETTINGS_MODULE", "shop.settings.dev")',
  'shop/settings/dev.py': `from .${imported} import *`,
  'shop/settings/base.py': 'environ["DATABASE_URL"]',
});
const spring = (extension: string, config: string) => ({
  'pom.xml': 'org.springframework.boot',
  mvnw: '',
  [`src/main/resources/application.${extension}`]: config,
});
const url = { '.env': 'DATABASE_URL=postgres://me:hunter2@localhost/shop' };

test.for<[string, Record<string, string>, string[], RegExp]>([
  [
    'an address that is fixed in the source',
    {
      ...server,
      'src/db.js': 'const DATABASE_URL = "postgres://localhost/shop";',
      'scripts/dump.js': 'process.env.DATABASE_URL',
    },
    ['# serve: npm start'],
    /no variable from which your program takes the address of PostgreSQL/,
  ],
  [
    'a source that reads DATABASE_URL',
    { ...server, 'src/db.js': 'connect(process.env.DATABASE_URL)' },
    ['serve: npm start'],
    /^\s*$/,
  ],
  [
    'a host without a port',
    { ...server, '.env': 'DB_HOST=h' },
    ['# env: DB_HOST=host', '# env: DB_PORT=port', '# serve: npm start'],
    /takes the port of PostgreSQL/,
  ],
  [
    'a port that only the source names',
    { ...server, '.env': 'DB_HOST=h', 'db.js': 'process.env.DB_PORT' },
    ['env: DB_HOST=host', 'env: DB_PORT=port', 'serve: npm start'],
    /^\s*$/,
  ],
  [
    'PGPORT in a template',
    { '.env.example': 'POSTGRES_HOST=h\nPGPORT=5432' },
    ['env: POSTGRES_HOST=host', 'env: PGPORT=port'],
    /^\s*$/,
  ],
  [
    'a Redis whose variable is not known',
    { ...compose('postgres', '  cache: { image: redis }'), ...server, ...url },
    ['with: redis', '# serve: npm start'],
    /the address of Redis/,
  ],
  [
    'the variables of another program',
    {
      ...compose(
        'postgres',
        '  a: { image: keycloak, environment: [KC_DB_URL=jdbc:postgresql://db/k] }\n  b: { build: ., image: b, environment: [STORE=postgres://db] }',
      ),
    },
    ['env: STORE=leader', '# env: KC_DB_URL=jdbc,postgresql://'],
    /another program that Compose starts/,
  ],
  [
    'a connection string of PDO',
    { ...server, '.env': 'DB_DSN=pgsql:host=h;password=hunter2' },
    ['# env: DB_DSN=keep', '# serve: npm start'],
    /cannot write such a connection string/,
  ],
  [
    'parameters',
    { '.env': 'DATABASE_URL=postgres://h/a?schema=shop&options=hunter2', 'migrations/1_a.sql': '' },
    ['# init: migrations', 'env: DATABASE_URL=leader?schema=shop'],
    /load the migrations into public[^]*parameters of DATABASE_URL in .env.*: options\..*`DATABASE_URL: leader\?schema=shop&NAME=VALUE`/,
  ],
  [
    'a driver variable that says SQLite',
    { ...server, ...url, '.env.example': 'DB_CLIENT=better-sqlite3' },
    ['# env: DB_CLIENT=postgres', '# serve: npm start'],
    /DB_CLIENT in .env.example chooses the driver better-sqlite3/,
  ],
  [
    'a driver variable for the tests',
    { ...scripts({ start: 'node .', test: 'jest' }), ...url, '.env.example': 'DB_TEST_DRIVER=sqlite' },
    ['# env: DB_TEST_DRIVER=postgres', 'serve: npm start', '# test: npm test'],
    /DB_TEST_DRIVER/,
  ],
  [
    'a start script that mentions migrations',
    { ...scripts({ start: 'cp -r migrations dist && node dist' }), ...url, 'migrations/1_a.sql': '' },
    ['# init: migrations', 'serve: npm start'],
    /may run the migrations itself/,
  ],
  [
    'a server that embeds its migrations',
    { 'main.go': '//go:embed migrations/*.sql', 'migrations/1_a.sql': '' },
    ['# init: migrations'],
    /main.go may run the migrations/,
  ],
  [
    'migrations in code',
    { 'src/migrations/17-a.ts': '' },
    [],
    /leaves out the migrations in src\/migrations,/,
  ],
  [
    'SQL files beside migrations in code',
    { ...scripts({ 'db:migrate': 'knex' }), ...url, 'migrations/1_a.js': '', 'reports/schema/1_a.sql': '' },
    ['# init: reports/schema', 'setup: npm run db:migrate'],
    /may be those in migrations/,
  ],
  [
    'a port variable of its own',
    { ...server, '.env': 'DATABASE_URL=\nAPP_PORT=3001' },
    ['serve: npm start'],
    /`APP_PORT=\$PORT`/,
  ],
  [
    'a numbered database of Redis',
    { ...compose('postgres', '  cache: { image: redis }'), '.env': 'REDIS_URL=redis://h/2' },
    ['with: redis'],
    /REDIS_URL in .env chooses a numbered database/,
  ],
  [
    'a driver variable with the prefix of the connection',
    { '.env': 'HD_DB_HOST=h\nHD_DB_PORT=5432\nHD_DB_TYPE=sqlite' },
    ['env: HD_DB_HOST=host', 'env: HD_DB_PORT=port', '# env: HD_DB_TYPE=postgres'],
    /your program's word/,
  ],
  [
    'SQLite in DATABASE_URL',
    { ...server, '.env': 'DATABASE_URL=sqlite:///a.db' },
    ['serve: npm start'],
    /^\s*$/,
  ],
  [
    'a configuration key of Flask, and no tests for pytest',
    {
      'alembic.ini': '',
      'env.py': 'environ["DATABASE_URL"]; current_app.config.get("SQLALCHEMY_DATABASE_URI")',
    },
    ['setup: alembic upgrade head', 'env: DATABASE_URL=postgresql://', '# test: pytest'],
    /no file that pytest would collect/,
  ],
  [
    'a Procfile that calls make',
    { Procfile: 'web: make run', ...url },
    ['# serve: make run'],
    /cannot tell what make runs/,
  ],
  ['a schema file', { 'db/schema.sql': '' }, ['# init: db/schema.sql'], /may not be the whole schema/],
  [
    'a script that refreshes views',
    { ...scripts({ migrate: 'knex migrate:latest && node refresh-views.js' }), ...url },
    ['setup: npm run migrate'],
    /^\s*$/,
  ],
  [
    'a program that is not executable',
    { Procfile: 'web: bin/shop', 'bin/shop': '', ...url },
    ['# serve: bin/shop'],
    /bin\/shop does not exist yet/,
  ],
  [
    'Prisma 7',
    { ...server, 'prisma/schema.prisma': '', '.config/prisma.ts': 'url: process.env.DATABASE_URL' },
    ['setup: npx prisma db push', 'serve: npm start'],
    /^\s*$/,
  ],
])('a project on PostgreSQL with %s', async ([, files, expected, reason]) => {
  const { lines, reasons } = await detect({ ...postgres, ...files });
  expect(lines).toEqual(['engine: postgres', ...expected]);
  expect(reasons).toMatch(reason);
});

test.for<[string, Record<string, string>, string[]]>([
  [
    'Flask with a manage.py',
    { 'manage.py': 'import flask', 'migrations/alembic.ini': '', 'config.py': 'env["DATABASE_URL"]', ...url },
    ['setup: flask db upgrade', 'env: DATABASE_URL=postgresql://'],
  ],
  [
    'Rails with PostGIS',
    { 'bin/rails': '', 'config/database.yml': 'development:\n  adapter: postgis' },
    ['engine: postgres', 'env: DATABASE_URL=postgis://', 'test: bin/rails test'],
  ],
  [
    'Laravel, whose template says SQLite',
    { ...postgres, artisan: '', '.env.example': 'DB_CONNECTION=sqlite' },
    ['env: DB_CONNECTION=pgsql', 'setup: php artisan migrate --force'],
  ],
  [
    'Rails with two databases',
    {
      ...postgres,
      'bin/rails': '',
      'config/database.yml': 'test:\n  primary:\n    port: 1\n  queue:\n    port: 1',
    },
    ['# test: bin/rails test'],
  ],
  [
    'Rails with two databases in production',
    {
      ...postgres,
      'bin/rails': '',
      'config/database.yml': 'test:\n  pool: 1\nproduction:\n  primary:\n    pool: 1',
    },
    ['test: bin/rails test'],
  ],
  [
    'Laravel with a cached configuration',
    { ...postgres, artisan: '', 'bootstrap/cache/config.php': '' },
    ['# setup: php artisan migrate --force'],
  ],
  [
    'Spring with a URL for Flyway',
    spring('yml', 'datasource: { url: jdbc:mysql://h/a }\nflyway: { url: jdbc:mysql://h/a }'),
    ['# test: ./mvnw test'],
  ],
  [
    'Spring with its URL in a placeholder',
    spring('properties', 'spring.datasource.url=${JDBC_URL:jdbc:postgresql://h/a?currentSchema=app}'),
    ['env: SPRING_DATASOURCE_URL=jdbc,postgresql://?currentSchema=app', 'test: ./mvnw test'],
  ],
  ['Django, whose default settings import the variables', django('base'), ['test: python3 manage.py test']],
  [
    'Django with pytest.ini',
    { ...django('base'), 'pytest.ini': '' },
    ['serve: python3 manage.py runserver --noreload 127.0.0.1:$PORT', '# test: python3 manage.py test'],
  ],
  [
    'Django that depends on pytest',
    { ...django('base'), 'requirements/dev.txt': 'pytest-django' },
    ['# test: python3 manage.py test'],
  ],
  [
    'Django without pytest',
    { ...django('base'), 'pyproject.toml': '[tool.ruff]' },
    ['test: python3 manage.py test'],
  ],
  ['Django, of which only other settings read them', django('secrets'), ['# test: python3 manage.py test']],
  [
    'a driver for the tests only',
    { '.env.test': 'DB_TYPE=sqlite', '.env.example': 'DB_TYPE=mysql' },
    ['engine: mysql'],
  ],
  ['Laravel without Compose', { artisan: '', '.env': 'DB_CONNECTION=mysql' }, ['engine: mysql']],
  [
    'two variants of Compose and DB_CLIENT',
    {
      'compose.a.yml': compose('mariadb')['compose.yaml'],
      'compose.b.yml': postgres['compose.yaml'],
      '.env': 'DB_CLIENT=pg',
    },
    ['engine: postgres', 'env: DB_CLIENT=pg'],
  ],
  [
    'Spring',
    {
      'pom.xml': 'org.springframework.boot flyway-core',
      mvnw: '',
      'src/main/resources/application.properties': 'spring.datasource.url=jdbc:mysql://h/a?password=hunter2',
      'src/main/resources/db/migration/V1__a.sql': '',
    },
    [
      'engine: mysql',
      '# init: src/main/resources/db/migration',
      'env: SPRING_DATASOURCE_URL=jdbc,mysql://',
      'env: SPRING_DATASOURCE_PASSWORD=password',
      'serve: SERVER_PORT=$PORT ./mvnw spring-boot:run',
    ],
  ],
  [
    'Symfony',
    {
      'public/index.php': 'use App\\Kernel;',
      'bin/console': 'use Symfony\\Bundle',
      'config/packages/doctrine.yaml': "url: '%env(resolve:DATABASE_URL)%'",
      'config/packages/doctrine_migrations.yaml': '',
      '.env': 'DATABASE_URL=mysql://h/a?serverVersion=10.11.2-MariaDB',
    },
    [
      'engine: mariadb',
      'setup: php bin/console doctrine:migrations:migrate --no-interaction',
      'env: DATABASE_URL=leader?serverVersion=10.11.2-MariaDB',
      'serve: php -d variables_order=EGPCS -S 127.0.0.1:$PORT -t public',
    ],
  ],
])('init knows %s', async ([, files, expected]) => {
  expect((await detect(files)).lines).toEqual(expect.arrayContaining(expected));
});

test.for([
  ['properties', 'spring.datasource.hikari.jdbc-url=URL', false],
  ['properties', 'app.datasource.url=URL', false],
  ['properties', 'spring.datasource.url=${DB_URL}\nspring.flyway.url=URL', false],
  ['yml', 'spring:\n  datasource:\n    url: ${DB_URL}\n  flyway:\n    url: URL', false],
  ['yml', 'v: @version@\n---\nspring:\n  datasource:\n    hikari:\n      a: 1\n    url: "URL"', true],
  ['yml', 'spring.datasource:\r\n  url: URL\r\n', true],
] as const)('with the %s %j, the commands of Spring are active: %s', async ([extension, text, isActive]) => {
  const { lines, reasons } = await detect(spring(extension, text.replace(/\bURL/, 'jdbc:mysql://h/a')));
  expect(lines.includes('test: ./mvnw test')).toBe(isActive);
  expect(reasons.includes('is not in spring.datasource.url')).toBe(!isActive);
});

const mysqlUrl = 'DATABASE_URL=mysql://h/a';

test.for<[Record<string, string>, string[], RegExp]>([
  [{ ...postgres, '.env': mysqlUrl }, [], /cannot tell the database. The project has postgres and mysql/],
  [{ ...postgres, ...url, '.env.local': mysqlUrl }, [], /The project has postgres and mysql/],
  [{ ...postgres, '.env': mysqlUrl, '.env.example': url['.env'] }, [], /The project has postgres and mysql/],
  [{ ...postgres, ...url, '.env.test': mysqlUrl }, ['engine: postgres'], /also has mysql/],
  [{ ...compose('mariadb'), '.env': mysqlUrl }, ['engine: mariadb'], /^\s*$/],
  [
    { ...url, '.env.docker': mysqlUrl, '.env.local': `${mysqlUrl}?serverVersion=8` },
    ['engine: mysql', 'env: DATABASE_URL=leader?serverVersion=8'],
    /^\s*$/,
  ],
])(
  'init compares the URLs with the image, and lets .env.local win: %j',
  async ([files, expected, reason]) => {
    const { lines, reasons } = await detect(files);
    expect(lines).toEqual(expected);
    expect(reasons).toMatch(reason);
  },
);

test.for([
  ['9.1.0', ['engine: valkey@9'], []],
  ['8.1.0', ['engine: valkey', '# engine: valkey@9'], []],
  [null, ['engine: valkey', '# engine: valkey@9'], ['valkey']],
] as const)('for the image valkey:9, the installed version is %s', async ([version, lines, downloads]) => {
  const bin = tempDir();
  if (version !== null)
    writeFileSync(join(bin, 'valkey-server'), `#!/bin/sh\necho Valkey server v=${version}`, { mode: 0o755 });
  const env = { PATH: bin, XDG_CACHE_HOME: bin, REPLAB_ENGINE_PATH: '' };
  expect(await detect(compose('valkey:9'), env)).toMatchObject({ lines, downloads });
});

test('init advises no download that REPLAB_ENGINE_PATH would hide', async () => {
  expect((await detect(postgres)).downloads).toEqual([]);
});

test('thousands of hosts, scripts and loaders do not take minutes', async () => {
  const many = Array.from({ length: 3000 }, (_, at) => at);
  const chain = Object.fromEntries(many.map((at) => [`s${at}`, `npm run s${at + 1}`]));
  const { lines } = await detect({
    ...postgres,
    '.env': many.map((at) => `S${at}_DB_HOST=h\nS${at}_DB_USER=u`).join('\n'),
    ...scripts({ ...chain, start: 'npm run s0', test: 'dotenv '.repeat(20_000) }),
  });
  expect(lines).toHaveLength(3 + 3 * many.length);
});
