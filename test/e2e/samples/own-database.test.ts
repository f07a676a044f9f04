// @module-tag full
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { expectSample } from '../../house/samples.ts';
import { tempDir } from '../../support/until.ts';
import { isEngineInstalled } from '../engines/installed.ts';
import { cluster, shell } from '../replab.ts';

const schema = 'CREATE TABLE users (id INTEGER PRIMARY KEY, name TEXT);\n';

test('PostgreSQL: a failed --init names the file and the line', async ({ skip }) => {
  if (!(await isEngineInstalled('postgres'))) skip();
  const cwd = tempDir();
  writeFileSync(join(cwd, 'schema.sql'), schema);
  writeFileSync(join(cwd, 'seed.sql'), "INSERT INTO users (id, email) VALUES (2, 'bob@example.com');\n");

  const up = 'up --engine postgres --nodes 1 --init schema.sql --init seed.sql';
  const { exit, stderr } = await shell().run(up.split(' '), { cwd });
  expect(exit, stderr).toBe(8);
  expectSample('docs/own-database.md', 'seed.sql, line 1', stderr);
});

test('a reset restores a deleted row on a follower', async () => {
  const init = join(tempDir(), 'schema.sql');
  writeFileSync(init, `${schema}INSERT INTO users VALUES (1, 'ann');\n`);
  const { ok } = await cluster('-c', 'example', '--nodes', '2', '--init', init);

  await ok('sql', 'DELETE FROM users');
  const reset = await ok('reset');
  const rows = await ok('sql', 'SELECT name FROM users', '--read', 'n2');
  expectSample('docs/own-database.md', 'back at its baseline', reset + rows);
});
