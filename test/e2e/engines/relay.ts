import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { atEnd } from '../../support/until.ts';

/**
 * Opens a TCP relay to a local port, until the test ends, and returns the relay's port. The server's bytes reach the client by
 * themselves. `onConnection` decides when the client's bytes reach the server.
 */
export async function openRelay(
  serverPort: number,
  onConnection: (client: Socket, server: Socket) => void,
): Promise<number> {
  const relay = createServer((client) => {
    const server = connect(serverPort, '127.0.0.1');
    onConnection(client, server);
    client.on('error', () => server.destroy());
    server.on('error', () => client.destroy()).pipe(client);
  }).listen(0, '127.0.0.1');
  atEnd(() => void relay.close());
  await once(relay, 'listening');
  return (relay.address() as AddressInfo).port;
}
