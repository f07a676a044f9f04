import { setTimeout as pause } from 'node:timers/promises';
import type { Snapshot } from '../../model/snapshot.ts';
import { growingPause } from '../control/growing-pause.ts';

export interface WaitResult<Reason> {
  readonly snapshot: Snapshot;
  /** Null: the condition holds. Otherwise what was missing when the time was up. */
  readonly missing: Reason | null;
  readonly rounds: number;
  readonly waitedMs: number;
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
  { keepsShortPause = false }: { readonly keepsShortPause?: boolean } = {},
): Promise<WaitResult<Reason>> {
  const began = performance.now();
  for (let rounds = 1; ; rounds += 1) {
    const snapshot = await fresh();
    const missing = await condition(snapshot);
    const waitedMs = performance.now() - began;
    if (missing === null || waitedMs >= withinMs)
      return { snapshot, missing, rounds, waitedMs: Math.round(waitedMs) };
    const pauseMs = keepsShortPause ? leastPauseMs : growingPause(waitedMs, leastPauseMs);
    await pause(Math.min(pauseMs, withinMs - waitedMs));
  }
}
