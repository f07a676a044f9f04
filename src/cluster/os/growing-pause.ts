/** The longest pause. A wait ends up to one pause late, and can miss a state that lasts for less than a pause. */
const maxMs = 100;

/**
 * The pause between two polls of the nodes: a fifth of the time that the wait has taken, such as 40 ms after 200 ms. A fixed
 * short pause would take much processor time from the cluster that the caller waits for.
 */
export function growingPause(minMs: number): (waitedMs: number) => number {
  return (waitedMs) => Math.max(minMs, Math.min(maxMs, waitedMs / 5));
}

/** The pause between two polls of a server that starts. Redis needs only a few milliseconds, and each reset waits for it. */
export function startPause(waitedMs: number): number {
  return Math.min(15, growingPause(2)(waitedMs));
}
