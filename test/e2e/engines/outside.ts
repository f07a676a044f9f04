import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { findEngine } from '../../../src/engines/engines.ts';
import { withEtcdGateway } from '../../../src/engines/etcd/gateway.ts';
import { reservePorts } from '../../../src/cluster/servers/process/reserve-ports.ts';
import { chooseServerUser } from '../../../src/cluster/servers/process/server-user.ts';
import { longLimitMs } from '../../support/limits.ts';
import { atEnd, tempDir, until } from '../../support/until.ts';
import { parentDeathCommand } from '../../../src/cluster/os/parent-death.ts';

/** Two servers that the test starts with the engine's own programs. They have the key or row `theirs`. */
export interface Outside {
  /** The first one takes the writes. */
  readonly urls: readonly string[];
  /** Everything that a client could change: the data, the settings and the counters of writes. */
  describe(): Promise<unknown>;
  /** The names of all keys or tables. */
  list(): Promise<readonly string[]>;
  /** Makes the second server take the writes. */
  failOver(): Promise<void>;
  /** Kills the second server, and returns the function that starts it again. */
  killSecond(): Promise<() => void>;
}

const outsidePassword = 'hunter2/@x';
const login = encodeURIComponent(outsidePassword);

/** Starts a server that ends with the test. */
export function serve(command: readonly string[], signal: NodeJS.Signals = 'SIGKILL') {
  const [program, ...args] = [...(parentDeathCommand() ?? []), ...command];
  const start = () => {
    const child = spawn(program!, args, { stdio: 'ignore', cwd: '/' });
    const exited = once(child, 'exit');
    const end = async (): Promise<void> => void (child.kill(signal), await exited);
    atEnd(end);
    return end;
  };
  const end = start();
  return async (): Promise<() => void> => {
    await end();
    return () => void start();
  };
}

export async function findServer(engine: string): Promise<string> {
  return (await findEngine(engine)!.database!.find(process.env))!.server;
}

export async function startOutsidePostgres(): Promise<Outside> {
  const [dir, bin, ports] = [tempDir(), dirname(await findServer('postgres')), await reservePorts(2)];
  const user = await chooseServerUser({ refusesRoot: true });
  const tool = (name: string, ...args: string[]) => [...user.prefix, join(bin, name), ...args];
  const run = async ([program, ...args]: readonly string[]) =>
    (await execa(program!, args, { cwd: '/', env: { PGPASSWORD: outsidePassword } })).stdout;
  const to = (i: number) => ['-h', '127.0.0.1', '-p', String(ports[i]), '-U', 'boss'];
  const sql = (i: number, text: string) => run(tool('psql', ...to(i), '-XAtc', text, 'postgres'));
  const start = (i: number) =>
    serve(
      tool('postgres', '-D', join(dir, `${i}`), '-p', String(ports[i]), '-k', '', '-F', '--autovacuum=off'),
      'SIGQUIT',
    );
  writeFileSync(join(dir, 'password'), outsidePassword);
  await user.adopt(dir);
  await run(
    tool(
      'initdb',
      '-N',
      '-U',
      'boss',
      '-A',
      'scram-sha-256',
      '--pwfile',
      join(dir, 'password'),
      join(dir, '0'),
    ),
  );
  start(0);
  await until('the primary', () => sql(0, 'create table theirs (id int primary key)'));
  await run(tool('pg_basebackup', ...to(0), '-RN', '-c', 'fast', '-D', join(dir, '1')));
  const killSecond = start(1);
  await until('the standby', () => sql(1, "select 1 from pg_stat_wal_receiver where status = 'streaming'"));
  // Each change of data or of the catalog takes a transaction id.
  const facts = `select txid_snapshot_xmax(txid_current_snapshot()), pg_conf_load_time(), pg_is_in_recovery(),
    (select count(*) from pg_replication_slots), (select string_agg(name || setting, ',') from pg_file_settings)`;
  return {
    urls: ports.map((port) => `postgres://boss:${login}@127.0.0.1:${port}/postgres`),
    describe: () => Promise.all([sql(0, facts), sql(1, facts)]),
    list: async () => (await sql(0, 'select relname from pg_stat_user_tables')).split('\n'),
    failOver: async () => void (await sql(1, 'select pg_promote()')),
    killSecond,
  };
}

/** MySQL makes a certificate of its own, and the user needs TLS there. MariaDB has none. */
export async function startOutsideMysql(
  engine: 'mysql' | 'mariadb',
): Promise<Outside & { sql(server: number, text: string): Promise<string> }> {
  const { server, programs } = (await findEngine(engine)!.database!.find(process.env))!;
  const [dir, ports, isMysql] = [tempDir(), await reservePorts(2), engine === 'mysql'];
  const data = (i: number) => join(dir, `${i}`);
  const small = [
    '--no-defaults',
    `--user=${userInfo().username}`,
    '--innodb-buffer-pool-size=16M',
    '--innodb-doublewrite=OFF',
    '--performance-schema=OFF',
  ];
  const own = isMysql
    ? ['--mysqlx=OFF', '--innodb-redo-log-capacity=8M', '--gtid-mode=ON', '--enforce-gtid-consistency=ON']
    : ['--innodb-log-file-size=8M', '--log-slave-updates'];
  await (isMysql
    ? execa(server, [...small, ...own, '--initialize-insecure', `--datadir=${data(0)}`])
    : execa(programs['mariadb-install-db']!, [...small, ...own, '--skip-test-db', `--datadir=${data(0)}`]));
  rmSync(join(data(0), 'auto.cnf'), { force: true });
  cpSync(data(0), data(1), { recursive: true });
  const account = `boss@'127.0.0.1'`;
  writeFileSync(
    join(dir, 'init.sql'),
    `SET sql_log_bin = 0;\nCREATE USER IF NOT EXISTS ${account} IDENTIFIED BY '${outsidePassword}' ${isMysql ? 'REQUIRE SSL' : ''};\nGRANT ALL ON *.* TO ${account};\n`,
  );
  const start = (i: number) =>
    serve([
      server,
      ...small,
      ...own,
      ...[
        `--datadir=${data(i)}`,
        '--bind-address=127.0.0.1',
        `--port=${ports[i]}`,
        '--socket=',
        '--skip-name-resolve',
      ],
      ...[
        `--server-id=${i + 1}`,
        '--log-bin=log',
        `--read-only=${i}`,
        `--init-file=${join(dir, 'init.sql')}`,
      ],
    ]);
  const sql = async (i: number, text: string) => {
    const to = ['--no-defaults', '-h127.0.0.1', `-P${ports[i]}`, '-uboss'];
    return (await execa(programs[engine]!, [...to, '-Ne', text], { env: { MYSQL_PWD: outsidePassword } }))
      .stdout;
  };
  const [source, replica] = isMysql ? ['SOURCE', 'REPLICA'] : ['MASTER', 'SLAVE'];
  const follow = (i: number) =>
    sql(
      i,
      `CHANGE ${isMysql ? 'REPLICATION SOURCE' : 'MASTER'} TO ${source}_HOST = '127.0.0.1', ${source}_PORT = ${ports[1 - i]},
        ${source}_USER = 'boss', ${source}_PASSWORD = '${outsidePassword}',
        ${isMysql ? 'SOURCE_AUTO_POSITION = 1, SOURCE_SSL = 1' : 'MASTER_USE_GTID = current_pos'}; START ${replica}; SELECT 1`,
    );
  start(0);
  const killSecond = start(1);
  await until('the source', () =>
    sql(0, 'create database shop; create table shop.theirs (id int primary key); select 1'),
  );
  await until('the replica', () => follow(1));
  await until('its table', () => sql(1, 'select count(*) from shop.theirs'));
  const facts = `select @@read_only, ${isMysql ? '@@gtid_executed' : '@@gtid_current_pos'}; show databases`;
  return {
    sql,
    urls: ports.map((port) => `mysql://boss:${login}@127.0.0.1:${port}`),
    describe: () => Promise.all([sql(0, facts), sql(1, facts)]),
    list: async () =>
      (
        await sql(
          0,
          "select table_name from information_schema.tables where table_schema in ('shop', 'replab')",
        )
      ).split('\n'),
    async failOver() {
      await sql(0, 'set global read_only = 1');
      await sql(1, `stop ${replica}; reset ${replica} all; set global read_only = 0`);
      await follow(0);
    },
    killSecond,
  };
}

export async function startOutsideRedis(): Promise<Outside> {
  const [server, ports] = [await findServer('redis'), await reservePorts(2)];
  const cli = async (i: number, ...words: string[]) =>
    (
      await execa('redis-cli', ['-p', String(ports[i]), ...words], {
        env: { REDISCLI_AUTH: outsidePassword },
      })
    ).stdout;
  const common = ['--bind', '127.0.0.1', '--requirepass', outsidePassword, '--masterauth', outsidePassword];
  const start = (i: number, ...more: string[]) =>
    serve([server, '--port', String(ports[i]), '--dir', tempDir(), '--save', '', ...common, ...more]);
  start(0, '--repl-diskless-sync-delay', '0');
  await until('the master', () => cli(0, 'set', 'theirs', '1'));
  const killSecond = start(1, '--replicaof', 'localhost', String(ports[0]));
  await until('the replica', async () => (await cli(1, 'get', 'theirs')) === '1');
  const describe = async (i: number) => [
    (await cli(i, 'config', 'get', '*')).split('\n').toSorted(),
    (await cli(i, 'info')).match(
      /^(rdb_changes_since_last_save|sync_\w+|role|number_of_cached_scripts):.*/gm,
    ),
  ];
  return {
    urls: ports.map((port) => `redis://:${login}@127.0.0.1:${port}`),
    describe: () => Promise.all([describe(0), describe(1)]),
    list: async () => (await cli(0, 'keys', '*')).split('\n'),
    async failOver() {
      await cli(1, 'replicaof', 'no', 'one');
      await cli(0, 'replicaof', '127.0.0.1', String(ports[1]));
    },
    killSecond,
  };
}

/** With TLS and a login. The servers name addresses for clients that do not exist, as behind a NAT. */
export async function startOutsideEtcd(): Promise<Outside> {
  const [server, dir, ports] = [await findServer('etcd'), tempDir(), await reservePorts(4)];
  const peer = (i: number): string => `http://127.0.0.1:${ports[2 + i]}`;
  const kills = [0, 1].map((i) =>
    serve([
      server,
      ...[`--name=m${i}`, `--data-dir=${join(dir, `${i}`)}`, '--auto-tls', '--bcrypt-cost=4', '--pre-vote'],
      ...[
        `--listen-client-urls=https://127.0.0.1:${ports[i]}`,
        `--advertise-client-urls=https://10.0.0.${i}:2379`,
      ],
      ...[`--listen-peer-urls=${peer(i)}`, `--initial-advertise-peer-urls=${peer(i)}`],
      `--initial-cluster=m0=${peer(0)},m1=${peer(1)}`,
    ]),
  );
  let user: string | null = null;
  const call = (i: number, path: string, body = {}) => {
    const endpoint = {
      host: '127.0.0.1',
      port: ports[i]!,
      user,
      password: user && outsidePassword,
      database: null,
    };
    const tls = { name: 'localhost', verifies: false };
    return withEtcdGateway({ ...endpoint, tls }, AbortSignal.timeout(longLimitMs), (gateway) =>
      gateway.call<{ header: Record<string, string>; leader: string; kvs: { key: string }[] }>(path, body),
    );
  };
  const lead = async (i: number): Promise<void> => {
    const { header, leader } = await call(i, 'maintenance/status');
    if (leader !== header['member_id'])
      await call(1 - i, 'maintenance/transfer-leadership', { targetID: header['member_id'] });
  };
  await until('etcd', () => call(0, 'kv/put', { key: btoa('theirs'), value: btoa('1') }));
  await lead(0);
  await call(0, 'auth/user/add', { name: 'root', password: outsidePassword });
  await call(0, 'auth/role/add', { name: 'root' });
  await call(0, 'auth/user/grant', { user: 'root', role: 'root' });
  await call(0, 'auth/enable');
  user = 'root';
  const readAll = () => call(0, 'kv/range', { key: 'AA==', range_end: 'AA==' });
  return {
    urls: [0, 1].map((i) => `https://root:${login}@127.0.0.1:${ports[i]}?sslmode=require`),
    describe: async () => [await readAll(), await call(0, 'cluster/member/list')],
    list: async () => (await readAll()).kvs.map(({ key }) => atob(key)),
    failOver: () => lead(1),
    killSecond: kills[1]!,
  };
}
