import type { Entry } from '../../entry.ts';
import type { Core } from './core.ts';

const pageBytes = 1024 * 1024;

/** Applies the log up to `index`. Returns the first entry that does not fit, or null. */
export function applyLog(
  { store, receivedInTurn }: Core,
  index: number,
): { readonly entry: Entry; readonly why: string } | null {
  const { log, state } = store;
  while (state.applied().index < index) {
    const offset = state.applied().index + 1 - (receivedInTurn[0]?.at.index ?? Number.POSITIVE_INFINITY);
    const entries = offset >= 0 ? receivedInTurn.slice(offset) : log.read(state.applied(), pageBytes);
    if (entries.length === 0) break;
    for (const entry of entries) {
      if (entry.at.index > index) break;
      const applied = state.apply(entry);
      if (!applied.ok) return { entry, why: applied.stopped };
    }
  }
  return null;
}
