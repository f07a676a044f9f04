import { describe, expect, test } from 'vitest';
import { clusterDir } from '../../../../src/cluster/state/state-dir.ts';
import { Writers } from '../../../soak/writers.ts';
import { until } from '../../../support/until.ts';
import { ask, eventsAfter, freshSnapshot, useCluster } from '../../../cluster/supervisor/live.ts';
import { specOf } from '../../../cluster/supervisor/specs.ts';

/** Each test begins with all nodes up, healed and caught up, whatever the one before left. */
describe('leadership and settings', () => {
  const live = useCluster(specOf('c1', 3, { sync: '1', 'election-timeout': '10s' }));

  test('promote refuses a node behind another that answers, and its epochs only grow', async () => {
    await live.settle();
    const led = await live.leader();
    const [a, b] = await live.followers();
    const { client } = live.cluster;
    await client.request('fault', { fault: { kind: 'isolate', node: b } });
    expect(await ask(live.cluster, led, 'SET ahead 1')).toBe('+OK');
    await client.request('node', { action: 'kill', nodes: [led] });
    expect((await freshSnapshot(live.cluster)).leaders).toEqual([]);
    await expect(client.request('promote', { node: led, force: false })).rejects.toMatchObject({
      code: 'node-down',
    });
    await expect(client.request('promote', { node: 'n9', force: false })).rejects.toMatchObject({
      code: 'no-such-node',
    });
    await expect(client.request('promote', { node: b, force: false })).rejects.toMatchObject({
      code: 'behind',
      facts: { ahead: a },
    });
    const promoted = await client.request('promote', { node: a, force: false });
    expect(promoted).toMatchObject({ changed: true, node: a });
    const names = (await eventsAfter(live.cluster, promoted.event))
      .filter(({ node }) => node === a)
      .map(({ name }) => name);
    expect(names).toContain('promoted');
    expect(await client.request('promote', { node: a, force: false })).toMatchObject({
      changed: false,
      epoch: promoted.epoch,
    });
    await client.request('heal', { ids: null });
    await client.request('node', { action: 'start', nodes: [led] });
    await live.settle();
    expect(await live.leader()).toBe(a);
    const next = await client.request('promote', { node: led, force: false });
    expect(Number.parseInt(next.epoch, 10)).toBeGreaterThan(Number.parseInt(promoted.epoch, 10));
  });

  test('promote --force: what only the others have is lost on purpose', async () => {
    await live.settle();
    const led = await live.leader();
    const [, b] = await live.followers();
    const { client } = live.cluster;
    await client.request('fault', { fault: { kind: 'isolate', node: b } });
    expect(await ask(live.cluster, led, 'SET lost-on-purpose 1')).toBe('+OK');
    await expect(client.request('promote', { node: b, force: false })).rejects.toMatchObject({
      code: 'not-reached',
      facts: { leader: led, missing: 1 },
    });
    const promoted = await client.request('promote', { node: b, force: true });
    await client.request('heal', { ids: null });
    await live.settle();
    expect((await freshSnapshot(live.cluster)).leaders).toMatchObject([
      { id: b, epoch: { text: promoted.epoch } },
    ]);
    expect(await ask(live.cluster, b, 'GET lost-on-purpose')).toBe('$-1');
  });

  test.for(['1', 'majority', 'n2'])('promotions under load lose nothing with sync %s', async (sync) => {
    await live.settle();
    const { client } = live.cluster;
    await client.request('set', { settings: { sync, 'write-timeout': '5s' } });
    const load = new Writers(clusterDir(live.root, 'c1'), 8, 0);
    for (let i = 0; i < 6; i += 1) {
      const enough = load.acknowledged.size + 50;
      await until('clients write', () => load.acknowledged.size >= enough);
      const from = await live.leader();
      const node = (await live.followers())[i % 2]!;
      expect(await client.request('promote', { node, force: false })).toMatchObject({ changed: true, from });
    }
    await load.stop();
    const leader = await live.leader();
    const keys = [...load.acknowledged.keys()];
    expect(await ask(live.cluster, leader, `EXISTS ${keys.join(' ')}`)).toBe(`:${keys.length}`);
    await client.request('set', { settings: { sync: '1' } });
  });

  test('of two promotions at once the second begins when the first is done', async () => {
    await live.settle();
    const led = await live.leader();
    const [a, b] = await live.followers();
    const { client } = live.cluster;
    const both = [a, b].map((node) => client.request('promote', { node, force: false }));
    expect(await Promise.all(both)).toMatchObject([{ from: led }, { from: a }]);
    expect(await live.leader()).toBe(b);
  });

  test('not-reached, leader-lost: says how far the node is, and the fix helps', async () => {
    await live.settle();
    const led = await live.leader();
    const [, b] = await live.followers();
    const { client } = live.cluster;
    const promoteB = (onItem = (): void => {}) =>
      client.request('promote', { node: b, force: false }, { onItem });
    await client.request('fault', { fault: { kind: 'disk', node: b, trouble: 'full' } });
    expect(await ask(live.cluster, led, 'SET not-there-yet 1')).toBe('+OK');
    await expect(promoteB()).rejects.toMatchObject({
      code: 'not-reached',
      facts: { leader: led, missing: 1 },
    });
    expect(await ask(live.cluster, led, 'SET led-on 1')).toBe('+OK');
    // It is told after a second that the node lacks something; then the leader dies.
    const kill = (): void => void client.request('node', { action: 'kill', nodes: [led] });
    await expect(promoteB(kill)).rejects.toMatchObject({ code: 'leader-lost', facts: { missing: 2 } });
    await client.request('node', { action: 'start', nodes: [led] });
    await client.request('heal', { ids: null });
    expect(await promoteB()).toMatchObject({ changed: true, from: led });
  });

  test('not-taken-over: the leader that had handed over leads again', async () => {
    await live.settle();
    const led = await live.leader();
    const [a] = await live.followers();
    const { client } = live.cluster;
    await client.request('fault', { fault: { kind: 'disk', node: a, trouble: 'full' } });
    const promoted = client.request('promote', { node: a, force: false });
    await expect(promoted).rejects.toMatchObject({ code: 'not-taken-over', facts: { leader: led } });
    expect(await ask(live.cluster, led, 'SET leads-again 1')).toBe('+OK');
  });

  test('a paused node is not promoted', async () => {
    await live.settle();
    const [n] = await live.followers();
    await live.cluster.client.request('node', { action: 'pause', nodes: [n] });
    const promote = live.cluster.client.request('promote', { node: n, force: true });
    await expect(promote).rejects.toMatchObject({ code: 'node-silent', facts: { state: 'paused' } });
  });

  test('set goes through the leader’s log; what cannot be set says why', async () => {
    await live.settle();
    const { client } = live.cluster;
    const set = await client.request('set', { settings: { sync: 'all' } });
    expect(set).toMatchObject({ changed: true, settings: { sync: 'all', ack: 'durable' } });
    expect((await freshSnapshot(live.cluster)).options['sync']).toBe('all');
    expect(await client.request('set', { settings: { sync: 'all' } })).toMatchObject({ changed: false });
    await client.request('set', { settings: { sync: '1' } });
    const refused = { speed: 'high', sync: 'n9' };
    const codes = { speed: 'bad-setting', sync: 'bad-setting' };
    for (const [name, value] of Object.entries(refused)) {
      const code = codes[name as keyof typeof codes];
      await expect(client.request('set', { settings: { [name]: value } })).rejects.toMatchObject({ code });
    }
  });
});
