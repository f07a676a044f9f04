// @module-tag full
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { attachCommand } from '../../../src/app/commands/clusters/attach.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { tempDir, until } from '../../support/until.ts';
import { shell, type Shell } from '../replab.ts';
import { dial } from '../../cluster/proxy/support.ts';
import { isEngineInstalled } from './installed.ts';
import { startOutsideEtcd, startOutsideMysql, startOutsidePostgres, startOutsideRedis } from './outside.ts';

const engines = [
  { name: 'postgres', start: startOutsidePostgres, own: /^replab_kv$/ },
  { name: 'mysql', start: () => startOutsideMysql('mysql'), own: /^replab_kv$/ },
  { name: 'mariadb', start: () => startOutsideMysql('mariadb'), own: /^replab_kv$/ },
  { name: 'redis', start: startOutsideRedis, own: /^replab:/ },
  { name: 'etcd', start: startOutsideEtcd, own: /^replab:/ },
];

const refused = [
  'put replab:x 1',
  'load register --ops 5',
  'kill n1',
  'pause n2',
  'switchover',
  'set sync=majority',
  'node add',
  'node rm n2',
  'reset',
  'isolate n2',
  'cut n1:n2',
  'trap lose-reply',
  'wait converged',
  'url',
];

function awaitRoles(
  { json }: Shell,
  what: string,
  holds: (roles: readonly (string | null)[], now: Snapshot) => boolean,
) {
  const look = async (): Promise<boolean> => {
    const now = await json<Snapshot>('status');
    return holds(
      now.nodes.map(({ role }) => role),
      now,
    );
  };
  return until(what, look);
}

/** The files of the state directory that contain the password, with their modes. */
function findPassword({ env }: Shell): readonly string[] {
  const root = env['XDG_STATE_HOME']!;
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).flatMap((name) => {
    const file = statSync(join(root, name));
    const hasIt = file.isFile() && readFileSync(join(root, name), 'utf8').includes('hunter2');
    return hasIt ? [`${name} ${(file.mode & 0o777).toString(8)}`] : [];
  });
}

for (const { name, start, own } of engines) {
  describe.skipIf(!(await isEngineInstalled(name)))(`a cluster of ${name} that replab did not start`, () => {
    test('stays as it is, takes a load with --write, and is followed through a failover', async () => {
      const [outside, replab, file] = [await start(), shell(), join(tempDir(), 'urls')];
      const { ok, say, json } = replab;
      const before = await outside.describe();
      const wrong = await say(['attach', outside.urls.join().replace('hunter2', 'hunter2b')]);
      expect(wrong).toMatchObject({ exit: 8, stderr: expect.stringContaining('n1 (127.0.0.1:') });
      writeFileSync(file, outside.urls.join('\n'));

      const said = [wrong.stderr, await ok('attach', '--from', file), await ok('wait', 'caught-up')];
      expect((await json<Snapshot>('status')).engine).toBe(name);
      expect((await json<Snapshot>('status')).nodes).toMatchObject([
        { role: 'leader', pid: null },
        { role: 'follower', pid: null, leader: 'n1' },
      ]);
      said.push(await ok('diff'), await ok('status', '--json'), await ok('events'), await ok('ls', '--json'));
      said.push((await say(['log'])).stdout);
      if (!own.test('replab_kv')) expect(await ok('get', 'theirs')).toBe('1\n');
      for (const line of refused) {
        const { exit, stderr } = await say(
          (name === 'mariadb' ? line.replace('majority', '1') : line).split(' '),
        );
        expect({ line, exit, stderr }).toMatchObject({
          exit: 8,
          stderr: expect.stringContaining('attached'),
        });
      }
      expect(said.join()).not.toContain('hunter2');
      expect(findPassword(replab)).toEqual(['replab/c1/cluster.json 600']);
      expect(await ok('down')).toContain('detached');
      expect(await outside.describe()).toEqual(before);

      await ok('attach', '--from', file, '--write');
      await ok('put', 'replab:x', '1');
      if (!own.test('replab_kv')) expect((await say(['put', 'theirs', '2'])).exit).toBe(8);
      await ok('load', 'register', '--ops', '60', '--rate', 'max');
      await ok('check', 'l1', '--as', 'linearizable');
      expect((await outside.list()).filter((one) => !own.test(one))).toEqual(['theirs']);
      await ok('cut', 'client:n1', '--reset');
      expect((await say(['get', 'replab:x', '--read', 'n1', '--timeout', '2s'])).exit).not.toBe(0);
      await ok('heal');

      const startAgain = await outside.killSecond();
      await awaitRoles(replab, 'the silence of n2', (roles) => roles[1] === null);
      const { nodes: shown } = await replab.json<Snapshot>('status');
      const port = Number(shown[1]!.address.client!.split(':')[1]);
      await until('a refusal at its link', async () => (await dial(port)).error === 'ECONNREFUSED');
      startAgain();
      await awaitRoles(
        replab,
        'the return of n2',
        (roles) => roles.includes('leader') && !roles.includes(null),
      );
      await ok('wait', 'caught-up');
      await outside.failOver();
      await awaitRoles(replab, 'n2 as the leader', (_, { health }) => health.shards[0]!.writers[0] === 'n2');
      expect(await ok('incr', 'replab:x')).toMatch(/^2\b/);
    });
  });
}

for (const name of ['mysql', 'mariadb'] as const)
  test.skipIf(!(await isEngineInstalled(name)))(
    `lost finds the write that a failover of an attached ${name} has dropped`,
    async () => {
      const [outside, replab] = [await startOutsideMysql(name), shell()];
      await replab.ok('attach', outside.urls.join(), '--write');
      await replab.ok('put', 'kept', '1');
      await replab.ok('wait', 'caught-up');
      await outside.sql(1, 'stop replica');
      await replab.ok('put', 'gone', '1');
      await outside.sql(0, 'set global read_only = 1');
      await outside.sql(1, 'reset replica all; set global read_only = 0');
      await awaitRoles(replab, 'n2 as the leader', (_, { health }) => health.shards[0]!.writers[0] === 'n2');
      // n2 has logged nothing of its own, so on MariaDB it is still on the branch of n1.
      const { exit, stdout } = await replab.say(['lost', '--json']);
      expect({ exit, ...JSON.parse(stdout) }).toMatchObject({
        exit: 1,
        complete: false,
        writes: [{ key: 'gone', state: 'missing' }],
      });

      // Servers are not equal only because the user sees none of their data.
      for (const i of [0, 1])
        await outside.sql(i, 'set sql_log_bin = 0; drop database shop; drop database replab');
      expect(await replab.say(['diff'])).toMatchObject({
        exit: 2,
        stdout: expect.stringContaining('sees no database'),
      });
    },
  );

test.skipIf(!(await isEngineInstalled('redis')))('the examples of attach work on Redis', async () => {
  const [{ urls }, { ok }, file] = [await startOutsideRedis(), shell(), join(tempDir(), 'urls.txt')];
  writeFileSync(file, urls.join('\n'));
  for (const { run } of attachCommand.examples) {
    const line = run.replace(/redis:\S+/, urls.join()).replace('urls.txt', file);
    expect(await ok(...line.split(' ').slice(1))).toContain('n1 leads');
  }
});

test.for([
  ['redis://:hunter2@a:1,postgres://b', 'one engine'],
  ['postgres://u:hunter2@a:b/db', 'URL 1 is not of the form'],
  ['postgres://u:hunter2@a/db?krbsrvname=x', 'URL 1 has the parameter krbsrvname'],
  ['postgres://u:hunter2@a postgres://u:hunter2@a:5432', 'Two URLs name a:5432'],
] as const)('%s is refused without its password', async ([urls, why]) => {
  const { exit, stderr } = await shell().say(['attach', urls]);
  expect({ exit, stderr }).toMatchObject({ stderr: expect.stringContaining(why) });
  expect(stderr).not.toContain('hunter2');
});
