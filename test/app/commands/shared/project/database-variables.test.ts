import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseNamedUrl, writeNamedUrl } from '../../../../../src/app/commands/clusters/env-option.ts';
import {
  formatMapping,
  mapVariables,
} from '../../../../../src/app/commands/shared/project/database-variables.ts';
import { listEnvFiles, readEnvFile } from '../../../../../src/app/commands/shared/project/env-files.ts';
import { findEngineOf } from '../../../../../src/engines/engine-names.ts';
import { enterProject } from '../../../../support/project.ts';

test.for([
  ['postgres', 'POSTGRES_URL=postgres://u:p@h/d', 'POSTGRES_URL=leader'],
  ['postgres', 'STORE=postgresql+psycopg://h/d', 'STORE=postgresql+psycopg://'],
  ['postgres', 'A=prisma+postgres://h B_DATABASE_URL=ecto://h/d', 'A=leader B_DATABASE_URL=leader'],
  ['postgres', 'SPRING_R2DBC_URL=r2dbc:postgresql://h/d', 'SPRING_R2DBC_URL=r2dbc:postgresql://'],
  [
    'postgres',
    'DB_URL= VECTOR_DB_HOST=h VECTOR_DB_PORT=6333 DB_SSH_HOST=h',
    'DB_URL=leader #VECTOR_DB_HOST=host #VECTOR_DB_PORT=port #DB_SSH_HOST=host',
  ],
  [
    'postgres',
    'DB_URL= SHOP_DB_HOST=h SHOP_DB_PORT=5432',
    'DB_URL=leader SHOP_DB_HOST=host SHOP_DB_PORT=port',
  ],
  [
    'postgres',
    'SHOP_DB_HOST=h SHOP_DB_PORT=1 SHOP_DB_NAME=d',
    'SHOP_DB_HOST=host SHOP_DB_PORT=port SHOP_DB_NAME=database',
  ],
  ['postgres', 'VECTOR_DB_HOST=h VECTOR_DB_PORT=6333', '#VECTOR_DB_HOST=host #VECTOR_DB_PORT=port'],
  [
    'postgres',
    'A=jdbc:postgresql://h/d?socketTimeout=2&password=p@ss&schema_password=a&pin=1234&readTimeout=1m30s',
    'A=jdbc,postgresql://?socketTimeout=2&readTimeout=1m30s',
  ],
  [
    'postgres',
    'A=postgres://h/d?schema=shop&user=me@srv B=postgres://u:a?max=1@h/d',
    'A=leader?schema=shop B=leader',
  ],
  [
    'mariadb',
    'DB_URL= MAIL_DB_HOST=mariadb MAIL_DB_PORT=1',
    'DB_URL=leader MAIL_DB_HOST=host MAIL_DB_PORT=port',
  ],
  ['postgres', 'POSTGRES_HOST=h PGPORT=1', 'POSTGRES_HOST=host PGPORT=port'],
  [
    'postgres',
    'DB_READ_WRITE_URL= READ_MODEL_DB_URL=postgres://h DB_RO_URL= DB_READER_URL=',
    'DB_READ_WRITE_URL=leader READ_MODEL_DB_URL=leader DB_RO_URL=replicas DB_READER_URL=replicas',
  ],
  [
    'mariadb',
    'DSN=u:a?b=1@tcp(h)/d?charset=utf8mb4,utf8&parseTime=True&tls=true&sig=hunter2',
    'DSN=go?charset=utf8mb4,utf8&parseTime=True',
  ],
  [
    'postgres',
    'A=postgresql://h/d?schema=shop&password=1234&port=1 B=${B:-postgres://h/d?sslmode=disable}',
    'A=postgresql://?schema=shop B=leader?sslmode=disable',
  ],
  [
    'postgres',
    'DB_HOST=h DB_NAME=d DB_PASS=p MAIL_USER=u',
    'DB_HOST=host #DB_PORT=port DB_NAME=database DB_PASS=password',
  ],
  ['postgres', 'DEV_DB_HOSTNAME=h:1 DEV_DB_NAME=d', 'DEV_DB_HOSTNAME=host:port DEV_DB_NAME=database'],
  [
    'postgres',
    'POSTGRES_SERVER=h POSTGRES_DB=d',
    'POSTGRES_SERVER=host #POSTGRES_PORT=port POSTGRES_DB=database',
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
    'DB_SOCKET== DB_HOST_RO=replicas,host #DB_PORT_RO=replicas,port STORE=leader',
  ],
  ['couchdb', 'COUCH_URL=http://h API_URL=http://h', 'COUCH_URL=leader'],
])('on %s, %s needs the entries "%s", where # marks a guess', ([engine, lines, expected]) => {
  enterProject({ '.env': lines!.replaceAll(' ', '\n') });
  const entries = mapVariables(readEnvFile('.env', expect.fail), findEngineOf(engine!));
  const words = entries.map((entry) => `${entry.guess ? '#' : ''}${entry.name}=${formatMapping(entry)}`);
  expect(words.join(' ')).toBe(expected);
  expect(words.filter((word) => parseNamedUrl(word.replace('#', '')).constant)).toEqual([]);
});

test.for([
  ['pgsql:host=h;dbname=d', 'foreign'],
  ['Host=h;Database=d', 'foreign'],
  ['host=h dbname=d', undefined],
])('the connection string %s has the format %s', ([value, format]) => {
  const entries = mapVariables([{ name: 'A', value: value!, source: '' }], findEngineOf('postgres'));
  expect(entries.map((entry) => entry.format)).toEqual([format]);
});

test.for([
  ['go?parseTime=True&loc=UTC', 'u:p@tcp(h:1)/d', 'u:p@tcp(h:1)/d?parseTime=True&loc=UTC'],
  ['postgresql://?schema=A,b', 'postgres://h/d', 'postgresql://h/d?schema=A,b'],
  [
    'replicas,jdbc?user=me&a=1',
    'jdbc:mysql://h/d?user=u&password=p',
    'jdbc:mysql://h/d?password=p&user=me&a=1',
  ],
])('%s turns %s into %s', ([which, url, expected]) => {
  expect(writeNamedUrl(parseNamedUrl(`A=${which}`), [url!])).toBe(expected);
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

test.for(['latin1', 'utf16le'] as const)('a .env in %s is reported, and not taken as empty', (encoding) => {
  enterProject({});
  writeFileSync('.env', '# café\nA=1', encoding);
  const warnings: string[] = [];
  expect(readEnvFile('.env', (warning) => void warnings.push(warning))).toEqual([]);
  expect(warnings).toEqual([expect.stringContaining('.env names. It is not valid UTF-8')]);
});

test.for([
  ['no', 'no'],
  ['=url', 'url'],
  ['=', ''],
  ['a=b, C', 'a=b, C'],
  ['https://a.example/?b=1', 'https://a.example/?b=1'],
  ['sqlite://?mode=memory', 'sqlite://?mode=memory'],
  ['postgresql://?host=/tmp', 'postgresql://?host=/tmp'],
  ['host?b=1', 'host?b=1'],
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
