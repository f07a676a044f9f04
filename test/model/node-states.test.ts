import { expect, test } from 'vitest';
import { readEvent, type StoredEvent } from '../../src/model/event.ts';
import { replayEvent, type NodeStates } from '../../src/model/node-states.ts';

type Line = readonly [node: string | null, name: string, fields?: StoredEvent['fields']];

function replay(lines: readonly Line[]): string {
  let nodes: NodeStates = new Map();
  for (const [i, [node, name, fields = {}]] of lines.entries()) {
    const event = readEvent({ seq: i + 1, tMs: i, node, name, fields });
    expect(event.name).toBe(name);
    nodes = replayEvent(nodes, event);
  }
  return [...nodes]
    .map(([id, { process, roles, isResetting }]) => {
      const led = [...roles].flatMap(([shard, { leads }]) => (leads ? `leads ${shard}` : []));
      return [id, process, ...led, ...(isResetting ? ['resetting'] : [])].join(' ');
    })
    .join(', ');
}

const promoted: Line = ['n1', 'promoted', { epoch: '1@n1' }];
const following: Line = ['n1', 'following', { leader: 'n2' }];

test.for([
  ['', [['n1', 'wiped']]],
  ['n1 running', [['n1', 'started']]],
  ['n1 running', [['n1', 'suspected', { node: 'n2' }]]],
  ['n1 running', [['n1', 'resumed']]],
  ['n1 running leads 0', [promoted, ['n1', 'paused'], ['n1', 'resumed']]],
  ['n1 paused leads 0', [promoted, ['n1', 'paused']]],
  ['n1 running', [promoted, following]],
  ['n1 running leads 1', [['n1', 'promoted', { epoch: '1@n1', shard: 1 }], following]],
  ['n1 crashed', [promoted, ['n1', 'exited']]],
  ['n1 running', [promoted, ['n1', 'killed'], ['n1', 'started']]],
  ['n1 running leads 0', [promoted, ['n1', 'halted', { reason: 'a gap', at: '1@n1/3' }]]],
  ['n1 running resetting', [promoted, ['n1', 'paused'], [null, 'reset']]],
  ['n1 running leads 0', [promoted, [null, 'reset', { inPlace: true }]]],
  [
    'n1 removed',
    [
      ['n1', 'node-removed', { nodes: 'n2' }],
      ['n1', 'killed'],
      [null, 'reset'],
    ],
  ],
  ['n1 running leads 0, n2 running leads 0', [promoted, ['n2', 'promoted', { epoch: '2@n2' }]]],
  ['n1 running, n2 running leads 0', [promoted, ['n2', 'promoted', { epoch: '2@n2', heldMs: 9 }]]],
] as const)('"%s" after %j', ([states, lines]) => {
  expect(replay(lines)).toBe(states);
});
