import { describe, expect, test } from 'vitest';
import { maxKeyBytes } from '../../../src/replication/requests/limits.ts';
import { get, put } from './requests.ts';
import { fiveNodes, key, Solo } from './solo.ts';

const write = { ...put(key, 'v'), client: 'ann' };
const versions = { op: { kind: 'versions', key } } as const;
const regions = { n1: 'eu', n2: 'eu', n3: 'eu', n4: 'eu', n5: 'us' };

test.for([
  ['a write goes to all replicas of its key', { ...write, replicas: ['n1'] }],
  ['this operation asks all replicas of the key', { ...versions, level: 'one' }],
  ['the request cannot wait for 0 replicas, because it names 0', { ...get(key), replicas: [] }],
  [
    'the request cannot wait for 2 replicas, because it names 1',
    { ...get(key), replicas: ['n1', 'n1'], level: '2' },
  ],
  [
    'local-quorum needs a cluster with a number of replicas for each region, such as --n eu:3,us:1',
    { ...get(key), level: 'local-quorum' },
  ],
] as const)('a request is refused: %s', ([detail, request]) => {
  const node = new Solo('n1', {}, { regions });
  expect(node.read(request)).toEqual({ type: 'refused', code: 'bad-quorum', detail });
});

test('a key that is too large is refused', () => {
  const outcome = new Solo('n1').read(put('k'.repeat(maxKeyBytes + 1), 'v'));
  expect(outcome).toEqual({ type: 'refused', code: 'too-large' });
});

test('the versions at named replicas can be listed', () => {
  const outcome = new Solo('n1').read({ ...versions, replicas: ['n1'] });
  expect(outcome).toMatchObject({ result: { replicas: [{ node: 'n1', versions: [] }] } });
});

test('in a region without a replica, local-quorum refuses a read, but not a list of versions', () => {
  const node = new Solo('n5', { n: 'eu:2', r: 'local-quorum' }, { regions });
  const detail = 'local-quorum needs a replica of the key in the region of n5';
  expect(node.read(get(key))).toEqual({ type: 'refused', code: 'bad-quorum', detail });
  node.ask(versions);
  expect(node.news()).toEqual(['fetch n1', 'fetch n2']);
});

describe('while the only home of a key changes from n2 to n1', () => {
  const during = (phase: 'copying' | 'reading' | 'leaving', self: string): Solo =>
    new Solo(self, { n: '1' }, { nodes: fiveNodes.slice(1), change: { to: fiveNodes, phase } });

  test.for([
    ['copying', 0],
    ['reading', 0],
    ['leaving', 1],
  ] as const)('a write needs the old home too, unless that leaves: %s', ([phase, answers]) => {
    for (const self of answers === 0 ? ['n1', 'n2'] : ['n1']) {
      const node = during(phase, self);
      node.ask(write);
      expect([node.outcomes.length, node.sent.length]).toEqual([answers, 1 - answers]);
    }
  });

  test.for([
    ['copying', 0],
    ['reading', 1],
    ['leaving', 1],
  ] as const)('the new home answers reads once it has copied the keys: %s', ([phase, answers]) => {
    const node = during(phase, 'n1');
    node.ask(get(key));
    expect(node.outcomes).toHaveLength(answers);
  });
});
