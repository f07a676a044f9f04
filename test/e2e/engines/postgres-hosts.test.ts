// @module-tag full
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { Client } from 'pg';
import { expect, test } from 'vitest';
import { until } from '../../support/until.ts';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

async function logIn(connectionString: string): Promise<Client> {
  const client = new Client({ connectionString }).on('error', () => {});
  await client.connect();
  return client;
}

test.skipIf(!(await isEngineInstalled('postgres')))(
  'clients get no login error in a switchover and no goodbye at a kill, and psql goes on to its second host',
  async () => {
    const { ok } = await cluster('--engine', 'postgres', '--nodes', '2');
    const readUrl = async (...node: readonly string[]): Promise<string> => (await ok('url', ...node)).trim();
    const [first, second, leader] = await Promise.all([readUrl('n1'), readUrl('n2'), readUrl()]);

    const outcomes = new Set<string | undefined>();
    const switched = new AbortController();
    const loops = [first, first, leader].map(async (url) => {
      while (!switched.signal.aborted)
        await logIn(url).then(
          (client) => client.end(),
          (error: unknown) => outcomes.add((error as NodeJS.ErrnoException).code),
        );
    });
    expect(await ok('switchover', 'n2').finally(() => switched.abort())).toContain('writes failed or waited');
    await Promise.all(loops);
    expect(outcomes).toContain('ECONNREFUSED');
    expect(outcomes).not.toContain('28000');

    await until('n1 to take clients', async () => (await (await logIn(first)).end(), true));
    const idle = await Promise.all(Array.from({ length: 20 }, () => logIn(first)));
    const errors = Promise.all(idle.map((client) => once(client, 'error')));
    await ok('kill', 'n1');
    for (const [error] of await errors)
      expect(String(error)).toMatch(/ECONNRESET|Connection terminated unexpectedly/);

    const { host } = new URL(first);
    const both = first.replace(host, `${host},${new URL(second).host}`);
    const env = { ...process.env, PGTARGETSESSIONATTRS: 'read-write' };
    for (let i = 0; i < 40; i += 1) {
      const { stdout, stderr } = spawnSync('psql', ['-XAtc', 'show cluster_name', both], {
        env,
        encoding: 'utf8',
      });
      expect(stdout + stderr).toBe('n2\n');
    }
  },
);
