/** `drill --upstream` on a PostgreSQL that the test runs itself, and that takes only TLS. */
import { once } from 'node:events';
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { reservePorts } from '../../src/cluster/servers/process/reserve-ports.ts';
import { chooseServerUser } from '../../src/cluster/servers/process/server-user.ts';
import { quoteLiterally } from '../../src/lib/shell-words.ts';
import { installed } from '../support/installed.ts';
import { atEnd, enterTempDir, tempDir, until } from '../support/until.ts';
import { drillIn, lateDeadline } from './drilled.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { findServer, serve } from './engines/outside.ts';
import { shell } from './replab.ts';
import { hasClients, sendRequest } from './served.ts';

const own = shell();
const drill = drillIn(own);
const password = 'hunter2/x';
const server = [process.execPath, join(import.meta.dirname, 'fixtures/orders/tls-server.js')]
  .map(quoteLiterally)
  .join(' ');

async function startPostgres() {
  const [dir, bin, [port]] = [tempDir(), dirname(await findServer('postgres')), await reservePorts(1)];
  const user = await chooseServerUser({ refusesRoot: true });
  const run = ([program, ...args]: readonly string[]) => execa(program!, args, { cwd: '/' });
  const [data, cert, key] = [join(dir, 'data'), join(dir, 'cert'), join(dir, 'key')];
  const request = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost'.split(
    ' ',
  );
  await run(['openssl', ...request, '-out', cert, '-keyout', key]);
  chmodSync(key, 0o600);
  writeFileSync(join(dir, 'password'), password);
  writeFileSync(join(dir, 'hba'), 'hostssl all all 127.0.0.1/32 scram-sha-256\n');
  await user.adopt(dir);
  await run([
    ...user.prefix,
    join(bin, 'initdb'),
    '-N',
    '-U',
    'app',
    '--pwfile',
    join(dir, 'password'),
    data,
  ]);

  const settings = [`--ssl_cert_file=${cert}`, `--ssl_key_file=${key}`, `--hba_file=${join(dir, 'hba')}`];
  const words = ['-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', '', '-F', '-l', ...settings];
  const kill = serve([...user.prefix, join(bin, 'postgres'), ...words], 'SIGQUIT');
  const url = `postgres://app:${encodeURIComponent(password)}@127.0.0.1:${port}/postgres`;
  const sql = async (text: string) => (await run([join(bin, 'psql'), url, '-XAtc', text])).stdout;
  await until('the server', () => sql('create table orders (item text)'));
  return { url, port, sql, kill };
}

const hasOpenssl = installed(['openssl'], 'apt install openssl');

describe.runIf(hasClients() && hasOpenssl && (await isEngineInstalled('postgres')))(
  'through the proxy',
  () => {
    test('a query without a timeout hangs beside a heartbeat, and no output has the password', async () => {
      const { url, port } = await startPostgres();
      enterTempDir();
      const flags = `--only vanish --within ${lateDeadline} --json --junit a.xml --report a.html`.split(' ');
      const words = ['drill', '--upstream', url, '--serve', `BUG=hangs ${server}`, ...flags];
      const { exit, stdout, stderr } = await own.run([...words, '--', 'sh', '-c', sendRequest]);

      expect(JSON.parse(stdout)).toMatchObject({
        cluster: null,
        upstream: `127.0.0.1:${port}`,
        runs: [{ verdict: 'hangs', output: expect.stringContaining('/postgres with …') }],
      });
      expect(stderr).toContain(`The probes write to your database at 127.0.0.1:${port}`);
      for (const text of [stdout, readFileSync('a.xml', 'utf8'), readFileSync('a.html', 'utf8')])
        expect(text).toContain('the database never failed over');
      for (const text of [stdout, stderr, readFileSync('a.xml', 'utf8'), readFileSync('a.html', 'utf8')])
        expect(text).not.toContain('hunter2');
      expect(exit).toBe(1);
    });

    test('with its timeouts, the server recovers from refused connections', async () => {
      const { url } = await startPostgres();
      expect(await drill(server, ['--upstream', url, '--only', 'crash'])).toMatchObject({
        exit: 0,
        runs: [{ verdict: 'recovered', summary: expect.stringMatching(/; \d+ probes? failed$/) }],
      });
    });

    test('with its timeouts, the server recovers in each scenario', { tags: 'full' }, async () => {
      const { url } = await startPostgres();
      const { exit, runs } = await drill(server, ['--upstream', url, '--all']);
      expect(runs.map(({ scenario, verdict }) => `${scenario} ${verdict}`).join(', ')).toBe(
        'vanish recovered, crash recovered, switchover recovered, freeze recovered',
      );
      expect(exit).toBe(0);
    });

    test('a second pool that goes around the proxy gives no verdict', async () => {
      const { url, port } = await startPostgres();
      expect(await drill(`OTHER_URL=${url} ${server}`, ['--upstream', url, '--only', 'crash'])).toMatchObject(
        {
          exit: 2,
          runs: [
            {
              summary: `not decided: the server bypasses the proxy, with 1 connection straight to port ${port}`,
            },
          ],
        },
      );
    });

    test('a database that dies gets the blame, and not the server', async () => {
      const { url, port, sql, kill } = await startPostgres();
      const drilling = drill(server, ['--upstream', url, '--only', 'crash', '--within', '2s']);
      await until('the first order', async () => (await sql('select count(*) from orders')) !== '0');
      await kill();
      expect(await drilling).toMatchObject({
        exit: 2,
        runs: [{ summary: `not decided: the database at port ${port} has died` }],
      });
    });
  },
);

test('a port that accepts and closes at once, as that of an empty container, is no database', async () => {
  const listener = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  atEnd(() => void listener.close());
  await once(listener, 'listening');
  const address = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const { exit, stderr } = await own.say(['drill', '--upstream', address, '--serve', 'false', '--', 'false']);
  expect([exit, stderr]).toEqual([
    8,
    expect.stringContaining(`No database accepts connections at ${address}`),
  ]);
});

test.for([
  ['--upstream 127.0.0.1:1 --init schema.sql', 'does not work with --init'],
  ['--upstream 127.0.0.1:1 --sync 1', 'does not work with --sync'],
  ['--upstream 127.0.0.1:1 --check lost-writes', 'The check lost-writes needs a cluster'],
  ['--upstream 127.0.0.1:1 --env A=n2', 'only a cluster of replab has'],
  ['--only crash,redis:vansh', 'Did you mean crash,redis:vanish?'],
  ['--engine mssql', 'replab does not run mssql, but `replab drill --upstream'],
])('%s is refused', async ([flags, reason]) => {
  const { exit, stderr } = await own.say(['drill', ...flags!.split(' '), '--serve', 'false', '--', 'false']);
  expect([exit, stderr.replaceAll(/\s+/g, ' ')]).toEqual([3, expect.stringContaining(reason!)]);
});

test('a second --upstream gets a warning without its password', async () => {
  const urls = ['a', 'b'].flatMap((name) => ['--upstream', `amqp://app:hunter2@127.0.0.1:1/${name}`]);
  const { stderr } = await own.run(['drill', ...urls]);
  expect(stderr).toContain('warning: Only the last --upstream counts. A drill');
  expect(stderr).not.toContain('hunter2');
});

test('--only takes a list, and a probe without a server gets no advice on probes', async () => {
  const { stderr } = await own.say('drill --only crash,redis:vanish -- true'.split(' '));
  expect(stderr).toContain('For a batch job');
  expect(stderr).not.toContain('needs a probe');
});
