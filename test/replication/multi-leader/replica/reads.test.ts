import { expect, test } from 'vitest';
import { zeroPosition } from '../../../../src/replication/log/position.ts';
import { changeOf, versionOf } from '../changes.ts';
import { ScriptedReplica } from './scripted.ts';

const ofN3 = { epoch: { number: 1, disk: 3 }, index: 1 };

test.for([
  ['lww-hlc', 'x', { at: ofN3, result: { kind: 'value', value: 'b' } }],
  ['lww-hlc', 'missing', { at: zeroPosition, result: { kind: 'value', value: null } }],
  ['custom=failing.js', 'x', { at: ofN3, result: { kind: 'siblings', values: ['a', 'b'] } }],
  [
    'record',
    'x',
    { at: ofN3, result: { kind: 'siblings', values: ['a', 'b'] }, context: expect.any(String) },
  ],
] as const)('M5: under %s, the answer to a read of %s', ([conflict, key, answer]) => {
  const n1 = new ScriptedReplica({ conflict });
  n1.deliver(changeOf(versionOf('n2/1', 'a')), changeOf(versionOf('n3/1', 'b')));
  expect(n1.ask({ kind: 'get', key })).toEqual({ type: 'ok', copies: 1, ...answer });
});

test('a scan leaves out a deleted key whose row stays, and a scan of versions shows all rows', () => {
  const n1 = new ScriptedReplica({ conflict: 'lww-wall' });
  for (const key of 'abc') n1.put(key);
  n1.ask({ kind: 'del', keys: ['b'] });
  expect(n1.ask({ kind: 'size' })).toMatchObject({ result: { count: 2 } });
  const scan = (after: string | null) => n1.ask({ kind: 'scan', after, limit: 10 });
  expect(scan(null)).toMatchObject({
    result: {
      pairs: [
        ['a', 'v'],
        ['c', 'v'],
      ],
      more: false,
    },
  });
  expect(scan('a')).toMatchObject({ result: { pairs: [['c', 'v']] } });
  expect(n1.ask({ kind: 'scan-versions', after: 'k/a', limit: 1 })).toMatchObject({
    result: { kind: 'version-page', rows: [['k/b', expect.any(String)]], more: true },
  });
});
