import type { Snapshot } from '../../model/snapshot.ts';
import { growingPause } from '../control/growing-pause.ts';
import { pollUntil } from '../control/poll.ts';

export interface WaitResult<Reason> {
  readonly snapshot: Snapshot;
  /** Null: the condition holds. Otherwise what was missing when the time was up. */
  readonly missing: Reason | null;
  readonly rounds: number;
  readonly waitedMs: number;
}

interface WaitOptions {
  readonly keepsShortPause?: boolean;
  readonly signal?: AbortSignal | undefined;
}

const leastPauseMs = 25;

/**
 * Takes fresh snapshots until `condition` holds or `withinMs` are over. It takes at least one. `waitedMs` can be too long
 * by one pause. The pauses grow, except for a command that must report its own duration exactly (`keepsShortPause`).
 */
export async function waitFor<Reason>(
  fresh: () => Promise<Snapshot>,
  condition: (snapshot: Snapshot) => Reason | null | Promise<Reason | null>,
  withinMs: number,
  { keepsShortPause = false, signal }: WaitOptions = {},
): Promise<WaitResult<Reason>> {
  const began = performance.now();
  const look = async (rounds: number): Promise<WaitResult<Reason>> => {
    const snapshot = await fresh();
    const missing = await condition(snapshot);
    return { snapshot, missing, rounds, waitedMs: Math.round(performance.now() - began) };
  };
  const pauseMs = keepsShortPause ? leastPauseMs : growingPause(leastPauseMs);
  return await pollUntil(look, { pauseMs, withinMs, signal, isDone: ({ missing }) => missing === null });
}
