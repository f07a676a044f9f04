/** A wait ends up to one pause late, and can miss a state that is shorter. */
const maxMs = 100;

/**
 * The pause between two questions to the nodes: a fifth of the time that a wait has taken. A fixed short pause would
 * take much processor time from the cluster that the caller waits for.
 */
export function growingPause(minMs: number): (waitedMs: number) => number {
  return (waitedMs) => Math.max(minMs, Math.min(maxMs, waitedMs / 5));
}

/** The pause between two polls of a server that starts. Redis needs only a few milliseconds, and each reset waits for it. */
export function startPause(waitedMs: number): number {
  return Math.min(15, growingPause(2)(waitedMs));
}
