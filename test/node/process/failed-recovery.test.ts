import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { installed } from '../../support/installed.ts';
import { until } from '../../support/until.ts';
import { testCluster } from './node-process.ts';

const hasPrlimit = installed(['prlimit'], 'apt install util-linux');

test.runIf(hasPrlimit)(
  'a leader without room to open its store again answers probes, and recovers by itself once there is room',
  async () => {
    const cluster = await testCluster(['n1']);
    await cluster.start('n1');
    await cluster.promote('n1');
    const node = cluster.node('n1');
    const client = await cluster.client('n1');
    const limitFiles = (size: string): void =>
      void execFileSync('prlimit', ['--pid', `${node.child.pid}`, `--fsize=${size}:`]);
    const isAudited = async (): Promise<boolean> => (await node.probe()).unaudited === false;
    expect(await client.ask('SET', 'x', '1')).toBe('+OK');
    await until('the first audit', isAudited);

    // The commit fails, and so does the recovery: to open a file, SQLite must write the index of its WAL.
    limitFiles('0');
    expect(await client.ask('RL.PUT', 'y', '1')).toMatch(/^-UNKNOWN turn-failed/);
    expect(await node.probe()).toMatchObject({
      unaudited: true,
      replicas: [{ role: 'leader', stopped: expect.stringMatching(/its store cannot be used/) }],
    });
    expect(await client.ask('RL.PUT', 'y', '2')).toMatch(/^-REFUSED turn-failed/);

    limitFiles('unlimited');
    // A probe starts no turn, so only the node's own timer can open the store.
    await until('the recovery', async () => (await node.probe()).replicas[0]!.stopped === null);
    expect(await client.ask('SET', 'y', '3')).toBe('+OK');
    expect(await client.ask('GET', 'x')).toBe('1');
    await until('the audit of the opened store', isAudited);
  },
);
