import { execa } from 'execa';

/** The value of every run. */
export interface Series {
  readonly name: string;
  readonly values: readonly number[];
}

export interface Figure extends Series {
  readonly unit:
    | 'ms'
    | 'µs'
    | 'MB'
    | 'ops/s'
    | 's/GB'
    | 'kB/s'
    | '%'
    | 'x'
    | 'kB'
    | 'keys'
    | 'siblings'
    | 'frames/s';
  /** The peers of the figure, in the same unit. */
  readonly beside?: readonly Series[];
  /** A detail is for developers, and docs/figures.md leaves it out. */
  readonly isDetail?: boolean;
  /** The bench fails if the median is outside these bounds. */
  readonly limit?: { readonly min?: number; readonly max?: number };
}

/** One sentence for each figure whose median misses its limit. */
export function listMissedLimits(figures: readonly Figure[]): readonly string[] {
  const missed: string[] = [];
  for (const { name, values, unit, limit } of figures) {
    if (limit === undefined) continue;
    const { min = -Infinity, max = Infinity } = limit;
    const value = median(values);
    if (value >= min && value <= max) continue;
    missed.push(
      `${name}: ${value.toFixed(1)} ${unit} misses the limit of ${value < min ? min : max} ${unit}.`,
    );
  }
  return missed;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  return sorted.length % 2 === 1 ? sorted[middle]! : (sorted[middle - 1]! + sorted[middle]!) / 2;
}

/** Milliseconds that `work` takes, and what it gives. */
export async function timed<T>(work: () => Promise<T>): Promise<{ readonly ms: number; readonly value: T }> {
  const start = performance.now();
  const value = await work();
  return { ms: performance.now() - start, value };
}

/** `work`, `runs` times, one after the other. */
export async function repeat<T>(runs: number, work: () => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let run = 0; run < runs; run += 1) results.push(await work());
  return results;
}

/** One field of each round, as a series. */
export function seriesOf<K extends string>(
  name: string,
  rounds: readonly Readonly<Record<NoInfer<K>, number>>[],
  field: K,
): Series {
  return { name, values: rounds.map((round) => round[field]) };
}

/** Runs a whole process to its end and gives its stdout; rejects, with its stderr, unless it exits 0. */
export async function runProcess(
  file: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<string> {
  const { stdout } = await execa(file, args, { env, extendEnv: false, stdin: 'ignore' });
  return stdout;
}

export const gnuTime = '/usr/bin/time';

export interface ProcessCost {
  readonly ms: number;
  /** User and system time. */
  readonly cpuMs: number;
  /** The peak of the process, or of its largest child. */
  readonly mb: number;
  readonly exit: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a whole process to its end under GNU time, whatever its exit code is. */
export async function measureProcess(
  file: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  cwd = '.',
): Promise<ProcessCost> {
  const { ms, value } = await timed(() =>
    execa(gnuTime, ['-f', '%M %U %S', file, ...args], {
      cwd,
      env,
      extendEnv: false,
      stdin: 'ignore',
      reject: false,
    }),
  );
  const { exitCode: exit, stdout, stderr } = value;
  const [kib, user, system] = stderr.split('\n').at(-1)!.split(' ').map(Number);
  return { ms, cpuMs: (user! + system!) * 1000, mb: (kib! * 1024) / 1e6, exit, stdout, stderr };
}
