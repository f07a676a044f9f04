import { setTimeout as pause } from 'node:timers/promises';
import type { Snapshot } from '../../model/snapshot.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { growingPause } from '../control/growing-pause.ts';
import type { Missing } from './condition.ts';

/** The node that does not meet the condition yet. A text about a node begins with the node's name. */
export function nodeMissing(missing: string, { nodes }: Snapshot): NodeId | null {
  const [first] = missing.split(' ');
  return nodes.find(({ id }) => id === first)?.id ?? null;
}

export interface WaitResult {
  readonly snapshot: Snapshot;
  /** Null: the condition holds. Otherwise a text that says what was missing when the time was up. */
  readonly missing: Missing;
  readonly rounds: number;
  readonly waitedMs: number;
}

const leastPauseMs = 25;

/**
 * Takes fresh snapshots until `condition` holds or `withinMs` are over. It takes at least one. `waitedMs` can be too long
 * by one pause. The pauses grow, except for a command that must report its own duration exactly (`keepsShortPause`).
 */
export async function waitFor(
  fresh: () => Promise<Snapshot>,
  condition: (snapshot: Snapshot) => Missing | Promise<Missing>,
  withinMs: number,
  { keepsShortPause = false }: { readonly keepsShortPause?: boolean } = {},
): Promise<WaitResult> {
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
