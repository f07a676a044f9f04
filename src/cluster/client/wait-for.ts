import { waitable } from '../../lib/duration.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import { growingPause } from '../os/growing-pause.ts';
import { pollUntil, within } from '../os/poll.ts';

export interface WaitResult<Reason> {
  readonly snapshot: Snapshot;
  /** Null: the condition holds. Otherwise what was missing when the time was up. */
  readonly missing: Reason | null;
  readonly rounds: number;
  readonly waitedMs: number;
}

interface WaitOptions {
  readonly keepsShortPause?: boolean;
  /**
   * The time (`performance.now`) at which the wait ends even while it takes a snapshot, unless that is the first one.
   * The result is then that of the previous snapshot.
   */
  readonly cutoffAtMs?: number;
  readonly signal?: AbortSignal | undefined;
}

const minPauseMs = 25;

/**
 * Takes fresh snapshots until `condition` holds or `withinMs` are over. It takes at least one. `waitedMs` can be too long
 * by one pause. The pauses grow, except for a command that must report its own duration exactly (`keepsShortPause`).
 */
export async function waitFor<Reason>(
  fresh: () => Promise<Snapshot>,
  condition: (snapshot: Snapshot) => Reason | null | Promise<Reason | null>,
  withinMs: number,
  { keepsShortPause = false, cutoffAtMs = Infinity, signal }: WaitOptions = {},
): Promise<WaitResult<Reason>> {
  const began = performance.now();
  let previous: WaitResult<Reason> | null = null;
  // A timer can fire just before `cutoffAtMs`, so the clock alone would allow another round.
  let isCutOff = false;
  const poll = async (rounds: number): Promise<WaitResult<Reason>> => {
    const snapshot = await (previous === null
      ? fresh()
      : within(fresh(), waitable(cutoffAtMs - performance.now())));
    isCutOff = snapshot === null;
    if (snapshot === null) return previous!;
    const missing = await condition(snapshot);
    previous = { snapshot, missing, rounds, waitedMs: Math.round(performance.now() - began) };
    return previous;
  };
  const pauseMs = keepsShortPause ? minPauseMs : growingPause(minPauseMs);
  return await pollUntil(poll, {
    pauseMs,
    withinMs: Math.min(withinMs, cutoffAtMs - began),
    signal,
    isDone: ({ missing }) => missing === null || isCutOff,
  });
}
