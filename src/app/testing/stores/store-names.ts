/**
 * Names the *stores* of a user's program, which are its databases, in options, results and advice. A program has a main store,
 * and with `--with` a second, which is always Redis. Each store is a cluster, and a user names it by its engine:
 *
 *     replab drill -c shop --engine postgres --with redis      store 0 is `postgres`, in the cluster shop
 *                                                              store 1 is `redis`, in the cluster shop-redis
 *
 * `start-stores.ts` starts these clusters.
 */
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { formatEngineFlags, hasSql } from '../../../cluster/servers/engine-lists.ts';
import { engineWords, findEngineOf } from '../../../engines/engine-names.ts';
import { findEngine, engines } from '../../../engines/engines.ts';
import { advise, type Advice } from '../../../lib/advice.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { ProgramStores } from './program-cluster.ts';

const mainEngines = engines.filter((engine) => engine.database !== null && hasSql(engine));

export interface StoreRef {
  /** 0 for the main store. */
  readonly storeIndex: number;
  /** Its engine. Absent without `--with`, so that results name a store only if there are two. */
  readonly store?: string | undefined;
}

/** The field `second` of the JSON results: the engine of the second store, and the name of its cluster. */
export type SecondStore = Readonly<Record<'store' | 'cluster', string>>;

/** The engines of a program's stores, the main one first. Throws `usage` for an unsupported pair. */
export function listStores(
  command: string,
  options: Readonly<Record<'engine' | 'with', string | null>>,
): readonly string[] {
  const main = findEngineOf(options.engine);
  if (options.with === null) return [main.name];
  if (mainEngines.includes(main)) return [main.name, findEngineOf(options.with).name];
  throw usageError(
    command,
    `--with needs an SQL database as the main store: ${formatEngineFlags(mainEngines)}. To start only one store, name it in --engine, and remove --with or pass \`--with none\`.`,
  );
}

/** `stores` has the engine of each store. */
export function referToStore(stores: readonly string[], storeIndex: number): StoreRef {
  return { storeIndex, ...(stores.length > 1 && { store: stores[storeIndex]! }) };
}

/** The product's name for a message, such as `PostgreSQL` for `postgres`. */
export function titleStore(store: string): string {
  return findEngine(store)!.title;
}

/** Splits a value of `--only`, such as `redis:3`, into the engine of a store and the rest. */
export function splitStore(given: string): { readonly store: string | null; readonly rest: string } {
  const [word = ''] = given.split(':');
  return engineWords.includes(word)
    ? { store: findEngineOf(word).name, rest: given.slice(word.length + 1) }
    : { store: null, rest: given };
}

/** A value for `--only`: `crash` becomes `redis:crash` if the result names its store. */
export function prefixStore(store: string | undefined, selection: string): string {
  return store === undefined ? selection : `${store}:${selection}`;
}

/** Empty without `--with`. */
export function listSecondStore(
  [, store]: readonly string[],
  { names }: ProgramStores,
): { readonly second?: SecondStore } {
  return store === undefined ? {} : { second: { store, cluster: names[1]! } };
}

/** The start of a sentence about the clusters of `--leave-up`. */
export function describeLeftUp({ names }: ProgramStores): string {
  return names.length === 1
    ? `The cluster ${names[0]} is still up`
    : `The clusters ${joinWithAnd(names)} are still up`;
}

/** Suggests `commands` for the main cluster, and `down` for each. */
export function adviseOnLeftUp(
  { name, names }: ProgramStores,
  commands: readonly string[],
): readonly Advice[] {
  return [
    ...commands.map((command) =>
      advise(command, name, [], { with: command === 'env' && names.length > 1 && 'redis' }),
    ),
    ...names.map((cluster) => advise('down', cluster)),
  ];
}
