import type { Bench } from './cluster.ts';
import { repeat, seriesOf, timed, type Figure } from './measure.ts';
import { withPlainPostgres } from './plain-cluster.ts';

const shop = `create table orders (id serial primary key, item text);
  insert into orders (item) select md5(n::text) from generate_series(1, 10000) n`;

/** The ways of a reset on PostgreSQL, in turn with the usual way by hand: a new copy of a template database. */
export function baselineResets(bench: Bench, runs: number): Promise<readonly Figure[]> {
  return withPlainPostgres<Figure>(async (tool) => {
    const psql = (...statements: readonly string[]): Promise<string> =>
      tool('psql', ['-X', '-v', 'ON_ERROR_STOP=1', ...statements.flatMap((sql) => ['-c', sql])]);
    const copy = 'create database shop template seed';
    // replab's own servers have no fsync either.
    await psql('alter system set fsync = off', 'select pg_reload_conf()', 'create database seed');
    await tool('psql', ['-X', '-d', 'seed', '-c', shop]);
    await psql(copy);
    const measure = (name: string) =>
      repeat(runs, async () => ({
        ...(await timeWays(bench, name)),
        byHand: (await timed(() => psql('drop database shop', copy))).ms,
      }));
    const rounds = await bench.withCluster(
      3,
      measure,
      '--engine',
      'postgres',
      '--setup',
      `replab sql '${shop}'`,
    );
    const common = { unit: 'ms', beside: [seriesOf('`psql` copies a template', rounds, 'byHand')] } as const;
    return [
      { ...common, ...seriesOf('`reset` from templates', rounds, 'templates') },
      { ...common, ...seriesOf('… the first time on new disks', rounds, 'first'), isDetail: true },
      { ...common, ...seriesOf('`reset` from saved disks', rounds, 'disks') },
      { ...seriesOf('`reset --empty`', rounds, 'empty'), unit: 'ms', isDetail: true },
    ];
  });
}

async function timeWays(
  bench: Bench,
  name: string,
): Promise<Record<'first' | 'templates' | 'empty' | 'disks', number>> {
  const time = async (isInPlace: boolean, ...flags: readonly string[]): Promise<number> => {
    if (isInPlace) await bench.replab('sql', '-c', name, 'delete from orders where id % 10 = 0');
    const { ms, value } = await timed(() => bench.replab('reset', '-c', name, ...flags));
    const { inPlace } = JSON.parse(value) as { readonly inPlace: boolean };
    if (inPlace !== isInPlace) throw new Error(`the reset took another way: ${value}`);
    return ms;
  };
  return {
    first: await time(true),
    templates: await time(true),
    empty: await time(false, '--empty'),
    disks: await time(false),
  };
}
