import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { dirname, join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { expect, test, vi } from 'vitest';
import { parseServerUrls } from '../../../src/engines/server-urls.ts';
import { PgConnection } from '../../../src/engines/postgres/connection.ts';
import { reservePorts } from '../../../src/cluster/servers/process/reserve-ports.ts';
import { chooseServerUser } from '../../../src/cluster/servers/process/server-user.ts';
import { installed } from '../../support/installed.ts';
import { longLimitMs } from '../../support/limits.ts';
import { atEnd, tempDir, until } from '../../support/until.ts';
import { shell } from '../replab.ts';
import { isEngineInstalled } from './installed.ts';
import { findServer, serve } from './outside.ts';

const hasOpenssl = installed(['openssl'], 'on Debian: apt-get install openssl');

/** One certificate serves as the authority, the server and the client. */
function createCertificate(dir: string): Readonly<Record<'cert' | 'key', string>> {
  const [cert, key] = [join(dir, 'cert'), join(dir, 'key')];
  const words = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost'.split(' ');
  execFileSync('openssl', [...words, '-out', cert, '-keyout', key], { stdio: 'ignore' });
  return { cert, key };
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  atEnd(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function askPostgres(url: string, sql: string): Promise<unknown> {
  const { servers } = await parseServerUrls(url, { HOME: tempDir() });
  const connection = await PgConnection.open(servers[0]!.endpoint, AbortSignal.timeout(longLimitMs));
  return Object.values((await connection.query(sql).finally(() => connection.close()))[0]!)[0];
}

test.skipIf(!hasOpenssl || !(await isEngineInstalled('postgres')))(
  'PostgreSQL gets the TLS and the login that psql would use',
  async () => {
    const [dir, server, [port]] = [tempDir(), await findServer('postgres'), await reservePorts(1)];
    const [{ cert, key }, user, data] = [
      createCertificate(dir),
      await chooseServerUser({ refusesRoot: true }),
      join(dir, 'data'),
    ];
    await user.adopt(dir);
    const [program, ...words] = [...user.prefix, join(dirname(server), 'initdb'), '-N', '-U', 'boss', data];
    execFileSync(program, words, { cwd: '/', stdio: 'ignore' });
    const rules = [
      'host all boss all trust',
      'hostssl all tls all scram-sha-256',
      'hostnossl all plain all password',
      'hostssl all localhost all cert',
    ];
    writeFileSync(join(data, 'pg_hba.conf'), rules.join('\n'));
    const tls = ['--ssl=on', `--ssl_cert_file=${cert}`, `--ssl_key_file=${key}`, `--ssl_ca_file=${cert}`];
    serve(
      [...user.prefix, server, '-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', '', '-F', ...tls],
      'SIGQUIT',
    );
    const url = (login: string, query = '') => `postgres://${login}@localhost:${port}/postgres?${query}`;
    const users = ['tls', 'plain', 'localhost'].map((name) => `create user ${name} password 'pw';`).join('');
    await until('PostgreSQL', () => askPostgres(url('boss'), `${users} select 1`));

    const ask =
      "select case when ssl then 'is encrypted' else 'is plain' end from pg_stat_ssl where pid = pg_backend_pid()";
    for (const [login, query, outcome] of [
      ['boss', '', 'is encrypted'],
      ['boss', 'sslmode=allow', 'is plain'],
      ['plain:pw', '', 'is plain'],
      ['plain:pw', 'sslmode=require', 'no pg_hba.conf entry'],
      ['plain:pw', 'require_auth=scram-sha-256', 'require_auth'],
      ['tls:pw', 'sslmode=allow', 'is encrypted'],
      ['tls:wrong', '', 'password authentication failed'],
      ['tls:pw', 'channel_binding=require', 'is encrypted'],
      ['boss', 'channel_binding=require', 'channel_binding'],
      ['boss', 'sslmode=verify-full', 'self-signed'],
      ['boss', `host=127.0.0.1&sslmode=verify-ca&sslrootcert=${cert}`, 'is encrypted'],
      ['boss', `host=127.0.0.1&sslmode=verify-full&sslrootcert=${cert}`, 'does not match'],
      ['localhost', `sslmode=verify-full&sslrootcert=${cert}&sslcert=${cert}&sslkey=${key}`, 'is encrypted'],
    ] as const)
      expect(await askPostgres(url(login, query), ask).catch(String), `${login} ${query}`).toContain(outcome);

    await askPostgres(
      url('boss'),
      'revoke execute on function pg_is_wal_replay_paused from public; select 1',
    );
    expect(await shell().say(['attach', url('tls:pw')])).toMatchObject({
      exit: 8,
      stderr: expect.stringContaining('permission denied for function pg_is_wal_replay_paused'),
    });
  },
);

test.skipIf(!hasOpenssl)(
  'through a link, PostgreSQL gets its name and no parameter that PgBouncer refuses',
  async () => {
    const { cert, key } = createCertificate(tempDir());
    const seen: unknown[] = [];
    const port = await listen(
      createTlsServer({ cert: readFileSync(cert), key: readFileSync(key) }, (socket) =>
        socket.once('data', (startup: Buffer) => {
          seen.push(socket.servername, startup.subarray(8).toString().replaceAll('\0', ' ').trim());
          socket.destroy();
        }),
      ),
    );
    atEnd(() => void vi.unstubAllEnvs());
    vi.stubEnv('PGOPTIONS', '-c a=b').stubEnv('PGREPLICATION', 'true');
    const url = `postgres://u@localhost:${port}?hostaddr=127.0.0.1&sslmode=require&sslnegotiation=direct`;
    await expect(askPostgres(url, '')).rejects.toThrow(/terminated|ECONNRESET/);
    // The repeated name marks replab's own connections for the proxy.
    expect(seen).toEqual([
      'localhost',
      'user u database u application_name replab application_name replab client_encoding UTF8',
    ]);
  },
);

test.skipIf(!(await isEngineInstalled('redis'))).for([
  ['is a Sentinel', '--sentinel'],
  ['Redis Cluster', '--cluster-enabled yes --cluster-port BUS'],
  ['NOPERM', '--user default on >hunter2 +@all -info'],
] as const)('attach refuses a Redis with the words %s', async ([words, options]) => {
  const [dir, [port, bus]] = [tempDir(), await reservePorts(2)];
  writeFileSync(join(dir, 'conf'), `bind 127.0.0.1\nport ${port}\ndir "${dir}"\n`);
  serve([await findServer('redis'), join(dir, 'conf'), ...options.replace('BUS', String(bus)).split(' ')]);
  const { say } = shell();
  const attach = () => say(['attach', `redis://hunter2@127.0.0.1:${port}/1`]);
  await until('Redis', async () => !(await attach()).stderr.includes('ECONNREFUSED'));
  expect(await attach()).toMatchObject({ exit: 8, stderr: expect.stringContaining(words) });
});

test('attach names a silent server within --timeout', async () => {
  const port = await listen(createServer((socket) => socket.on('error', () => {}).resume()));
  expect(await shell().say(['attach', `redis://127.0.0.1:${port}`, '--timeout', '5s'])).toMatchObject({
    exit: 8,
    stderr: expect.stringContaining('does not answer'),
  });
});

test.for(['attach --url=URL', 'URL', 'status URL --json', 'sink show URL', 'attach --password=hunter2'])(
  'the error for `%s` hides the password',
  async (line) => {
    const { exit, stdout, stderr } = await shell().say(line.replace('URL', 'redis://:hunter2@h').split(' '));
    expect(exit).toBe(3);
    expect(stdout + stderr).not.toContain('hunter2');
  },
);
