// @module-tag full
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createConnection, type Connection, type RowDataPacket } from 'mysql2/promise';
import { expect, test } from 'vitest';
import { findEngine } from '../../../src/engines/engines.ts';
import { openCluster } from '../../../src/modes/open-cluster.ts';
import { atEnd, tempDir } from '../../support/until.ts';
import { cluster, shell, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { describeEngines } from './mysql-clients/engines.ts';

const baseline = `SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';
  CREATE TABLE users (id INT AUTO_INCREMENT PRIMARY KEY, name VARCHAR(40) UNIQUE CHECK (name <> ''), born DATE,
    loud VARCHAR(40) AS (UPPER(name)) STORED, hidden INT INVISIBLE DEFAULT 1, twice INT DEFAULT (hidden * 2),
    seen TIMESTAMP(6) DEFAULT NOW(6) ON UPDATE NOW(6)) AUTO_INCREMENT = 50 COLLATE utf8mb4_unicode_ci;
  CREATE TABLE posts (id SERIAL PRIMARY KEY, author INT, score FLOAT, body JSON, bits BIT(9), place POINT, raw BLOB,
    kind ENUM('a', 'b'), FOREIGN KEY (author) REFERENCES users (id) ON DELETE CASCADE);
  CREATE TABLE audit (line TEXT);
  CREATE TABLE days (n INT, at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED);
  SET time_zone = '+09:00'; INSERT INTO days (at) VALUES ('2024-01-02 01:00');
  CREATE TABLE indexed (at TIMESTAMP NULL, day DATE AS (DATE(at)) VIRTUAL, KEY (day));
  CREATE TABLE stale (id INT PRIMARY KEY, n INT) STATS_AUTO_RECALC = 0;
  INSERT INTO stale (id) VALUES ${Array.from({ length: 6000 }, (_, id) => `(${id})`).join()};
  CREATE TABLE unused (id SERIAL);
  CREATE TABLE docs (id INT PRIMARY KEY, doc JSON);
  INSERT INTO docs VALUES (1, JSON_OBJECT('due', JSON_ARRAY(DATE '2020-01-01'))), (2, JSON_ARRAY(1.5)), (3, NULL);
  CREATE DATABASE \`o'd d\`;
  CREATE TABLE \`o'd d\`.\`q\`\`ü?\` (n INT, KEY (n));
  INSERT INTO \`o'd d\`.\`q\`\`ü?\` VALUES (3), (1), (1), (NULL), (2);
  INSERT INTO users (id, name, born, hidden) VALUES (0, 'zero', '0000-00-00', 7), (1, 'ann', '2020-02-31', 8);
  INSERT INTO posts VALUES (1, 0, 0.1234567, '{"a": 1.0}', 257, POINT(1, 2), x'00ff', 'b');
  INSERT INTO posts (author) VALUES (1);
  SET sql_mode = 'ANSI_QUOTES,PIPES_AS_CONCAT';
  CREATE TRIGGER a AFTER INSERT ON users FOR EACH ROW BEGIN INSERT INTO "audit" VALUES ('é🙂' || NEW.name); END;
  SET sql_mode = DEFAULT, NAMES latin1;
  CREATE TRIGGER b AFTER INSERT ON users FOR EACH ROW PRECEDES a INSERT INTO audit VALUES ('first');
  CREATE TRIGGER c BEFORE DELETE ON audit FOR EACH ROW SIGNAL SQLSTATE '45000'`;

/** It leaves a transaction open. Under `--log statement`, UUID() also makes the nodes differ. */
const writes = `CREATE TABLE IF NOT EXISTS audit (line TEXT);
  DELETE FROM users WHERE id = 0; UPDATE users SET name = 'ANN'; INSERT INTO users (name) VALUES (UUID());
  DELETE FROM \`o'd d\`.\`q\`\`ü?\` WHERE n = 3; INSERT INTO \`o'd d\`.\`q\`\`ü?\` VALUES (3);
  UPDATE stale SET n = 1 WHERE id = 1;
  UPDATE docs SET doc = CONCAT(doc);
  BEGIN; INSERT INTO unused VALUES (); UPDATE posts SET score = 2`;

async function readUrl({ ok }: Shell, ...words: readonly string[]): Promise<URL> {
  return new URL((await ok('url', ...words)).trim());
}

async function send(replab: Shell, sql: string, ...words: readonly string[]): Promise<Connection> {
  const uri = (await readUrl(replab, ...words)).href;
  const connection = await createConnection({ uri, multipleStatements: true });
  connection.on('error', () => {});
  atEnd(() => connection.destroy());
  await connection.query(sql);
  return connection;
}

async function dumpNode(replab: Shell, engine: string, node: string): Promise<string> {
  const { programs } = (await findEngine(engine)!.database!.find(process.env))!;
  const { hostname, port, username, password, pathname } = await readUrl(replab, node);
  const { stdout } = await promisify(execFile)(programs['mysqldump'] ?? programs['mariadb-dump']!, [
    ...['--no-defaults', `-h${hostname}`, `-P${port}`, `-u${username}`, `-p${password}`],
    ...(engine === 'mysql' ? ['--set-gtid-purged=OFF'] : []),
    ...['--skip-comments', '--hex-blob', '--databases', pathname.slice(1), "o'd d"],
  ]);
  return stdout;
}

/** A dump has only the text of a document, and MySQL also stores the types of its values. */
async function readJsonTypes(replab: Shell): Promise<unknown> {
  const connection = await send(replab, 'DO 0');
  const [rows] = await connection.query<RowDataPacket[]>(
    "SELECT JSON_TYPE(COALESCE(JSON_EXTRACT(doc, '$.due[0]'), JSON_EXTRACT(doc, '$[0]'))) FROM docs ORDER BY id",
  );
  return rows;
}

/** Saves the baseline as a sweep does. The result resets the cluster, and says which way that took. */
async function keepRows(replab: Shell, sql = baseline): Promise<() => Promise<'rows' | 'disks'>> {
  await send(replab, sql);
  await replab.ok('wait', 'caught-up');
  const open = await openCluster({ name: null, root: join(replab.env['XDG_STATE_HOME']!, 'replab') });
  atEnd(() => open.close());
  await open.request('baseline', { keepsRows: true });
  return async () => ((await open.request('reset', { usesRows: true })).inPlace ? 'rows' : 'disks');
}

await describeEngines('the reset of a sweep on', (engine) => {
  test('restores the rows, counters and triggers of each node without a restart', async () => {
    const log = engine === 'mysql' ? 'row' : 'statement';
    const replab = await cluster('--engine', engine, '--nodes', '2', '--sync', '1', '--log', log);
    const reset = await keepRows(replab);
    const dump = async (): Promise<string> =>
      (await dumpNode(replab, engine, 'n1')) + (await dumpNode(replab, engine, 'n2'));
    const before = await dump();
    const types = await readJsonTypes(replab);
    for (const sql of [writes, writes, 'TRUNCATE posts; LOCK TABLES users WRITE']) {
      const client = await send(replab, sql);
      await send(replab, "SET sql_log_bin = 0; INSERT INTO audit VALUES ('unlogged')", 'n2', '--admin');
      expect(await reset()).toBe('rows');
      await expect(client.ping()).rejects.toBeInstanceOf(Error);
      expect(await dump()).toBe(before);
      expect(await readJsonTypes(replab)).toEqual(types);
    }
  });

  test('uses the disks after any other change, and then the rows again', async () => {
    const replab = await cluster('--engine', engine, '--nodes', '1');
    const reset = await keepRows(replab);
    for (const sql of [
      'CREATE PROCEDURE p() DO 1',
      'UPDATE days SET n = 1',
      'INSERT INTO indexed (at) VALUES (NOW())',
      'CREATE TABLE more (n INT)',
      'SET GLOBAL max_connections = 500',
      "INSERT INTO mysql.time_zone_name VALUES ('Here', 1)",
    ]) {
      await send(replab, sql, '--admin');
      expect([sql, await reset(), await reset()]).toEqual([sql, 'disks', 'rows']);
    }
    expect(await replab.json('reset')).toMatchObject({ inPlace: false });
  });
});

const hasMaria = await isEngineInstalled('mariadb');

test.skipIf(!hasMaria)(
  'the reset of a sweep on mariadb uses the disks if the server truncates a checksum',
  async () => {
    const replab = await cluster('--engine', 'mariadb', '--nodes', '1', '--config', 'max_allowed_packet=1M');
    const reset = await keepRows(replab, 'CREATE TABLE numbers SELECT seq FROM seq_1_to_60000');
    await send(replab, 'UPDATE numbers SET seq = 0 WHERE seq = 60000');
    expect(await reset()).toBe('disks');
  },
);

test.skipIf(!hasMaria)('a sweep on mariadb restarts no server, also without --init', async () => {
  const file = join(tempDir(), 'events');
  const program = `replab events --json > '${file}'; replab put n 1 --as-app || replab put n 1 --as-app`;
  const flags = ['--engine', 'mariadb', '--only', '1:lose-reply'];
  expect(await shell().run(['sweep', ...flags, '--', 'sh', '-c', program])).toMatchObject({ exit: 0 });
  const resets = readFileSync(file, 'utf8').match(/"baseline": ?true[^}]*/g);
  expect(new Set(resets!.map((fields) => fields.includes('inPlace')))).toEqual(new Set([true]));
});

test.skipIf(!hasMaria)('a sweep on mariadb says once why it restarts', async () => {
  const setup = "replab sql 'CREATE TABLE old (n INT) ENGINE = MyISAM'";
  const flags = ['--engine', 'mariadb', '--nodes', '1', '--only', '1:lose-reply', '--setup', setup];
  const { stderr } = await shell().run(['sweep', ...flags, '--', 'replab', 'put', 'n', '1', '--as-app']);
  expect(stderr.match(/Restarting the database .*: the baseline has old, /g)).toHaveLength(1);
});
