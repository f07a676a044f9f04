import { describe, expect, test } from 'vitest';
import {
  byHash,
  parseReadPolicy,
  readOrder,
  type Reader,
} from '../../../src/cluster/client/session/read-policy.ts';
import { createChoiceRng } from '../../../src/lib/choice-rng.ts';
import type { ClientEndpoint } from '../../../src/model/link-endpoint.ts';
import type { LinkView } from '../../../src/model/snapshot.ts';
import { fc } from '../../support/property.ts';
import { node, sample, silent } from './sample.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const snapshot = sample({ nodes: nodes.map((id) => node(id)) });
const reader: Reader = {
  as: 'alice',
  turn: 0,
  sinceWriteMs: null,
  endpoint: 'client',
  rng: createChoiceRng(1),
};
const orderOf = (text: string, of: Partial<Reader> = {}) =>
  readOrder(parseReadPolicy(text), { ...reader, ...of }, snapshot);

test('policies as people type them', () => {
  for (const kind of ['leader', 'follower', 'any', 'nearest', 'sticky'] as const)
    expect(parseReadPolicy(kind)).toEqual({ kind });
  expect(parseReadPolicy('leader-for:1m')).toEqual({ kind: 'leader-for', ms: 60_000 });
  expect(parseReadPolicy('@follower.0')).toEqual({ kind: 'node', selector: '@follower.0' });
  for (const text of ['leader-for', 'leader-for:', 'leader-for:soon', 'leader-fort'])
    expect(() => parseReadPolicy(text)).toThrow(expect.objectContaining({ code: 'usage' }));
});

function way(from: string, to: string, latencyMs: number, addedMs = 0): LinkView {
  const delayMs = latencyMs + addedMs;
  const still = { connections: 0, bytes: 0, frames: 0, held: { forward: 0, back: 0 }, faults: [] };
  return { from, to, state: 'ok', latencyMs, delayMs, roundTripMs: 2 * delayMs, ...still };
}

const links = [
  way('client@us', 'n1', 40),
  way('client@us', 'n2', 0, 500),
  way('client@us', 'n3', 108),
  way('client@us', 'n10', 40),
  ...['n1', 'n2', 'n3', 'n10'].map((to) => way('client', to, 0)),
];
const apart = sample({ nodes: [node('n1'), node('n2'), node('n3'), node('n10')], links });

describe('where a read goes', () => {
  test('follower and any: round, from the turn that it is', () => {
    expect(orderOf('any', { turn: 7 }).nodes).toEqual(['n3', 'n4', 'n5', 'n1', 'n2']);
    expect(orderOf('follower', { turn: 7 }).nodes).toEqual(['n5', 'n2', 'n3', 'n4']);
    expect(orderOf('any').turned).toBe(true);
    expect(orderOf('sticky').turned).toBe(false);
  });

  test('leader-for: the leader while the write is young', () => {
    const at = (sinceWriteMs: number | null) => orderOf('leader-for:10s', { sinceWriteMs });
    expect(at(9999)).toMatchObject({ nodes: ['leader'], turned: false });
    expect(at(10_000)).toMatchObject({ nodes: ['n2', 'n3', 'n4', 'n5'], turned: true });
    expect(at(null).nodes[0]).toBe('n2');
  });

  test('sticky: the same for a user whatever the order of nodes; who is lost takes nobody else along', async () => {
    const home = orderOf('sticky').home!;
    expect(byHash('alice', nodes.toReversed())[0]).toBe(home);
    await fc.assert(
      fc.property(fc.string(), fc.constantFrom(...nodes), (user, gone) => {
        const [first, second] = byHash(user, nodes);
        const left = byHash(
          user,
          nodes.filter((one) => one !== gone),
        );
        expect(left[0]).toBe(first === gone ? second : first);
      }),
    );
  });

  test('sticky: users are spread over all nodes', () => {
    const homes = Map.groupBy(
      Array.from({ length: 1000 }, (_, i) => `user${i}`),
      (user) => byHash(user, nodes)[0],
    );
    for (const one of nodes) expect(homes.get(one)?.length).toBeGreaterThan(120);
  });

  test('nearest: by the distance of regions, whatever faults add; by number where that is the same', () => {
    const from = (place: ClientEndpoint, of = apart) =>
      readOrder({ kind: 'nearest' }, { ...reader, endpoint: place }, of).nodes;
    expect(from('client@us')).toEqual(['n2', 'n1', 'n10', 'n3']);
    expect(from('client')).toEqual(['n1', 'n2', 'n3', 'n10']);
    const without = sample({ nodes: [node('n1'), node('n2', silent), node('n3'), node('n10')], links });
    expect(from('client@us', without)).toEqual(['n1', 'n10', 'n3']);
  });

  test('no node to read from: the error has the observed roles', () => {
    const alone = sample({ nodes: [node('n1')] });
    expect(() => readOrder({ kind: 'follower' }, reader, alone)).toThrow(
      expect.objectContaining({
        code: 'selector-empty',
        facts: expect.objectContaining({ selector: '@follower.0', roles: 'n1 leader' }),
      }),
    );
  });
});
