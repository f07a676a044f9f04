import { engines } from '../../../engines/engines.ts';

/** The engine that a user means by its name or by another one, in any case; null if there is none. */
export function findEngineByAlias(word: string): string | null {
  return engines.find(({ name, aliases }) => [name, ...aliases].includes(word.toLowerCase()))?.name ?? null;
}
