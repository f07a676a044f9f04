// @module-tag full
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import type { ClusterRecord } from '../../../src/cluster/state/cluster-record.ts';
import { buildEndpoint } from '../../../src/cluster/servers/drivers/login.ts';
import { etcdEngine } from '../../../src/engines/etcd/etcd.ts';
import { withEtcdGateway, type EtcdGateway } from '../../../src/engines/etcd/gateway.ts';
import { listEtcdMembers } from '../../../src/engines/etcd/members.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { longLimitMs } from '../../support/limits.ts';
import { until } from '../../support/until.ts';
import { cluster, type Shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { locateOnlyCluster } from './postgres-access.ts';

const etcd = (...flags: readonly string[]): Promise<Shell> => cluster('--engine', 'etcd', ...flags);

async function readEpoch({ json }: Shell): Promise<number> {
  return Number.parseInt((await json<Snapshot>('status')).health.facts['epoch']!);
}

/** Lends replab's own connection to the address of the cluster. */
async function asReplab<T>(replab: Shell, use: (gateway: EtcdGateway) => Promise<T>): Promise<T> {
  const { address } = await replab.json<Snapshot>('status');
  const record = JSON.parse(readFileSync(locateOnlyCluster(replab, 'cluster.json'), 'utf8')) as ClusterRecord;
  return withEtcdGateway(buildEndpoint(etcdEngine, record, address!), AbortSignal.timeout(longLimitMs), use);
}

/** Posts to the HTTP API, with no login. */
async function post({ json }: Shell, path: string, body: object): Promise<string> {
  const { address, httpHost: host } = await json<{ address: string; httpHost: string }>('url');
  return new Promise((resolve, reject) => {
    request(`http://${address}/v3/${path}`, { method: 'POST', headers: { host } }, (reply) =>
      resolve(text(reply)),
    )
      .on('error', reject)
      .end(JSON.stringify(body));
  });
}

/** n3 forgets its leader when it begins an election. */
async function awaitCandidacy({ json }: Shell): Promise<void> {
  const hasBegun = async (): Promise<boolean> => {
    const { nodes } = await json<{ nodes: { role: string | null; leader: string | null }[] }>('status');
    return nodes[2]!.role !== null && nodes[2]!.leader === null;
  };
  await until('n3 to begin an election', hasBegun);
}

describe.skipIf(!(await isEngineInstalled('etcd')))('etcd', () => {
  test('kept data without a login get one, and `url` and `env` have it', { tags: 'commit' }, async () => {
    const replab = await etcd('--nodes', '2');
    const { ok } = replab;
    const read = () => post(replab, 'kv/range', { key: btoa('x') });
    await ok('put', 'x', 'secret');
    expect(await read()).toContain('user name is empty');

    await asReplab(replab, async (gateway) => {
      await gateway.call('auth/user/changepw', { name: 'root', password: 'other' });
      await gateway.call('auth/disable');
    });
    expect(await read()).toContain(btoa('secret'));
    await ok('down', '--keep');
    await ok('up');
    expect(await read()).toContain('user name is empty');
    expect(await ok('get', 'x')).toBe('secret\n');

    const { username: name, password, origin } = new URL(await ok('url'));
    expect(await post(replab, 'auth/authenticate', { name, password })).toContain('"token"');
    const env = await ok('env');
    expect(env).toMatch(new RegExp(`ETCD_ENDPOINTS='?${origin}`));
    expect(env).not.toContain('root:');
    expect(env).toMatch(new RegExp(`ETCDCTL_PASSWORD='?${password}`));
  });

  test('a follower that starts after `auth disable` switches the login on again', async () => {
    const replab = await etcd();
    await asReplab(replab, (gateway) => gateway.call('auth/disable'));
    await replab.ok('wait', 'caught-up');
    await replab.ok('restart', 'follower');
    await replab.ok('wait', 'caught-up');
    expect(await post(replab, 'kv/range', { key: btoa('x') })).toContain('user name is empty');
  });

  test('a follower catches up from a saved disk, unless that is from before a wipe or reset', async () => {
    const replab = await etcd();
    const { ok, say } = replab;
    await ok('disk', 'n2', 'save', 'old');
    await ok('put', 'x', '1');
    await ok('wait', 'caught-up');
    await ok('disk', 'n2', 'restore', 'old');
    await ok('wait', 'caught-up', 'n2');
    expect(await ok('get', 'x', '--read', 'n2')).toBe('1\n');
    await ok('kill', 'n2');
    writeFileSync(globSync(locateOnlyCluster(replab, '**/n2/*/data/member/snap/db'))[0]!, 'damaged');
    expect(await say(['start', 'n2'])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('n2 --wipe'),
    });
    await ok('kill', 'n2', '--wipe');
    await ok('start', 'n2');
    expect((await say(['disk', 'n2', 'restore', 'old'])).stderr).toContain('A wipe');
    await ok('reset');
    expect(await say(['disk', 'n2', 'restore', 'old'])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('A reset'),
    });
  });

  test('a follower passes writes on; when it is cut off, it refuses them and has only old local reads', async () => {
    const replab = await etcd();
    const { ok, say, json } = replab;
    await ok('put', 'x', 'old', '--at', 'n3');
    // A new role makes all tokens stale, so replab has to sign another one at the isolated member.
    await asReplab(replab, (gateway) => gateway.call('auth/role/add', { name: 'reader' }));
    await ok('put', 'y', '1');
    await ok('wait', 'caught-up');
    const epoch = await readEpoch(replab);
    await ok('isolate', 'n3');
    await ok('put', 'x', 'new');
    await awaitCandidacy(replab);
    expect((await say(['put', 'x', 'lost', '--at', 'n3'])).exit).toBe(8);
    expect(await ok('get', 'x', '--read', 'n3')).toBe('old\n');
    await ok('heal');
    await ok('wait', 'converged');
    // With pre-vote, the elections of n3 have not raised its term.
    expect(await readEpoch(replab)).toBe(epoch);

    const { address, nodes } = await json<Snapshot>('status');
    const members = await asReplab(replab, listEtcdMembers);
    for (const node of nodes)
      expect(members.find(({ name }) => name === node.id)).toMatchObject({
        clientURLs: [`http://${node.address.client}`],
      });

    const page = await fetch(`http://${address}/v3/kv/put`, { method: 'POST', body: '{"key":"eA=="}' });
    expect(page.status).toBe(421);
  });

  test('members with new disks, and kept data, have all writes', async () => {
    const { ok, say } = await etcd();
    await ok('put', 'x', '1');
    await ok('kill', 'n1', '--wipe');
    await ok('start', 'n1');
    await ok('wait', 'caught-up');
    await ok('node', 'add');
    await ok('node', 'rm', 'n2');
    await ok('down', '--keep');
    await ok('up');
    await ok('wait', 'converged');
    // Two of three members are a majority only if etcd has removed n2.
    await ok('kill', 'n3');
    await ok('wait', 'leader');
    expect(await say(['node', 'rm', 'n4'])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('A majority would need 2 of n1, n3'),
    });
    expect(await ok('get', 'x', '--read', 'n4')).toBe('1\n');

    await ok('kill', 'all', '--wipe');
    expect(await say(['start', 'all'])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('replab reset'),
    });
    await ok('reset');
    await ok('put', 'x', '2');
  });
});
