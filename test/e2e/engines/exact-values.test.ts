// @module-tag full
/** Values that MySQL and MariaDB do not print exactly: replab's copies must keep them, and `diff` must not miss them. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createConnection } from 'mysql2/promise';
import { expect, test } from 'vitest';
import { tempDir } from '../../support/until.ts';
import { cluster, type Shell } from '../replab.ts';
import { describeEngines } from './mysql-clients/engines.ts';

/** The dumpers select `*` from some tables, and list the columns of one with an invisible column. */
const awkwardRows = `SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+05:30';
  CREATE TABLE numbers (id INT AUTO_INCREMENT PRIMARY KEY, twice DOUBLE AS (f * 2) VIRTUAL, f FLOAT, d DOUBLE, bits BIT(64));
  INSERT INTO numbers (id, f, d, bits) VALUES (0, 59.913868, -1.2345678901234568e-300, ~0), (1, '-0', '-0', 0), (2, 1e-45, NULL, 1);
  CREATE DATABASE \`ü d\`;
  CREATE TABLE \`ü d\`.\`a\`\`b\` (day DATE, at TIMESTAMP(6) NULL, kind ENUM('', '0'), tags SET('', 'a'),
    sign CHAR(1) CHARSET cp932, note TEXT, place POINT, hidden FLOAT INVISIBLE);
  INSERT INTO \`ü d\`.\`a\`\`b\` (day, at, kind, tags, sign, note, place, hidden) VALUES
    ('2020-02-31', '2020-01-02 00:30:00.5', 0, 1, x'8790', '😀', POINT(1, 2), 1.2345678), (0, 0, 1, 0, '', '', NULL, NULL)`;

/** A dump has no rows of these, which must not look as if replab had missed the dumper's query. */
const rowlessTables = `CREATE VIEW floats AS SELECT f FROM numbers;
  CREATE TABLE unused (f FLOAT) ENGINE = MyISAM;
  CREATE TABLE merged (f FLOAT) ENGINE = MERGE UNION = (unused)`;

const selectExactly = `SELECT id, CONCAT(CAST(f AS DOUBLE)), CONCAT(d), HEX(bits) FROM numbers;
  SELECT CONCAT(day), UNIX_TIMESTAMP(at), kind + 0, tags + 0, HEX(sign), HEX(note), HEX(place), CAST(hidden AS DOUBLE)
    FROM \`ü d\`.\`a\`\`b\``;

/** Runs statements as the admin in a new session, without replab's own client. */
async function runAt({ ok }: Shell, node: string, sql: string): Promise<unknown> {
  const uri = (await ok('url', node, '--admin', '--direct')).trim();
  const connection = await createConnection({ uri, multipleStatements: true, rowsAsArray: true });
  try {
    return (await connection.query(sql))[0];
  } finally {
    await connection.end();
  }
}

await describeEngines('awkward values on', (engine) => {
  test('`node add` keeps them, and `diff` says equal only about values that it has compared', async () => {
    const replab = await cluster('--engine', engine, '--nodes', '1');
    const runDiff = async (): Promise<unknown> => JSON.parse((await replab.say(['diff', '--json'])).stdout);

    await runAt(replab, 'n1', `${awkwardRows}; ${rowlessTables}; SET GLOBAL sql_select_limit = 2`);
    await replab.ok('node', 'add');
    await runAt(replab, 'n1', 'SET GLOBAL sql_select_limit = DEFAULT');
    expect(await runAt(replab, 'n2', selectExactly)).toEqual(await runAt(replab, 'n1', selectExactly));
    expect(await runDiff()).toMatchObject({ state: 'equal' });

    // MySQL cannot print a document above the limit. MariaDB stores it as text, and can.
    await runAt(
      replab,
      'n1',
      `CREATE TABLE large (id INT PRIMARY KEY, doc JSON);
      INSERT INTO large VALUES (1, JSON_ARRAY('a', REPEAT('x', 1100000)))`,
    );
    await replab.ok('wait', 'caught-up');
    await runAt(replab, 'n2', "SET sql_log_bin = 0; UPDATE large SET doc = JSON_SET(doc, '$[0]', 'b')");
    for (const node of ['n1', 'n2'])
      await runAt(replab, node, 'SET GLOBAL max_allowed_packet = 1048576, GLOBAL max_error_count = 0');
    expect(await runDiff()).not.toMatchObject({ state: 'equal' });

    await runAt(replab, 'n2', 'SET sql_log_bin = 0; UPDATE `ü d`.`a``b` SET kind = 1');
    expect(JSON.stringify(await runDiff())).toContain('"kind":"(error value)"');
  });

  test('a `put` that collides in a unique index changes no key', async () => {
    const replab = await cluster('--engine', engine, '--nodes', '1');
    await runAt(replab, 'n1', 'CREATE UNIQUE INDEX start ON replab_kv (value(3))');
    await replab.ok('put', 'a', 'abc');
    await replab.ok('put', 'a', 'abc1');

    const { exit, stderr } = await replab.say(['put', 'b', 'abc2']);
    expect(exit).toBe(8);
    expect(stderr).toContain('collides with another key');
    expect(await runAt(replab, 'n1', 'SELECT * FROM replab_kv')).toEqual([['a', 'abc1']]);
  });

  test('`node add` keeps the text of a latin1 server', async () => {
    const settings = [
      'character_set_server=latin1',
      'collation_server=latin1_swedish_ci',
      // The server then ignores the character set of a login. MySQL has dropped this option.
      ...(engine === 'mariadb' ? ['character_set_client_handshake=0'] : []),
    ].flatMap((setting) => ['--config', setting]);
    const replab = await cluster('--engine', engine, '--nodes', '1', ...settings);
    await runAt(replab, 'n1', "CREATE TABLE names (v TEXT); INSERT INTO names VALUES (x'5A6FEB')");
    await replab.ok('node', 'add');
    expect(await runAt(replab, 'n2', 'SELECT HEX(v) FROM names')).toEqual([['5A6FEB']]);
  });

  test('`reset` keeps the ids that --init has reserved or rolled back', async () => {
    const file = join(tempDir(), 'schema.sql');
    writeFileSync(
      file,
      `CREATE TABLE selected (id SERIAL, n INT);
      INSERT INTO selected (n) SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4;
      CREATE TABLE undone (id SERIAL); BEGIN; INSERT INTO undone VALUES (); ROLLBACK;`,
    );
    const replab = await cluster('--engine', engine, '--nodes', '1', '--init', file);
    const takeIds = (): Promise<unknown> =>
      runAt(replab, 'n1', 'INSERT INTO selected VALUES (); INSERT INTO undone VALUES ()');

    expect(await takeIds()).toMatchObject([{ insertId: 8 }, { insertId: 2 }]);
    await replab.ok('reset');
    expect(await takeIds()).toMatchObject([{ insertId: 8 }, { insertId: 2 }]);
  });
});
