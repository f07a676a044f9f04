import { expect, test } from 'vitest';
import { clientPlace, linkName } from '../../../src/model/place.ts';
import { until } from '../../support/until.ts';
import { startNet } from './support.ts';

const ping = '\u0001\0\0\0\u000E';

test('the gate holds the Nth request of a connection, and counts neither a ping nor a second chunk', async () => {
  const { proxy, dial, nodes } = await startNet(['n1']);
  const server = nodes.get('n1')!.client;
  await proxy.setGate({ nodes: ['n1'], holds: { nth: 2, skip: 0 } });
  const client = await dial(linkName({ from: clientPlace, to: 'n1' }));
  async function send(text: string) {
    client.socket.write(text);
    await until(text, () => server.text().endsWith(text));
  }
  async function reply() {
    const { length } = client.received();
    server.accepted[0]!.socket.write('ok');
    await until('the reply', () => client.received().length > length);
  }
  await send('the start of a login');
  await send('the rest of the login');
  await reply();
  await send(ping);
  await reply();
  client.socket.write('insert into orders');
  await until('the query at the gate', async () => (await proxy.viewGate()).held === 1);
  expect(await proxy.viewGate()).toEqual({ requests: [2], held: 1 });
  await proxy.setGate({ nodes: ['n1'], holds: null });
  expect(await proxy.viewGate()).toEqual({ requests: [], held: 1 });
  expect(server.text().endsWith(ping)).toBe(true);
  await proxy.setGate(null);
  await until('the query at the server', () => server.text().endsWith('insert into orders'));
});
