import type { ClusterSetup, Happening } from '../../history/setup.ts';

/**
 * The rules of the built-in nodes say nothing about the failovers and restarts of a real engine. The result
 * says why its promises are not known; null: the same node took all writes, and the rules for that case hold.
 */
export function doubtEnginePromises(
  { engine, writers, down }: ClusterSetup,
  happened: readonly Happening[],
): string | null {
  if (engine === undefined) return null;
  const event = happened.find(({ name }) => name !== 'set');
  if (event !== undefined)
    return `replab does not know what ${engine} promises after the event ${event.name}`;
  return writers[0]?.length === 1 && down.length === 0
    ? null
    : `replab knows the promises of ${engine} only while all nodes run and one of them takes writes`;
}
