import { findPostgres } from '../../src/engines/postgres/find-postgres.ts';
import type { Bench } from './cluster.ts';
import { load } from './load.ts';
import { repeat, type Figure } from './measure.ts';

/** A warm cluster made anew: what its supervisor takes, from the request until all have caught up. */
export async function reset(bench: Bench, runs: number): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const nodes of [3, 5]) {
    const values = await bench.withCluster(nodes, (name) =>
      repeat(runs * 2, async () => {
        await load((await bench.leader(name)).clientPort, { clients: 10, forMs: 200 });
        const { tookMs } = JSON.parse(await bench.replab('reset', '-c', name)) as { readonly tookMs: number };
        return tookMs;
      }),
    );
    figures.push({ name: `\`reset\` of ${nodes} nodes, after writes`, unit: 'ms', values });
  }
  return figures;
}

const shop = `create table orders (id serial primary key, item text);
  insert into orders (item) select md5(n::text) from generate_series(1, 10000) n`;

/** The three ways of a reset on PostgreSQL, in turn, so that a noisy machine hits all. */
export async function baselineResets(bench: Bench, runs: number): Promise<readonly Figure[]> {
  if ((await findPostgres(process.env)) === null) {
    console.error('  no PostgreSQL here: it is skipped');
    return [];
  }
  const figures: Figure[] = [];
  for (const nodes of [2, 3]) {
    const flags = ['--engine', 'postgres', '--setup', `replab sql '${shop}'`];
    const rounds = await bench.withCluster(
      nodes,
      (name) => repeat(runs, () => timeWays(bench, name)),
      ...flags,
    );
    const of = `${nodes} nodes`;
    figures.push(
      {
        name: `the first \`reset\` from templates on new disks, ${of}`,
        unit: 'ms',
        values: rounds.map(({ first }) => first),
      },
      {
        name: `\`reset\` from templates, ${of}`,
        unit: 'ms',
        values: rounds.map(({ templates }) => templates),
      },
      { name: `\`reset\` from saved disks, ${of}`, unit: 'ms', values: rounds.map(({ disks }) => disks) },
      { name: `\`reset --empty\`, ${of}`, unit: 'ms', values: rounds.map(({ empty }) => empty) },
      {
        name: `templates / empty, ${of}`,
        unit: 'x',
        values: rounds.map(({ templates, empty }) => templates / empty),
      },
    );
  }
  return figures;
}

async function timeWays(
  bench: Bench,
  name: string,
): Promise<Record<'first' | 'templates' | 'empty' | 'disks', number>> {
  const time = async (isInPlace: boolean, ...flags: readonly string[]): Promise<number> => {
    if (isInPlace) await bench.replab('sql', '-c', name, 'delete from orders where id % 10 = 0');
    const answer = await bench.replab('reset', '-c', name, ...flags);
    const { tookMs, inPlace } = JSON.parse(answer) as { readonly tookMs: number; readonly inPlace: boolean };
    if (inPlace !== isInPlace) throw new Error(`the reset took another way: ${answer}`);
    return tookMs;
  };
  return {
    first: await time(true),
    templates: await time(true),
    empty: await time(false, '--empty'),
    disks: await time(false),
  };
}
