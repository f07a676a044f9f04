import { globSync } from 'node:fs';

export const variants = ['bug', 'fix'] as const;
export type Variant = (typeof variants)[number];

/** A program with a planted bug and without. Its file exports it as `pair`, and connects to nothing on import. */
export interface Pair {
  /** One sentence on what goes wrong. */
  readonly bug: string;
  /** The text for `--init`: SQL, or one Redis command on each line. */
  readonly schema?: string;
  /** The second store, for `--with`. It starts empty. */
  readonly with?: 'redis';
  /** The pattern for `--cache`, only for keys that the program can do without. */
  readonly cache?: string;
  /** The pattern for `--match`, only to skip commits that seed data. */
  readonly match?: string;
  /** A worker or server for `--serve`. It is ready when it listens on `PORT`. */
  serve?(hasBug: boolean): Promise<void>;
  /** Throws to report a failure. */
  run(hasBug: boolean): Promise<void>;
}

/** Names such as `redis/rate-limit`. */
export function listPairs(): string[] {
  const files = globSync('{postgres,mysql,redis}/*.ts', { cwd: import.meta.dirname });
  return files.map((file) => file.replace(/\.ts$/, '')).toSorted();
}

export async function loadPair(name: string): Promise<Pair> {
  return ((await import(`./${name}.ts`)) as { pair: Pair }).pair;
}
