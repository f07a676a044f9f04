import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { readRecord } from '../../src/cluster/control/cluster-record.ts';
import { readRecording } from '../../src/cluster/recording/read-recording.ts';
import { runClients } from './clients.ts';
import type { Bench } from './cluster.ts';
import { load } from './load.ts';
import { repeat, type Figure } from './measure.ts';
import { cpuSecondsOf } from './peers.ts';

const forMs = 1000;
const value = 'v'.repeat(100);

/** Loads a cluster for `forMs`, and returns its operations per second. */
type Work = (name: string) => Promise<number>;

/** The cost of the recording: two clusters, one of them with `--recording off`, get the same load in turn. */
export async function recordingCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const [mode, upArgs, createWork] of [
    ['single-leader', ['--sync', '1'], writeAtLeader],
    ['leaderless', ['--mode', 'leaderless'], readAndWrite],
  ] as const) {
    const compareAll = async (on: string, off: string): Promise<void> => {
      for (const clients of [1, 50]) {
        const title = `${mode}, ${clients} ${clients === 1 ? 'client' : 'clients'}`;
        figures.push(...(await compare(bench, title, { on, off, runs }, createWork(bench, clients))));
      }
      figures.push(...measureReading(dirOf(bench, on)));
    };
    await bench.withCluster(
      3,
      (on) => bench.withCluster(3, (off) => compareAll(on, off), ...upArgs, '--recording', 'off'),
      ...upArgs,
    );
  }
  return figures;
}

/** The processor time of an idle cluster of 50 nodes, with and without the recording. */
export async function idleRecordingCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const measure = async (name: string): Promise<number> => {
    const [before, beganMs] = [readCpuSeconds(bench, name), performance.now()];
    await wait(3000);
    return (1e5 * (readCpuSeconds(bench, name) - before)) / (performance.now() - beganMs);
  };
  const figures: Figure[] = [];
  for (const recording of ['off', 'on']) {
    const values = await bench.withCluster(
      50,
      (name) => repeat(runs, () => measure(name)),
      '--recording',
      recording,
    );
    figures.push({ name: `50 idle nodes, recording ${recording}: share of a core`, unit: '%', values });
  }
  return figures;
}

async function compare(
  bench: Bench,
  title: string,
  { on, off, runs }: { readonly on: string; readonly off: string; readonly runs: number },
  work: Work,
): Promise<readonly Figure[]> {
  const measure = async (name: string) => {
    const before = readCpuSeconds(bench, name);
    const perSecond = await work(name);
    return { perSecond, cpuUs: (1e9 * (readCpuSeconds(bench, name) - before)) / (perSecond * forMs) };
  };
  // The order on, off, off, on cancels a steady change of the machine's speed.
  const measureRound = async () => {
    const [a, b, c, d] = [await measure(on), await measure(off), await measure(off), await measure(on)];
    return {
      perSecond: (a.perSecond + d.perSecond) / 2,
      cpuUs: (a.cpuUs + d.cpuUs) / 2,
      speed: (a.perSecond + d.perSecond) / (b.perSecond + c.perSecond),
      cpu: (a.cpuUs + d.cpuUs) / (b.cpuUs + c.cpuUs),
    };
  };
  await repeat(2, measureRound);
  const rounds = await repeat(runs, measureRound);
  return [
    { name: `${title}, recorded`, unit: 'ops/s', values: rounds.map(({ perSecond }) => perSecond) },
    { name: '… recorded / not recorded', unit: 'x', values: rounds.map(({ speed }) => speed) },
    { name: '… processor time of an operation', unit: 'µs', values: rounds.map(({ cpuUs }) => cpuUs) },
    { name: '… recorded / not recorded', unit: 'x', values: rounds.map(({ cpu }) => cpu) },
  ];
}

function writeAtLeader(bench: Bench, clients: number): Work {
  const ports = new Map<string, number>();
  return async (name) => {
    if (!ports.has(name)) ports.set(name, (await bench.leader(name)).clientPort);
    return (await load(ports.get(name)!, { clients, forMs })).perSecond;
  };
}

function readAndWrite(bench: Bench, clients: number): Work {
  return async (name) => {
    let beganMs: number | null = null;
    let operations = 0;
    await runClients(bench, name, clients, async (ask, client) => {
      beganMs ??= performance.now();
      for (let i = 0; performance.now() < beganMs + forMs; i += 1) {
        const key = `${client}-${i % 100}`;
        const { context } = await ask({ kind: 'get', key });
        await ask({ kind: 'put', key, value }, { context: context! });
        operations += 2;
      }
    });
    return (1000 * operations) / (performance.now() - beganMs!);
  };
}

function measureReading(dir: string): readonly Figure[] {
  const beganMs = performance.now();
  const { length } = readRecording(dir).readMessages(0, Infinity);
  const values = [(1000 * (performance.now() - beganMs)) / length];
  return [{ name: `… time to read one of its ${length} messages`, unit: 'µs', values }];
}

function dirOf({ env }: Bench, name: string): string {
  return join(env['XDG_STATE_HOME']!, 'replab', name);
}

/** The processor time of the nodes and the supervisor together. */
function readCpuSeconds(bench: Bench, name: string): number {
  const read = readRecord(dirOf(bench, name));
  if (read.type !== 'record') throw new Error(`${name} has no record`);
  const { supervisor, nodes } = read.record;
  return [supervisor, ...nodes.map((node) => node.process!)].reduce(
    (sum, { pid }) => sum + cpuSecondsOf(pid),
    0,
  );
}
