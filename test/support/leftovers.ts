import { randomUUID } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { linkDownloads } from './downloads.ts';
import { until } from './until.ts';

const mark = 'REPLAB_TEST_RUN';

/**
 * Around all tests of a run: clusters live in a state directory of the run's own, and every process the tests
 * caused must be gone at the end. Processes are found by a mark they inherit in their environment, which needs
 * /proc: elsewhere tests that look for themselves must do.
 */
export function setup(): () => Promise<void> {
  const run = randomUUID();
  const stateHome = mkdtempSync(join(tmpdir(), 'rl-state-'));
  // All processes of the run start faster with code that is compiled already. `replab` itself keeps it in the same place.
  const compiled = join(tmpdir(), 'node-compile-cache');
  Object.assign(process.env, { [mark]: run, XDG_STATE_HOME: stateHome, NODE_COMPILE_CACHE: compiled });
  // All tests share the data directories that the installers of the engines have made.
  const cache = { XDG_CACHE_HOME: join(stateHome, 'cache') };
  linkDownloads(cache);
  Object.assign(process.env, cache);
  // After Ctrl-C no test takes its clusters down, and a supervisor does not end with its parent.
  // These listeners stay, because npm and execa pass a signal on: its second copy would end the cleanup halfway.
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM'] as const)
    process.on(signal, () => process.exit(128 + constants.signals[signal]));
  process.once('exit', () => {
    // A supervisor may start another node before it is killed.
    for (let left = marked(run); left.length > 0; left = marked(run))
      for (const line of left) killQuietly(Number.parseInt(line, 10));
    rmSync(stateHome, { recursive: true, force: true, maxRetries: 5 });
  });
  return async () => {
    await until('every process of the tests to end', () => marked(run).length === 0, {
      show: () => marked(run),
    });
  };
}

function killQuietly(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // It has ended meanwhile.
  }
}

/** `pid command` of every process that carries this run's mark and is not the test runner itself. */
function marked(run: string): string[] {
  return pids().flatMap((pid) => {
    const command = read(`/proc/${pid}/cmdline`).replaceAll('\0', ' ').trim();
    const ours = read(`/proc/${pid}/environ`).split('\0').includes(`${mark}=${run}`);
    return ours && command !== '' && !isRunner(command) ? [`${pid} ${command}`] : [];
  });
}

function isRunner(command: string): boolean {
  return /^vitest|\/(vitest|tinypool|esbuild)\//.test(command);
}

function pids(): string[] {
  try {
    return readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
}

/** Empty for a process that ended meanwhile, or is another user's. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
