import { describe, expect, test } from 'vitest';
import { cluster } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';

describe.skipIf(!(await isEngineInstalled('mariadb')))('copies of the data of a real engine', () => {
  test('a leader that goes on from an older disk has lost writes, although its log has their offsets', async () => {
    const { ok, say } = await cluster('--engine', 'mariadb', '--nodes', '1');
    await ok('sql', 'create table t (id int primary key, v int) with system versioning');
    await ok('sql', 'insert into t values (1, 1)');
    await ok('sql', 'update t set v = 2');
    await ok('disk', 'n1', 'save', 'old');
    await ok('put', 'gone', '1');
    await ok('disk', 'n1', 'restore', 'old');
    await ok('put', 'later', '1');
    const lost = await say(['lost', '--json']);
    expect(JSON.parse(lost.stdout)).toMatchObject({
      count: 1,
      complete: false,
      unknown: [expect.stringContaining('`sql`')],
      writes: [{ key: 'gone' }],
    });

    await ok('node', 'add');
    const history = 'select sum(v) + 100 from t for system_time all';
    expect(await ok('sql', history, '--read', 'n2')).toContain('103');

    // With a follower, the restore is refused before it changes anything.
    expect((await say(['disk', 'n1', 'restore', 'old'])).exit).toBe(8);
    expect(await ok('get', 'later')).toBe('1\n');
  });
});
