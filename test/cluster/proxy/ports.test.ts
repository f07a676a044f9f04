import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { hasSourceAddresses, sourceAddressOf } from '../../../src/cluster/os/source-address.ts';
import { KeptPort } from '../../../src/cluster/proxy/kept-port.ts';
import { has } from '../../support/missing.ts';
import { until } from '../../support/until.ts';
import { dial, listen, startNet } from './support.ts';

const host = '127.0.0.1';

test('a node that is down refuses clients, is silent behind a held link, and returns at the same ports', async () => {
  const { proxy, ports, nodes, faults } = await startNet(['n1']);
  const { server } = await proxy.openHubs('n1', ['server']);
  const dialBoth = () => Promise.all([ports['client->n1']!, server!].map(dial));
  const refused = [{ error: 'ECONNREFUSED' }, { error: 'ECONNREFUSED' }];
  for (const starting of [{ replicationPort: null, clientPort: null }, null]) {
    await proxy.upstream('n1', starting);
    expect(await dialBoth()).toMatchObject(refused);
  }
  for (const cut of ['cut client:n1', 'cut n1:client']) {
    await faults(cut);
    const waiting = await dialBoth();
    expect(waiting).toMatchObject([{ closed: false }, { closed: false }]);
    await faults();
    expect(await dialBoth()).toMatchObject(refused);
    await until('the late resets', () => waiting.every(({ closed }) => closed));
  }
  const { port, accepted } = nodes.get('n1')!.client;
  await proxy.upstream('n1', { replicationPort: port, clientPort: port, servicePorts: { server: port } });
  await dialBoth();
  await until('both connections', () => accepted.length === 2);
});

test('a cut that resets closes the port, which returns even if a program took it by its number', async () => {
  const net = await startNet(['n1']);
  await net.faults('cut client:n1 --reset');
  expect((await net.dial('client->n1')).error).toBe('ECONNREFUSED');
  expect((await net.hit('f1')).counts).toEqual({ reset: 0, closedPorts: 1 });
  const other = createServer().listen({ host, port: net.ports['client->n1'] });
  await once(other, 'listening');
  await net.faults();
  other.close();
  await until('the port', async () => (await net.dial('client->n1')).error === null);
});

test('the kernel gives a port that refuses to no other listener', async () => {
  const kept = Array.from({ length: 100 }, () => new KeptPort(() => {}));
  onTestFinished(() => kept.forEach((port) => port.close()));
  const ports = await Promise.all(kept.map((port) => port.open(0, true)));
  for (const port of kept) port.setRefusing(true);
  // Linux draws from about 7000 ports. Without the anchors, some 14 of these listeners would get one of ours.
  for (let i = 0; i < 1000; i += 1) {
    const other = createServer().listen({ host, port: 0 });
    await once(other, 'listening');
    const { port } = other.address() as AddressInfo;
    other.close();
    expect(ports).not.toContain(port);
  }
});

test.runIf(has('linux', hasSourceAddresses, 'run the tests on Linux'))(
  'a hub knows a node by its source address, and all others as clients',
  async () => {
    const { proxy, faults, link } = await startNet(['n1', 'n300'], { isStream: true });
    const service = await listen();
    await proxy.upstream('n1', { replicationPort: 1, clientPort: 1, servicePorts: { server: service.port } });
    const { server } = await proxy.openHubs('n1', ['server'], { dialsFromOwnAddress: true });
    // A search through the processes would take both callers for n300.
    await proxy.identify('n300', process.pid);
    await faults('isolate n1');
    const node = connect({ host, port: server!, localAddress: sourceAddressOf('n300') });
    node.on('error', () => {}).write('node');
    (await dial(server!)).socket.write('app');
    await until('held bytes', async () => (await link('n300->n1')).held.forward === 4);
    await until('the client', () => service.text() === 'app');
  },
);
