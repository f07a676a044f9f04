/** The words by which users name an engine, as in `--engine valkey@8`, or in the name of an image. */
import { respVariables } from '../cluster/servers/client-variables.ts';
import { listProducts, readChoice } from '../cluster/servers/server-choice.ts';
import { defaultEngine } from '../model/spec.ts';
import type { EngineDescriptor } from './engine-descriptor.ts';
import { engines } from './engines.ts';

/** The name of the engine that a word such as `postgresql` means. */
export function findEngineByAlias(word: string): string | null {
  return engines.find(({ name, aliases }) => [name, ...aliases].includes(word.toLowerCase()))?.name ?? null;
}

/** The names of the products that an engine runs, such as `redis` and `valkey`. */
export function listEngineWords({ name, database }: EngineDescriptor): readonly string[] {
  return database === null ? [name] : listProducts(database).map((product) => product.name);
}

export const engineWords: readonly string[] = engines.flatMap(listEngineWords);

/** The engine for a value of `--engine` that `parseEngineWord` has accepted. */
export function findEngineOf(word: string | null): EngineDescriptor {
  const { product } = readChoice(word ?? defaultEngine);
  return engines.find((engine) => listEngineWords(engine).includes(product))!;
}

/** The values of `--with`, which starts a second store beside an SQL database: the products that speak RESP. */
export const secondStoreWords: readonly string[] = engines
  .filter(({ database, variables }) => database !== null && variables === respVariables)
  .flatMap(listEngineWords);
