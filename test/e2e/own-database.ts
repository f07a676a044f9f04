import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { atEnd } from '../support/until.ts';

/** Stands for the user's own database: a listener on a free port that counts its connections. `write` is a shell command. */
export async function startOwnDatabase() {
  const server = createServer((socket) => {
    mine.connections += 1;
    socket
      .on('error', () => {})
      .resume()
      .end();
  }).listen(0, '127.0.0.1');
  atEnd(() => void server.close());
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const mine = { port, connections: 0, write: `bash -c "echo FLUSHALL > /dev/tcp/127.0.0.1/${port}"` };
  return mine;
}
