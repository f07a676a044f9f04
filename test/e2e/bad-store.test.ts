import { cpSync, readdirSync, rmSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { describe, expect, test } from 'vitest';
import { longLimitMs } from '../support/limits.ts';
import { tempDir, until } from '../support/until.ts';
import { kept, refused } from './kept.ts';
import { clusterDirIn } from './remains.ts';

describe('the store of a node', () => {
  // test/node/store/shard-store.test.ts has all the other ways in which a store can be damaged.
  test('cut short: up says which, changes nothing; the other nodes go on without it', async () => {
    const { dir, say, ok, json } = await kept();
    const own = join(dir, 'nodes', 'n2', 'disk-1');
    const saved = join(tempDir(), 'n2');
    const save = (): void => cpSync(own, saved, { recursive: true });
    const restore = (): void => {
      rmSync(own, { recursive: true });
      cpSync(saved, own, { recursive: true });
    };
    save();
    for (const name of ['node.db', 'data.db']) {
      for (const file of readdirSync(own))
        if (file !== name && file.startsWith(name)) rmSync(join(own, file));
      truncateSync(join(own, name), 5000);
      expect(await say(['up', '-q'])).toMatchObject(
        refused(/Node n2 cannot use its data files\.\n {2}why: .*\.db/),
      );
      expect(await json('ls')).toMatchObject({ clusters: [{ name: 'c1', state: 'kept' }] });
      restore();
    }
    await ok('up', '-q');
    await ok('kill', 'n2');
    save();
    for (const file of readdirSync(own)) if (/-(wal|shm)$/.test(file)) rmSync(join(own, file));
    truncateSync(join(own, 'data.db'), 5000);
    expect(await say(['start', 'n2'])).toMatchObject(refused(/Node n2 cannot use its data files/));
    await ok('put', 'x', '2');
    expect(await ok('get', 'x')).toBe('2\n');
    restore();
    await ok('start', 'n2');
    await ok('wait', 'caught-up');
    expect(await ok('get', 'x', '--read', 'n2')).toBe('2\n');
  });

  test('changed by another program: never called equal, and the advice mends it', async () => {
    const { dir, ok, say, json } = await kept();
    const change = (disk: string): void => {
      // SQLite has one writer at a time, and a running node may be in a turn.
      const sql = new DatabaseSync(join(dir, 'nodes', 'n2', disk, 'data.db'), { timeout: longLimitMs });
      sql.exec("update kv set value = '9'");
      sql.close();
    };
    interface Seen {
      readonly divergence: { readonly state: string };
      readonly nodes: readonly { readonly state: string }[];
    }
    const ended = async (): Promise<boolean> => {
      const { divergence, nodes } = await json<Seen>('status');
      expect(divergence.state).not.toBe('equal');
      return nodes[1]!.state === 'stopped';
    };
    change('disk-1');
    await ok('up', '-q');
    await until('n2 to end', ended);
    expect(await ok('get', 'x')).toBe('1\n');
    const start = await say(['start', 'n2']);
    expect(start).toMatchObject(refused(/disk-1\/data\.db was changed by another program, or is damaged/));
    for (const [, advice] of start.stderr.matchAll(/`(?:[^`]* )?replab ([^`]+)`/g))
      await ok(...advice!.split(' '));
    await ok('wait', 'converged');
    expect((await json<Seen>('status')).divergence.state).toBe('equal');

    // While it runs.
    change('disk-2');
    await until('n2 to end', ended);
    expect(await ok('events')).toMatch(/n2 +exited .*disk-2\/data\.db was changed by another program/);
  });

  test('written by an earlier replab: up says so, and down removes it', async () => {
    const { dir, say, ok } = await kept();
    const sql = new DatabaseSync(join(dir, 'nodes', 'n2', 'disk-1', 'data.db'));
    sql.exec('pragma user_version = 4');
    sql.close();
    const up = await say(['up', '-q']);
    expect(up).toMatchObject(
      refused(/The data of c1 were written by an earlier replab\.\n.*data\.db has schema 4/),
    );
    expect(up.stderr).toMatch(/`replab down -c c1`/);
    await ok('down', '-c', 'c1');
    await ok('up', '-q');
  });

  test('of another cluster is not taken for its own', async () => {
    const { dir, env, say, ok } = await kept();
    await ok('up', '-q', '-c', 'other', '--nodes', '2');
    await ok('down', '-c', 'other', '--keep');
    rmSync(join(dir, 'nodes', 'n2'), { recursive: true });
    cpSync(join(clusterDirIn(env, 'other'), 'nodes', 'n2'), join(dir, 'nodes', 'n2'), { recursive: true });
    expect(await say(['up', '-c', 'c1'])).toMatchObject(refused(/belongs to another cluster/));
  });
});
