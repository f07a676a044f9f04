import { describe, expect, test } from 'vitest';
import { DrilledCluster } from '../../../../src/app/testing/drill/drilled-cluster.ts';
import { ReplabError } from '../../../../src/cluster/control/errors/errors.ts';
import { noAddressConnections } from '../../../../src/model/address.ts';
import { at, node, ofSecond, sample, silent } from '../../../cluster/client/sample.ts';
import { kindOf } from '../../../support/kinds.ts';
import { stopOf } from './stage.ts';
import { after, inVirtualTime, nowMs } from './virtual-time.ts';

const ids = ['n1', 'n2', 'n3'];
const healthy = sample();
const ledByN2 = sample({
  nodes: ids.map((id) =>
    node(id, { replicas: [ofSecond(20, { role: id === 'n2' ? 'leader' : 'follower' })] }),
  ),
});
const withoutLeader = sample({ nodes: [node('n1', { state: 'killed', ...silent }), node('n2'), node('n3')] });
const withoutN3 = sample({ nodes: [node('n1'), node('n2'), node('n3', { state: 'killed', ...silent })] });
const lagging = sample({ nodes: [node('n1'), node('n2'), node('n3', { replicas: [at(8)] })] });
const withSentinels = {
  nodes: healthy.nodes.map((one) => ({ ...one, address: { ...one.address, sentinel: '127.0.0.1:1' } })),
};
const link = (from: string, to: string, connections: number, bytes = 0) => ({ from, to, connections, bytes });

/** A supervisor that lists the orders that it gets. Its cluster is healthy again once a node has started. */
class FakeSupervisor {
  readonly name = 't1';
  readonly spec = { nodes: ids, shards: 1 };
  readonly orders: string[] = [];
  /** The answer of a node to a write. */
  ask = async (): Promise<object> => ({ type: 'answer', outcome: { type: 'ok' } });
  whileLoading = (_leader: string, _followers: string[], work: () => Promise<void>) => work();
  events = [{ seq: 9, name: 'a' }];
  traces: object[] = [];
  readonly kind = {
    ...kindOf(),
    engine: { ...kindOf().engine, loadReloader: async () => this.whileLoading },
    access: {
      connect: () => ({ ask: () => this.ask(), close() {} }),
      findEndpoint: (_: unknown, target: { node: string }) => target.node,
    },
  };
  #snapshot: object = { ...healthy, options: {}, links: [], addressConnections: noAddressConnections };

  show(fields: object) {
    this.#snapshot = { ...this.#snapshot, ...fields };
  }

  /** Changes the nodes and their roles, and keeps the rest. */
  become({ nodes, leaders, health }: typeof healthy) {
    this.show({ nodes, leaders, health });
  }

  recentSnapshot = async () => this.#snapshot;

  async request(method: string, params: object, options?: { onItem(event: object): void }) {
    if (method === 'snapshot') return this.#snapshot;
    if (method === 'trace-next') return this.traces.shift();
    if (method === 'events') for (const event of this.events) options!.onItem({ fields: {}, ...event });
    const words = Object.values(params).map((value) =>
      typeof value === 'string' ? value : JSON.stringify(value),
    );
    this.orders.push([method, ...words].join(' ').replaceAll('"', ''));
    if (words[0] === 'start') this.become(healthy);
    return { id: 'f1' };
  }
}

const usualPlan = { addresses: ['close', 'close'], canDropPackets: true, isWarm: false };

function prepare(shown: object, plan: object = {}) {
  const supervisor = new FakeSupervisor();
  supervisor.show(shown);
  return inVirtualTime(async () => ({
    cluster: await DrilledCluster.prepare(supervisor, { ...usualPlan, ...plan }),
    orders: supervisor.orders,
  }));
}

/** `work` sees only the orders and steps after the preparation. */
function withCluster<T>(
  work: (cluster: DrilledCluster, supervisor: FakeSupervisor, steps: string[]) => Promise<T>,
  shown: object = {},
  plan: object = {},
) {
  return inVirtualTime(async () => {
    const [supervisor, steps] = [new FakeSupervisor(), [] as string[]];
    supervisor.show(shown);
    const cluster = await DrilledCluster.prepare(supervisor, { ...usualPlan, ...plan });
    supervisor.orders.length = 0;
    cluster.onStep = (text) => steps.push(text);
    return await work(cluster, supervisor, steps);
  });
}

describe('the preparation', () => {
  const away = (options: object) => ({ nodes: withoutN3.nodes, options });
  const revive = (wipe: boolean) => [`node kill [n3] ${wipe}`, 'node start [n3]'];

  test.for<[string, object, boolean, string[]]>([
    ['leaves new nodes alone', {}, false, []],
    ['restarts the followers that a server has used', {}, true, ['node restart [n2]', 'node restart [n3]']],
    ['starts a node that is down only once', away({}), true, [...revive(false), 'node restart [n2]']],
    ['wipes a node that may not rejoin', away({ rejoin: 'refuse' }), false, revive(true)],
    ['wipes a node that would keep its log', away({ rejoin: 'keep' }), false, revive(true)],
    ['wipes a node that would go on leading', away({ fencing: 'off' }), false, revive(true)],
  ])('%s', async ([, shown, isWarm, expected]) => {
    const { orders } = await prepare(shown, { isWarm });
    expect(orders).toEqual([
      'gate null',
      'address close',
      ...expected,
      'address close',
      'address close replicas',
    ]);
  });

  test.for([
    [['blackhole', 'close'], true, 'blackhole, close', true],
    [['close', 'blackhole'], false, 'close, silent', false],
    [['silent', 'stale'], true, 'silent, stale', false],
  ] as const)(
    'of %j, with packet loss %s, sets the addresses to %s',
    async ([addresses, canDropPackets, set, drops]) => {
      const { cluster, orders } = await prepare({}, { addresses, canDropPackets });
      expect(
        orders
          .slice(-2)
          .map((order) => order.split(' ')[1])
          .join(', '),
      ).toBe(set);
      expect(cluster.dropsPackets).toBe(drops);
    },
  );

  test.for([
    [healthy, { failover: 'manual', sync: 'none' }, ['n1', ['n2', 'n3'], false, true]],
    [ledByN2, { failover: 'quorum', sync: '1' }, ['n2', ['n1', 'n3'], true, false]],
  ] as const)('notes the roles and settings: %#', async ([{ nodes, leaders, health }, options, expected]) => {
    const { cluster } = await prepare({ nodes, leaders, health, options });
    expect([cluster.leader, cluster.followers, cluster.elects, cluster.isAsynchronous]).toEqual(expected);
  });
});

describe('the cluster has not settled', () => {
  test.for<[string, object]>([
    ['while a follower lags', { nodes: lagging.nodes }],
    ['with two leaders', { leaders: [...healthy.leaders, ...ledByN2.leaders] }],
    ['while its leader takes no writes', { health: withoutLeader.health }],
  ])('%s', async ([, shown]) => {
    await withCluster(async (cluster, supervisor) => {
      supervisor.show(shown);
      after(100, () => supervisor.become(healthy));
      await cluster.settle();
      expect(nowMs()).toBe(100);
    });
  });

  test('after a minute, so the scenario is not decided', async () => {
    const settling = withCluster(
      (cluster, supervisor) => (supervisor.become(withoutLeader), cluster.settle()),
    );
    expect(await stopOf(settling)).toMatch(/^not-decided: the database itself did not recover: no leader/);
  });
});

test.for([
  ['manual', ['promote failover null false'], ['failover']],
  ['quorum', [], []],
] as const)(
  'with --failover %s, the leader is replaced by the orders %j',
  async ([failover, orders, expected]) => {
    await withCluster(
      async (cluster, supervisor, steps) => {
        after(100, () => supervisor.become(ledByN2));
        await cluster.replaceLeader();
        expect([supervisor.orders, steps, nowMs()]).toEqual([orders, expected, 100]);
      },
      { options: { failover } },
    );
  },
);

test.for([
  ['the follower with most connections of clients', {}, ['promote switchover n3 false']],
  ['the choice of the Sentinels', withSentinels, ['promote switchover null false', 'sentinels']],
] as const)('a switchover goes to %s', async ([, shown, orders]) => {
  const links = [
    link('client', 'n1', 9),
    link('n1', 'n2', 5),
    link('client', 'n2', 1),
    link('client', 'n3', 2),
  ];
  await withCluster(
    async (cluster, supervisor) => {
      await cluster.switchOver();
      expect(supervisor.orders).toEqual(orders);
    },
    { ...shown, links },
  );
});

test('a stale address does not apply if the old leader takes a write', async () => {
  await withCluster(async (cluster, supervisor) => {
    expect(await stopOf(cluster.requireReadOnly('n1'))).toBe(
      'does-not-apply: an old leader passes writes on to the new one',
    );
    supervisor.ask = async () => ({ type: 'late' });
    expect(await stopOf(cluster.requireReadOnly('n1'))).toBeNull();
  });
});

test("a bug in replab's own write is no outage", async () => {
  await withCluster(async (cluster, supervisor) => {
    supervisor.ask = () => Promise.reject(new TypeError('a bug'));
    await expect(cluster.write(1000, 'n1')).rejects.toThrow('a bug');
  });
});

test.for([
  [{ sentToOldLeader: 3 }, false],
  [{ sentToOldLeader: 4 }, true],
  [{ sentToOldLeader: 3, atOldLeader: 1 }, true],
] as const)('after 3 earlier visits, %j shows one at the old leader: %s', async ([counts, isVisited]) => {
  await withCluster(
    async (cluster, supervisor) => {
      supervisor.show({ addressConnections: { ...noAddressConnections, ...counts } });
      expect(await cluster.isOldLeaderVisited()).toBe(isVisited);
    },
    { addressConnections: { ...noAddressConnections, sentToOldLeader: 3 } },
  );
});

test.for([
  ['hold', 'f1', 0, 0, false],
  ['hold', 'f1', 1, 0, true],
  ['reset', 'f1', 0, 1, true],
  ['reset', 'f0', 1, 1, false],
] as const)(
  'a cut that does a %s is hit if %s has met %i bytes and %i connections: %s',
  async ([way, id, bytes, connections, isHit]) => {
    await withCluster(async (cluster, supervisor) => {
      supervisor.show({ faults: [{ id, hit: { bytes, connections } }] });
      expect(await cluster.cutClients(way, (hasHit) => hasHit())).toBe(isHit);
      const reset = { hold: '', reset: ',reset:true' }[way];
      expect(supervisor.orders).toEqual([
        `fault {kind:cut,from:[client],to:[n1,n2,n3]${reset}}`,
        'heal [f1]',
      ]);
    });
  },
);

test('the position, the leader and the live nodes follow a failover', async () => {
  await withCluster(async (cluster, supervisor) => {
    const read = () =>
      Promise.all([cluster.readPosition(), cluster.hasSameLeader(), cluster.listLiveNodes()]);
    expect(await read()).toEqual([{ epoch: '1@n1', index: 10 }, true, ids]);
    supervisor.become(withoutLeader);
    expect(await read()).toEqual([null, true, ['n2', 'n3']]);
    supervisor.become({ ...ledByN2, nodes: [withoutLeader.nodes[0]!, ...ledByN2.nodes.slice(1)] });
    expect(await read()).toEqual([{ epoch: '2@n2', index: 20 }, false, ['n2', 'n3']]);
  });
});

describe('lost writes', () => {
  const drop = (count: number, acknowledged: string, more = {}) => ({
    count,
    acknowledged,
    from: 'n1',
    unknown: null,
    ...more,
  });
  const mixed = [drop(1, 'yes'), drop(10, 'perhaps'), drop(100, 'no')];

  test.for<[string, object[], object[], object]>([
    ['are counted by their acknowledgement', [], mixed, { yes: 1, perhaps: 10, no: 100, unknown: null }],
    ['are not those of earlier failovers', [drop(3, 'yes')], [drop(5, 'yes')], { yes: 5 }],
    [
      'are the growth of a count since the reset',
      [drop(3, 'yes', { from: null })],
      [drop(5, 'yes')],
      { yes: 2 },
    ],
    ['may be more', [], [drop(1, 'yes'), drop(2, 'yes', { unknown: 'why' })], { yes: 3, unknown: 'why' }],
  ])('%s', async ([, earlier, later, expected]) => {
    const findDrops = async (_: unknown, afterEvent: number) => ({ 4: earlier, 9: later })[afterEvent];
    await withCluster(
      async (cluster, supervisor) => {
        supervisor.events.unshift({ seq: 4, name: 'reset' });
        expect(await (await cluster.watchDrops())()).toMatchObject(expected);
      },
      {},
      { findDrops },
    );
  });
});

test.for([
  [
    new Error('no reply'),
    { kind: 'not-decided', message: 'the nodes did not answer LOADING as planned: no reply' },
  ],
  [new TypeError('a bug'), { name: 'TypeError' }],
  [new ReplabError('stopping'), { code: 'stopping' }],
] as const)('only an error of the nodes leaves `loading` undecided: %s', async ([error, expected]) => {
  await withCluster(async (cluster, supervisor) => {
    const loading: unknown[] = [];
    supervisor.whileLoading = (leader, followers) => (
      loading.push([leader, followers]),
      Promise.reject(error)
    );
    await expect(cluster.whileLoading(async () => {})).rejects.toMatchObject(expected);
    expect(loading).toEqual([['n1', ['n2', 'n3']]]);
  });
});

describe('the program has used', () => {
  const unused = { address: false, followers: false, nodes: false, connections: 0 };
  const opened = (name: string) => ({ addressConnections: { ...noAddressConnections, [name]: 1 } });

  test.for<[string, typeof healthy, object, object]>([
    ['nothing', healthy, {}, {}],
    ['the address', healthy, opened('opened'), { address: true }],
    ['the address of the followers', healthy, opened('openedToReplicas'), { followers: true }],
    ['the address of a node', healthy, opened('openedToNodes'), { nodes: true }],
    [
      'a follower directly',
      healthy,
      { links: [link('client', 'n3', 2, 1)] },
      { followers: true, connections: 2 },
    ],
    [
      'only the leader',
      healthy,
      { links: [link('client', 'n1', 3, 1), link('n1', 'n2', 9, 1)] },
      { connections: 3 },
    ],
    [
      'no follower that it only greets on its way to the leader',
      ledByN2,
      { links: [link('client', 'n1', 0, 1)] },
      {},
    ],
  ])('%s', async ([used, { nodes, leaders, health }, shown, use]) => {
    await withCluster(
      async (cluster, supervisor) => {
        supervisor.show(shown);
        expect(await cluster.readUse()).toEqual({ ...unused, ...use });
        expect(await cluster.hasConnected()).toBe(used !== 'nothing');
      },
      { nodes, leaders, health, links: [link('client', 'n1', 0)] },
    );
  });
});

test('a trace has the steps of all its pages', async () => {
  await withCluster(async (cluster, supervisor) => {
    supervisor.traces = [{ steps: ['a'] }, { steps: ['b'], end: {} }];
    expect(await cluster.trace(async () => {})).toEqual(['a', 'b']);
    expect(supervisor.orders).toEqual(['trace true', 'trace false']);
  });
});
