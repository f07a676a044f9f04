// @module-tag full
/**
 * Each client in fixtures/ plays the same scenario with its driver. It connects to the URL on a line, and plays
 * at the next line. It then prints `STEP: what it saw` for each step, up to the first one whose connection is `broken`.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import mysql from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { has } from '../../../support/missing.ts';
import { until } from '../../../support/until.ts';
import { shell } from '../../replab.ts';
import { startForeignProgram, works, type Ask } from '../foreign-program.ts';
import { describeEngines, mysqlEngines } from './engines.ts';

interface Driver {
  readonly name: string;
  readonly ask: Ask;
  readonly isMissing?: boolean;
  readonly format?: 'jdbc' | 'go';
  readonly scheme?: string;
  /** Stands at the end of the URL. */
  readonly options?: string;
  /** The engines on which its batch is one statement, and so one commit. */
  readonly joinsBatchOn?: readonly string[];
}

const start = (program: string, ...words: string[]) =>
  startForeignProgram(join(import.meta.dirname, 'fixtures'), program, ...words);
/** Debian's packages are only for this one. */
const python = '/usr/bin/python3';
const jar = '/usr/share/java/mariadb-java-client.jar';
const go = ['GO111MODULE=off', 'GOPATH=/usr/share/gocode', 'go'];

const mariaJdbc = {
  ask: start('java', '-XX:TieredStopAtLevel=1', '-cp', jar, 'Client.java'),
  isMissing: !has(
    'jdbc',
    existsSync(jar) && (await works('javac', '-version')),
    'apt install default-jdk-headless libmariadb-java',
  ),
  format: 'jdbc',
  scheme: 'jdbc:mariadb',
} as const;
const mysqlJdbc = {
  ask: start('java', '-XX:TieredStopAtLevel=1', 'Client.java'),
  isMissing: !has(
    'mysql-connector-j',
    await works('javap', 'com.mysql.cj.jdbc.Driver'),
    'put its jar into CLASSPATH',
  ),
  format: 'jdbc',
  scheme: 'jdbc:mysql',
} as const;
const rails = {
  ask: start('ruby', 'client.rb'),
  isMissing: !has(
    'activerecord',
    await works('ruby', '-e', 'gem "activerecord"; gem "mysql2"'),
    'apt install ruby-activerecord ruby-mysql2',
  ),
  scheme: 'mysql2',
  joinsBatchOn: mysqlEngines,
};

const drivers: readonly Driver[] = [
  { name: 'mysql2', ask: start(process.execPath, 'client.ts') },
  {
    name: 'PyMySQL',
    ask: start(python, '-X', 'utf8', 'client.py'),
    isMissing: !has('pymysql', await works(python, '-c', 'import pymysql'), 'apt install python3-pymysql'),
    joinsBatchOn: mysqlEngines,
  },
  { name: 'MariaDB Connector/J', ...mariaJdbc },
  {
    name: 'MariaDB Connector/J, prepared at the server',
    ...mariaJdbc,
    options: '&useServerPrepStmts=true&useBulkStmts=true',
    joinsBatchOn: ['mariadb'],
  },
  { name: 'MySQL Connector/J', ...mysqlJdbc },
  { name: 'MySQL Connector/J, prepared at the server', ...mysqlJdbc, options: '&useServerPrepStmts=true' },
  {
    name: 'go-sql-driver',
    ask: start('env', ...go, 'run', 'client.go'),
    isMissing: !has(
      'go-sql-driver',
      await works('env', ...go, 'list', 'github.com/go-sql-driver/mysql'),
      'apt install golang-go golang-github-go-sql-driver-mysql-dev',
    ),
    format: 'go',
    options: '?multiStatements=true',
  },
  { name: 'ActiveRecord', ...rails },
  { name: 'ActiveRecord, prepared at the server', ...rails, options: '?prepared_statements=true' },
];

const schema = `create table orders (id int auto_increment primary key, n int not null unique, note varchar(5))
  character set utf8mb4`;
/** These show that a program plays the whole scenario, and prints what its driver gives it. */
const outline = [
  /^autocommit: .*\b1\b/,
  /^no row: .*\b0\b/,
  /^duplicate: error 1062 .*Duplicate entry '1'/,
  /^ignored: .*1062.*Duplicate entry '1'/,
  /^warning: .*1265.*Data truncated/,
  /^transaction: (?!error)/,
  /^rollback: (?!error)/,
  /^prepared: .*\b8\b/,
  /^batch: (?!error)/,
  /^rows: .*größe.*too l\b/,
];
/** The patterns of the steps `no row`, `duplicate` and `ignored`, which write nothing. */
const idlePatterns = ['where n = 0', 'value (1)'];

/** The step of each commit, and the values of `n` that it writes. */
const listCommits = (joinsBatch: boolean) => [
  { step: 'autocommit', rows: [1] },
  { step: 'warning', rows: [2] },
  { step: 'transaction', rows: [3, 4] },
  { step: 'prepared', rows: [5] },
  ...(joinsBatch ? [[6, 7]] : [[6], [7]]).map((rows) => ({ step: 'batch', rows })),
];

await describeEngines('drivers on', (engine) => {
  const replab = shell();
  let admin: mysql.Connection;
  const findUrl = async (...words: string[]) => (await replab.ok('url', ...words)).trim();
  const readTraps = async () => (await replab.json<Snapshot>('status')).faults.map(({ trap }) => trap!);

  beforeAll(async () => {
    await replab.ok('up', '--engine', engine, '--nodes', '1');
    admin = await mysql.createConnection(await findUrl('n1', '--direct'));
    await admin.query(schema);
  });
  afterAll(() => admin.end());

  /** Each of `traps` has the words of one trap. They come before the connection, or after it if `isLate`. */
  async function play(ask: Ask, url: string, traps: readonly string[][] = [], isLate = false) {
    await replab.ok('heal');
    await admin.query('truncate orders');
    if (isLate) await ask(url);
    for (const words of traps) await replab.ok('trap', ...words);
    if (!isLate) await ask(url);
    const seen = await ask('play');
    // The lock waits for a session that is still ending.
    const [rows] = await admin.query<mysql.RowDataPacket[]>('select n from orders order by n for update');
    return { seen, rows: rows.map(({ n }) => n as number) };
  }

  describe.for(drivers)('$name', ({ ask, isMissing, format = 'url', scheme, options = '', joinsBatchOn }) => {
    const commits = listCommits(joinsBatchOn?.includes(engine) ?? false);
    const listRows = (count: number) => commits.slice(0, count).flatMap(({ rows }) => rows);
    const findOwnUrl = async (...words: string[]) =>
      (await findUrl('--format', format, ...words)).replace(/^.*(?=:\/\/)/, (usual) => scheme ?? usual) +
      options;

    test.skipIf(isMissing)('without a hit, it sees the same as on a direct connection', async () => {
      const direct = await play(ask, await findOwnUrl('n1', '--direct'));
      expect(direct.seen).toEqual(outline.map((line): unknown => expect.stringMatching(line)));
      expect(direct.rows).toEqual(listRows(commits.length));
      const url = await findOwnUrl();
      expect(await play(ask, url)).toEqual(direct);
      const never = [['lose-reply', '--match', 'no such statement']];
      const due = idlePatterns.map((pattern) => ['lose-request', '--match', pattern]);
      for (const isLate of [false, true])
        for (const traps of [never, due]) {
          expect(await play(ask, url, traps, isLate), `${traps[0]![0]}, late: ${isLate}`).toEqual(direct);
          expect(await readTraps()).toEqual(traps.map(() => ({ passed: 0, fired: null, unread: [] })));
        }
    });

    test.skipIf(isMissing)('a trap hits each commit that it is set for, and no other', async () => {
      const url = await findOwnUrl();
      for (const [before, { step }] of commits.entries())
        for (const [kept, effect] of ['lose-request', 'lose-reply'].entries()) {
          // In turns, so that each commit and each effect meets a connection that is older than the trap.
          const isLate = (before + kept) % 2 === 1;
          const { seen, rows } = await play(ask, url, [[effect, '--nth', `${before + 1}`]], isLate);
          expect([seen.at(-1), rows], `${effect} at commit ${before + 1}`).toEqual([
            `${step}: broken`,
            listRows(before + kept),
          ]);
          await until('the trap has fired', async () => (await readTraps())[0]!.fired);
          expect(await readTraps()).toMatchObject([{ fired: { tables: ['orders'] }, unread: [] }]);
        }
    });
  });
});
