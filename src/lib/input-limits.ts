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
  sql: { what: 'An SQL string', bytes: 8 * mib, depth: 1000 },
  /** A longer text does not fit in one string. */
  history: { what: 'A history', bytes: 511 * mib, depth: 200 },
  dump: { what: 'An unpacked dump', bytes: 511 * mib },
  /** The scan of a long comment keeps an opener for each level. */
  comment: { what: 'A comment in a dump', depth: 1_000_000 },
  document: { what: 'A JSON document', bytes: 256 * mib, depth: 200 },
  token: { what: 'A token', bytes: mib, depth: 200 },
  answers: { what: 'An answer file', bytes: mib, depth: 200 },
  urls: { what: 'A list of URLs', bytes: mib },
  latency: { what: 'A latency table', bytes: mib, depth: 200 },
  certificate: { what: 'A certificate, key or password file', bytes: 4 * mib },
  lab: { what: 'A lab', bytes: mib, depth: 32 },
  options: { what: 'An options file', bytes: 64 * kib, depth: 8 },
  optionValues: { what: 'The command line that an options file stands for', bytes: mib },
  project: { what: 'A Compose file, .env file, package.json or Procfile', bytes: 256 * kib, depth: 32 },
  accepted: { what: 'A file of accepted results', bytes: 4 * mib, depth: 8 },
  expression: { what: 'An expression', bytes: 64 * kib, depth: 200 },
  script: { what: 'A shell script', bytes: 64 * mib },
  handler: { what: 'A conflict handler', bytes: mib },
  rule: { what: 'A sink rule file', bytes: 16 * mib },
  caption: { what: 'A caption file', bytes: mib },
  recording: { what: 'A recording file', bytes: 511 * mib, depth: 200 },
} as const satisfies Record<string, InputLimit | NestingLimit>;

/** The time and memory of the YAML parser grow with the tokens of a text. This many take seconds. */
export const maxYamlTokens = 450_000;

/** The longest time for reading the Markdown of a lab, and for one call of a sink rule. */
export const maxComputeMs = 10_000;

/** The limits of one command: its words in a script or a lab, its lines in a lab, and `expect-exit` around it. */
export const commandLimits = { words: 50_000, lines: 1000, depth: 32 } as const;

export function describeSize({ what, bytes }: InputLimit): string {
  return `${what} has at most ${formatLimit(bytes)}`;
}

export function describeDepth({ what, depth }: NestingLimit): string {
  return `${what} has at most ${depth} levels of nesting`;
}

/** `64 KiB`, `8 MiB`. */
export function formatLimit(bytes: number): string {
  return bytes < mib ? `${bytes / kib} KiB` : `${bytes / mib} MiB`;
}
