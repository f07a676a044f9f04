import { expect, test } from 'vitest';
import { checkOptions } from '../../../src/replication/options/check-options.ts';
import { readLogFormat } from '../../../src/replication/log/log-kinds.ts';
import type { ModeOptions } from '../../../src/replication/protocol.ts';
import { singleLeader } from '../../../src/replication/single-leader/mode.ts';

const members = ['n1', 'n2', 'n3'];

test.for<readonly [ModeOptions, string | null]>([
  [{ log: 'statement', 'replace-values': 'on', 'log-order': 'commit' }, null],
  [{ 'log-order': 'commit', 'page-size': '512,n7=65536' }, null],
  [{ log: 'trigger', publish: 'users.id,orders' }, null],
  [{ 'replace-values': 'on' }, 'needs log=statement,'],
  [{ log: 'wal', 'log-order': 'commit' }, 'a wal log has one writer'],
  [{ log: 'trigger', 'log-order': 'commit' }, 'a trigger log has one writer'],
  [{ publish: 'users' }, 'needs log=trigger'],
  [{ log: 'trigger', publish: 'users', failover: 'quorum' }, 'needs failover=manual'],
  [{ log: 'trigger', publish: 'a.b.c' }, 'a list such as'],
  ...['1000', '256', 'n3=', 'x=4096', 'n1=n2=4096'].map(
    (size) => [{ 'page-size': size }, 'a power of two'] as const,
  ),
])('the options %j have the mistake: %s', ([options, mistake]) => {
  expect(JSON.stringify(checkOptions(singleLeader, options, members))).toContain(mistake ?? 'null');
});

test('a running cluster keeps its kind of log, and a publication keeps failover manual', () => {
  const inForce = { log: 'trigger', publish: 'users' };
  expect(checkOptions(singleLeader, { log: 'wal' }, members, inForce)).toEqual({
    kind: 'fixed',
    name: 'log',
  });
  expect(checkOptions(singleLeader, { failover: 'naive' }, members, inForce)?.kind).toBe('together');
});

test('the page size of a node goes before the common one, in either order', () => {
  const sizesOf = (text: string): readonly number[] =>
    members.map((node) => readLogFormat({ 'page-size': text }, node).pageSize);
  expect(sizesOf('n3=8192')).toEqual([4096, 4096, 8192]);
  expect(sizesOf('n2=512,1024,n3=8192')).toEqual([1024, 512, 8192]);
});

test('a publication ignores case, and a whole table includes its columns', () => {
  const { publication } = readLogFormat({ publish: 'Users.ID, users.name,a.x,a,b,b.y' }, 'n1');
  expect(Object.fromEntries(publication!)).toEqual({ users: ['id', 'name'], a: null, b: null });
  expect(readLogFormat({ publish: 'all' }, 'n1').publication).toBeNull();
});
