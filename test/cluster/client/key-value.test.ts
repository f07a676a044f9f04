import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { KeyValueClient } from '../../../src/cluster/client/key-value.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import type { Outcome } from '../../../src/replication/requests/request.ts';
import { lonelyLeader, okOf, scriptedNode } from '../../node/process/scripted-node.ts';
import { clusterAt } from './cluster-at.ts';
import { silent, type NodeSample } from './sample.ts';
import { holdFor, stopClock } from './stopped-clock.ts';

beforeEach(stopClock);

const put = { kind: 'put', key: 'x', value: '1' } as const;
const get = { kind: 'get', key: 'x' } as const;
const written = okOf({ kind: 'written' }, 7, 2);
const notLeader = (leader: string | null): Outcome => ({
  type: 'refused',
  code: 'not-leader',
  leader: leader,
});

/** A client of nodes at these ports, and the leader a snapshot shows. */
function client(
  ports: Readonly<Record<string, number | null>>,
  leader: string | null,
  over: Readonly<Record<string, NodeSample>> = {},
  region: string | null = null,
): KeyValueClient {
  const created = new KeyValueClient(clusterAt(ports, leader, over), region);
  onTestFinished(() => created.close());
  return created;
}

/** A port that refuses connections. The near end of a connection occupies it, so that no other server can get it. */
async function deadPort(): Promise<number> {
  const server = await listen(() => {});
  const socket = connect({ host: '127.0.0.1', port: portOf(server), localAddress: '127.0.0.1' });
  onTestFinished(() => void socket.destroy());
  await once(socket, 'connect');
  return socket.localPort!;
}

async function listen(
  onBytes: (text: string, end: () => void) => void,
  onReset: () => void = () => {},
): Promise<Server> {
  const server = createServer((socket) => {
    socket.on('data', (data) => onBytes(data.toString(), () => socket.destroy()));
    socket.on('error', onReset);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return server;
}

const portOf = (server: Server): number => (server.address() as { port: number }).port;
const atLeader = { at: null, withinMs: 2000 } as const;

describe('writes', () => {
  test('go to the leader the snapshot shows', async () => {
    const n1 = await scriptedNode(() => written);
    const answer = await client({ n1: n1.clientPort }, 'n1').write(put, atLeader);
    expect(answer).toMatchObject({ node: 'n1', copies: 2, at: { index: 7 } });
  });

  test('follow the node that a follower names', async () => {
    const n2 = await scriptedNode(() => written, { self: 'n2' });
    const n1 = await scriptedNode(() => notLeader('n2'), { clientPorts: { n2: n2.clientPort } });
    const answer = await client({ n1: n1.clientPort, n2: n2.clientPort }, 'n1').write(put, atLeader);
    expect(answer.node).toBe('n2');
    expect(n2.asked).toHaveLength(1);
  });

  test('from a region they go over its own links, and a redirect is to one of these', async () => {
    const n2 = await scriptedNode(() => written, { self: 'n2' });
    const n1 = await scriptedNode(() => notLeader('n2'), { listeners: { us: { n2: n2.clientPort } } });
    const links = { clientPort: await deadPort(), clientPortAt: { us: n1.listenerPorts['us']! } };
    const keys = client({ n1: 0, n2: 0 }, 'n1', { n1: links }, 'us');
    expect((await keys.write(put, atLeader)).node).toBe('n2');
    expect(n2.asked).toHaveLength(1);
  });

  test('from a region that is not there: an error at once', () => {
    expect(() => client({ n1: 0 }, 'n1', {}, 'mars')).toThrow(
      expect.objectContaining({
        code: 'no-such-region',
        facts: expect.objectContaining({ regions: 'eu, us' }),
      }),
    );
  });

  test('at most five hops, then there is no leader', async () => {
    const ports: Record<string, number> = {};
    const n1 = await scriptedNode(() => notLeader('n1'), { clientPorts: ports });
    ports['n1'] = n1.clientPort;
    await expect(client({ n1: n1.clientPort }, 'n1').write(put, atLeader)).rejects.toMatchObject({
      code: 'no-leader',
    });
    expect(n1.asked).toHaveLength(6);
  });

  test('nobody named: asks everybody who leads', async () => {
    const leader = await lonelyLeader();
    const n2 = await scriptedNode(() => notLeader(null), { self: 'n2' });
    const ports = { n1: leader.clientPort, n2: n2.clientPort };
    expect((await client(ports, null).write(put, atLeader)).node).toBe('n1');
    expect((await client(ports, 'n2').write(put, atLeader)).node).toBe('n1');
  });

  test('a hint that is dead did not get it: the write goes where RL.WHO leads', async () => {
    const leader = await lonelyLeader();
    const ports = { n1: leader.clientPort, n2: await deadPort() };
    expect((await client(ports, 'n2').write(put, atLeader)).node).toBe('n1');
  });

  test('with several writers: the next one, when a node is gone or reaches too few replicas', async () => {
    const refuses = (self: string) =>
      scriptedNode(() => ({ type: 'refused', code: 'unavailable' }), { self });
    const [n2, n3, n4] = [
      await refuses('n2'),
      await scriptedNode(() => written, { self: 'n3' }),
      await refuses('n4'),
    ];
    const writing = (ports: Readonly<Record<string, number>>): KeyValueClient => {
      const cluster = clusterAt(ports, null);
      const recentSnapshot = async (): Promise<Snapshot> => {
        const snapshot = await cluster.recentSnapshot();
        const { health } = snapshot;
        const shards = health.shards.map((shard) => ({ ...shard, writers: Object.keys(ports) }));
        return { ...snapshot, health: { ...health, shards } };
      };
      const keys = new KeyValueClient({ ...cluster, recentSnapshot });
      onTestFinished(() => keys.close());
      return keys;
    };
    const n1 = await deadPort();
    const ports = { n1, n2: n2.clientPort, n3: n3.clientPort };
    expect((await writing(ports).write(put, atLeader)).node).toBe('n3');
    const cutOff = writing({ n1, n2: n2.clientPort, n4: n4.clientPort });
    await expect(cutOff.write(put, atLeader)).rejects.toMatchObject({
      code: 'unavailable',
      facts: { node: 'n4' },
    });
  });

  test('nobody leads: refused, definitely', async () => {
    const n2 = await scriptedNode(() => notLeader(null));
    await expect(
      client({ n1: await deadPort(), n2: n2.clientPort }, 'n1').write(put, atLeader),
    ).rejects.toMatchObject({ code: 'no-leader' });
  });

  test('pinned, they go nowhere else', async () => {
    const n2 = await scriptedNode(() => written, { self: 'n2' });
    const n1 = await scriptedNode(() => notLeader('n2'), { clientPorts: { n2: n2.clientPort } });
    const keys = client({ n1: n1.clientPort, n2: n2.clientPort }, 'n2');
    await expect(keys.write(put, { at: 'n1', withinMs: 2000 })).rejects.toMatchObject({
      code: 'not-leader',
      facts: { node: 'n1', writer: 'n2' },
    });
    expect(n2.asked).toHaveLength(0);
  });

  test('pinned to a node that is down: refused before it is sent', async () => {
    const keys = client({ n1: await deadPort() }, 'n1', { n1: { ...silent, state: 'killed' } });
    await expect(keys.write(put, { at: 'n1', withinMs: 2000 })).rejects.toMatchObject({
      code: 'node-down',
      facts: { state: 'killed' },
    });
  });

  test.for([
    [
      { type: 'unknown', code: 'not-replicated', at: { epoch: { number: 1, disk: 1 }, index: 7 }, copies: 1 },
      { code: 'not-replicated', facts: { at: '1@n1/7', copies: 1 } },
    ],
    [{ type: 'unknown', code: 'turn-failed' }, { code: 'commit-failed' }],
    [{ type: 'refused', code: 'rewinding' }, { code: 'rewinding' }],
    [
      { type: 'refused', code: 'too-large', detail: 'a key is too large' },
      { code: 'too-large', facts: { detail: 'a key is too large' } },
    ],
  ] as const)('an outcome keeps its code and its facts: %j', async ([outcome, error]) => {
    const n1 = await scriptedNode(() => outcome);
    await expect(client({ n1: n1.clientPort }, 'n1').write(put, atLeader)).rejects.toMatchObject(error);
    expect(n1.asked).toHaveLength(1);
  });

  test('silence is an unknown outcome, is not repeated, and ends the connection with a reset', async () => {
    let asked = 0;
    const reset = Promise.withResolvers<void>();
    const server = await listen(() => {
      asked += 1;
      holdFor(1000);
    }, reset.resolve);
    const other = await scriptedNode(() => written, { self: 'n2' });
    const keys = client({ n1: portOf(server), n2: other.clientPort }, 'n1');
    await expect(keys.write(put, { at: null, withinMs: 1000 })).rejects.toMatchObject({
      code: 'no-answer',
      facts: { within: '1s', node: 'n1', key: 'x' },
    });
    await reset.promise;
    expect({ asked, atOther: other.asked.length }).toEqual({ asked: 1, atOther: 0 });
  });

  test('a connection that breaks after the write was sent leaves it unknown, and it is not repeated', async () => {
    let asked = 0;
    const server = await listen((_, end) => {
      asked += 1;
      end();
    });
    const other = await lonelyLeader();
    const keys = client({ n1: portOf(server), n2: other.clientPort }, 'n1');
    await expect(keys.write(put, atLeader)).rejects.toMatchObject({ code: 'connection-lost' });
    expect(asked).toBe(1);
  });

  test('when the time is up before it is sent it never is: that is definite', async () => {
    const n1 = await scriptedNode(() => written);
    const keys = client({ n1: n1.clientPort }, 'n1');
    for (const withinMs of [0, -5]) {
      const error = await keys.write(put, { at: null, withinMs }).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ code: 'not-sent', definite: true });
      await expect(keys.read(get, { at: 'leader', withinMs })).rejects.toMatchObject({
        code: 'timeout',
      });
    }
    expect(n1.asked).toEqual([]);
  });

  test('bytes that are no RESP leave it unknown too', async () => {
    const server = createServer(
      (socket) => void socket.on('data', () => socket.write('HTTP/1.1 200 OK\r\n')).on('error', () => {}),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    onTestFinished(() => void server.close());
    await expect(client({ n1: portOf(server) }, 'n1').write(put, atLeader)).rejects.toMatchObject({
      code: 'connection-lost',
    });
  });
});

const value = (text: string): Outcome => okOf({ kind: 'value', value: text });
const answers = (text: string) => () => value(text);

describe('reads', () => {
  test('go to the leader, or to the node that is named', async () => {
    const nodes = await Promise.all(['n1', 'n2'].map((self) => scriptedNode(answers(self), { self })));
    const [n1, n2] = nodes.map(({ clientPort }) => clientPort);
    const keys = client({ n1: n1!, n2: n2! }, 'n1');
    for (const [at, node] of [
      ['leader', 'n1'],
      ['n2', 'n2'],
    ] as const)
      expect(await keys.read(get, { at, withinMs: 2000 })).toMatchObject({ node, result: { value: node } });
  });

  test('stay at a named node that refuses, is gone or silent', async () => {
    const refuses = await scriptedNode(() => ({ type: 'refused', code: 'rewinding' }));
    const mute = await listen(() => holdFor(500));
    const other = await scriptedNode(answers('4'), { self: 'n4' });
    const ports = { n1: refuses.clientPort, n2: await deadPort(), n3: portOf(mute), n4: other.clientPort };
    const keys = client(ports, 'n4');
    const only = (at: string, withinMs = 4000) => keys.read(get, { at, withinMs });
    await expect(only('n1')).rejects.toMatchObject({ code: 'rewinding' });
    await expect(only('n2')).rejects.toMatchObject({ code: 'node-down' });
    await expect(only('n3', 500)).rejects.toMatchObject({ code: 'timeout' });
    expect(other.asked).toEqual([]);
  });

  test.for(['sql-time-limit', 'sql-error'] as const)(
    'a query that ends with %s runs only once',
    async (code) => {
      const n1 = await scriptedNode(() => ({ type: 'refused', code }), {}, undefined, {
        role: 'leader',
        leader: 'n1',
        epoch: { number: 1, disk: 1 },
      });
      const read = client({ n1: n1.clientPort }, 'n1').read(
        { kind: 'query', sql: 'select 1' },
        { at: 'leader', withinMs: 5000 },
      );
      await expect(read).rejects.toMatchObject({ code });
      expect(n1.asked).toHaveLength(1);
    },
  );

  test('a leader that is gone is looked for; a silent one is not replaced', async () => {
    const leader = await lonelyLeader();
    const keys = client({ n1: leader.clientPort, n2: await deadPort() }, 'n2');
    expect((await keys.read(get, { at: 'leader', withinMs: 2000 })).node).toBe('n1');
    const mute = await listen(() => holdFor(1000));
    const other = client({ n1: leader.clientPort, n2: portOf(mute) }, 'n2');
    await expect(other.read(get, { at: 'leader', withinMs: 1000 })).rejects.toMatchObject({
      code: 'timeout',
    });
  });
});
