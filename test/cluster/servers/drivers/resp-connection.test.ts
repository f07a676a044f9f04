import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { openResp } from '../../../../src/cluster/servers/drivers/resp-connection.ts';
import { longLimitMs } from '../../../support/limits.ts';

test('a command that is given up before the connection is open does not reach the server later', async () => {
  let received = '';
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => {
      received += data.toString();
      socket.write('+OK\r\n'.repeat(data.toString().split('*').length - 1));
    });
  }).listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;

  const first = openResp(address, 'pw');
  const givenUp = first.ask(['SET', 'x', 'given up'], longLimitMs);
  first.close();
  // This tells the user that the write did not happen.
  expect(await givenUp).toMatchObject({ type: 'unreachable' });

  // The server has read the first connection by the time it has answered a later one twice.
  const second = openResp(address, 'pw');
  onTestFinished(() => second.close());
  for (const word of ['one', 'two'])
    expect(await second.ask(['ECHO', word], longLimitMs)).toMatchObject({ type: 'reply' });
  expect(received).not.toContain('given up');
});
