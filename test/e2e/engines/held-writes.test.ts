// @module-tag full
// A server that holds back all writes answers its probes as usual.
import { execa } from 'execa';
import { createConnection } from 'mysql2/promise';
import { expect, test } from 'vitest';
import { longLimit } from '../../support/limits.ts';
import { cluster, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const hasOutage = '$exists(health.shards.findings.outage)';

async function expectBlockUntil({ ok, say }: Shell, cause: string, end: () => Promise<unknown>) {
  await ok('expect', hasOutage, '--within', longLimit);
  expect((await say(['status'])).stdout.split('\n')[0]).toContain(`writes are blocked: n1 ${cause}`);
  await end();
  await ok('expect', `$not(${hasOutage})`, '--within', longLimit);
}

test.runIf(await isEngineInstalled('redis'))('redis: status names CLIENT PAUSE', async () => {
  const replab = await cluster('--engine', 'redis', '--nodes', '2');
  const url = (await replab.ok('url', 'n1')).trim();
  const call = (...words: string[]) => execa('redis-cli', ['-u', url, ...words]);
  await call('CLIENT', 'PAUSE', '600000', 'WRITE');
  await expectBlockUntil(replab, 'is under CLIENT PAUSE', () => call('CLIENT', 'UNPAUSE'));
});

for (const engine of ['mariadb', 'mysql'])
  test.runIf(await isEngineInstalled(engine))(`${engine}: status names a global lock`, async () => {
    const replab = await cluster('--engine', engine, '--nodes', '2');
    const url = (await replab.ok('url', 'n1')).trim();
    const [backup, app] = [await createConnection(url), await createConnection(url)];
    await app.query('CREATE TABLE t (id int PRIMARY KEY)');
    await backup.query('FLUSH TABLES WITH READ LOCK');
    const write = app.query('INSERT INTO t VALUES (1)');
    await expectBlockUntil(replab, 'has clients that wait for a global lock', () => backup.end());
    await write;
    await app.end();
  });
