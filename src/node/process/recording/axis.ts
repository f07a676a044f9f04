/**
 * The monotonic clock of the machine, in ms. All processes read the same clock, and neither `skew` nor a change of the
 * date affects it.
 */
export function readMachineMs(): number {
  const [seconds, nanoseconds] = process.hrtime();
  return seconds * 1e3 + nanoseconds / 1e6;
}

/** Returns a clock for the time axis of a recording. `zeroMs` is the machine's clock at the beginning of the axis. */
export function createAxisClock(zeroMs: number): () => number {
  return () => readMachineMs() - zeroMs;
}

/** Rounds to microseconds, so that files have no useless digits. */
export function roundAxisMs(ms: number): number {
  return Math.round(ms * 1000) / 1000;
}
