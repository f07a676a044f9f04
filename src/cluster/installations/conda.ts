/** Creates an environment from conda-forge, with whichever installer the user has. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, statSync } from 'node:fs';
import { basename, delimiter, isAbsolute, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describeBytes } from '../../lib/size.ts';
import { tryOr } from '../../lib/try-or.ts';
import { ReplabError } from '../control/errors/errors.ts';
import { isProgram } from '../os/is-program.ts';
import type { Product } from '../servers/kind.ts';

export interface DownloadWatch {
  readonly signal: AbortSignal;
  progress(line: string): void;
}

export interface CondaJob {
  readonly installer: string;
  readonly product: Product;
  readonly version: string | null;
  readonly prefix: string;
  /** An empty folder for the archives. A shared one would keep what an interruption has half unpacked. */
  readonly scratch: string;
}

/** Throws `no-installer`. */
export function requireInstaller(env: NodeJS.ProcessEnv): string {
  const dirs = (env['PATH'] ?? '').split(delimiter).filter((dir) => isAbsolute(dir));
  const onPath = ['micromamba', 'mamba', 'conda'].flatMap((name) => dirs.map((dir) => join(dir, name)));
  const found = onPath.find(isProgram);
  if (found === undefined) throw new ReplabError('no-installer');
  return found;
}

/**
 * Runs its arguments, and kills its whole process group when file 3 closes. The kernel closes that pipe however replab
 * ends, so neither the installer nor its children outlive replab, also on a system without `setpriv`.
 */
const mortalScript = `(read _ <&3; kill -KILL 0) >/dev/null 2>&1 &
"$@" 3<&- 2>&1
status=$?
kill $!
wait
exit $status`;

const unsolvable = /Could not solve for environment specs|PackagesNotFound|Unsatisfiable|nothing provides/;
/** After such a failure, an installer may go on with an empty index, in which it finds no package. */
const unreachable = /Download error|Failed to (?:retrieve|download|load)|Subdir \S+ not loaded/i;

/**
 * Returns the installer's error message if conda-forge lacks the packages, and null after a success. Throws `install-failed`.
 * The user's settings still name mirrors and proxies.
 */
export async function createEnvironment(
  { installer, product, version, prefix, scratch }: CondaJob,
  env: NodeJS.ProcessEnv,
  { signal, progress }: DownloadWatch,
): Promise<string | null> {
  signal.throwIfAborted();
  const program = basename(installer);
  const packages = product.packages.conda!.map((name) => (version === null ? name : `${name}=${version}`));
  const flags = ['--yes', '--no-pin', '--override-channels', '--channel', 'conda-forge', '--prefix', prefix];
  const child = spawn('/bin/sh', ['-c', mortalScript, 'sh', installer, 'create', ...flags, ...packages], {
    detached: true,
    stdio: ['ignore', 'pipe', 'ignore', 'pipe'],
    env: {
      ...env,
      CONDA_PKGS_DIRS: scratch,
      // A soft link would lead into `scratch`, which does not stay.
      CONDA_ALWAYS_SOFTLINK: 'false',
      MAMBA_ALWAYS_SOFTLINK: 'false',
      NO_COLOR: '1',
    },
  });
  const kill = (): void => void child.stdio[3]!.destroy();
  signal.addEventListener('abort', kill);
  const report = (): void => progress(`${program} ${describeStep(product, scratch)}`);
  const timer = setInterval(report, 1000);
  report();
  try {
    const [output] = await Promise.all([text(child.stdout!), once(child, 'exit')]);
    signal.throwIfAborted();
    if (child.exitCode === 0) return null;
    const detail = `The installer ${program} says: ${pickErrorLines(output) || `exit code ${child.exitCode}`}`;
    if (unsolvable.test(output) && !unreachable.test(output)) return detail;
    throw new ReplabError('install-failed', { database: product.title, detail });
  } finally {
    clearInterval(timer);
    signal.removeEventListener('abort', kill);
    kill();
  }
}

/** The installers print their progress in different ways, and only to a terminal. So replab measures their downloads. */
function describeStep({ title }: Product, scratch: string): string {
  const bytes = tryOr(() => sumArchives(scratch), 0);
  return bytes === 0
    ? `looks for ${title} in conda-forge`
    : `installs ${title}, and has downloaded ${describeBytes(bytes)}`;
}

/** micromamba sorts archives into subfolders by URL. A folder with an archive's name has only its unpacked files. */
function sumArchives(dir: string): number {
  const entries = readdirSync(dir, { withFileTypes: true });
  const archives = entries
    .map(({ name }) => name)
    .filter((name) => /\.(?:conda|tar\.bz2)(?:\.partial)?$/.test(name));
  const folders = entries.filter(
    (entry) => entry.isDirectory() && !archives.some((name) => name.startsWith(`${entry.name}.`)),
  );
  return [
    ...archives.map((name) => statSync(join(dir, name), { throwIfNoEntry: false })?.size ?? 0),
    ...folders.map(({ name }) => sumArchives(join(dir, name))),
  ].reduce((sum, bytes) => sum + bytes, 0);
}

function pickErrorLines(output: string): string {
  const lines = output
    .split('\n')
    .map((line) => line.trim())
    .filter(Boolean);
  const first = lines.findIndex((line) => /^(?:error|critical)\b|^\w+Error\b/.test(line));
  return (first < 0 ? lines.slice(-3) : lines.slice(first, first + 4)).join(' ').replaceAll(/\s+/g, ' ');
}
