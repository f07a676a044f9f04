// The first finding says when no write can be acknowledged. `never-green.test.ts` compares that with simulated clients.
import { expect, test } from 'vitest';
import { requireKind } from '../../src/engines/engines.ts';
import { connectivityOf } from '../../src/faults/connectivity.ts';
import { decodeFault } from '../../src/faults/faults.ts';
import { findBlockedWrites } from '../../src/snapshot/blocked-writes.ts';

const ids = ['n1', 'n2', 'n3'];

interface Scene {
  /** `kill n2`, `pause n2`, or a fault. */
  readonly steps?: readonly string[];
  /** Fields of replicas that differ from those of a healthy cluster which n1 leads. */
  readonly replicas?: Readonly<Record<string, object>>;
}

function describeBlock(kind: string, options: object, { steps = [], replicas = {} }: Scene): string | null {
  const [engine = '', mode = 'single-leader'] = kind.split(' ');
  const stateOf = (id: string) =>
    steps.includes(`kill ${id}`) ? 'killed' : steps.includes(`pause ${id}`) ? 'paused' : 'running';
  const nodes = ids.map((id) => ({ id, pid: 1, state: stateOf(id), address: { clientAt: {} } }));
  const faults = steps
    .filter((step) => !/^(?:kill|pause) /.test(step))
    .map((text, i) => {
      const lag = text.startsWith('lag ') ? { by: 'apply', nodes: [text.split(' ')[1]] } : undefined;
      return { id: `f${i + 1}`, text, params: decodeFault(text, ids), lag };
    });
  const running = ids.filter((id) => stateOf(id) === 'running');
  const healthy = { leader: 'n1', stopped: null, pending: 0 };
  const report = {
    writers: mode === 'single-leader' ? ['n1'] : running,
    roles: {},
    replicas: Object.fromEntries(running.map((id) => [id, { ...healthy, ...replicas[id] }])),
  };
  const { page } = requireKind({ engine, mode }).descriptor.fields;
  const around = { engine, nodes, faults, options, page } as never as Parameters<typeof connectivityOf>[0];
  const found = findBlockedWrites(report as never, { ...around, links: connectivityOf(around) } as never);
  return found && `${found.outage ?? found.level} | ${found.text} -> ${found.next}`;
}

const missing = 'synchronous follower missing | writes are blocked: n1 waits for';
const degrading = { sync: '1', 'on-sync-lost': 'degrade', 'sync-timeout': '4s' };
const stall = 'writes stall for 4s: n1 waits for a synchronous follower -> heal';
const alone = { steps: ['isolate n1'] };
const syncRule = (needed: number, connected: readonly string[] | null, more = {}) => ({
  n1: { syncRule: { needed, connected, setting: 'names is x', ...more } },
});

test.for<readonly [kind: string, options: object, scene: Scene, expected: string | null]>([
  ['replab', { sync: 'none' }, alone, null],
  ['replab', { sync: '1' }, { steps: ['kill n2'] }, null],
  [
    'replab',
    { sync: '1' },
    { steps: ['kill n2', 'kill n3'] },
    `${missing} a synchronous follower -> start n2,n3`,
  ],
  [
    'replab',
    { sync: 'all' },
    { steps: ['pause n3'] },
    `${missing} 2 synchronous followers, and has 1 -> resume n3`,
  ],
  ['replab', { sync: 'n3' }, { steps: ['cut n3:n1'] }, `${missing} its synchronous follower n3 -> heal`],
  [
    'replab',
    { sync: 'n2' },
    { steps: ['kill n3', 'cut n1:n2'] },
    `${missing} its synchronous follower n2 -> heal`,
  ],
  ['replab multi-leader', { detection: 'sync' }, { steps: ['cut n1:n3'] }, null],
  [
    'replab multi-leader',
    { detection: 'sync' },
    { steps: ['kill n3'] },
    'leader missing for conflict detection | writes are blocked: with detection sync, n1 waits for n3 -> start n3',
  ],
  [
    'replab',
    { sync: 'n3' },
    { steps: ['disk n3 slow 10s'] },
    `${missing} its synchronous follower n3 -> heal`,
  ],
  ['etcd', {}, { steps: ['cut client:n1'] }, null],
  [
    'etcd',
    {},
    { steps: ['partition client'] },
    'clients cut off | writes are blocked: clients are cut off from n1 -> heal',
  ],
  [
    'mariadb',
    {},
    { steps: ['kill n2', 'kill n3'], replicas: syncRule(1, null) },
    `${missing} a synchronous follower (names is x) -> start n2,n3`,
  ],
  ['mysql', degrading, { ...alone, replicas: syncRule(0, null) }, null],
  [
    'postgres',
    {},
    { replicas: { ...syncRule(1, ['n2'], { waitsForApply: true }), n2: { isApplyPaused: true } } },
    `${missing} a synchronous follower (names is x) -> null`,
  ],
  ['replab', { sync: 'n3' }, { steps: ['link n1:n3 --delay 1m --class heartbeat'] }, null],
  ['replab multi-leader', { detection: 'sync' }, { steps: ['disk n3 full'] }, null],
  ['replab', { sync: 'n1' }, { steps: ['kill n3'] }, null],
  [
    'replab',
    { sync: 'n3' },
    { replicas: { n3: { stopped: 'halted' } } },
    `${missing} its synchronous follower n3 -> null`,
  ],
  ['replab', { sync: 'n3' }, { steps: ['link n1:n3 --delay 1s'] }, null],
  [
    'replab',
    { sync: 'n3' },
    { steps: ['link n1:n3 --delay 1m'] },
    `${missing} its synchronous follower n3 -> heal`,
  ],
  [
    'replab',
    { sync: 'majority' },
    alone,
    'no majority | writes are blocked: n1 needs a quorum of 2 nodes, and has 1 -> heal',
  ],
  [
    'replab',
    {},
    { steps: ['cut client:n1'] },
    'clients cut off | writes are blocked: clients are cut off from n1 -> heal',
  ],
  ['mysql', degrading, alone, `caution | ${stall}`],
  [
    'mysql',
    degrading,
    { ...alone, replicas: { n1: { pending: 1 } } },
    `synchronous follower missing | ${stall}`,
  ],
  ['mysql', degrading, { ...alone, replicas: { n1: { degraded: true } } }, null],
  [
    'mysql',
    { sync: 'all' },
    { replicas: { n2: { leader: null } } },
    `${missing} 2 synchronous followers, and has 1 -> null`,
  ],
  ['postgres', { sync: 'n3' }, { steps: ['lag n3 --pause'] }, null],
  [
    'postgres',
    { sync: 'n3', ack: 'applied' },
    { steps: ['lag n3 --pause'] },
    `${missing} its synchronous follower n3 -> heal`,
  ],
  [
    'postgres',
    { sync: '1' },
    { ...alone, replicas: syncRule(1, ['n2', 'n3']) },
    `${missing} a synchronous follower -> heal`,
  ],
  ['postgres', { sync: '1' }, { ...alone, replicas: syncRule(0, []) }, null],
  ['postgres', {}, { replicas: syncRule(1, []) }, `${missing} a synchronous follower (names is x) -> null`],
  ['postgres', {}, { replicas: syncRule(1, ['outsider']) }, null],
  [
    'redis',
    { sync: '1' },
    alone,
    'too few followers for WAIT | with WAIT, writes are blocked: n1 waits for a synchronous follower -> heal',
  ],
  ['redis', { 'min-replicas': '1' }, alone, null],
  [
    'etcd',
    {},
    { replicas: { n1: { refusal: { why: 'full', clause: 'is full' } } } },
    'full | writes are refused: n1 is full -> null',
  ],
  ['replab leaderless', { w: '2' }, alone, null],
  [
    'couchdb leaderless',
    { w: '3' },
    alone,
    'no write quorum | writes are blocked: they need a quorum of 3 nodes, and 1 can be reached -> heal',
  ],
  [
    'replab multi-leader',
    {},
    { steps: ids.map((id) => `kill ${id}`) },
    'no node running | no node is running: writes are refused -> start n1,n2,n3',
  ],
  [
    'replab multi-leader',
    {},
    { steps: ids.map((id) => `pause ${id}`) },
    'no node running | no node is running: writes are blocked -> resume n1,n2,n3',
  ],
])('%s with %j and %j: %s', ([kind, options, scene, expected]) => {
  expect(describeBlock(kind, options, scene)).toBe(expected);
});
