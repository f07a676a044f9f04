/**
 * The monotonic clock of the machine, in ms. All processes read the same clock, and neither `skew` nor a change of the
 * date affects it.
 */
export function readMachineMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1e3 + nanoseconds / 1e6;
}

/**
 * Returns the *recording clock*, by which all processes of a cluster time their records. It gives the ms since the recording's
 * origin. `zeroMs` is the machine's clock at that origin: with `zeroMs` 5000, the machine's 5250 is the recording time 250.
 */
export function createRecordingClock(zeroMs: number): () => number {
  // `performance.now` is the same clock with another zero, and is faster. A reading that is interrupted gives a smaller
  // difference, so the largest of several is the right one.
  const differences = Array.from({ length: 5 }, () => readMachineMs() - performance.now());
  const shiftMs = Math.max(...differences) - zeroMs;
  return () => performance.now() + shiftMs;
}

/** Rounds to microseconds, so that files have no useless digits. */
export function roundRecordingTime(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
