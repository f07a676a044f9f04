const tickMs = 100;

/** Notices when this process gets no time, as on a machine that sleeps or swaps. The result ends the watch, and gives the longest gap. */
export function watchStandstill(): () => number {
  // Unlike the monotonic clock, the wall clock goes on while a laptop sleeps.
  let lastMs = Date.now();
  let longestMs = 0;
  const tick = (): void => {
    longestMs = Math.max(longestMs, Date.now() - lastMs);
    lastMs = Date.now();
  };
  const timer = setInterval(tick, tickMs).unref();
  return () => {
    clearInterval(timer);
    tick();
    return longestMs;
  };
}
