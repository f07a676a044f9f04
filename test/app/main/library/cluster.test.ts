import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { summarizeClusters } from '../../../../src/cluster/state/attach.ts';
import { stateRoot } from '../../../../src/cluster/state/state-dir.ts';
import {
  Cluster,
  ReplabError,
  type Client,
  type ClientOptions,
  type UpOptions,
} from '../../../../src/app/main/library/index.ts';
import { exactDuration } from '../../../../src/lib/duration.ts';
import { longLimit, longLimitMs } from '../../../support/limits.ts';
import { tempDir, until } from '../../../support/until.ts';

async function up(options?: UpOptions): Promise<Cluster> {
  const cluster = await Cluster.up(options);
  onTestFinished(() => cluster.down());
  return cluster;
}

const names = (): readonly string[] => summarizeClusters(stateRoot()).map(({ name }) => name);

describe('Cluster', () => {
  test('gives a program its variables, and returns its exit code', async () => {
    const cluster = await up({ nodes: 1 });
    const url = await cluster.url();
    expect(await cluster.env('CACHE')).toMatchObject({
      REDIS_URL: url,
      CACHE: url,
      REDISCLI_AUTH: new URL(url).password,
      VALKEYCLI_AUTH: undefined,
    });
    const ran = await Cluster.runProgram(['sh', '-c', '[ "$A$B" = "$REDIS_URL$REPLICA_URL" ] && exit 42'], {
      nodes: 1,
      env: ['A', 'B=replicas'],
    });
    expect(ran).toMatchObject({ exit: 42, document: { outcome: 'failed' } });
    expect(names()).not.toContain(ran.document['cluster']);
  });

  test('warns of a file that does not load as it is written', async () => {
    const init = join(tempDir(), 'schema.sql');
    writeFileSync(init, 'pragma foreign_keys = on; create table t (a)');
    const emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
    onTestFinished(() => emitWarning.mockRestore());
    await up({ nodes: 1, init });
    expect(emitWarning).toHaveBeenCalledWith(expect.stringContaining('PRAGMA foreign_keys'), 'ReplabWarning');
  });

  test('a client goes on after its only node was replaced', async () => {
    const cluster = await up({ nodes: 1 });
    const client = cluster.client();
    onTestFinished(() => client.close());
    await client.incr('n');
    expect(await cluster.addNode()).toBe('n2');
    await cluster.removeNode('n1');
    expect(await client.incr('n')).toMatchObject({ value: '2', node: 'n2' });
  });

  test('with a preset: one client reads at followers and at the leader, and follows a failover', async () => {
    // The test waits for this timeout once. A stall of the same length deposes a leader, and leaves its write unknown.
    const cluster = await up({ preset: 'consensus', electionTimeout: '3s' });
    expect(await cluster.address()).toBe((await cluster.snapshot()).address);
    await expect(cluster.address({ shard: 1 })).rejects.toMatchObject({ code: 'usage' });
    const client = cluster.client({
      as: 'ann',
      guarantees: ['causal'],
      showEpoch: true,
      timeoutMs: longLimitMs,
    });
    onTestFinished(() => client.close());
    const { node } = await client.incr('n');
    expect(await client.get('n', { read: 'follower' })).toMatchObject({ value: '1' });
    await cluster.kill(node);
    expect(await client.incr('n')).toMatchObject({ value: '2' });
    expect(await client.get('n')).toMatchObject({ value: '2', role: 'leader' });
  });

  test('a switchover loses nothing, and lost names the write that a failover leaves behind', async () => {
    const cluster = await up({ nodes: 3 });
    const client = cluster.client();
    onTestFinished(() => client.close());
    await client.put('x', 'safe');
    await cluster.switchover('n3');
    await cluster.run(['wait', 'caught-up']);
    expect(await cluster.lost()).toMatchObject({ count: 0, complete: true });
    await cluster.run(['partition', 'n3/n1,n2']);
    expect(await client.put('x', 'stranded')).toMatchObject({ node: 'n3' });
    await cluster.failover({ to: 'n2', killOld: true });
    expect(await client.get('x')).toMatchObject({ value: 'safe', node: 'n2' });
    expect(await cluster.lost()).toMatchObject({ count: 1, writes: [{ key: 'x', value: 'stranded' }] });
  });

  test('without a leader: a put replaces what its client has read, and levels say how many replicas count', async () => {
    const cluster = await up({ mode: 'leaderless', nodes: 3 });
    const [ann, bob, anyone] = [{ as: 'ann' }, { as: 'bob' }, {}].map((options) => {
      const client = cluster.client(options);
      onTestFinished(() => client.close());
      return client;
    }) as [Client, Client, Client];
    expect(await ann.put('cart', 'milk', { w: 'all' })).toMatchObject({ copies: 3, values: ['milk'] });
    expect(await bob.put('cart', 'eggs')).toMatchObject({ values: ['milk', 'eggs'] });
    expect(await ann.get('cart', { r: 3 })).toMatchObject({
      value: 'eggs',
      values: ['milk', 'eggs'],
      role: 'replica',
    });
    expect(await ann.put('cart', 'both')).toMatchObject({ values: ['both'] });
    expect(await anyone.get('cart', { replicas: ['n1'] })).toMatchObject({ value: 'both', node: 'n1' });
    expect(await anyone.put('Key', 'V', { w: 'ALL', at: 'N2' })).toMatchObject({ copies: 3, node: 'n2' });
    expect(await anyone.get('Key', { read: 'N3', r: 'One' })).toMatchObject({ value: 'V', node: 'n3' });
    await expect(anyone.get('cart', { read: 'leader' })).rejects.toMatchObject({ code: 'unsupported' });
    expect((await cluster.snapshot('leaderless')).layout.nodes).toEqual(['n1', 'n2', 'n3']);
    await expect(cluster.snapshot('single-leader')).rejects.toThrow("Call snapshot('leaderless')");
  });

  test('comes up, breaks, heals and goes down as the commands do', async () => {
    const cluster = await up({ nodes: 3, sync: 'n2', writeTimeout: longLimit });
    const client = cluster.client();
    onTestFinished(() => client.close());
    expect((await cluster.snapshot()).options).toMatchObject({
      sync: 'n2',
      'write-timeout': exactDuration(longLimitMs),
    });
    const { node, copies } = await client.put('x', 'one');
    expect({ node, enough: copies >= 2 }).toEqual({ node: 'n1', enough: true });
    await cluster.wait('caught-up');

    const cut = await cluster.isolate('n3');
    await client.put('x', 'two');
    expect((await client.get('x', { read: 'n3' })).value).toBe('one');
    expect((await client.get('x')).value).toBe('two');
    expect(await cluster.holds('nodes[id="n3"].lag.entries >= 1', { within: longLimit })).toBe(true);
    expect((await cut.heal())!.payload).toBeGreaterThan(0);
    await cluster.wait('caught-up', { timeout: longLimit });
    expect((await client.get('x', { read: 'n3' })).value).toBe('two');

    await cluster.kill('@leader');
    await cluster.promote('n2');
    expect(await client.put('x', 'three')).toMatchObject({ node: 'n2' });
    const events = await cluster.events();
    expect(events.map(({ name }) => name)).toEqual(expect.arrayContaining(['up', 'killed', 'promoted']));

    await cluster.down();
    expect(names()).not.toContain(cluster.name);
    expect(existsSync(cluster.dir)).toBe(false);
    // Once more is no mistake.
    await cluster.down();
  });

  test('every kind of operation', async () => {
    const client = (await up({ nodes: 1 })).client({ read: 'n1' });
    onTestFinished(() => client.close());
    expect((await client.get('x')).value).toBeNull();
    expect((await client.incr('x', 5n)).value).toBe('5');
    expect(await client.cas('x', '5', '6')).toMatchObject({ swapped: true, value: '6' });
    expect(await client.cas('x', null, '7')).toMatchObject({ swapped: false, value: '6' });
    expect(await client.cas('x', '6', null)).toMatchObject({ swapped: true, value: null });
    await client.put('y', 'z');
    expect((await client.del('x', 'y')).deleted).toBe(1);
  });

  test('sessions: what a client has seen is promised to it, and to another device that learns of it', async () => {
    const cluster = await up({ nodes: 3 });
    const open = (options: ClientOptions): Client => {
      const client = cluster.client({ guarantees: ['read-your-writes'], waitMs: 100, ...options });
      onTestFinished(() => client.close());
      return client;
    };
    const [laptop, phone] = [open({ as: 'alice' }), open({ as: 'phone', read: 'n3' })];
    await cluster.cut('n1:n3');
    await laptop.put('x', 'mine');
    // The read moves on to n2, where it must not have to wait again.
    await cluster.run(['wait', 'caught-up', 'n2', '--timeout', longLimit]);
    expect(await laptop.get('x', { read: 'n3' })).toMatchObject({
      value: 'mine',
      moved: [{ node: 'n3', why: 'not-seen-yet' }],
    });
    expect(await phone.get('x')).toMatchObject({ value: null, node: 'n3', moved: [] });
    phone.learn(laptop.token());
    // At once: they are done one after another.
    const both = await Promise.all([phone.get('x'), phone.get('x')]);
    expect(both.map(({ value }) => value)).toEqual(['mine', 'mine']);
    expect(laptop.counts).toMatchObject({ writes: 1, waits: 1, moves: 1 });
    expect(Object.values(laptop.counts.readsAt).reduce((sum, reads) => sum + reads, 0)).toBe(1);
    const nobody = open({ guarantees: ['causal'], read: 'n3' });
    await nobody.put('x', 'nobody');
    expect((await nobody.get('x')).value).toBe('nobody');
  });

  test('what fails says what, and whether it certainly did not happen', async () => {
    const cluster = await up({ nodes: 2, sync: 1, writeTimeout: '200ms' });
    const client = cluster.client();
    onTestFinished(() => client.close());
    await cluster.fault('isolate n2', { for: '10m' });
    const unknown = await client.put('x', '1').catch((error: unknown) => error);
    expect(unknown).toBeInstanceOf(ReplabError);
    expect(unknown).toMatchObject({ code: 'not-replicated', definite: false });
    await cluster.kill('n1');
    await expect(client.put('x', '2')).rejects.toMatchObject({ code: 'no-leader', definite: true });
    await expect(cluster.run('kill n9')).rejects.toMatchObject({ code: 'no-such-node' });
    for (const line of ["put 'x", '', 'replab', 'help', 'put --help'])
      await expect(cluster.run(line)).rejects.toMatchObject({ code: 'usage' });
    expect((await cluster.run('diff')).exit).toBe(2);
  });

  test('up that fails throws, and leaves nothing', async () => {
    await expect(Cluster.up({ name: 'broken', nodes: 0 })).rejects.toMatchObject({ code: 'usage' });
    const aborted = Cluster.up({ name: 'aborted' }, AbortSignal.timeout(50));
    await expect(aborted).rejects.toMatchObject({ code: 'interrupted' });
    expect(names()).not.toContain('aborted');
  });

  test('several stand side by side; one that is up can be connected to, and stays', async () => {
    const [one, other] = await Promise.all([up({ nodes: 1 }), up({ nodes: 1 })]);
    {
      await using again = await Cluster.connect(one.name);
      await again.run('put x here');
    }
    expect(await one.run('get x')).toMatchObject({ document: { value: 'here' } });
    expect(await other.run('get x')).toMatchObject({ document: { value: null } });
    await one.reset();
    expect(await one.run('get x')).toMatchObject({ document: { found: false } });
  });

  test('with several leaders, the edits of a client merge', async () => {
    const cluster = await up({ mode: 'multi-leader', nodes: 2, offline: 'n2' });
    const client = cluster.client();
    await expect(client.edit('cart', 'add' as never)).rejects.toMatchObject({ code: 'usage' });
    await client.edit('cart', { verb: 'add', name: 'milk' });
    expect(await client.edit('cart', { verb: 'add', name: 'eggs' }, { at: 'n2' })).toMatchObject({
      value: '["eggs"]',
    });
    await cluster.run('online n2');
    await cluster.run('wait converged');
    expect(await client.get('cart')).toMatchObject({ value: '["eggs","milk"]' });
  });

  test('with several leaders, the first write after a promotion finds the new leader', async () => {
    const cluster = await up({
      mode: 'multi-leader',
      regions: 'eu:n1,n2/us:n3',
      avoid: 'home',
      homes: 'x:eu',
    });
    const client = cluster.client();
    // A round of probes can end just in time by chance, so one try proves little.
    for (const turn of [0, 1, 2, 3, 4, 5]) {
      const [old, next] = turn % 2 === 0 ? (['n1', 'n2'] as const) : (['n2', 'n1'] as const);
      await cluster.kill(old);
      await cluster.promote(next);
      expect(await client.put('x', '1')).toMatchObject({ node: next });
      await cluster.start(old);
      await cluster.wait('converged');
    }
  });

  test('a trap says which commit it hit, also after its end', async () => {
    const cluster = await up({ nodes: 1 });
    const trap = await cluster.trap('lose-reply', { match: 'seat' });
    await cluster.client().put('seat', 'own');
    expect(await trap.hit()).toBeNull();
    await expect(cluster.run('put seat alice --as-app')).rejects.toMatchObject({ definite: false });
    const hit = await trap.hit();
    expect(hit?.statement).toContain('alice');
    await trap.heal();
    expect(await trap.hit()).toEqual(hit);
  });

  test('it ends with its process, however that ends', async () => {
    const fixture = fileURLToPath(new URL('fixtures/holds-cluster.ts', import.meta.url));
    const child = spawn(process.execPath, [fixture], { stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill('SIGKILL'));
    const [said] = (await once(child.stdout, 'data')) as [Buffer];
    const name = said.toString().trim();
    expect(names()).toContain(name);
    child.kill('SIGKILL');
    await until('it is gone', () => !names().includes(name));
  });
});
