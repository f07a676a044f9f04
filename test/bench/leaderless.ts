import { siblingsIn } from '../../src/cluster/client/node-connection.ts';
import type { RepairCounts } from '../../src/replication/status/repair-counts.ts';
import { runClients, type AskNode } from './clients.ts';
import type { Bench } from './cluster.ts';
import { median, repeat, timed, type Figure } from './measure.ts';

const value = 'v'.repeat(100);

/** For a second, each client reads one of its own keys, and writes it with the context of that read. */
async function measureLevels(
  bench: Bench,
  name: string,
  { w, r, clients }: Record<'w' | 'r' | 'clients', number>,
) {
  const [reads, writes]: [number[], number[]] = [[], []];
  let beganMs: number | null = null;
  await runClients(bench, name, clients, async (ask, client) => {
    beganMs ??= performance.now();
    for (let i = 0; performance.now() < beganMs + 1000; i += 1) {
      const key = `${client}-${i % 100}`;
      const read = await timed(() => ask({ kind: 'get', key }, { level: String(r) }));
      const parts = { level: String(w), context: read.value.context! };
      reads.push(read.ms);
      writes.push((await timed(() => ask({ kind: 'put', key, value }, parts))).ms);
    }
  });
  return {
    perSecond: (2000 * reads.length) / (performance.now() - beganMs!),
    read: median(reads),
    write: median(writes),
  };
}

/** All combinations take turns, so that a noisy machine hits all of them. */
export function quorumLevels(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const cases = [1, 50].flatMap((clients) =>
    [1, 2, 3].flatMap((w) => [1, 2, 3].map((r) => ({ w, r, clients }))),
  );
  const work = async (name: string): Promise<readonly Figure[]> => {
    await repeat(6, () => measureLevels(bench, name, cases.at(-1)!));
    const rounds = await repeat(runs, async () => {
      const round = [];
      for (const one of cases) round.push(await measureLevels(bench, name, one));
      return round;
    });
    return cases.flatMap(({ w, r, clients }, i): readonly Figure[] => [
      {
        name: `w ${w}, r ${r}, ${clients} clients`,
        unit: 'ops/s',
        values: rounds.map((round) => round[i]!.perSecond),
      },
      { name: '… median write', unit: 'ms', values: rounds.map((round) => round[i]!.write) },
      { name: '… median read', unit: 'ms', values: rounds.map((round) => round[i]!.read) },
    ]);
  };
  return bench.withCluster(3, work, '--mode', 'leaderless');
}

/** `repair n2` between two nodes, in both directions, after n2 has missed ten writes. */
export function antiEntropyCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  let keys = 0;
  const put = (ask: AskNode, level: string) =>
    ask({ kind: 'put', key: `key-${(keys += 1)}`, value }, { level });
  const repairTen = async (name: string) => {
    await bench.replab('link', '-c', name, 'n1:n2', '--loss', '100%', '--class', 'store');
    await runClients(bench, name, 1, (ask) => repeat(10, () => put(ask, 'one')));
    const done = JSON.parse(await bench.replab('repair', '-c', name, 'n2')) as RepairCounts & {
      tookMs: number;
    };
    if (done.keysCopied !== 10) throw new Error(`the repair copied ${done.keysCopied} keys`);
    await bench.replab('heal', '-c', name);
    return done;
  };
  const work = async (name: string): Promise<readonly Figure[]> => {
    const figures: Figure[] = [];
    for (const size of [1e4, 1e5, 1e6]) {
      const batches = Math.round((size - keys) / 1000);
      await runClients(bench, name, 10, (ask) =>
        repeat(batches, () => Promise.all(Array.from({ length: 100 }, () => put(ask, 'all')))),
      );
      const done = await repeat(runs, () => repairTen(name));
      figures.push(
        { name: `repair of 10 among ${size} keys`, unit: 'ms', values: done.map(({ tookMs }) => tookMs) },
        { name: '… compared', unit: 'keys', values: done.map(({ keysCompared }) => keysCompared) },
        {
          name: '… messages to compare',
          unit: 'kB',
          values: done.map(({ bytesCompared }) => bytesCompared / 1000),
        },
      );
    }
    return figures;
  };
  return bench.withCluster(
    2,
    work,
    ...'--mode leaderless --versions lww --write-timeout 1m --election-timeout 1m'.split(' '),
  );
}

/** Each writer writes one common key again and again, with the context of its last answer. */
export function siblingGrowth(bench: Bench, runs: number): Promise<readonly Figure[]> {
  let keys = 0;
  const countSiblings = async (name: string, writers: number): Promise<readonly number[]> => {
    const key = `key-${(keys += 1)}`;
    const counts: number[] = [];
    await runClients(bench, name, writers, async (ask) => {
      let answer = await ask({ kind: 'get', key });
      for (let i = 0; i < 50; i += 1) {
        answer = await ask({ kind: 'put', key, value }, { context: answer.context! });
        counts.push(siblingsIn(answer)!.length);
      }
    });
    return counts;
  };
  const work = async (name: string): Promise<readonly Figure[]> => {
    const figures: Figure[] = [];
    for (const writers of [1, 2, 5, 10, 50]) {
      const all = await repeat(runs, () => countSiblings(name, writers));
      figures.push(
        { name: `${writers} writers of one key, median`, unit: 'siblings', values: all.map(median) },
        { name: '… at most', unit: 'siblings', values: all.map((counts) => Math.max(...counts)) },
      );
    }
    return figures;
  };
  return bench.withCluster(3, work, '--mode', 'leaderless');
}
