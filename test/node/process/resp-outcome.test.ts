import { expect, test } from 'vitest';
import { formatFailure, parseFailure, type Failure } from '../../../src/node/process/resp-outcome.ts';
import { diskOf } from '../../../src/replication/node-id.ts';
import { fc } from '../../support/property.ts';

const ports = { n1: 41_001, n2: 41_002 };
const at = { epoch: { number: 4, disk: diskOf('n2') }, index: 120 };

function told(failure: Failure) {
  return parseFailure(formatFailure(failure, 'n2', ports));
}

test('a follower names the leader and the port at which clients reach it', () => {
  const failure: Failure = { type: 'refused', code: 'not-leader', leader: 'n1' };
  expect(formatFailure(failure, 'n2', ports)).toBe(
    'READONLY n2 is a follower; the leader is n1 at 127.0.0.1:41001',
  );
  expect(told(failure)).toEqual({ failure, leaderPort: 41_001 });
});

test('without a leader to name it is CLUSTERDOWN', () => {
  const failure: Failure = { type: 'refused', code: 'no-leader' };
  expect(told({ type: 'refused', code: 'not-leader', leader: null })).toEqual({ failure, leaderPort: null });
  expect(told(failure)).toEqual({ failure, leaderPort: null });
});

test.for<Failure>([
  { type: 'refused', code: 'turn-failed', detail: 'disk full' },
  { type: 'refused', code: 'node-stopping', detail: 'this node is stopping' },
  { type: 'refused', code: 'write-lost', lost: { token: at, forkedAt: { ...at, index: 110 } } },
  { type: 'unknown', code: 'not-replicated', at, copies: 1 },
  { type: 'unknown', code: 'recovered' },
  { type: 'unknown', code: 'not-replicated', at, copies: 2, holders: ['n1', 'n3'], context: '{"n1": 2}\n' },
  { type: 'unknown', code: 'not-replicated', holders: [] },
  { type: 'unknown', code: 'turn-failed', context: '' },
])('a failure is read as it was written: %j', (failure) => {
  expect(told(failure)).toEqual({ failure, leaderPort: null });
});

test('a refusal without a detail explains itself', () => {
  expect(told({ type: 'refused', code: 'stale-leader' }).failure).toEqual({
    type: 'refused',
    code: 'stale-leader',
    detail: 'this client has seen a later epoch than this node',
  });
});

test('codes of a later version keep their definiteness', () => {
  expect(parseFailure('REFUSED too-late it is too late').failure).toEqual({
    type: 'refused',
    code: 'unsupported',
    detail: 'it is too late',
  });
  expect(parseFailure('UNKNOWN toString - - it may have happened').failure).toEqual({
    type: 'unknown',
    code: 'recovered',
  });
});

test('only UNKNOWN is indefinite, and no word is one that clients retry', () => {
  const codes = [
    'not-leader',
    'no-leader',
    'fenced',
    'rewinding',
    'stopped',
    'turn-failed',
    'too-large',
  ] as const;
  const words = codes.map((code) => formatFailure({ type: 'refused', code }, 'n2', ports).split(' ')[0]);
  expect(new Set(words)).toEqual(new Set(['CLUSTERDOWN', 'REFUSED']));
  expect(formatFailure({ type: 'unknown', code: 'turn-failed' }, 'n2', ports)).toMatch(
    /^UNKNOWN turn-failed - - /,
  );
});

test('any other error is a command that was not understood', async () => {
  await fc.assert(
    fc.property(fc.string(), (text) => {
      expect(() => parseFailure(text)).not.toThrow();
    }),
  );
  expect(parseFailure('ERR syntax error').failure).toEqual({
    type: 'refused',
    code: 'unsupported',
    detail: 'ERR syntax error',
  });
});
