// @module-tag full
/**
 * Checks the lost writes and the downtime of `load shop` by a recount. During the story `crash`, an ordinary client writes keys of
 * its own, and reads in the end which of them survived.
 *
 * The two never write at the same moment, so their figures differ a little. But a crash loses the end of the old leader's log, and
 * so the client's own writes bound the figures of the load, however slow the machine is:
 *
 *     client    ✓   ✓   ✗   ✗   ✗                ✓      ✓ survived, ✗ acknowledged and lost
 *     load    ✓   ✓   ?   ✗   ✗   ✗                ✓    only `?` can be either
 */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { Redis } from 'ioredis';
import { Pool } from 'pg';
import { expect, onTestFinished, test } from 'vitest';
import { openRecordingClock } from '../../src/cluster/client/recording-clock.ts';
import type { LoadReport } from '../../src/cluster/load/report.ts';
import { longLimit } from '../support/limits.ts';
import { until } from '../support/until.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { cluster, type Shell } from './replab.ts';

interface Client {
  write(key: string): Promise<unknown>;
  read(key: string): Promise<string | null>;
}

/** An acknowledged write. The times are on the clock of the cluster's recording. */
interface Write {
  readonly key: string;
  readonly value: string;
  readonly beganMs: number;
  readonly acknowledgedMs: number;
}

type HistoryLine = Record<'type' | 'f' | 'key' | 'value' | 'node', string> &
  Record<'process' | 'time', number>;

/** Half of the load's 30 operations per second are orders. */
const writeEveryMs = 1000 / 15;
/** The load learns a new leader from a snapshot that may be this old. */
const snapshotAgeMs = 200;

/** Neither client sends a write again, or keeps it for a later connection. */
const clients = {
  replab(url: string): Client {
    const redis = new Redis(url, {
      enableOfflineQueue: false,
      maxRetriesPerRequest: 0,
      retryStrategy: () => 20,
    }).on('error', () => {});
    onTestFinished(() => redis.disconnect());
    return {
      write: (key) => redis.set(key, '1'),
      read: (key) => redis.get(key),
    };
  },
  postgres(url: string): Client {
    const pool = new Pool({ connectionString: url, max: 20 }).on('error', () => {});
    onTestFinished(() => pool.end());
    return {
      write: (key) => pool.query(`insert into replab_kv (key, value) values ($1, '1')`, [key]),
      async read(key) {
        const { rows } = await pool.query<{ value: string }>('select value from replab_kv where key = $1', [
          key,
        ]);
        return rows[0]?.value ?? null;
      },
    };
  },
};

/** Writes in an open loop: each write begins on time, even if earlier ones hang. */
function startWriting(client: Client, nowMs: () => number) {
  const acknowledged: Write[] = [];
  const attempts: Promise<unknown>[] = [];
  const begunMs: number[] = [];
  const timer = setInterval(() => {
    const [key, beganMs] = [`own/${attempts.length}`, nowMs()];
    const record = () => acknowledged.push({ key, value: '1', beganMs, acknowledgedMs: nowMs() });
    begunMs.push(beganMs);
    attempts.push(client.write(key).then(record, () => {}));
  }, writeEveryMs);
  onTestFinished(() => clearInterval(timer));
  return {
    async awaitWrites(count: number) {
      const sinceMs = nowMs();
      const listNew = () => acknowledged.filter(({ beganMs }) => beganMs > sinceMs);
      await until(`${count} writes of the client`, () => listNew().length >= count);
    },
    async awaitAttempts(count: number) {
      const total = attempts.length + count;
      await until(`${count} attempts of the client`, () => attempts.length >= total);
    },
    async stop() {
      clearInterval(timer);
      await Promise.all(attempts);
      return { acknowledged, begunMs };
    },
  };
}

/** The writes of a load, from the raw lines of its history. */
function readHistory(path: string) {
  const lines = readFileSync(path, 'utf8').trim().split('\n');
  const { beganMs: zeroMs } = JSON.parse(lines[0]) as { beganMs: number };
  const records = lines.slice(1).map((line) => JSON.parse(line) as HistoryLine);
  const acknowledged: (Write & { readonly node: string })[] = [];
  const begunMs: number[] = [];
  const begunByProcess = new Map<number, number>();
  for (const { type, process, key, value, node, time } of records.filter(({ f }) => f === 'write')) {
    const atMs = zeroMs + time / 1e6;
    if (type === 'invoke') begunMs.push(atMs);
    if (type === 'invoke') begunByProcess.set(process, atMs);
    if (type === 'ok')
      acknowledged.push({ key, value, node, beganMs: begunByProcess.get(process), acknowledgedMs: atMs });
  }
  return { zeroMs, acknowledged, begunMs };
}

function findLongestGap(times: readonly number[]) {
  const sorted = times.toSorted((a, b) => a - b);
  const gaps = sorted.slice(1).map((toMs, i) => ({ fromMs: sorted[i], toMs, ms: toMs - sorted[i] }));
  return gaps.reduce((longest, gap) => (gap.ms > longest.ms ? gap : longest));
}

function measureLateness(begunMs: readonly number[], writes: readonly Write[]): number {
  const latencies = writes.map(({ beganMs, acknowledgedMs }) => acknowledgedMs - beganMs);
  return findLongestGap(begunMs).ms + Math.max(...latencies);
}

/** The steps of labs/stories/crash.replab. Where the story sleeps, this waits for the writes of that time. */
async function playCrash({ ok, json }: Shell, open: (url: string) => Client, sync: string) {
  const loadFlags = '--background --rate 30/s --within 1s --heal'.split(' ');
  const { history } = await json<{ history: string }>('load', 'shop', ...loadFlags);
  const url = (await ok('url')).trim();
  expect(url).toContain('@127.0.0.1:');
  const client = open(url);
  const writer = startWriting(client, openRecordingClock(dirname(dirname(history))));
  await writer.awaitWrites(30);

  await ok('isolate', 'n1');
  // With a synchronous follower, n1 acknowledges nothing more, so only the attempts can be counted.
  await (sync === '0' ? writer.awaitWrites(8) : writer.awaitAttempts(8));
  await ok('kill', 'n1');
  await ok('heal');

  await Promise.all([ok('wait', 'writes', '--timeout', longLimit), writer.awaitWrites(1)]);
  await writer.awaitWrites(15);
  const own = await writer.stop();
  const report = await json<LoadReport>('load', 'stop', '--timeout', '5m');
  const load = readHistory(history);
  const held = new Map<string, string | null>();
  for (const { key } of [...own.acknowledged, ...load.acknowledged]) held.set(key, await client.read(key));
  return { own, load, report, held };
}

const listTimes = (writes: readonly Write[]) => writes.map(({ acknowledgedMs }) => acknowledgedMs);
const isOrder = ({ key }: Write) => /\/o\d+$/.test(key);

test.for([
  ['replab', '0'],
  ['replab', '1'],
  ['postgres', '0'],
  ['postgres', '1'],
] as const)('%s with sync %s: an ordinary client agrees with the load', async ([engine, sync], { skip }) => {
  skip(!(await isEngineInstalled(engine)));
  // The long timeout keeps n1 the leader until it is killed, also on a busy machine.
  const flags = '--regions eu,us,ap --latency near --failover quorum --election-timeout 4s'.split(' ');
  const shell = await cluster('--engine', engine, '--sync', sync, ...flags);
  const { own, load, report, held } = await playCrash(shell, clients[engine], sync);
  // The last word of a value is the item that an edit has added to its cart.
  const survives = ({ key, value }: Write) =>
    held.get(key)?.split(' ').includes(value.split(' ').at(-1)) === true;
  expect(report).toMatchObject({ failovers: 1, converged: true, downtime: { recovered: true } });

  // The client's own figures.
  const ownLost = own.acknowledged.filter((write) => !survives(write));
  const ownKept = own.acknowledged.filter(survives);
  const ownGap = findLongestGap(listTimes(ownKept));
  if (sync === '0') expect(ownLost.length).toBeGreaterThanOrEqual(8);
  else expect([ownLost.length, report.lostWrites]).toEqual([0, 0]);

  // What n1 had before the client's last survivor is kept, and what it got after the client's first loss is lost.
  const keptAtOld = ownKept.filter(({ acknowledgedMs }) => acknowledgedMs <= ownGap.fromMs);
  const keptUntilMs = Math.max(...keptAtOld.map(({ beganMs }) => beganMs));
  const lostFromMs = Math.min(...listTimes(ownLost));
  const atOld = load.acknowledged.filter(({ node }) => node === 'n1');
  const { true: mustBeKept = [], false: mayBeLost = [] } = Object.groupBy(
    atOld,
    ({ acknowledgedMs }) => `${acknowledgedMs < keptUntilMs}`,
  );
  const { true: mustBeLost = [], false: mayBeKept = [] } = Object.groupBy(
    atOld,
    ({ beganMs }) => `${beganMs > lostFromMs}`,
  );
  expect(report.lostWrites).toBeGreaterThanOrEqual(mustBeLost.filter(isOrder).length);
  expect(report.lostWrites).toBeLessThanOrEqual(mayBeLost.filter(isOrder).length);

  // So the downtime begins between those two writes. The report rounds to 1 ms.
  const fromMs = load.zeroMs + report.downtime.fromMs;
  expect(fromMs).toBeGreaterThan(Math.max(...listTimes(mustBeKept.filter(isOrder))) - 1);
  expect(fromMs).toBeLessThan(Math.max(...listTimes(mayBeKept.filter(isOrder))) + 1);

  // Either side can see the end late, by its longest pause between writes and its slowest write.
  // The cluster address holds a connection until there is a leader, so the client's writes during the outage do not count.
  const ownAfter = ownKept.filter(({ beganMs }) => beganMs > ownGap.toMs);
  const toleranceMs =
    measureLateness(own.begunMs, ownAfter) + measureLateness(load.begunMs, load.acknowledged) + snapshotAgeMs;
  expect(Math.abs(fromMs + report.downtime.ms - ownGap.toMs)).toBeLessThan(toleranceMs);

  // The client also reads the keys of the load, which leaves no tolerance for a single missed loss.
  const loadLost = load.acknowledged.filter((write) => !survives(write));
  const lostOrders = loadLost.filter(isOrder).length;
  expect(report).toMatchObject({ lostWrites: lostOrders, lostEdits: loadLost.length - lostOrders });
  const loadGap = findLongestGap(listTimes(load.acknowledged.filter(isOrder).filter(survives)));
  expect(Math.abs(report.downtime.ms - loadGap.ms)).toBeLessThan(1);
});
