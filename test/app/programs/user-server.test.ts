import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { ServeOptions } from '../../../src/app/programs/host.ts';
import { UserServer } from '../../../src/app/programs/user-server.ts';
import { hasProc } from '../../../src/cluster/os/proc.ts';
import { reservePorts } from '../../../src/cluster/servers/process/reserve-ports.ts';
import { tempDir } from '../../support/until.ts';

test('a server starts again although its port has closed later than its process', async ({ signal }) => {
  const [port] = await reservePorts(1);
  const setting = { variables: { PORT: `${port}` }, signal, dir: tempDir() };
  const server = new UserServer({ serve: 'sleep 600', ready: 'true' } as ServeOptions, setting);
  onTestFinished(() => server.close());
  expect(await server.start()).toBeNull();
  // This listener stands for the last thread of the server. It outlasts one look at the port.
  const late = createServer((socket) => {
    socket.destroy();
    late.close();
  });
  await once(late.listen(port, '127.0.0.1'), 'listening');
  await server.stop();
  expect(await server.start()).toBeNull();
});

// Linux closes the newest files first, so the 900 sockets delay the close of the listener after that of a connection.
const killedByRequest = `
  const server = require('net').createServer((socket) => socket.on('data', () => process.kill(process.pid, 'SIGKILL')));
  server.listen(process.env.PORT, '127.0.0.1', () => {
    for (let i = 0; i < 900; i += 1) require('dgram').createSocket('udp4').bind(0, '127.0.0.1');
  });`;

test.runIf(hasProc())('a server that is killed during a request has crashed', async ({ signal }) => {
  const [port] = await reservePorts(1);
  const variables = { PORT: `${port}`, NODE: process.execPath, SCRIPT: killedByRequest };
  const options = { serve: 'exec "$NODE" -e "$SCRIPT"', ready: null } as ServeOptions;
  const server = new UserServer(options, { variables, signal, dir: tempDir() });
  onTestFinished(() => server.close());
  expect(await server.start()).toBeNull();
  expect(await server.findCrash()).toBeNull();
  const socket = connect({ host: '127.0.0.1', port: port! }).resume();
  socket.write('crash');
  await once(socket, 'close');
  expect(await server.findCrash()).toMatch(/^the server (ended with exit 137|no longer listens)/);
});
