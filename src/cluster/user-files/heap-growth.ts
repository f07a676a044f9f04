/**
 * Lowers the peak memory for a large input, by changing the V8 flags that say how fast the heap grows. No other module
 * changes V8's flags. V8 refuses cached bytecode while a flag is changed, so do not use this for small inputs.
 */
import { setFlagsFromString } from 'node:v8';

const generations = {
  /** V8 doubles it up to 128 MB. */
  young: { flag: '--semi-space-growth-factor', usual: 2, limited: 1, users: 0 },
  /** V8 lets it grow to four times its live data before it collects the garbage. */
  old: { flag: '--heap-growing-percent', usual: 0, limited: 50, users: 0 },
};

/** Slows a generation's growth in the whole process. Returns a release function; the last release restores the flag. */
export function limitHeapGrowth(name: keyof typeof generations): () => void {
  const generation = generations[name];
  const { flag, usual, limited } = generation;
  // A program that uses the library keeps the value that it was started with.
  if (process.execArgv.some((given) => given.replaceAll('_', '-').startsWith(flag))) return () => {};
  generation.users += 1;
  setFlagsFromString(`${flag}=${limited}`);
  return () => {
    generation.users -= 1;
    if (generation.users === 0) setFlagsFromString(`${flag}=${usual}`);
  };
}
