import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { WatchedStore } from '../../../../src/app/testing/stores/unreached-store.ts';
import { UserServer, type ServeOptions } from '../../../../src/app/testing/program/user-server.ts';
import {
  describeError,
  type ErrorDescription,
  type ReplabError,
} from '../../../../src/cluster/control/errors/errors.ts';
import { hasProc } from '../../../../src/cluster/os/proc.ts';
import { reservePorts } from '../../../../src/cluster/servers/process/reserve-ports.ts';
import { findEngine } from '../../../../src/engines/engines.ts';
import { tempDir } from '../../../support/until.ts';
import { fakeContext } from '../fake-context.ts';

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

describe('a server that does not start', () => {
  const store = (engine: string | null, isReached: boolean): WatchedStore => ({
    engine: engine === null ? null : findEngine(engine)!,
    hasConnected: async () => isReached,
  });
  const unreached = store('postgres', false);
  const reached = store('postgres', true);
  const gone: WatchedStore = { ...unreached, hasConnected: () => Promise.reject(new Error('gone')) };

  async function refuse(
    options: object,
    stores: readonly WatchedStore[],
    port?: number,
  ): Promise<ErrorDescription> {
    const variables = { PORT: `${port ?? (await reservePorts(1))[0]}` };
    const setting = { variables, signal: new AbortController().signal, dir: tempDir() };
    const server = new UserServer({ serve: 'exit 3', ready: null, ...options } as ServeOptions, setting);
    onTestFinished(() => server.close());
    const thrown = await server
      .require(fakeContext(), { explainClosedPorts() {} }, stores)
      .catch((error: unknown) => error);
    return describeError(thrown as ReplabError);
  }

  test.for<[string, object, WatchedStore[], RegExp]>([
    [
      'cluster',
      {},
      [unreached],
      /^Let the program read DATABASE_URL.*`env`.* Otherwise, correct the command/,
    ],
    ['cluster', { serve: 'sleep 600', timeout: 1 }, [unreached], /^Let the program.*PORT.*--timeout/],
    ['PostgreSQL cluster', {}, [unreached, store('redis', false)], /^Let the program read DATABASE_URL/],
    ['Redis cluster', {}, [reached, store('redis', false)], /^Let the program read REDIS_URL/],
    ['proxy', { upstream: 'set' }, [store(null, false)], /^Map the variables.*in the foreground\.$/],
  ])('made no connection to the %s: %j', async ([name, options, stores, fix]) => {
    const error = await refuse(options, stores);
    expect(error.what).toMatch(new RegExp(`^The server made no connection to the ${name}\\. The command`));
    expect(error.fix).toMatch(fix);
  });

  test.for<[string, string, WatchedStore]>([
    ['its command is not executable', 'exit 126', unreached],
    ['its command is not found', 'exit 127', unreached],
    ['the cluster does not answer', 'exit 3', gone],
  ])('is not blamed for a missing connection if %s', async ([, serve, watched]) => {
    expect((await refuse({ serve }, [watched])).what).toMatch(/^The command of --serve ended/);
  });

  test('is not blamed for a missing connection if its port is in use', async () => {
    const [port] = await reservePorts(1);
    const other = createServer((socket) => socket.destroy());
    onTestFinished(() => void other.close());
    await once(other.listen(port, '127.0.0.1'), 'listening');
    expect((await refuse({}, [unreached], port)).what).toMatch(/^The command of --serve found port/);
  });

  test('still gets a hint at --env if the connection may be that of --ready', async () => {
    const { what, fix } = await refuse({ ready: 'false' }, [reached]);
    expect(what).toMatch(/^The command of --serve ended/);
    expect(fix).toMatch(/^Correct the command.*--env/);
  });
});
