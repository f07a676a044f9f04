import { spawn } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { parseLsof } from '../../../src/cluster/os/process-sockets.ts';
import { reserveHubPort } from '../../../src/cluster/servers/process/reserve-ports.ts';
import { connectivityUnder } from '../../../src/faults/connectivity.ts';
import { clientEndpoint, linkName } from '../../../src/model/link-endpoint.ts';
import { until } from '../../support/until.ts';
import { dial, listen, startNet } from './support.ts';

const followerLink = linkName({ from: 'n2', to: 'n1' });

/** n2 dials n1, as a follower does. */
async function connectFollower() {
  const net = await startNet(['n1', 'n2'], { isStream: true });
  const follower = await net.dial(followerLink);
  const leader = await until('the connection', () => net.nodes.get('n1')!.replication.accepted[0]);
  return { ...net, follower, leader };
}

test('a one-way cut holds and counts the back flow of a stream, and lets the other flow pass', async () => {
  const { faults, link, hit, follower, leader } = await connectFollower();
  await faults('cut n1:n2');
  leader.socket.write('log');
  follower.socket.write('ack');
  await until('held bytes', async () => (await link(followerLink)).held.back === 3);
  await until('the other flow', () => leader.received().toString() === 'ack');
  expect(follower.received()).toHaveLength(0);
  expect(await hit('f1')).toMatchObject({ byClass: { chunk: 1 }, payload: 1, bytes: 3 });
  await faults('link n1:n2 --delay 20ms --bandwidth 1MB/s');
  expect(await link(followerLink)).toMatchObject({ state: 'slow', delayMs: 0, roundTripMs: 20 });
  leader.socket.write('more');
  await until('all bytes', () => follower.received().toString() === 'logmore');
});

test('a one-way reset ends a stream that the receiver dialled, and so it cuts both directions', async () => {
  const { faults, follower } = await connectFollower();
  await faults('cut n1:n2 --reset');
  await until('the reset', () => follower.error === 'ECONNRESET');
  const active = [
    { id: 'f1', since: 0, params: { kind: 'cut', from: ['n1'], to: ['n2'], reset: true } },
  ] as const;
  expect(connectivityUnder(['n1', 'n2'], active, 'postgres').cutBy('n2', 'n1')).toEqual(['f1']);
  expect(connectivityUnder(['n1', 'n2'], active, 'replab').cutBy('n2', 'n1')).toEqual([]);
});

test('a hub gives each connection to the link of its caller, until the links are closed', async () => {
  const { proxy, faults, link } = await startNet(['n1', 'n2'], { isStream: true });
  const service = await listen();
  await proxy.upstream('n1', { replicationPort: 1, clientPort: 1, servicePorts: { server: service.port } });
  // No other test gets this port after the hub has closed.
  const wanted = { server: await reserveHubPort(undefined) };
  const { server: hub } = await proxy.openHubs('n1', ['server'], { wanted });
  const callAs = async (node: string): Promise<void> => {
    const script = `net.connect(${hub}, '127.0.0.1').on('error', () => {}).write('${node}')`;
    // The caller is a child of the process that the proxy knows.
    const shell = spawn('sh', ['-c', 'read go; "$0" -e "$1"; :', process.execPath, script]);
    onTestFinished(() => void shell.stdin.end());
    await proxy.identify(node, shell.pid!);
    shell.stdin.write('\n');
  };
  await faults('isolate n1');
  await callAs('n2');
  await until('held bytes', async () => (await link(followerLink)).held.forward === 2);
  await callAs('n1');
  await until('the call to itself', () => service.text() === 'n1');
  (await dial(hub!)).socket.write('app');
  await until('the call of a client', () => service.text() === 'n1app');
  expect(await link(linkName({ from: clientEndpoint, to: 'n1' }))).toMatchObject({ bytes: 3 });
  await faults();
  await until('the held call', () => service.text() === 'n1appn2');
  await proxy.closeLinks('n1');
  expect((await dial(hub!)).error).toBe('ECONNREFUSED');
});

test('the hub for peers resets a caller that is no node', async () => {
  const { proxy } = await startNet(['n1'], { isStream: true });
  const service = await listen();
  await proxy.upstream('n1', { replicationPort: 1, clientPort: 1, servicePorts: { peer: service.port } });
  const { peer } = await proxy.openHubs('n1', ['peer'], {});
  const stranger = await dial(peer!);
  await until('the reset', () => stranger.error === 'ECONNRESET');
  expect(service.accepted).toHaveLength(0);
});

test('an entrance sends no RESP to the clients of other protocols', async () => {
  const { proxy } = await startNet(['n1']);
  const [port] = await proxy.openEntrances([{ from: clientEndpoint }], 50, false);
  const client = await dial(port!);
  await until('the reset', () => client.closed);
  expect(client.received()).toHaveLength(0);
});

test('the output of lsof gives each connection its process', () => {
  const output = 'p7\nf5\nn127.0.0.1:80\nf6\nn127.0.0.1:80->127.0.0.1:90\np8\nf3\nn[::1]:1->[::1]:2\n';
  expect(parseLsof(output)).toEqual([
    { key: '7', localPort: 80, remotePort: 90 },
    { key: '8', localPort: 1, remotePort: 2 },
  ]);
});
