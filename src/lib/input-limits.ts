/** The limits of what users give to replab. The table in docs/limits.md is generated from this file. */
export interface InputLimit {
  /** The subject of a sentence: `A history`. */
  readonly what: string;
  readonly bytes: number;
}

export interface NestingLimit {
  readonly what: string;
  /** How many lists, objects or brackets may be open at once. */
  readonly depth: number;
}

const kib = 1024;
const mib = 1024 * kib;

export const inputLimits = {
  key: { what: 'A key', bytes: 64 * kib },
  value: { what: 'A value', bytes: 8 * mib },
  sql: { what: 'A text of SQL', bytes: 8 * mib },
  /** A longer text does not fit in one string. */
  history: { what: 'A history', bytes: 511 * mib, depth: 200 },
  document: { what: 'A document', bytes: 256 * mib, depth: 200 },
  token: { what: 'A token', bytes: mib, depth: 200 },
  answers: { what: 'A file of answers', bytes: mib, depth: 200 },
  urls: { what: 'A list of URLs', bytes: mib },
  latency: { what: 'A table of latencies', bytes: mib },
  certificate: { what: 'A file of certificates, keys or passwords', bytes: 4 * mib },
} as const satisfies Record<string, InputLimit | NestingLimit>;

/** `64 KiB`, `8 MiB`. */
export function formatLimit(bytes: number): string {
  return bytes < mib ? `${bytes / kib} KiB` : `${bytes / mib} MiB`;
}
