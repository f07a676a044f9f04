import { describe, expect, test } from 'vitest';
import { clientMemory, ClientMemory } from '../../../src/node/process/client-memory.ts';
import { encodeCommand } from '../../../src/node/process/resp-writer.ts';
import { maxValueBytes } from '../../../src/replication/requests/limits.ts';
import type { Outcome } from '../../../src/replication/requests/request.ts';
import { until } from '../../support/until.ts';
import { anonymousClient, respClient, type RespClient } from './resp-client.ts';
import { okOf, scriptedNode, type Asked } from './scripted-node.ts';

const holdingWrites = ({ request: { op } }: Asked): Outcome | 'hold' =>
  op.kind === 'put' ? 'hold' : okOf({ kind: 'value', value: 'v' });

const value = 'v'.repeat(maxValueBytes);

describe('a node with more clients than it can serve', () => {
  test('a newcomer gets the place of the quietest, or is told that all of them wait', async () => {
    const { clientPort, asked, node } = await scriptedNode(holdingWrites, { mostClients: 3 });
    const clients = [
      await respClient(clientPort),
      await respClient(clientPort),
      await respClient(clientPort),
    ];
    for (const client of clients) await client.ask('PING');
    await clients[0]!.ask('PING');
    clients.push(await respClient(clientPort));
    expect(await clients[3]!.ask('PING')).toBe('+PONG');
    await until('the quietest to be gone', () => clients[1]!.closed());
    expect(clients.map((client) => client.closed())).toEqual([false, true, false, false]);

    for (const client of clients) if (!client.closed()) client.write('SET x 1\r\n');
    await until('all to wait', () => asked.length === 3);
    const refused = await anonymousClient(clientPort);
    expect(await refused.ask('PING')).toMatch(/^-REFUSED overloaded it serves 3 clients at a time/);
    await until('its end', () => refused.closed());
    expect(node.report().dropped).toEqual({ 'too-many-clients': 2 });
  });

  test('large commands that are never finished are let go; who goes on sending is served', async () => {
    const { clientPort, asked, node } = await scriptedNode(() => okOf({ kind: 'written' }));
    const half = encodeCommand(['SET', 'x', value]).slice(0, -10);
    const most = Math.ceil(clientMemory.held / half.length);
    const clients: RespClient[] = [];
    for (let i = 0; i < most + 4; i += 1) {
      const client = await respClient(clientPort);
      client.write(half);
      clients.push(client);
    }
    await until('some to be refused', () => clients.some(({ replies }) => replies.length > 0));
    const late = await respClient(clientPort);
    expect(await late.ask('SET', 'y', value)).toBe('+OK');
    expect(asked.map(({ request: { op } }) => op.kind === 'put' && op.key)).toEqual(['y']);
    const refused = clients.flatMap(({ replies }) => replies);
    for (const reply of refused)
      expect(reply).toMatch(/^-REFUSED overloaded incomplete commands and unread replies/);
    expect(refused.length).toBeLessThan(clients.length / 2);
    expect(node.report().dropped['client-memory']).toBeGreaterThanOrEqual(refused.length);
  });

  test('one client has 16 MiB of commands open at most', async () => {
    const { clientPort, asked, answer } = await scriptedNode(holdingWrites);
    const client = await respClient(clientPort);
    client.write(encodeCommand(['SET', 'x', value]).repeat(3));
    await until('two to be open', () => asked.length === 2);
    expect(await (await respClient(clientPort)).ask('GET', 'x')).toBe('v');
    expect(asked.filter(({ request: { op } }) => op.kind === 'put')).toHaveLength(2);
    answer(asked[0]!.id, okOf({ kind: 'written' }));
    await until('the third', () => asked.length === 4);
  });

  test('while all clients together have too much open, there is no room for more, and then there is', () => {
    const holders = [1, 2, 3].map((heardAt) => ({
      heardAt,
      heldBytes: 0,
      openBytes: 0,
      endForMemory: () => {},
    }));
    const memory = new ClientMemory(holders);
    const fullWith = (openBytes: number): boolean => {
      for (const holder of holders) holder.openBytes = openBytes;
      memory.grow(clientMemory.open);
      return memory.full;
    };
    expect([0, clientMemory.open / 2, clientMemory.open / 4].map(fullWith)).toEqual([false, true, false]);
  });
});
