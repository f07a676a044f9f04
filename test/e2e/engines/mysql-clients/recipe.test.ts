// @module-tag full
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shell } from '../../replab.ts';
import { describeEngines } from './engines.ts';

const root = join(import.meta.dirname, '../../../..');
const page = readFileSync(join(root, 'docs/drill-recipes.md'), 'utf8');
const [, recipe] = /^## mysql2$[^]*?^```js$([^]*?)^```$/m.exec(page)!;

/** The pool has one connection at a time, so a new id shows that the recipe has dropped the old one. */
const program = `
  if (!process.env.DATABASE_URL) throw new Error('DATABASE_URL is empty');
  ${recipe}
  const readId = async () => (await query('select connection_id() as id'))[0][0].id;
  const raise = (errno) => "signal sqlstate 'HY000' set mysql_errno = " + errno;
  for (const sql of [raise(1062), raise(1290), raise(1836), 'do sleep(30)']) {
    const before = await readId();
    const { errno, code } = await query(sql).catch((error) => error);
    console.log(errno ?? code, before === (await readId()) ? 'kept' : 'dropped');
  }
  await pool.end();
`;

await describeEngines('the drill recipe for mysql2 on', (engine) => {
  test('drops a connection after a read-only error or a timeout, and keeps it after another error', async () => {
    const command = [process.execPath, '--input-type=module', '--eval', program];
    const flags = ['--engine', engine, '--nodes', '1'];
    const { exit, stdout, stderr } = await shell().run(['run', ...flags, '--', ...command], { cwd: root });
    expect(exit, stderr).toBe(0);
    expect(stdout).toContain('1062 kept\n1290 dropped\n1836 dropped\nPROTOCOL_SEQUENCE_TIMEOUT dropped\n');
  });
});
