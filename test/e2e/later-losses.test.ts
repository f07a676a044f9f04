// @module-tag full
import { expect, test } from 'vitest';
import { killIdentity, waitGone } from '../../src/cluster/os/process-identity.ts';
import { readObserverMemory } from '../../src/cluster/supervisor/status/observer-file.ts';
import { hasDoubtfulLeader } from '../../src/replication/single-leader/servers/observer.ts';
import { longLimitMs } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { clusterDirIn, identitiesIn, recordIn } from './remains.ts';
import { cluster } from './replab.ts';

const engines = (await isEngineInstalled('redis')) ? ['replab', 'redis'] : ['replab'];

test.for(engines)(
  'on %s, check finds the writes that a failover loses after the last read',
  async (engine) => {
    const { ok, say } = await cluster('--engine', engine, '--nodes', '2');
    const check = async (history: string) => await say(['check', history, '--as', 'lost-writes', '--json']);
    await ok('put', 'kept', '1');
    await ok('wait', 'caught-up');
    await ok('isolate', 'n1');
    await say(['load', 'register', '--ops', '10', '--reads', '0%', '--rate', 'max', '--settle', '100ms']);
    await ok('put', 'x', '1');
    for (const key of ['kept', 'x']) await ok('get', key);
    expect((await check('manual')).exit).toBe(0);
    await ok('kill', 'n1');
    await ok('failover');
    expect(JSON.parse((await say(['lost', '--json'])).stdout)).toMatchObject({ count: 11 });
    const [load, manual] = [await check('l1'), await check('manual')];
    expect([load.exit, manual.exit]).toEqual([1, 1]);
    expect(JSON.parse(load.stdout)).toMatchObject({ claims: [{ figures: { lost: 10 } }] });
    expect(JSON.parse(manual.stdout)).toMatchObject({ claims: [{ lost: [{ key: 'x' }] }] });
    const { file } = JSON.parse(load.stdout) as { file: string };
    expect((await check(file)).exit).toBe(1);
    await ok('down', '--keep');
    expect([
      (await check(file)).exit,
      (await say(['check', 'l1', '--as', 'lost-writes', '-c', 'c1'])).exit,
    ]).toEqual([2, 2]);
  },
);

test.skipIf(!(await isEngineInstalled('mariadb')))(
  'a MariaDB node that can lose commits at a kill gets no clean result when it leads',
  async () => {
    const config = [
      '--config',
      'innodb_flush_log_at_trx_commit=0',
      '--config',
      'innodb_flush_log_at_timeout=600',
    ];
    const { ok, say } = await cluster('--engine', 'mariadb', '--nodes', '2', ...config);
    await ok('load', 'set', '--ops', '10', '--rate', 'max');
    await ok('put', 'x', '1');
    await ok('wait', 'caught-up');
    await ok('kill', 'n1');
    await ok('failover');
    await ok('start', 'n1');
    await ok('wait', 'caught-up');
    expect((await say(['lost'])).exit).toBe(0);
    await ok('switchover', 'n1');
    // InnoDB may have written its log for another reason.
    const isKept = (await say(['get', 'x', '--at', 'n1'])).stdout.startsWith('1');
    expect((await say(['lost'])).exit).toBe(isKept ? 0 : 1);
    await ok('down', '--keep');
    expect((await say(['check', 'l1', '--as', 'lost-writes', '-c', 'c1'])).exit).toBe(2);
  },
);

test.skipIf(!(await isEngineInstalled('postgres'))).for([
  [0, 'only replab has written', ['put', 'x', '1']],
  [2, 'synchronous_commit is off', ['sql', 'alter database postgres set synchronous_commit = off']],
  [2, 'a session may have turned it off', ['sql', 'create table t ()']],
] as const)('after a kill of PostgreSQL, lost exits with %s if %s', async ([exit, , write]) => {
  const { ok, say } = await cluster('--engine', 'postgres', '--nodes', '1');
  await ok(...write);
  const exits = [];
  for (const commands of ['down --keep, up -c c1', 'kill n1, start n1']) {
    for (const command of ['status', ...commands.split(', ')]) await ok(...command.split(' '));
    exits.push((await say(['lost'])).exit);
  }
  expect(exits).toEqual([0, exit]);
});

test.skipIf(!(await isEngineInstalled('postgres'))).for([
  ['on', 0],
  ['off', 2],
] as const)(
  'PostgreSQL: after the death of the supervisor under synchronous_commit = %s, check exits with %s',
  { tags: 'commit' },
  async ([value, exit]) => {
    const { env, ok, say } = await cluster('--engine', 'postgres', '--nodes', '1');
    await ok('sql', `alter database postgres set synchronous_commit = ${value}`);
    await ok('load', 'set', '--ops', '10', '--rate', 'max');
    await until(
      'the saved risk',
      () => value === 'on' || hasDoubtfulLeader(readObserverMemory(clusterDirIn(env, 'c1'))),
    );
    const record = recordIn(env, 'c1');
    killIdentity(record.supervisor, 'SIGKILL');
    expect(await waitGone([record.supervisor, ...identitiesIn(record)], longLimitMs)).toEqual([]);
    expect((await say(['check', 'l1', '--as', 'lost-writes', '-c', 'c1'])).exit).toBe(exit);
  },
);

test('with kept data, a restart that has lost nothing leaves a load valid', async () => {
  const { ok } = await cluster('--nodes', '2');
  await ok('load', 'set', '--ops', '10', '--rate', 'max');
  await ok('restart', 'n2');
  await ok('wait', 'caught-up');
  await ok('down', '--keep');
  expect(await ok('check', 'l1', '--as', 'lost-writes', '-c', 'c1')).toContain('valid');
});
