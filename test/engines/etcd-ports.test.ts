import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import type { ServerNode } from '../../src/cluster/servers/server.ts';
import { nameSocketFile, openEtcdPorts } from '../../src/engines/etcd/ports.ts';
import { tempDir } from '../support/until.ts';

test('clients of etcd wait for the login, and only this process reaches the port for peers', async () => {
  const dir = tempDir();
  const ended = new AbortController();
  const { signal } = ended;
  onTestFinished(() => ended.abort());
  const served: string[] = [];
  for (const service of ['client', 'peer'] as const) {
    const server = createServer((socket) => {
      served.push(service);
      socket.end(service);
    });
    await once(server.listen({ path: join(dir, nameSocketFile(service)), signal }), 'listening');
  }
  const [port, peer] = (await reservePorts(2, signal)) as [number, number];
  const login = Promise.withResolvers<boolean>();
  const node = { dir, signal, endpoint: { port }, ports: { peer } } as unknown as ServerNode;
  await openEtcdPorts(node, login.promise);

  const early = text(connect(port, '127.0.0.1'));
  // Descendants count as this process, so the stranger connects only after its shell has ended.
  const script = `while (process.ppid == process.argv[1]);
    net.connect(${peer}, '127.0.0.1').on('error', (e) => console.log(e.code)).pipe(process.stdout)`;
  const stranger = promisify(execFile)('sh', ['-c', '"$0" -e "$1" $$ &', process.execPath, script]);
  expect((await stranger).stdout).toBe('ECONNRESET\n');
  expect(await text(connect(peer, '127.0.0.1'))).toBe('peer');
  expect(served).toEqual(['peer']);

  login.resolve(true);
  expect(await early).toBe('client');
});
