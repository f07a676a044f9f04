/** The projects in `docs/examples/`, which `init --example` copies. */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { usageError, userFileError } from '../../../cluster/control/errors/errors.ts';
import { ownFile } from '../../../cluster/os/own-files.ts';
import { quoteWord } from '../../../lib/shell-words.ts';
import type { DocumentResult } from '../../cli/command.ts';

interface ExampleProject {
  readonly summary: string;
  /** The shell commands that lead from a fresh copy to its result. */
  readonly steps: readonly string[];
}

const pipInstall = ['python3 -m venv .venv && . .venv/bin/activate', 'pip install -r requirements.txt'];

export const examples = {
  orders: {
    summary: 'a Node.js server whose connection pool does not survive a failover',
    steps: ['npm install', 'replab drill'],
  },
  pgbouncer: {
    summary: 'a server behind a PgBouncer that keeps its connections to the old leader',
    steps: ['npm install', 'replab drill'],
  },
  checkout: {
    summary: 'a Python script whose retry charges a customer twice',
    steps: [...pipInstall, 'replab sweep'],
  },
  profiles: {
    summary: 'a Node.js server whose Redis disagrees with PostgreSQL after a retry or a failover',
    steps: ['npm install', 'replab sweep'],
  },
  shop: {
    summary: 'a pytest suite that fails under replication lag and after a crash',
    steps: [...pipInstall, 'replab run'],
  },
  clients: {
    summary: 'a Vitest suite for the failover bugs of pg, mysql2 and ioredis clients',
    steps: ['npm install', 'replab run'],
  },
  library: {
    summary: "a Vitest suite that uses replab's library",
    steps: ['npm install --ignore-scripts', 'npm test'],
  },
} as const satisfies Record<string, ExampleProject>;

type ExampleName = keyof typeof examples;
export const exampleNames = Object.keys(examples) as readonly ExampleName[];

/** `called`: how the user starts replab in the current directory. */
export function copyExample(name: ExampleName, called: string): DocumentResult {
  try {
    mkdirSync(name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw userFileError('init', name, error);
    throw usageError('init', `${name} already exists, and init overwrites nothing. Use another directory.`);
  }
  try {
    copyFiles(ownFile(`docs/examples/${name}`), name);
  } catch (error) {
    rmSync(name, { recursive: true, force: true });
    throw userFileError('init', name, error);
  }
  // A relative path or `npx replab` may not work in the new directory.
  const program = called === 'replab' ? called : quoteWord(ownFile('bin/replab'));
  const { summary, steps } = examples[name];
  const next = [`cd ${name}`, ...steps.map((step) => step.replace(/^replab/, () => program))];
  const json = { schema: 'replab.init-example/1', example: name, path: name, next };
  return {
    kind: 'document',
    json,
    text: () => `Created ${name}/: ${summary}.\nIts README.md explains the bug and the fix.`,
    note: () => ['next:', ...next].join('\n  '),
  };
}

/** Examples are flat. A subdirectory, such as node_modules, is left over from a run in place. */
function copyFiles(from: string, to: string): void {
  // replab is not on the npm registry, so a package.json refers to it by its path.
  const ownPackage = JSON.stringify(`file:${ownFile('')}`);
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const text = readFileSync(join(from, entry.name), 'utf8');
    writeFileSync(
      join(to, entry.name),
      text.replace('"file:../../.."', () => ownPackage),
      { mode: statSync(join(from, entry.name)).mode | 0o200 },
    );
  }
}
