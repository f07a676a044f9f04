import { Redis } from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';
import { startProxy, type Proxy } from '../../src/cluster/proxy/host.ts';
import { engines } from '../../src/engines/engines.ts';
import type { WireProtocol } from '../../src/wire/conversation.ts';
import type { Bench } from './cluster.ts';
import { median, repeat, timed, type Figure } from './measure.ts';

interface Client {
  readonly calls: Readonly<Record<string, () => Promise<unknown>>>;
  close(): Promise<unknown>;
}

const ways = ['plain', 'unarmed', 'armed'] as const;
type Way = (typeof ways)[number];

/** For each protocol, the page shows a cheap call, and one for which a trap costs much. */
const shownCalls = [
  'PostgreSQL, a read',
  'PostgreSQL, an insert, extended protocol',
  'MySQL, a read',
  'MySQL, an insert, prepared',
  'Redis, SET',
  'Redis, a pipeline of 16 SETs',
];

const callsInRun = 500;
/** A run of slow calls ends early. */
const runMs = 2000;

const connectors: Readonly<Record<WireProtocol, (url: string) => Promise<Client>>> = {
  async postgres(connectionString) {
    const client = new pg.Client({ connectionString });
    await client.connect();
    await client.query('create table if not exists orders (n int)');
    const insert = () => client.query('insert into orders values ($1)', [1]);
    const transact = async (length: number, run: (at: number) => Promise<unknown>) => {
      await client.query('begin');
      for (let at = 0; at < length; at += 1) await run(at);
      await client.query('commit');
    };
    return {
      calls: {
        'a read': () => client.query('select $1::int', [1]),
        'a read of 1000 rows': () => client.query('select generate_series(1, 1000)'),
        'an insert, extended protocol': insert,
        'an insert, simple protocol': () => client.query('insert into orders values (1)'),
        'a transaction of 3 inserts': () => transact(3, insert),
        // The reader cannot keep that many texts for later.
        'a transaction of 500 different inserts': () =>
          transact(500, (at) => client.query(`insert into orders values (${at})`)),
      },
      close: () => client.end(),
    };
  },
  async mysql(url) {
    const client = await mysql.createConnection(url);
    await client.query('create table if not exists orders (n int)');
    const insert = () => client.execute('insert into orders values (?)', [1]);
    return {
      calls: {
        'a read': () => client.query('select 1'),
        'an insert, prepared': insert,
        'a transaction of 3 inserts': async () => {
          await client.beginTransaction();
          for (let at = 0; at < 3; at += 1) await insert();
          await client.commit();
        },
      },
      close: () => client.end(),
    };
  },
  async resp(url) {
    const client = new Redis(url);
    await client.set('k', 'v');
    const many = Array.from({ length: 16 }, (_, at) => ['set', `k${at}`, 'v']);
    return {
      calls: {
        GET: () => client.get('k'),
        SET: () => client.set('k', 'v'),
        'a pipeline of 16 SETs': () => client.pipeline(many).exec(),
      },
      close: () => client.quit(),
    };
  },
};

/** The latency through a link that reads the protocol, beside that through a link that does not. */
export async function tapCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const { name, title, database, wire } of engines) {
    if (wire === undefined) continue;
    if ((await database?.find(process.env)) === null) console.error(`  no ${title} here: it is skipped`);
    else {
      const measure = (cluster: string) =>
        withClients(bench, cluster, wire, (clients) => compare(title, clients, runs));
      figures.push(...(await bench.withCluster(1, measure, '--engine', name)));
    }
  }
  return figures;
}

/** Each way has a proxy of its own before the same server, because a trap acts on all links of a proxy. */
async function withClients<T>(
  bench: Bench,
  cluster: string,
  wire: WireProtocol,
  work: (clients: readonly Client[]) => Promise<T>,
): Promise<T> {
  const { direct } = await bench.leader(cluster);
  const url = new URL((JSON.parse(await bench.replab('url', '-c', cluster)) as { readonly url: string }).url);
  const proxies: Proxy[] = [];
  const clients: Client[] = [];
  try {
    for (const way of ways) {
      proxies.push(await startProxy({ workerUrl: new URL('../../dist/proxy.js', import.meta.url) }));
      url.port = String(await openLink(proxies.at(-1)!, way, wire, direct.port));
      clients.push(await connectors[wire](url.href));
    }
    const result = await work(clients);
    const { passed, unread } = (await proxies.at(-1)!.counters()).traps['f1']!;
    if (passed === 0 || unread.length > 0) throw new Error('the proxy has not read the commits');
    return result;
  } finally {
    for (const one of [...clients, ...proxies]) await one.close();
  }
}

async function openLink(proxy: Proxy, way: Way, wire: WireProtocol, port: number): Promise<number> {
  await proxy.upstream('n1', { replicationPort: port, clientPort: port });
  const ports = await proxy.open([{ from: 'client', to: 'n1', wire: way === 'plain' ? undefined : wire }]);
  const params = { kind: 'trap', effect: 'lose-reply', nth: 1e9, match: null } as const;
  if (way === 'armed') await proxy.setFaults([{ id: 'f1', since: 0, params }]);
  return Object.values(ports)[0]!;
}

async function compare(title: string, clients: readonly Client[], runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const call of Object.keys(clients[0]!.calls)) {
    // The first run only warms up the compiler.
    const [, ...rounds] = await repeat(runs + 1, () => timeInTurn(clients, call));
    const valuesOf = (way: Way): readonly number[] => rounds.map((ms) => ms[ways.indexOf(way)]!);
    const name = `${title}, ${call}`;
    const common = {
      unit: 'ms',
      beside: [{ name: 'a plain link', values: valuesOf('plain') }],
      isDetail: !shownCalls.includes(name),
    } as const;
    figures.push(
      { ...common, name, values: valuesOf('unarmed') },
      { ...common, name: 'the same, while a trap is armed', values: valuesOf('armed') },
    );
  }
  return figures;
}

/** The median of each client. They take turns, so that a noisy machine hits all, and each follows each other equally often. */
async function timeInTurn(clients: readonly Client[], call: string): Promise<readonly number[]> {
  const times = clients.map((): number[] => []);
  const endMs = performance.now() + runMs;
  for (let done = 0; done < callsInRun && performance.now() < endMs; done += 2)
    for (const at of [0, 1, 2, 0, 2, 1]) times[at]!.push((await timed(clients[at]!.calls[call]!)).ms);
  return times.map(median);
}
