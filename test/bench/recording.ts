import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { readRecord } from '../../src/cluster/state/cluster-record.ts';
import { readRecording } from '../../src/cluster/recording/read-recording.ts';
import type { Snapshot } from '../../src/model/snapshot.ts';
import { runClients } from './clients.ts';
import type { Bench, Target } from './cluster.ts';
import { load } from './load.ts';
import { repeat, type Figure } from './measure.ts';
import { cpuSecondsOf } from './peers.ts';

const forMs = 200;
/** The turns of each cluster in one round. */
const turns = 12;
const value = 'v'.repeat(100);

/** Loads a cluster for `forMs`, and then waits for the last answers. */
type Work = (name: string) => Promise<{ readonly operations: number; readonly ms: number }>;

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
  // Short turns in the order on, off, off, on cancel changes of the machine's speed. The processor time is that of the
  // whole round, so it includes the work that a cluster does after its turn.
  const measureRound = async () => {
    const before = [on, off].map((name) => readCpuSeconds(bench, name));
    const sums = [on, off].map(() => ({ operations: 0, ms: 0 }));
    for (let turn = 0; turn < 2 * turns; turn += 1) {
      const side = [0, 1, 1, 0][turn % 4]!;
      const { operations, ms } = await work(side === 0 ? on : off);
      sums[side]!.operations += operations;
      sums[side]!.ms += ms;
    }
    const [recorded, other] = [on, off].map((name, side) => {
      const { operations, ms } = sums[side]!;
      const cpuUs = (1e6 * (readCpuSeconds(bench, name) - before[side]!)) / operations;
      return { perSecond: (1000 * operations) / ms, cpuUs };
    });
    return {
      ...recorded!,
      speed: recorded!.perSecond / other!.perSecond,
      cpu: recorded!.cpuUs / other!.cpuUs,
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
  const leaders = new Map<string, Target>();
  return async (name) => {
    if (!leaders.has(name)) leaders.set(name, (await bench.leader(name)).client);
    const { perSecond, latencyMs } = await load(leaders.get(name)!, { clients, forMs });
    return { operations: latencyMs.length, ms: (1000 * latencyMs.length) / perSecond };
  };
}

function readAndWrite(bench: Bench, clients: number): Work {
  const snapshots = new Map<string, Snapshot>();
  return async (name) => {
    // A `status` before each turn would take longer than the turn.
    if (!snapshots.has(name)) snapshots.set(name, await bench.snapshot(name));
    const snapshot = (): Promise<Snapshot> => Promise.resolve(snapshots.get(name)!);
    let beganMs: number | null = null;
    let operations = 0;
    await runClients({ ...bench, snapshot }, name, clients, async (ask, client) => {
      beganMs ??= performance.now();
      for (let i = 0; performance.now() < beganMs + forMs; i += 1) {
        const key = `${client}-${i % 100}`;
        const { context } = await ask({ kind: 'get', key });
        await ask({ kind: 'put', key, value }, { context: context! });
        operations += 2;
      }
    });
    return { operations, ms: performance.now() - beganMs! };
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
