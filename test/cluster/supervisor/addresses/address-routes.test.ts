import { expect, test } from 'vitest';
import {
  AddressRoutes,
  type RouteFacts,
} from '../../../../src/cluster/supervisor/addresses/address-routes.ts';
import { RoutableWriters } from '../../../../src/cluster/supervisor/addresses/routable-writers.ts';
import { parseAddressBehaviour } from '../../../../src/model/address.ts';

/** One word for each of n1, n2, …: `leader`, `follower`, `joining`, `busy` or `killed`. */
function see(line: string): RouteFacts {
  const nodes = line.split(' ').map((word, i) => ({ id: `n${i + 1}`, word }));
  const named = (...words: string[]) => nodes.filter(({ word }) => words.includes(word)).map(({ id }) => id);
  return {
    writers: named('leader'),
    roles: { followers: named('follower', 'joining') },
    replicas: Object.fromEntries(
      named('leader', 'follower', 'joining').map((id) => [
        id,
        { troubles: named('joining').includes(id) ? ['joining'] : [] },
      ]),
    ),
    states: new Map(nodes.map(({ id, word }) => [id, word === 'killed' ? word : 'running'])),
  };
}

test('a stale address moves 10 s after there is a successor, and refuses while its node is down', () => {
  const routes = new AddressRoutes(() => 0);
  const at = (ms: number, line: string) =>
    routes.routeToLeader(see(line), parseAddressBehaviour('stale')!, ms).pinned;
  expect(at(0, 'leader follower')).toEqual({ node: 'n1', isDown: false });
  expect(at(1, 'killed follower')).toEqual({ node: 'n1', isDown: true });
  expect(at(50_000, 'killed leader')).toEqual({ node: 'n1', isDown: true });
  expect(at(59_999, 'follower leader')).toEqual({ node: 'n1', isDown: false });
  expect(at(60_000, 'follower leader')?.node).toBe('n2');
  expect(at(70_000, 'leader follower')?.node).toBe('n2');
  expect(at(70_001, 'leader')?.node, 'n2 is removed').toBe('n1');
});

test('the address of the followers leads to the leader only while no follower runs', () => {
  const routes = new AddressRoutes((node) => (node === 'n4' ? 80 : 0));
  for (const [line, nodes] of [
    ['leader follower follower follower', 'n2,n3'],
    ['leader joining follower', 'n3'],
    ['leader killed busy', 'n3'],
    ['leader killed killed', 'n1'],
    ['follower leader follower', 'n1,n3'],
    ['leader leader leader', 'n2,n3'],
  ] as const)
    expect(routes.routeToFollowers(see(line)).nodes.join(), line).toBe(nodes);
});

test('a writer that misses probes keeps its clients for 5 s, unless it is down or replaced', () => {
  const writers = new RoutableWriters();
  for (const [ms, line, nodes] of [
    [0, 'leader leader leader', 'n1,n2,n3'],
    [1000, 'busy leader busy', 'n1,n2,n3'],
    [2000, 'busy busy busy', ''],
    [4999, 'busy killed leader', 'n1,n3'],
    [5000, 'busy busy leader', 'n3'],
    [5001, 'leader follower busy', 'n1'],
    [5002, 'leader follower busy', 'n1'],
  ] as const)
    expect(writers.update(see(line), ms).join(), `${line} at ${ms}`).toBe(nodes);
});
