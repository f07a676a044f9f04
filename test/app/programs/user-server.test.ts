import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { ServeOptions } from '../../../src/app/programs/host.ts';
import { UserServer } from '../../../src/app/programs/user-server.ts';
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
