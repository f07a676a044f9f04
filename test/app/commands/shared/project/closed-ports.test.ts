import { expect, test } from 'vitest';
import { parseNamedUrl } from '../../../../../src/app/commands/clusters/env-option.ts';
import {
  describeClosedPorts,
  findSharedPorts,
} from '../../../../../src/app/commands/shared/project/closed-ports.ts';
import { defaultPorts } from '../../../../../src/app/commands/shared/project/database-ports.ts';
import { enterProject } from '../../../../support/project.ts';
import { inspect } from './launch.ts';

function listOwnPorts(files: Record<string, string>, command = 'true') {
  enterProject(files);
  return inspect(command).closed.filter((port) => !defaultPorts.includes(port));
}

test('the default ports of all engines and their poolers are closed in any project', () => {
  enterProject({});
  expect(inspect('true').closed).toEqual([
    2379, 3306, 5432, 5984, 6033, 6379, 6432, 6446, 6447, 6543, 9999, 26_379,
  ]);
});

test.for([
  ['DATABASE_URL=postgres://me:12345@localhost:5433/shop?application_name=a@b', [5433]],
  ['DATABASE_URL=postgres://me:12345/x@localhost/shop', []],
  ['STORE=postgresql+psycopg://a:5433,b:5434/shop', [5433, 5434]],
  ['STORE=postgres://localhost/shop?port=5433', [5433]],
  ['STORE=jdbc:mariadb://[::1]:3307/shop', [3307]],
  ['STORE=me:pw@tcp(db:3307)/shop', [3307]],
  ['STORE="host=db port=5433 dbname=shop"', [5433]],
  ['STORE=Server=db,1444;Database=shop', [1444]],
  ['STORE=pgsql:host=db;port=5433', [5433]],
  ['CELERY_BROKER=rediss://:pw@cache:6380/1', [6380]],
  ['PGPORT=5433\nMYSQL_TCP_PORT=3307\nDB_PORT=${OWN:-5434}', [3307, 5433, 5434]],
  ['REDIS_SENTINELS=a:26380,b:26381\nETCD_ENDPOINTS=http://a:12379', [12_379, 26_380, 26_381]],
  ['MONGO=mongodb://localhost/shop\nELASTICSEARCH_URL=http://localhost:9200', [9200, 27_017]],
  ['PORT=3000\nAPI_URL=http://localhost:8080\nDB_PASSWORD=12345\nDB_POOL=1024', []],
  [
    'DB_PORT_EXTERNAL=5433\nPOSTGRES_PORT_HOST=5434\nREDIS=h:6380\nTIDB_ADDRS=h:4000',
    [4000, 5433, 5434, 6380],
  ],
  ['MONGO_HOST=localhost\nELASTIC_APM_SERVER_URL=http://localhost:8200', [27_017]],
  ['DATABASE_URL=postgres://me:12345?x@localhost/shop\nDB_PASSWORD=a:12345', []],
  ['A=Host=db;Port=5433;Database=a;Password=P@ss\nB=sqlserver://db:11433;password=P@ss', [5433, 11_433]],
  ['REDIS_URL=redis://localhost:${CACHE}\nCACHE=6380\nDB_PORT=5433#dev', [5433, 6380]],
  ['ConnectionStrings__Redis=localhost:6380,abortConnect=false', [6380]],
  ['COUCHDB_URL=https://db.invalid:443\nDB_SSH_PORT=22', []],
] as const)('the variables %j close %j', ([text, ports]) => {
  expect(listOwnPorts({ '.env': text })).toEqual(ports);
});

test.for([
  ['psql -p 5433 -c 1234', [5433]],
  ['redis-cli -p6380 flushall; mysql -P 3307 -p12345', [3307, 6380]],
  ['pg_dump --port=5433', [5433]],
  ['migrate -database postgres://localhost:5433/shop up', [5433]],
  ['java -Dspring.datasource.url=jdbc:postgresql://localhost:5433/shop', [5433]],
  ['app --db-port 5433 --port 3000 -p 3001', [5433]],
  ['npm test', [6380]],
  ['make test', [5434, 5436]],
  ['createdb -p 5433 shop && ./bin/pg-api --port 8080', [5433]],
  ['env-cmd -f settings jest', [5435]],
] as const)('the command `%s` closes %j', ([command, ports]) => {
  const files = {
    'package.json': '{"scripts": {"test": "build && REDIS_URL=redis://localhost:6380 jest"}}',
    Makefile: 'DB_PORT ?= 5434\ntest:\n\t@psql -p 5436',
    settings: 'DB_PORT=5435',
  };
  expect(listOwnPorts(files, command)).toEqual(ports);
});

test('Compose closes what it publishes for a database, in any file and profile', () => {
  const services = `services:
    main: { image: "postgres:17", ports: ["\${MAIN:-5433}:5432", "5432"] }
    db: { build: ., ports: ["127.0.0.1:7000-7001:7000-7001/tcp"], profiles: [extra] }
    store: { image: acme/store, ports: [{ target: 6379, published: 6380 }, "9100:9100"] }
    web: { image: nginx, ports: ["8080:80"] }`;
  const files = {
    'compose.yaml': services,
    'test.docker-compose.yml': 'services: { a: { image: mariadb, ports: ["3307:3306"] } }',
    '.env': 'MAIN=15432',
    '.envrc': 'export PGPORT=5434',
  };
  expect(listOwnPorts(files)).toEqual([3307, 5434, 6380, 7000, 7001, 15_432]);
});

test.for([
  ['STORE=redis://localhost:6380', ['STORE=keep'], [6380]],
  ['STORE=redis://localhost', ['STORE=keep'], [6379]],
  ['LOG_DB_HOST=localhost\nLOG_DB_PORT=5439', ['LOG_DB_HOST=keep'], [5439]],
  ['STORE=Host=db;Port=5433;Database=shop', ['STORE=keep'], []],
  ['STORE=redis://localhost:6380', ['6380=keep', '9999=keep'], [6380, 9999]],
] as const)('with %j, the entries %j open only %j', ([text, entries, ports]) => {
  enterProject({ '.env': text, '.env.example': 'STORE=postgres://localhost:5432' });
  const { closed } = inspect('true', { env: entries.map(parseNamedUrl) });
  expect(inspect('true').closed.filter((port) => !closed.includes(port))).toEqual(ports);
});

test('a constant of `env` does not open the port that it hides', () => {
  enterProject({ '.env': 'REDIS_URL=redis://localhost:6380' });
  expect(inspect('true', { env: [parseNamedUrl('REDIS_URL==')] }).closed).toContain(6380);
});

test.for([
  ['DATABASE_URL (in .env)', { '.env': 'DATABASE_URL=postgres://localhost/shop' }],
  ['the service db', { 'compose.yaml': 'services: { db: { ports: ["5432:5432"] } }' }],
] as const)(
  'a `keep` that opens the port of %s too is a hazard until that port is kept',
  ([place, files]) => {
    enterProject({ ...files, '.env.local': 'LOG=postgres://db.invalid/log' });
    const find = (...entries: string[]) => {
      const { launch, project, closed } = inspect('true', { env: entries.map(parseNamedUrl) });
      return findSharedPorts(launch, project, closed);
    };
    expect(find('LOG=keep')).toMatchObject([
      {
        isCertain: true,
        detail: expect.stringContaining(`port 5432 for all hosts, and so also the database of ${place}`),
      },
    ]);
    expect(find('LOG=keep', '5432=keep')).toEqual([]);
  },
);

test('the explanation says how to map or keep each port, and has no host or password', () => {
  enterProject({
    '.env':
      'DATABASE_URL=postgres://me:hunter2@db.invalid:5433\nREDIS_URL=redis://db.invalid\nGEO_DB_HOST=db.invalid:5439',
  });
  const { hazards, project, closed } = inspect(
    'dotenv jest; app -h prod-db -p 1234; mysql -phunter2 mysql://db.invalid:3307/a',
  );
  const text = describeClosedPorts(hazards, project, closed);
  for (const part of [
    '5433 of DATABASE_URL (in .env)',
    '3307 of a URL (in the command)',
    'A command uses dotenv',
    '--with redis',
    '--env GEO_DB_HOST=host:port',
    '--env NUMBER=keep',
  ])
    expect(text).toContain(part);
  expect(text).not.toMatch(/hunter2|db\.invalid|prod-db/);
});
