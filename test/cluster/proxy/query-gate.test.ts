import { Socket } from 'node:net';
import { expect, test } from 'vitest';
import { Blackhole } from '../../../src/cluster/proxy/blackhole.ts';
import { QueryGate } from '../../../src/cluster/proxy/query-gate.ts';
import { clientEndpoint, linkName } from '../../../src/model/link-endpoint.ts';
import type { GateRule } from '../../../src/model/query-gate.ts';
import { isLinux } from '../../support/missing.ts';
import { until } from '../../support/until.ts';
import { startNet } from './support.ts';

/** No system has a process with this number. */
const nobody = 2 ** 30;

async function startGate(pids = { server: process.pid, drill: nobody }) {
  const { proxy, dial, nodes } = await startNet(['n1']);
  const server = nodes.get('n1')!.client;
  const awaitText = (text: string) => until(text, () => server.text().includes(text));
  return {
    proxy,
    server,
    arm: (holds: GateRule['holds'], dropsPackets = false) =>
      proxy.setGate({ nodes: ['n1'], pids, holds, dropsPackets }),
    awaitWaiting: (count: number) =>
      until('the gate', async () => (await proxy.viewGate()).waiting.length === count),
    async connect() {
      const at = server.accepted.length;
      const client = await dial(linkName({ from: clientEndpoint, to: 'n1' }));
      await until('the connection', () => server.accepted.length > at);
      const ask = async (text: string) => {
        const { length } = client.received();
        client.socket.write(text);
        await awaitText(text);
        server.accepted[at]!.socket.write('ok');
        await until('the reply', () => client.received().length > length);
      };
      return { socket: client.socket, client, atNode: server.accepted[at]!, ask };
    },
  };
}

test('the gate holds the Nth request of a kind, and drops it when its client gives up', async () => {
  const { proxy, server, arm, connect, awaitWaiting } = await startGate();
  const [first, second] = [await connect(), await connect()];
  await arm(null);
  await first.ask('insert 1');
  await arm({ kind: (await proxy.viewGate()).kinds[0]!, nth: 2 });
  await first.ask('select x');
  await first.ask('insert 4');
  first.socket.write('insert 2');
  await awaitWaiting(1);
  await second.ask('insert 3');
  expect(await proxy.viewGate()).toMatchObject({ held: 1, logins: 0 });
  first.socket.end();
  await until('the end at the node', () => server.accepted[0]!.ended || server.accepted[0]!.closed);
  expect(server.text()).not.toContain('insert 2');
  await awaitWaiting(0);
});

test('a request whose reply is lost reaches the node, and the next rule resets its connection', async () => {
  const { proxy, server, arm, connect, awaitWaiting } = await startGate();
  const [lost, other] = [await connect(), await connect()];
  const pids = { server: process.pid, drill: nobody };
  await proxy.setGate({ nodes: ['n1'], pids, holds: { except: [], nth: 1 }, losesReply: true });
  lost.socket.write('insert 1');
  await until('the request', () => server.text().includes('insert 1'));
  expect(await proxy.viewGate()).toMatchObject({ held: 0, waiting: { length: 1 } });
  lost.atNode.socket.write('ok');
  await until('the reply', async () => (await proxy.viewGate()).held === 1);

  await arm(null);
  await until('the reset', () => lost.client.closed);
  expect(lost.client.received()).toHaveLength(0);
  await awaitWaiting(0);
  await other.ask('insert 2');
});

test('`old` spares a new connection, and `all` counts its login', async () => {
  const { proxy, arm, connect, awaitWaiting } = await startGate();
  const old = await connect();
  await old.ask('the first login');
  await arm('old');
  old.socket.write('a query');
  await awaitWaiting(1);
  await (await connect()).ask('the second login');
  await arm('all');
  (await connect()).socket.write('the third login');
  await awaitWaiting(2);
  expect(await proxy.viewGate()).toMatchObject({ held: 1, logins: 1 });
});

test('the gate ignores a probe', async () => {
  const { proxy, arm, connect } = await startGate({ server: nobody, drill: process.pid });
  await arm('all');
  await (await connect()).ask('a job');
  expect(await proxy.viewGate()).toMatchObject({ held: 0, fromProbes: 1 });
});

test('the cancel request of PostgreSQL is held, but tests no timeout of a login', async () => {
  const { proxy, arm, connect, awaitWaiting } = await startGate();
  await arm('all');
  (await connect()).socket.write(Buffer.from('0000001004d2162e0000000100000002', 'hex'));
  await awaitWaiting(1);
  expect(await proxy.viewGate()).toMatchObject({ held: 1, logins: 0, requests: 1 });
});

test('a frozen node cannot close a connection, and an idle one hears of that only after the rule', async () => {
  const { arm, connect, awaitWaiting } = await startGate();
  const [held, idle] = [await connect(), await connect()];
  await held.ask('the first login');
  await idle.ask('the second login');
  await arm('old');
  held.socket.write('a query');
  await awaitWaiting(1);

  for (const { atNode } of [held, idle]) atNode.socket.end('FATAL');
  // The proxy has read both ends by the time that it has passed a later exchange.
  await (await connect()).ask('the third login');
  expect(idle.client.received().toString()).toBe('ok');

  await arm(null);
  await until('the end of the idle connection', () => idle.client.ended);
  expect(idle.client.received().toString()).toBe('okFATAL');
  expect([held.client.received().toString(), held.client.ended]).toEqual(['ok', false]);
});

test('a login counts although a second request arrives before the gate knows the sender', async () => {
  const gate = new QueryGate(new Blackhole());
  await gate.set({ nodes: ['n1'], pids: { server: process.pid, drill: nobody }, holds: 'all' });
  const send = gate.watch('n1', {
    dialler: new Socket(),
    dialled: new Socket(),
    mute() {},
    holdReplies() {},
  });
  send(Buffer.from('SSLRequest'), 0);
  send(Buffer.from('StartupMessage'), 1);
  await until('the gate', async () => (await gate.view()).held > 0);
  expect(await gate.view()).toMatchObject({ held: 1, logins: 1 });
});

test.runIf(isLinux())('with packet loss, the gate sees both moments, and both ways to give up', async () => {
  const { proxy, server, arm, connect, awaitWaiting } = await startGate();
  const [before, after] = [await connect(), await connect()];
  await before.ask('the first login');
  await after.ask('the second login');
  await arm({ except: [], nth: 1 }, true);
  before.socket.setKeepAlive(true, 600_000).write('an early query');
  await until('the held query', async () => (await proxy.viewGate()).held === 1);
  await arm('all', true);
  after.socket.write('a late query');
  await awaitWaiting(2);
  expect((await proxy.viewGate()).waiting).toMatchObject([
    { loss: { isAcknowledged: true, keepaliveMs: expect.closeTo(600_000, -5) } },
    { loss: { isAcknowledged: false } },
  ]);
  before.socket.resetAndDestroy();
  await awaitWaiting(1);
  after.socket.end();
  await awaitWaiting(0);
  expect(server.text()).not.toContain('query');
});
