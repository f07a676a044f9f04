import { logKinds } from '../../src/replication/log/log-kinds.ts';
import { runClients } from './clients.ts';
import type { Bench } from './cluster.ts';
import { timed, type Figure } from './measure.ts';

const writes = 200;
const ids = JSON.stringify(Array.from({ length: 1000 }, (_, id) => id));
const setUp = `create table items (id integer primary key, version integer, payload text);
  insert into items select value, 0, printf('%.100c', 'v') from json_each('${ids}')`;

async function readLogBytes(bench: Bench, cluster: string): Promise<number> {
  return (JSON.parse(await bench.replab('log', '-c', cluster, '--totals')) as { bytes: number }).bytes;
}

/** One client updates `rows` rows in each write, and waits until the follower has applied it. */
async function measureUpdates(bench: Bench, cluster: string, rows: number) {
  const before = await readLogBytes(bench, cluster);
  let ms = 0;
  await runClients(bench, cluster, 1, async (ask) => {
    ({ ms } = await timed(async () => {
      for (let write = 0; write < writes; write += 1) {
        const first = (write * 37) % 900;
        const sql = 'update items set version = version + 1 where id between ? and ?';
        await ask({ kind: 'sql', sql, params: [first, first + rows - 1] });
      }
    }));
  });
  return [
    ['log per write', 'kB', ((await readLogBytes(bench, cluster)) - before) / writes / 1000],
    ['time per write', 'ms', ms / writes],
  ] as const;
}

/** Each run measures all kinds, so that a noisy machine hits all of them. */
export async function logKindCost(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures = new Map<string, Figure>();
  for (let run = 0; run < runs; run += 1) {
    for (const kind of Object.keys(logKinds)) {
      const measureKind = async (cluster: string): Promise<void> => {
        await bench.replab('sql', '-c', cluster, setUp);
        // The first writes also wait for the compiler.
        await measureUpdates(bench, cluster, 10);
        for (const rows of [1, 10, 100]) {
          for (const [what, unit, measured] of await measureUpdates(bench, cluster, rows)) {
            const name = `${kind} log, ${rows} ${rows === 1 ? 'row' : 'rows'}: ${what}`;
            figures.set(name, { name, unit, values: [...(figures.get(name)?.values ?? []), measured] });
          }
        }
        await bench.replab('diff', '-c', cluster);
      };
      await bench.withCluster(2, measureKind, '--log', kind, '--sync', 'all', '--ack', 'applied');
    }
  }
  return [...figures.values()];
}
