import { expect, test } from 'vitest';
import { addServerConfig } from '../../src/app/commands/clusters/check-config.ts';
import { configOption } from '../../src/app/commands/clusters/config-option.ts';
import { pickNodeConfig } from '../../src/cluster/servers/setting-table.ts';
import { findEngine } from '../../src/engines/engines.ts';
import { toEtcdFileValue } from '../../src/engines/etcd/setting-table.ts';
import { mergeAlteredSettings } from '../../src/engines/postgres/altered-settings.ts';

test.each([
  ['replab', 'a=1', 'The built-in nodes have options'],
  ['postgres', 'PORT=1', 'Use --port'],
  ['postgres', 'n3:work_mem=1MB', 'there is no node n3'],
  ['postgres', 'primary_slot_name=a', 'a value of its own'],
  ['mariadb', 'bind-address=localhost', 'only this machine'],
  ['redis', 'min-slaves-to-write=1', 'its current name'],
  ['etcd', 'pre_vote=false', 'Use --pre-vote'],
  ['postgres', 'Archive-Command=true', 'a lab or an answer'],
  ['postgres', 'session_preload_libraries=a', 'a lab or an answer'],
  ['redis', 'loadmodule=a', 'a lab or an answer'],
  ['mariadb', 'plugin_load_add=a', 'a lab or an answer'],
  ['mariadb', 'log_isam=a', 'a lab or an answer'],
  ['mariadb', 'language=../a', 'a lab or an answer'],
])('in a lab, %s refuses --config %s', async (engine, given, words) => {
  const spec = {
    name: 'c',
    mode: 'single-leader',
    engine,
    nodes: ['n1', 'n2'],
    shards: 1,
    options: {},
    durability: 'normal',
  } as const;
  const adding = addServerConfig(
    { startsPrograms: false },
    findEngine(engine)!,
    spec,
    null,
    configOption.parse(given),
  );
  await expect(adding).rejects.toMatchObject({
    code: 'usage',
    facts: { message: expect.stringContaining(words) },
  });
});

test('the setting of a node wins over that of all nodes, in any order', () => {
  expect(pickNodeConfig({ 'n1:a': '1', a: '2', b: '3', 'n10:b': '4' }, 'n1')).toEqual({ a: '1', b: '3' });
});

test('the file of etcd gets the type of each flag', () => {
  const values = ['1m30s', '100ms', '5', 'false', 'basic'].map((text) => toEtcdFileValue('any', text));
  expect(values).toEqual([90e9, 100e6, 5, false, 'basic']);
  expect(toEtcdFileValue('auto-compaction-retention', '1h')).toBe('1h');
});

test('a copy takes only the raised limits from the ALTER SYSTEM of its source', () => {
  const ofSource = "work_mem = '9MB'\nmax_connections = '400'\nmax_wal_senders = '20'\n";
  expect(mergeAlteredSettings("max_wal_senders = '100'\n", "jit = 'off'\n", ofSource)).toBe(
    "jit = 'off'\nmax_connections = '400'\n",
  );
});
