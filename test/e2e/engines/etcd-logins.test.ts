import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { withEtcdGateway } from '../../../src/engines/etcd/gateway.ts';
import { reservePorts } from '../../../src/cluster/servers/process/reserve-ports.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { longLimit, longLimitMs } from '../../support/limits.ts';
import { tempDir, until } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { findServer, serve } from './outside.ts';

const password = 'hunter2';

async function startOneServer(...flags: readonly string[]): Promise<number> {
  const ports = await reservePorts(2);
  const [clients, peers] = ports.map((port) => `http://127.0.0.1:${port}`);
  serve([
    await findServer('etcd'),
    ...[`--data-dir=${join(tempDir(), 'data')}`, `--initial-cluster=default=${peers}`, ...flags],
    ...[`--listen-client-urls=${clients}`, `--advertise-client-urls=${clients}`],
    ...[`--listen-peer-urls=${peers}`, `--initial-advertise-peer-urls=${peers}`],
  ]);
  return ports[0]!;
}

describe.skipIf(!(await isEngineInstalled('etcd')))('an attached etcd', () => {
  test('serves a user with rights on one prefix, also after its JWT has become old', async () => {
    const [{ ok, say, json }, keyFile] = [shell(), join(tempDir(), 'key')];
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    writeFileSync(keyFile, privateKey.export({ type: 'sec1', format: 'pem' }));
    const port = await startOneServer(
      `--auth-token=jwt,priv-key=${keyFile},sign-method=ES256`,
      '--bcrypt-cost=4',
    );
    const root = { host: '127.0.0.1', port, user: 'root', password, database: null };
    const call = (path: string, body = {}) =>
      withEtcdGateway(root, AbortSignal.timeout(longLimitMs), (gateway) => gateway.call(path, body));
    const grant = (key: string, end: string) =>
      call('auth/role/grant', {
        name: 'app',
        perm: { permType: 'READWRITE', key: btoa(key), range_end: btoa(end) },
      });
    await until('etcd', () => call('kv/put', { key: btoa('theirs') }));
    for (const name of ['root', 'app']) {
      await call('auth/user/add', { name, password });
      await call('auth/role/add', { name });
      await call('auth/user/grant', { user: name, role: name });
    }
    await grant('replab:', 'replab;');
    await call('auth/enable');

    await ok('attach', `http://app:${password}@127.0.0.1:${port}`, '--write');
    expect((await json<Snapshot>('status')).nodes).toMatchObject([{ role: 'leader', keys: null }]);
    await ok('load', 'set', '--ops', '20', '--rate', 'max', '--clients', '2');
    await ok('check', 'l1', '--as', 'lost-writes');
    expect(await say(['diff'])).toMatchObject({
      exit: 2,
      stdout: expect.stringContaining('outside `replab:`: etcdserver: permission denied'),
    });
    expect((await say(['log'])).stderr).toContain('permission denied');

    await grant('\0', '\0');
    await ok('put', 'replab:x', '1');
    await ok('expect', 'nodes[0].keys > 1', '--within', longLimit);
  });

  test('without its gateway is refused with the name of the setting', async () => {
    const [{ say }, port] = [shell(), await startOneServer('--enable-grpc-gateway=false')];
    const refusal = await until('an answer of etcd', async () =>
      /404.*/.exec((await say(['attach', `http://127.0.0.1:${port}`])).stderr.replaceAll(`${port}`, '')),
    );
    expect(refusal[0]).toContain('enable-grpc-gateway');
  });
});
