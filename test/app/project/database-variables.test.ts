import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseNamedUrl } from '../../../src/app/commands/clusters/env-option.ts';
import { mapVariables } from '../../../src/app/project/database-variables.ts';
import { listEnvFiles, readEnvFile } from '../../../src/app/project/env-files.ts';
import { findEngineOf } from '../../../src/engines/engine-names.ts';
import { enterProject } from '../../support/project.ts';

test.for([
  ['postgres', 'POSTGRES_URL=postgres://u:p@h/d', 'POSTGRES_URL=leader'],
  ['postgres', 'STORE=postgresql+psycopg://h/d', 'STORE=postgresql+psycopg://'],
  ['postgres', 'A=prisma+postgres://h B_DATABASE_URL=ecto://h/d', 'A=leader B_DATABASE_URL=leader'],
  ['postgres', 'Connections__Shop=Host=h;Database=d', 'Connections__Shop=leader'],
  [
    'postgres',
    'DB_HOST=h DB_NAME=d DB_PASS=p MAIL_USER=u',
    'DB_HOST=host DB_PORT=port DB_NAME=database DB_PASS=password',
  ],
  ['postgres', 'DEV_DB_HOSTNAME=h:1 DEV_DB_NAME=d', 'DEV_DB_HOSTNAME=host:port DEV_DB_NAME=database'],
  [
    'postgres',
    'POSTGRES_SERVER=h POSTGRES_DB=d',
    'POSTGRES_SERVER=host POSTGRES_PORT=port POSTGRES_DB=database',
  ],
  ['postgres', 'DB_READ_URL= DB_USER=u', 'DB_READ_URL=replicas'],
  [
    'postgres',
    'DATASOURCE_URL=jdbc:postgresql://h/d DATASOURCE_USERNAME=u',
    'DATASOURCE_URL=jdbc,postgresql:// DATASOURCE_USERNAME=user',
  ],
  ['postgres', 'MYSQL_HOST=h MONGO_DB_HOST=h REDIS_DB_HOST=h DB_URL=mysql://h DB_DSN=file:a.db', ''],
  ['postgres', 'SENTRY_DSN=https://h PG_EXPORTER_URL=http://h DB_IMAGE=postgres:16 DB_EXPORT=1 HOST=h', ''],
  ['mariadb', 'SOURCE=u:p@tcp(h:1)/d DATABASE_URL=mysql2://h', 'SOURCE=go DATABASE_URL=mysql2://'],
  [
    'redis',
    'BROKER=rediss://h REDIS_ADDR=redis:6379 REDIS_DB=1 DB_HOST=h',
    'BROKER=leader REDIS_ADDR=host:port',
  ],
  [
    'mysql',
    'DB_SOCKET=/tmp/s STORE=${X:-mysql://h} DB_HOST_RO=h',
    'DB_SOCKET== STORE=leader DB_HOST_RO=host DB_PORT_RO=port',
  ],
  ['couchdb', 'COUCH_URL=http://h API_URL=http://h', 'COUCH_URL=leader'],
])('on %s, %s needs the entries "%s"', ([engine, lines, expected]) => {
  enterProject({ '.env': lines!.replaceAll(' ', '\n') });
  const entries = mapVariables(readEnvFile('.env', expect.fail), findEngineOf(engine!));
  const words = entries.map(({ name, which }) => `${name}=${which}`);
  expect(words.join(' ')).toBe(expected);
  expect(words.filter((word) => parseNamedUrl(word).constant)).toEqual([]);
});

test('a sentence, a reference, and a port without a host hold no address', () => {
  enterProject({
    '.env':
      'TITLE=Accept postgres://h, host=h dbname=d\nDB_URL=${DATABASE_URL}\nFORWARD_DB_PORT=1\nPG_HOST=${REMOTE_HOST}\nPG_PORT=1',
  });
  const entries = mapVariables(readEnvFile('.env', expect.fail), findEngineOf('postgres'));
  expect(entries.filter(({ hasAddress }) => hasAddress).map(({ name }) => name)).toEqual([
    'PG_HOST',
    'PG_PORT',
  ]);
});

test('a comment in Latin-1 hides no variable', () => {
  enterProject({});
  writeFileSync('.env', '# café\nA=1', 'latin1');
  expect(readEnvFile('.env', expect.fail)).toEqual([{ name: 'A', value: '1', source: '.env' }]);
});

test.for([
  ['no', 'no'],
  ['=url', 'url'],
  ['=', ''],
  ['a=b, C', 'a=b, C'],
])('the value %s is a constant', ([which, constant]) => {
  expect(parseNamedUrl(`A=${which}`)).toMatchObject({ constant });
});

test.for(['url', 'primary', 'replcas', 'replicas,jbdc', ''])('the value "%s" is a mistake', (which) => {
  expect(() => parseNamedUrl(`A=${which}`)).toThrow('A==');
});

test('a quote that does not close hides no later line', () => {
  enterProject({ '.env': "\uFEFFA=\"x\r\n# B=1\r\n export C = 'y # z' # note\r\nD: w # note" });
  const variables = readEnvFile('.env', expect.fail).map(({ name, value }) => [name, value]);
  expect(Object.fromEntries(variables)).toEqual({ A: '"x', C: 'y # z', D: 'w' });
});

test('the files of a repository count from two levels below up to its root, and templates are apart', () => {
  const names =
    '.git/HEAD .env app/.env.local app/app.env app/.env.example app/env-sample app/a/b/.env app/a/b/c/.env';
  const others = 'app/node_modules/a/.env app/env.example.ts other/.env';
  enterProject(Object.fromEntries(`${names} ${others}`.split(' ').map((name) => [name, ''])));
  expect(listEnvFiles('app')).toEqual({
    loaded: ['app/.env.local', 'app/app.env', 'app/a/b/.env', '.env'],
    examples: ['app/.env.example', 'app/env-sample'],
  });
});
