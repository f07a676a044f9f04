import { expect, test } from 'vitest';
import { clientEndpoint, linkName } from '../../../src/model/link-endpoint.ts';
import { testLimitMs } from '../../support/limits.ts';
import { until } from '../../support/until.ts';
import { dial, startNet, type End } from './support.ts';

/** The default `waitMs` outlasts `until`, which would otherwise take its expiry for the expected close. */
async function startEntrance(waitMs = testLimitMs, mostClients = 100) {
  const net = await startNet(['n1', 'n2'], { mostClients });
  const [port] = await net.proxy.openEntrances([{ from: clientEndpoint }], waitMs);
  const textAt = (node: string): string => net.nodes.get(node)!.client.text();
  return {
    ...net,
    textAt,
    awaitText: (node: string, text: string) => until(`${text} at ${node}`, () => textAt(node) === text),
    async send(text: string): Promise<End> {
      const end = await dial(port!);
      end.socket.write(text);
      return end;
    },
  };
}

test('a connection stays open without a successor, and ends when there is one', async () => {
  const { proxy, send, awaitText } = await startEntrance();
  await proxy.route([{ nodes: ['n1'] }]);
  const old = await send('a');
  await awaitText('n1', 'a');
  await proxy.route([{ nodes: [] }]);
  await send('waited');
  old.socket.write('b');
  await awaitText('n1', 'ab');
  await proxy.route([{ nodes: ['n2'] }]);
  await awaitText('n2', 'waited');
  await until('the reset', () => old.error === 'ECONNRESET');
});

test('a node that is down is skipped, and the faults of the chosen link apply', async () => {
  const { proxy, send, faults, link, textAt, awaitText } = await startEntrance();
  await proxy.route([{ nodes: ['n1', 'n2'] }]);
  await proxy.upstream('n1', null);
  await faults('cut client:n2');
  await send('abc');
  await until(
    'held bytes',
    async () => (await link(linkName({ from: clientEndpoint, to: 'n2' }))).held.forward === 3,
  );
  expect(textAt('n2')).toBe('');
  await faults();
  await awaitText('n2', 'abc');
});

test('after the longest wait a connection is refused, and no node ever gets its bytes', async () => {
  const { proxy, send, awaitText } = await startEntrance(300);
  const refused = await send('late');
  await until('the end of the answer', () => refused.ended);
  expect(refused.received().toString()).toBe('-CLUSTERDOWN no node took writes within 300ms\r\n');
  await proxy.route([{ nodes: ['n1'] }]);
  await send('next');
  await awaitText('n1', 'next');
});

test('waiting connections count for the limit on clients, and end with the proxy', async () => {
  const { proxy, send } = await startEntrance(testLimitMs, 1);
  const [first, second] = [await send('a'), await send('b')];
  await until('the first to give way', () => first.closed);
  expect(second.closed).toBe(false);
  await proxy.close();
  await until('the end of the second', () => second.closed);
});

test('an address of the followers spreads its connections', async () => {
  const { proxy, send, textAt } = await startEntrance();
  await proxy.route([{ nodes: ['n1', 'n2'], spreads: true }]);
  for (const text of 'aaaa') await send(text);
  await until('all four', () => textAt('n1') + textAt('n2') === 'aaaa');
  expect([textAt('n1'), textAt('n2')]).toEqual(['aa', 'aa']);
});

test('a connection that its client has closed does not count at an old leader that never closes', async () => {
  const { proxy, nodes, send, awaitText } = await startEntrance();
  const { accepted } = nodes.get('n1')!.client;
  const count = async () => (await proxy.counters()).addressConnections;
  await proxy.route([{ nodes: ['n1'], old: 'stale' }]);
  const [early, late] = [await send('a'), await send('a')];
  await awaitText('n1', 'aa');
  early.socket.end();
  await until('the first FIN', () => accepted.some(({ ended }) => ended));
  await proxy.route([{ nodes: ['n2'], old: 'stale' }]);
  expect(await count()).toMatchObject({ stuck: 1, atOldLeader: 1 });
  late.socket.end();
  await until('the second FIN', () => accepted.every(({ ended }) => ended));
  expect(await count()).toMatchObject({ stuck: 1, atOldLeader: 0 });
});
