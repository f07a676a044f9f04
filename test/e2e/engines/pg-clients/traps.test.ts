// @module-tag full
import { existsSync } from 'node:fs';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { trapEffects } from '../../../../src/model/commit.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { has } from '../../../support/missing.ts';
import { until } from '../../../support/until.ts';
import { shell } from '../../replab.ts';
import { works } from '../foreign-program.ts';
import { isEngineInstalled } from '../installed.ts';
import { startForeignClient } from './foreign.ts';
import { sendWithPg, sendWithPostgresJs } from './javascript.ts';

/** Debian's packages are only for this one. */
const python = '/usr/bin/python3';
const jar = '/usr/share/java/postgresql.jar';

const clients = [
  { name: 'pg', send: sendWithPg },
  { name: 'postgres.js', send: sendWithPostgresJs },
  {
    name: 'psycopg',
    send: startForeignClient(python, 'client.py'),
    isMissing: !has(
      'psycopg',
      await works(python, '-c', 'import psycopg, psycopg2'),
      'apt install python3-psycopg python3-psycopg2',
    ),
  },
  {
    name: 'JDBC',
    send: startForeignClient('java', '-XX:TieredStopAtLevel=1', '-cp', jar, 'Client.java'),
    isMissing: !has(
      'jdbc',
      existsSync(jar) && (await works('javac', '-version')),
      'apt install default-jdk-headless libpostgresql-jdbc-java',
    ),
    format: 'jdbc',
  },
];

const cases = clients
  .flatMap((client) => (['simple', 'extended'] as const).map((protocol) => ({ ...client, protocol })))
  .flatMap((one) => (['autocommit', 'transaction', 'pipeline'] as const).map((style) => ({ ...one, style })))
  // libpq has no pipeline in the simple protocol.
  .filter(({ name, protocol, style }) => `${name} ${protocol} ${style}` !== 'psycopg simple pipeline');

const schema = `create table orders (id int unique deferrable initially deferred);
  create function pay() returns int language sql as 'insert into orders values (100) returning id'`;
const write = 'insert into orders select count(*) + 1 from orders';
const writesNothing = 'delete from orders where id = 0';
const failsAtCommit = 'insert into orders values (1)';
const variety = [
  write,
  `${write} returning id`,
  'select pay()',
  writesNothing,
  'insert into orders values (7), (1 / 0)',
  'update orders set nothing = 1',
  "select id || ' größe; commit' from orders order by id",
  failsAtCommit,
];

describe.skipIf(!(await isEngineInstalled('postgres')))('traps on PostgreSQL', () => {
  const replab = shell();
  let direct: pg.Client;
  const findUrl = async (...words: string[]) => (await replab.ok('url', ...words)).trim();
  const readTrap = async () => (await replab.json<Snapshot>('status')).faults[0]!.trap!;
  /** The lock waits for a transaction that could still commit. */
  const takeIds = async () => {
    await direct.query('begin; lock orders; commit');
    const { rows } = await direct.query<{ id: number }>('delete from orders returning id');
    return rows.map(({ id }) => id).toSorted((a, b) => a - b);
  };

  beforeAll(async () => {
    await replab.ok('up', '--engine', 'postgres', '--nodes', '1');
    direct = new pg.Client(await findUrl('n1', '--direct'));
    await direct.connect();
    await direct.query(schema);
  });
  beforeEach(async () => {
    await replab.ok('heal');
    await takeIds();
  });
  afterAll(() => direct.end());

  describe.for(cases)('$name, $protocol protocol, $style', ({ send, isMissing, format = 'url', ...way }) => {
    test.skipIf(isMissing)('each trap hits the second write that commits', async () => {
      const url = await findUrl('--format', format);
      for (const effect of trapEffects) {
        await replab.ok('trap', effect, '--nth', '2');
        let isWaiting = true;
        const sending = send(url, way, [write, writesNothing, write, write]).finally(
          () => (isWaiting = false),
        );
        if (effect !== 'hang') await sending;
        const fired = await until('the trap fires', async () => (await readTrap()).fired);
        expect(fired).toEqual({ statement: write, tables: ['orders'], node: 'n1' });
        expect(isWaiting).toBe(effect === 'hang');
        await replab.ok('heal');
        expect(
          (await sending).map((outcome) => outcome.split(' ')[0]),
          effect,
        ).toEqual(['ok', 'ok', 'broken']);
        expect(await takeIds(), effect).toEqual(effect === 'lose-request' ? [1] : [1, 2]);
      }
    });

    test.skipIf(isMissing)(
      'without a hit, rows, tags and errors are those of a direct connection',
      async () => {
        // psycopg 3.1 crashes at an error that answers the Sync of a pipeline, also on a direct connection.
        const texts = way.name === 'psycopg' && way.style === 'pipeline' ? variety.slice(0, -1) : variety;
        const observe = async (...words: string[]) => ({
          outcomes: await send(await findUrl('--format', format, ...words), way, texts),
          ids: await takeIds(),
        });
        const expected = await observe('n1', '--direct');
        expect(expected.ids).toEqual([1, 2, 100]);
        expect(expected.outcomes.map((outcome) => /^(ok|error \w+)/.exec(outcome)?.[0])).toEqual(
          ['ok', 'ok', 'ok', 'ok', 'error 22012', 'error 42703', 'ok', 'error 23505'].slice(0, texts.length),
        );
        expect(await observe()).toEqual(expected);
        await replab.ok('trap', 'lose-reply', '--nth', '4');
        expect(await observe()).toEqual(expected);
        expect(await readTrap()).toEqual({ passed: 3, fired: null, unread: [] });
      },
    );
  });
});
