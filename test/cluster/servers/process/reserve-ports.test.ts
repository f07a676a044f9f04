import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { toReplabError } from '../../../../src/cluster/control/errors/errors.ts';
import { reserveHubPort, reservePorts } from '../../../../src/cluster/servers/process/reserve-ports.ts';

/** Ports that are released when the test ends, or earlier. */
function holder(): AbortController {
  const held = new AbortController();
  onTestFinished(() => held.abort());
  return held;
}

test('a port that no server has bound yet is given again only after its release', async () => {
  const held = holder();
  // The clusters of other tests take no port of this range.
  const [port] = await reservePorts(1, held.signal, { first: 25_000, count: 500 });
  const again = () => reservePorts(1, holder().signal, { first: port!, count: 1 });
  await expect(again()).rejects.toThrow(`too few of the ports ${port} to ${port} are free`);
  expect(await again().catch(toReplabError)).toMatchObject({ code: 'no-free-port' });
  held.abort();
  expect(await again()).toEqual([port]);
});

test('a server can bind its port, and then keeps it without the reservation', async () => {
  const held = holder();
  const [port] = await reservePorts(1, held.signal);
  const server = createServer().listen({ host: '127.0.0.1', port: port! });
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  held.abort();
  await expect(
    reservePorts(1, holder().signal, { first: port!, count: 1 }).catch(toReplabError),
  ).resolves.toMatchObject({ code: 'no-free-port' });
});

test('the ports differ, and the kernel hands out none of them by itself', async () => {
  const ports = await reservePorts(8, holder().signal);
  expect(new Set(ports).size).toBe(8);
  expect(Math.max(...ports)).toBeLessThan(32_768);
});

test('a hub gets a port that the kernel gives to no other program, and none that another hub has', async () => {
  const port = await reserveHubPort(undefined);
  expect(port).toBeLessThan(32_768);
  expect(await reserveHubPort(port)).not.toBe(port);
  // Above the ports of hubs, like one that the kernel chose for a release, but where no other test can listen.
  const [former] = await reservePorts(1, holder().signal, { first: 32_700, count: 68 });
  expect(await reserveHubPort(former)).toBe(former);
});
