/**
 * Names the *stores* of a user's program, which are its databases, in options, results and advice. A program has a main store,
 * and with `--with` a second, which is always Redis. Each store is a cluster, and a user names it by its engine:
 *
 *     replab drill -c shop --engine postgres --with redis      store 0 is `postgres`, in the cluster shop
 *                                                              store 1 is `redis`, in the cluster shop-redis
 *
 * `src/app/testing/stores/start-stores.ts` starts these clusters.
 */
import type { Engine } from '../../../cluster/servers/kind.ts';
import { findEngine } from '../../../engines/engines.ts';
import { advise, type Advice } from '../../../lib/advice.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { ProgramHost, ProgramStores } from '../host.ts';

export interface StoreRef {
  /** 0 for the main store. */
  readonly storeIndex: number;
  /** Its engine. Absent without `--with`, so that results name a store only if there are two. */
  readonly store?: string | undefined;
}

/** The field `second` of the JSON results: the engine of the second store, and the name of its cluster. */
export type SecondStore = Readonly<Record<'store' | 'cluster', string>>;

/** `stores` has the engine of each store. */
export function referToStore(stores: readonly string[], storeIndex: number): StoreRef {
  return { storeIndex, ...(stores.length > 1 && { store: stores[storeIndex]! }) };
}

export function nameSecondCluster(main: string): string {
  return `${main}-redis`;
}

/** The product's name for a message, such as `PostgreSQL` for `postgres`. */
export function titleStore(store: string): string {
  return findEngine(store)!.title;
}

/** The fix for a program that has not connected, as clauses. The engine is null with `--upstream`. */
export function adviseOnConnecting(engine: Engine | null): string {
  if (engine === null)
    return 'map the variables that have the address of the database with `env`, as in `--env DB_URL` or `--env DB_PORT=port`; for a URL, --upstream needs a URL too; look for that address in its configuration too';
  return `let the program read ${engine.variables.url}, or map its own variables with \`env\`; look for an address in its configuration, and for a loader or task runner that overrides the environment`;
}

/** A value for `--only`: `crash` becomes `redis:crash` if the result names its store. */
export function prefixStore(store: string | undefined, selection: string): string {
  return store === undefined ? selection : `${store}:${selection}`;
}

/** Empty without `--with`. */
export function listSecondStore(
  { stores: [, store] }: Pick<ProgramHost, 'stores'>,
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
