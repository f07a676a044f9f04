// @module-tag full
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { tryOr } from '../../../../src/lib/try-or.ts';
import type { Snapshot } from '../../../../src/model/snapshot.ts';
import { isLinux } from '../../../support/missing.ts';
import { atEnd, tempDir } from '../../../support/until.ts';
import { cluster, shell, type Shell } from '../../replab.ts';
import { listListeningAddresses, listProcessTree } from '../footprint.ts';
import { isEngineInstalled } from '../installed.ts';
import { listDifferences, readCopies, settle } from '../replicas.ts';
import { listShardPaths, openHttp } from './http.ts';
import { expectSeededRunToHold } from './seeded-run.ts';

const hasCouch = await isEngineInstalled('couchdb');
const database = 'shop';
const noDifference = { exit: 0, n1: [], n2: [], n3: [] };
const seeds = Array.from(
  { length: Number(process.env['REPLAB_COUCHDB_SEEDS'] ?? 1) },
  (_, i) => Number(process.env['REPLAB_SEED'] ?? 1) + i,
);

function readProc(pid: number | string, name: string): string {
  return tryOr(() => readFileSync(`/proc/${pid}/${name}`, 'utf8'), '');
}

async function findSupervisor({ json }: Shell): Promise<number> {
  return (await json<{ clusters: { pid: number }[] }>('ls')).clusters[0]!.pid;
}

/** Stores a revision in one file of one node. Without anti-entropy, no other node hears of it. */
async function plant(
  own: Shell,
  node: string,
  name: string,
  document: { _id: string; _rev: string; value?: string },
): Promise<void> {
  const http = await openHttp(own, node);
  const { range } = (
    await http<{ range: string }>('GET', `/${name}/_shards/${encodeURIComponent(document._id)}`)
  ).body;
  const shard = (await listShardPaths(http, name)).find((path) => path.includes(range));
  const answer = await http('POST', `${shard}/_bulk_docs`, { docs: [document], new_edits: false });
  expect(answer).toEqual({ status: 201, body: [] });
}

test.skipIf(!hasCouch)('nano works under run', async () => {
  const program = join(import.meta.dirname, 'fixtures/nano-program.ts');
  const ran = await shell().run(['run', '--engine', 'couchdb', '--', process.execPath, program, 'replab']);
  expect(ran).toMatchObject({ exit: 0, stdout: '{"statusCode":409,"items":["eggs","rice"]}\n' });
  expect(ran.stderr).toContain('to the cluster address, 0 to REPLICA_URL');
});

test.skipIf(!hasCouch)('reset returns to the data of --setup', async () => {
  const own = await cluster('--engine', 'couchdb', '--nodes', '2', '--setup', 'replab put seed 1 >/dev/null');
  await own.ok('put', 'seed', '2');
  await own.ok('put', 'later', '1');
  await own.ok('reset');
  expect(await readCopies(own, 'seed')).toEqual({ n1: ['1'], n2: ['1'] });
  expect(await readCopies(own, 'later')).toEqual({ n1: [], n2: [] });
});

describe.skipIf(!hasCouch)('a cluster of CouchDB', () => {
  const stateHome = join(tempDir(), 'my state');
  const own = shell(stateHome);
  const { ok, json, say } = own;
  /** Plays the user's own epmd, which ERL_EPMD_PORT names. */
  const epmd = { callers: 0, server: createServer((socket) => void ((epmd.callers += 1), socket.destroy())) };
  atEnd(() => void epmd.server.close());

  beforeAll(async () => {
    await once(epmd.server.listen(0, '127.0.0.1'), 'listening');
    const env = { ERL_EPMD_PORT: String((epmd.server.address() as AddressInfo).port) };
    const flags = [
      '--anti-entropy',
      'off',
      '--database',
      database,
      '--config',
      'couchdb.max_document_size=5000',
    ];
    const { exit, stderr } = await own.run(['up', '--engine', 'couchdb', ...flags], { env });
    if (exit !== 0) throw new Error(stderr);
  });
  beforeEach(async () => void (await ok('reset')));

  test('--database and --config reach every node', async () => {
    await ok('put', 'x', '1', '--w', 'all');
    for (const node of ['n1', 'n2', 'n3']) {
      const http = await openHttp(own, node);
      expect(await http('GET', `/${database}/x`)).toMatchObject({ body: { value: '1' } });
      expect(await http('GET', '/_node/_local/_config/chttpd_auth_lockout')).toMatchObject({
        body: { mode: 'off' },
      });
      const { exit, stderr } = await say(['put', 'large', 'x'.repeat(6000), '--at', node]);
      expect({ exit, stderr }).toEqual({ exit: 8, stderr: expect.stringContaining('413') });
    }
  });

  test('a key keeps its characters, and one that CouchDB cannot take is refused', async () => {
    const keys = ['a/b', 'a%2Fb', 'a+b', 'a b', '100%', '.', '..', 'a?b#c', 'ключ 🔑', 'é'.repeat(1024)];
    for (const [i, key] of keys.entries()) await ok('put', key, String(i), '--w', 'all');
    const { body } = await (await openHttp(own))<{ rows: { id: string }[] }>('GET', `/${database}/_all_docs`);
    expect(body.rows.map(({ id }) => id).toSorted()).toEqual(keys.toSorted());
    for (const [i, key] of keys.entries()) {
      expect(await json('get', key), key).toMatchObject({ value: String(i) });
      expect((await readCopies(own, key))['n3'], key).toEqual([String(i)]);
      expect(await json('del', key, '--w', 'all'), key).toMatchObject({ copies: 3 });
    }
    for (const key of ['_design/x', `${'é'.repeat(1024)}x`])
      expect((await say(['put', key, '1'])).exit).toBe(8);
  });

  test('a write on a revision that another write has replaced is refused', async () => {
    await ok('put', 'x', 'first', '--as', 'ann', '--w', 'all');
    await ok('put', 'x', 'second', '--w', 'all');
    const refused = await say(['put', 'x', 'late', '--as', 'ann']);
    expect(refused).toMatchObject({ exit: 8, stderr: expect.stringContaining('409') });
    expect(await readCopies(own, 'x')).toEqual({ n1: ['second'], n2: ['second'], n3: ['second'] });
  });

  test('below its quorum, a write is stored with an unknown outcome, and a read answers', async () => {
    await ok('put', 'x', 'old', '--w', 'all');
    await ok('isolate', 'n3', '--reset');
    await settle(own, 'suspects');
    await ok('put', 'x', 'new', '--at', 'n1');
    const read = await say(['get', 'x', '--r', 'all', '--at', 'n3']);
    expect(read).toMatchObject({ exit: 0, stdout: expect.stringContaining('old') });
    expect(read.stdout + read.stderr).toMatch(/only\s+1\s+of\s+the\s+3\s+replicas/);
    const written = await say(['put', 'y', 'alone', '--at', 'n3']);
    expect(written).toMatchObject({ exit: 9, stderr: expect.stringContaining('202') });
    await ok('put', 'z', 'unseen', '--at', 'n1');
    expect((await say(['del', 'z', '--at', 'n3'])).exit).toBe(8);
    await ok('heal');
    await settle(own, 'suspects');
    await ok('repair');
    expect(await readCopies(own, 'y')).toEqual({ n1: ['alone'], n2: ['alone'], n3: ['alone'] });
  });

  test('diff, wait converged, repair and reset cover all databases, wherever their shards are', async () => {
    const http = await openHttp(own, 'n1');
    const docs = Array.from({ length: 12 }, (_, i) => ({ _id: `d${i}` }));
    for (const [name, query] of Object.entries({ plain: '', split: '?q=4', single: '?n=1&q=2' })) {
      expect((await http('PUT', `/${name}${query}`)).status).toBe(201);
      expect(
        (await http('POST', `/${name}/_bulk_docs?w=${name === 'single' ? 1 : 3}`, { docs })).status,
      ).toBe(201);
    }
    await settle(own, 'converged');
    expect(await listDifferences(own)).toEqual(noDifference);

    for (const name of ['plain', 'split']) {
      await plant(own, 'n2', name, { _id: 'extra', _rev: '1-a' });
      expect((await say(['wait', 'converged', '--timeout', '1s'])).exit).toBe(5);
      const lacked = [`_db/${name}/extra`];
      expect(await listDifferences(own)).toEqual({ exit: 2, n1: lacked, n2: [], n3: lacked });
      await ok('repair');
      expect(await listDifferences(own)).toEqual(noDifference);
    }

    expect(await json('reset')).toMatchObject({ inPlace: true });
    for (const node of ['n1', 'n2', 'n3'])
      expect((await (await openHttp(own, node))('GET', '/_all_dbs')).body).toEqual([database]);
  });

  test('the first read and the first deletion find a sibling that only one replica has', async () => {
    for (const _id of ['read', 'deleted', '_design/app'])
      for (const [node, value] of Object.entries({ n1: 'a', n2: 'a', n3: 'b' }))
        await plant(own, node, database, { _id, _rev: `1-${value}`, value });
    for (const key of ['read', '_design/app'])
      expect(await json('get', key, '--r', 'all')).toMatchObject({ values: ['a', 'b'] });
    // A replica that the read has not repaired yet leaves the outcome unknown.
    expect([0, 9]).toContain((await say(['del', 'deleted', '--w', 'all'])).exit);
    await ok('repair');
    expect(await readCopies(own, 'deleted')).toEqual({ n1: [], n2: [], n3: [] });
    expect(await listDifferences(own)).toEqual(noDifference);
  });

  test('a write is not confirmed while a sibling that it should replace may be left', async () => {
    for (const node of ['n1', 'n2', 'n3'])
      await plant(own, node, database, { _id: 'x', _rev: '1-b', value: 'b' });
    await plant(own, 'n3', database, { _id: 'x', _rev: '1-a', value: 'a' });
    await ok('get', 'x', '--replicas', 'n3', '--as', 'ann');
    await ok('isolate', 'n3', '--reset');
    await settle(own, 'suspects');
    expect(await say(['del', 'x', '--as', 'ann', '--at', 'n1'])).toMatchObject({
      exit: 9,
      stderr: expect.stringContaining('1-a'),
    });
  });

  test('a database that both sides of a cut have created is a divergence', async () => {
    await ok('isolate', 'n3', '--reset');
    await settle(own, 'suspects');
    for (const [node, shards] of Object.entries({ n1: 1, n3: 2 }))
      expect((await (await openHttp(own, node))('PUT', `/twin?q=${shards}`)).status).toBeLessThan(300);
    await ok('heal');
    await settle(own, 'suspects');
    expect(await say(['repair'])).toMatchObject({ exit: 9, stderr: expect.stringContaining('twin') });
    expect(await listDifferences(own)).toMatchObject({ exit: 1, n1: expect.arrayContaining(['_db/twin']) });
    expect(await json('status')).toMatchObject({ divergence: { state: 'diverged' } });
  });

  test('a repair that spreads a purge ends, and counts no copy', async () => {
    await ok('put', 'x', '1', '--w', 'all');
    const http = await openHttp(own, 'n3');
    const { _rev } = (await http<{ _rev: string }>('GET', `/${database}/x`)).body;
    const [shard] = await listShardPaths(http, database);
    expect((await http('POST', `${shard}/_purge`, { x: [_rev] })).status).toBeLessThan(300);
    // Only rounds with n3 run. In a round between n1 and n2, one could copy the document to the other just after its purge.
    expect(await json('repair', 'n3')).toMatchObject({ keysCopied: 0 });
    expect(await readCopies(own, 'x')).toEqual({ n1: [], n2: [], n3: [] });
  });

  test('two bodies under one revision are a difference that no repair hides', async () => {
    for (const [node, value] of Object.entries({ n1: 'a', n2: 'a', n3: 'b' }))
      await plant(own, node, database, { _id: 'x', _rev: '1-a', value });
    expect(await say(['repair'])).toMatchObject({
      exit: 9,
      stderr: expect.stringMatching(/n1\s+and\s+n3\s+have\s+different\s+values.*replab\s+diff/is),
    });
    expect(JSON.parse((await say(['diff', '--json'])).stdout)).toMatchObject({ exit: 1, state: 'diverged' });
    expect((await say(['wait', 'converged', '--timeout', '1s'])).exit).toBe(5);
    await ok('put', 'x', 'c', '--w', 'all');
    await ok('repair');
  });

  test('an attachment that one edit keeps and an equal one uploads again is no difference', async () => {
    const _attachments = { photo: { content_type: 'image/png', data: btoa('picture') } };
    const http = await openHttp(own, 'n1');
    const { rev: _rev } = (await http<{ rev: string }>('PUT', `/${database}/x?w=3`, { _attachments })).body;
    const [shard] = await listShardPaths(http, database);
    const seen = [];
    for (const [node, photo] of Object.entries({ n1: { stub: true }, n3: _attachments.photo })) {
      const at = await openHttp(own, node);
      await at('PUT', `${shard}/x`, { _rev, title: 'new', _attachments: { photo } });
      seen.push((await at<{ _rev: string }>('GET', `${shard}/x`)).body);
    }
    expect(seen).toMatchObject([
      { _attachments: { photo: { revpos: 1 } } },
      { _attachments: { photo: { revpos: 2 } }, _rev: seen[0]!._rev },
    ]);
    await ok('repair');
    expect(await listDifferences(own)).toEqual(noDifference);
  });

  test('a disk from before a reset, which would hide newer writes, is not restored', async () => {
    await ok('disk', 'n3', 'save', 'early');
    await ok('reset');
    await ok('put', 'x', 'new', '--w', 'all');
    expect(await say(['disk', 'n3', 'restore', 'early'])).toMatchObject({
      exit: 8,
      stderr: expect.stringMatching(/before\s+a\s+reset/),
    });
    expect(await readCopies(own, 'x')).toEqual({ n1: ['new'], n2: ['new'], n3: ['new'] });
    await ok('disk', 'n3', 'save', 'early');
    await ok('disk', 'n3', 'restore', 'early');
    expect(await readCopies(own, 'x')).toEqual({ n1: ['new'], n2: ['new'], n3: ['new'] });
  });

  test('reset takes new disks after a client has changed a setting', async () => {
    const setting = '/_node/_local/_config/couchdb/max_document_size';
    const before = await openHttp(own, 'n2');
    expect((await before('PUT', setting, '9000')).status).toBe(200);
    expect(await json('reset')).toMatchObject({ inPlace: false });
    expect(await (await openHttp(own, 'n2'))('GET', setting)).toEqual({ status: 200, body: '5000' });
    expect(await json('reset')).toMatchObject({ inPlace: true });
  });

  test('reset takes new disks after a client has made a database of a single node', async () => {
    const local = '/_node/_local/scratch';
    expect((await (await openHttp(own, 'n2'))('PUT', local)).status).toBe(201);
    expect(await json('reset')).toMatchObject({ inPlace: false });
    expect((await (await openHttp(own, 'n2'))('GET', local)).status).toBe(404);
  });

  test.for(seeds)('each write with 201 survives kills and cuts, and diff is right: seed %i', async (seed) => {
    const counts = await expectSeededRunToHold(own, database, seed);
    if (seeds.length > 1) console.log(JSON.stringify(counts));
  });

  // These come last, so that they also cover the restarts and the repairs above.
  test.runIf(isLinux())('it listens only on 127.0.0.1, and no command line has a secret', async () => {
    const supervisor = await findSupervisor(own);
    expect(new Set(listListeningAddresses(supervisor))).toEqual(new Set(['0100007F']));
    const { pid } = (await json<Snapshot>('status')).nodes[0]!;
    // These are the ports of HTTP and of Erlang.
    expect(listListeningAddresses(pid!)).toHaveLength(2);
    const home = /(?:^|\0)HOME=([^\0]+)/.exec(readProc(pid!, 'environ'))![1]!;
    const secrets = [new URL(await ok('url')).password, readFileSync(join(home, '.erlang.cookie'), 'utf8')];
    const lines = listProcessTree(supervisor).map((one) => readProc(one.pid, 'cmdline'));
    expect(lines.filter((line) => line.includes('beam.smp'))).toHaveLength(3);
    for (const secret of secrets) {
      expect(secret).toMatch(/^\w{24,}$/);
      expect(lines.filter((line) => line.includes(secret))).toEqual([]);
    }
    const { origin } = new URL(await ok('url'));
    expect((await fetch(`${origin}/${database}`)).status).toBe(401);
  });

  test.runIf(isLinux())('it neither starts an epmd nor asks that of the user', () => {
    // An epmd leaves the tree of its parent, but keeps its environment.
    const isOwnEpmd = (pid: string): boolean =>
      readProc(pid, 'comm') === 'epmd\n' && readProc(pid, 'environ').includes(stateHome);
    expect(readdirSync('/proc').filter(isOwnEpmd)).toEqual([]);
    expect(epmd.callers).toBe(0);
  });
});
