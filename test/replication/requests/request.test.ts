import { expect, test } from 'vitest';
import { refuseUnaccepted, type Accepted } from '../../../src/replication/requests/accepted.ts';
import {
  isWrite,
  keyOfOp,
  namedKeys,
  nameVersion,
  readsState,
  readsTables,
  refusalOf,
  toVersion,
  type Op,
  type ReadOp,
} from '../../../src/replication/requests/request.ts';

const reads = [
  'get',
  'mget',
  'exists',
  'size',
  'scan',
  'query',
  'tables',
  'versions',
  'scan-versions',
  'hints',
];
const writes = ['put', 'del', 'incr', 'cas', 'edit', 'sql'];

test('each operation is a write, or reads keys, tables or versions', () => {
  expect([...reads, ...writes, 'copies'].filter((kind) => isWrite({ kind } as Op))).toEqual(writes);
  expect(reads.filter((kind) => readsTables({ kind } as Op))).toEqual(['query', 'tables']);
  expect(reads.filter((kind) => readsState({ kind } as ReadOp))).toEqual([
    'get',
    'mget',
    'exists',
    'size',
    'scan',
  ]);
});

test.for<readonly [Op, keys: readonly string[] | null, key: string | null]>([
  [{ kind: 'get', key: 'x' }, ['x'], 'x'],
  [{ kind: 'del', keys: ['x'] }, ['x'], 'x'],
  [{ kind: 'del', keys: ['x', 'y'] }, ['x', 'y'], null],
  [{ kind: 'size' }, null, null],
])('%j names the keys %j', ([op, keys, key]) => {
  expect([namedKeys(op), keyOfOp(op)]).toEqual([keys, key]);
});

test('a version is named by its dot, or by its short revision', () => {
  expect(nameVersion({ at: { epoch: { number: 0, disk: 2 }, index: 7 }, value: 'v' })).toBe('n2:7');
  expect(nameVersion(toVersion({ id: '2-abcdef', replaces: [], value: 'v' }))).toBe('2-abcd');
});

test('a refusal without a detail has no such field', () => {
  expect(refusalOf('fenced')).toStrictEqual({ type: 'refused', code: 'fenced' });
});

test.for([
  [{ op: { kind: 'size' }, client: 'ann' }, null],
  [{ op: { kind: 'size' }, client: 'ann', level: 'all' }, 'this mode does not follow `level`'],
  [{ op: { kind: 'get', key: 'x' } }, 'this mode has no operation `get`'],
  [{ op: { kind: 'hints' } }, 'this mode has no operation `hints`, because it keeps none'],
] as const)('a mode refuses what it would carry out in another way: %j', ([request, detail]) => {
  const accepted: Accepted = { operations: ['size'], parts: ['client'], without: { hints: 'it keeps none' } };
  expect(refuseUnaccepted(accepted, request)).toEqual(
    detail && { type: 'refused', code: 'unsupported', detail },
  );
});
