// @module-tag full
import { Redis } from 'ioredis';
import { createPool } from 'mysql2/promise';
import { Pool } from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

const write = 'create table if not exists t (a int)';

/** Each opens a client that keeps its connection after an error, and returns a function that writes. */
const clients = {
  postgres(url: string) {
    const pool = new Pool({ connectionString: url }).on('error', () => {});
    onTestFinished(() => pool.end());
    return async () => {
      const client = await pool.connect();
      await client.query(write).finally(() => client.release());
    };
  },
  mariadb(url: string) {
    const pool = createPool(url);
    onTestFinished(() => pool.end());
    return async () => {
      const client = await pool.getConnection();
      await client.query(write).finally(() => client.release());
    };
  },
  redis(url: string) {
    const client = new Redis(url).on('error', () => {});
    onTestFinished(() => client.disconnect());
    return () => client.set('x', '1');
  },
};

test.for([
  ['postgres', { code: '25006' }, 0],
  ['mariadb', { errno: 1290 }, 1],
  ['redis', { message: expect.stringMatching(/^READONLY/) as string }, 1],
] as const)(
  '%s: a stale address leaves a pool at the old leader, until it connects again',
  async ([engine, error, stayed], { skip }) => {
    skip(!(await isEngineInstalled(engine)));
    const { ok, json } = await cluster('--engine', engine, '--nodes', '2', '--address', 'stale:1h');
    const url = (await ok('url')).trim();
    const writeAtOld = clients[engine](url);
    await writeAtOld();
    await ok('switchover');
    await ok('wait', 'caught-up');
    await expect(writeAtOld()).rejects.toMatchObject(error);
    expect(await json('status')).toMatchObject({ addressConnections: { stayed, stuck: 0 } });

    await ok('set', 'address=stale:0s');
    expect(await ok('status')).toContain('address stale: moves at once · 1 connection at an old leader');
    await clients[engine](url)();
    await expect(writeAtOld()).rejects.toMatchObject(error);
    await expect(clients[engine]((await ok('url', '--replicas')).trim())()).rejects.toMatchObject(error);
    expect(await json('status')).toMatchObject({
      addressConnections: {
        stayed: 1,
        stuck: 1,
        sentToOldLeader: 1 - stayed,
        atOldLeader: 1,
        openedToReplicas: 1,
      },
    });
  },
);
