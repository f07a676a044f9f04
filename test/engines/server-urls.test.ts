import { chmodSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseServerUrls } from '../../src/engines/server-urls.ts';
import { decodeEtcdText, encodeEtcdCursor } from '../../src/engines/etcd/keys.ts';
import { hideLogin } from '../../src/cluster/servers/attached/attachment.ts';
import { withoutPassword } from '../../src/lib/url-password.ts';
import { tempDir } from '../support/until.ts';

type Env = Readonly<Record<string, string>>;

async function read(urls: string, env: Env = {}) {
  return (await parseServerUrls(urls, { HOME: tempDir(), ...env })).servers;
}

test.for(['rediss', 'valkeys', 'https', 'etcds'])(
  'a password never goes to %s:// without TLS',
  async (scheme) => {
    expect((await read(`${scheme}://u:secret@db`))[0]!.endpoint.tls).toEqual({ name: 'db', verifies: true });
    await expect(read(`${scheme}://u:secret@db?sslmode=disable`)).rejects.toThrow('asks for TLS');
  },
);

test.for<readonly [string, Env, ...object[]]>([
  ['postgres://u@h', {}, { port: 5432, database: 'u', tls: { optional: 'prefer', verifies: false } }],
  ['postgresql://u:p@a:1,[::1]:2,c/d', {}, { host: 'a', port: 1 }, { host: '::1', port: 2 }, { port: 5432 }],
  ['postgres:///?host=a,b&port=7&user=u&dbname=d', {}, { host: 'a', user: 'u' }, { port: 7, database: 'd' }],
  ['postgres://u:p@h/d?password=a+b%26@', {}, { password: 'a+b&@' }],
  ['postgres://me@corp:a#b@h/d%2Fe', {}, { user: 'me@corp', password: 'a#b', database: 'd/e' }],
  ['postgres://u:a/b?c@h/d', {}, { host: 'h', password: 'a/b?c' }],
  ['postgres://u:p@h/d@e', {}, { host: 'h', database: 'd@e' }],
  ['postgres://h:1?user=a@b', {}, { host: 'h', user: 'a@b' }],
  ['postgres://u@h?hostaddr=::1', {}, { host: '::1', tls: { name: 'h' } }],
  ['postgres://u@h?sslrootcert=system', {}, { tls: { verifies: true } }],
  ['postgres://u@h?options=-c%20a%3Db', {}, { postgres: { options: '-c a=b' } }],
  ['postgres://', { PGHOST: 'h', PGPORT: '7', PGUSER: 'u' }, { host: 'h', port: 7, user: 'u' }],
  [
    'postgres://u@h',
    { PGPASSWORD: 'p', PGSSLMODE: 'verify-full' },
    { password: 'p', tls: { verifies: true } },
  ],
  ['postgres://u:p@h:1', { PGPASSWORD: 'x', PGPORT: '7' }, { password: 'p', port: 1 }],
  ['redis://p/w@h', { REDISCLI_AUTH: 'x' }, { host: 'h', user: null, password: 'p/w' }],
  ['redis://h?db=3', { REDISCLI_AUTH: 'p' }, { password: 'p', database: '3' }],
  ['VALKEY://:7', { REDISCLI_AUTH: 'x', VALKEYCLI_AUTH: 'p' }, { host: '127.0.0.1', port: 7, password: 'p' }],
  ['redis://a , redis://:p,q@b,\r\n', {}, { host: 'a' }, { password: 'p,q' }],
  ['a:1,b:2', { ETCDCTL_USER: 'u:p:q' }, { user: 'u', password: 'p:q' }, { host: 'b' }],
  ['http://a:80/', { ETCDCTL_USER: 'u:v', ETCDCTL_PASSWORD: 'p' }, { port: 80, user: 'u:v', password: 'p' }],
  ['https://a', { ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true' }, { tls: { verifies: false } }],
])('%j with %j is read', async ([urls, env, ...endpoints]) => {
  expect((await read(urls, env)).map(({ endpoint }) => endpoint)).toMatchObject(endpoints);
});

test.for<readonly [string, string, Env?]>([
  ['postgres://h?gssencmode=require', 'gssencmode'],
  ['postgres://h?replication=database', 'replication'],
  ['postgres://h?sslmode=verify-ca', 'sslrootcert'],
  ['postgres://h?sslrootcert=missing.crt', 'missing.crt'],
  ['postgres://h?sslrootcert=system&sslmode=require', 'verify-full'],
  ['postgres://h?service=shop', '[shop]'],
  ['postgres://h', 'PGSSLMODE', { PGSSLMODE: 'on' }],
  ['postgres://h:65536', 'port'],
  ['postgres:///d', 'Unix socket'],
  ['redis://h?protocol=3', 'protocol'],
  ['redis://h/1?db=2', 'another with db'],
  ['redis://h?sslrootcert=ca.crt', 'rediss://'],
  ['mysql://h?charset=utf8&compress=1', 'compress'],
  ['mysql://h?ssl-mode=on', 'verify_identity'],
  ['mysql://10.0.0.1?ssl-mode=VERIFY_IDENTITY', 'name of the host'],
])('the refusal of %s names %s', async ([url, named, env]) => {
  await expect(read(url, env)).rejects.toThrow(named);
});

test.for([
  ['redis://app@h', [null, 'app', null]],
  ['postgres://h', [...new Set(['postgres', userInfo().username])]],
] as const)('%s is tried with the user of each of its readings', async ([url, users]) => {
  const [server] = await read(url);
  expect([server!, ...server!.fallbacks].map(({ endpoint }) => endpoint.user)).toEqual(users);
});

test('each host of a service gets its line of a private password file', async () => {
  const HOME = tempDir();
  writeFileSync(join(HOME, '.pg_service.conf'), '[a]\nuser=x\n[shop]\n# two hosts\nhost=a,::1\nuser=u\n');
  const lines = ['a:1:*:u:other port', String.raw`\:\:1:*:u:u:p\:\\`, '*:5432:*:u:any', 'a:*:*:*:late'];
  writeFileSync(join(HOME, '.pgpass'), `\uFEFF${lines.join('\r\n')}`, { mode: 0o600 });
  const readShop = () => read('postgres://?service=shop', { HOME, PGUSER: 'x' });
  expect((await readShop()).map(({ endpoint }) => endpoint.password)).toEqual(['any', 'p:\\']);
  chmodSync(join(HOME, '.pgpass'), 0o644);
  expect((await readShop())[0]).toMatchObject({
    endpoint: { password: null },
    hint: expect.stringContaining('chmod'),
  });
});

test.for([
  ['r', 'User app has no permissions', 'User app has no permissions'],
  ['password', 'password authentication failed for user "app"', 'password authentication failed for user …'],
  ['secret', "unknown command 'AUTH', with args beginning with: 'secr", "unknown command 'AUTH'"],
  ['secret', "bad word 'secret'", 'bad word …'],
  ['hunter2', 'bad login app:hunter2', 'bad login app:…'],
] as const)('the password %s cannot be read from the error %s', ([password, text, shown]) => {
  expect(hideLogin(text, { host: 'h', port: 1, user: 'app', password, database: null })).toBe(shown);
});

test.for([
  ['redis://se/cret@h:1/2', 'redis://h:1/2'],
  ['postgres://me@corp:secret@h', 'postgres://me@corp@h'],
  ['redis://u:secret@a?db=1,valkeys://secret@b', 'redis://u@a?db=1,valkeys://b'],
] as const)('%s is shown as %s', ([urls, shown]) => {
  expect(withoutPassword(urls)).toBe(shown);
});

test.for([Buffer.from('b'), Buffer.from(String.raw`\x62`), Buffer.of(0x62, 0xff)])(
  'a scan of an attached etcd goes on after the bytes of its last key',
  (key) => {
    expect(encodeEtcdCursor(decodeEtcdText(key.toString('base64')))).toBe(key.toString('base64'));
  },
);
