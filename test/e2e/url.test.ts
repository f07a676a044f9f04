import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test } from 'vitest';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { cluster } from './replab.ts';
import { until } from '../support/until.ts';

test('url names the cluster address, the link to a node, or the port of the node itself', async () => {
  const { ok, password } = await cluster('--nodes', '2');
  const { address, nodes } = JSON.parse(await ok('status', '--json')) as Snapshot;
  expect((await ok('url')).trim()).toBe(`redis://default:${password()}@${address}`);
  expect((await ok('url', 'n2')).trim()).toBe(`redis://default:${password()}@${nodes[1]!.address.client}`);
  expect((await ok('url', 'n2', '--direct')).trim()).toBe(
    `redis://default:${password()}@${nodes[1]!.address.direct}`,
  );
});

test('a silent address lets nothing through after a kill, and kept data keep it and the port', async () => {
  const { ok, say } = await cluster('--nodes', '2', '--address', 'silent');
  const url = await ok('url');
  const { port } = new URL(url);
  const heard: string[] = [];
  const socket = connect(Number(port), '127.0.0.1');
  socket.write('PING\r\n');
  await once(socket, 'data');
  for (const name of ['data', 'end', 'error']) socket.on(name, () => heard.push(name));
  await ok('kill', 'n1');
  socket.write('PING\r\n');
  await ok('failover');
  await ok('put', 'x', '1');
  expect(await ok('status')).toContain('1 connection at an old leader');
  expect(heard).toEqual([]);
  await ok('reset');
  await until('the end of the silence', () => heard.includes('error'));

  expect((await say(['up', '-c', 'other', '--port', port])).stderr).toContain(
    `cannot listen on port ${port}`,
  );
  // While the cluster is down, the kernel could give its own choice of port to another process.
  const [reserved] = await reservePorts(1);
  for (const words of [['--port', String(reserved)], []]) {
    await ok('down', '--keep');
    expect(await ok('up', ...words)).toContain('address silent');
    expect(await ok('url')).toBe(url.replace(`:${port}`, `:${reserved}`));
  }
});
