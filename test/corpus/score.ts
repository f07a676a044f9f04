import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { loadPair, type Variant } from './pair.ts';

export interface Result {
  readonly name: string;
  readonly variant: Variant;
  /** The exit code, or `error` if the sweep did not test the program. */
  readonly exit: 0 | 1 | 2 | 'error';
  readonly reason: string;
}

interface Options {
  /** The folder of a built replab. */
  readonly packageDir: string;
  readonly outDir?: string | undefined;
  readonly env?: Readonly<Record<string, string | undefined>>;
}

interface SweepDocument {
  readonly cleanRuns?: { program: { exit: number | null; output: string } }[];
  readonly runs?: { store?: string; commit: number; trap: string; verdict: string; halfway?: boolean }[];
  readonly doubts?: string[];
}

export async function sweepProgram(
  name: string,
  variant: Variant,
  { packageDir, outDir, env }: Options,
): Promise<Result> {
  const pair = await loadPair(name);
  const program = [process.execPath, join(import.meta.dirname, 'fixtures/program.ts'), name, variant];
  const engine = dirname(name);
  const flags = ['--json', '--nodes', '1', '--engine', engine];
  if (pair.with) flags.push('--with', pair.with);
  if (pair.cache) flags.push('--cache', pair.cache);
  if (pair.match) flags.push('--match', pair.match);
  if (pair.serve) flags.push('--serve', [...program, 'serve'].map(quote).join(' '));

  // An empty folder has no replab.yaml and no accepted results.
  const cwd = mkdtempSync(join(tmpdir(), 'replab-corpus-'));
  try {
    if (pair.schema) {
      const file = engine === 'redis' ? 'init.redis' : 'init.sql';
      writeFileSync(join(cwd, file), pair.schema);
      flags.push('--init', file);
    }
    // Without the cache, Node.js strips the types again in each run.
    flags.push('--', 'env', `NODE_COMPILE_CACHE=${join(cwd, 'cache')}`, ...program);
    const { exitCode, stdout, stderr, shortMessage } = await execa(
      join(packageDir, 'bin/replab'),
      ['sweep', ...flags],
      {
        cwd,
        env: { ...env, CORPUS_PROGRAM: `${name}:${variant}` },
        stdin: 'ignore',
        reject: false,
      },
    );
    if (outDir !== undefined) {
      mkdirSync(join(outDir, engine), { recursive: true });
      writeFileSync(join(outDir, `${name}.${variant}.json`), stdout);
    }
    return { name, variant, ...readSweep(exitCode, stdout || stderr || (shortMessage ?? '')) };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

const quote = (word: string): string => `'${word.replaceAll("'", String.raw`'\''`)}'`;

export function readSweep(exit: number | undefined, output: string): Pick<Result, 'exit' | 'reason'> {
  const error = (reason: string) => ({ exit: 'error' as const, reason: reason.slice(0, 600) });
  if (exit !== 0 && exit !== 1 && exit !== 2) return error(`exit ${exit}: ${output}`);
  let document: SweepDocument;
  try {
    document = JSON.parse(output) as SweepDocument;
  } catch {
    return error(`no JSON: ${output}`);
  }
  const { cleanRuns = [], runs = [], doubts = [] } = document;
  const failed = cleanRuns.find(({ program }) => program.exit !== 0);
  if (failed) return error(`a clean run failed: ${failed.program.output}`);
  if (runs.every(({ verdict }) => verdict === 'missed'))
    return error(`no trap fired: ${doubts.join(' ') || output}`);
  const notPassed = runs
    .filter(({ verdict }) => verdict !== 'passed')
    .map(
      ({ store, commit, trap, verdict, halfway }) =>
        `${store ? `${store}:` : ''}${commit}:${trap} ${verdict}${halfway ? ' halfway' : ''}`,
    );
  return { exit, reason: notPassed.join(', ') || doubts.join(' ') || 'all runs passed' };
}

/** The goal: no error, no bug with exit 0, no correct program with exit 1, and at most 1 in 10 of them with exit 2. */
export function summarize(results: readonly Result[]): { text: string; meetsGoal: boolean } {
  const bugs = results.filter(({ variant }) => variant === 'bug');
  const fixes = results.filter(({ variant }) => variant === 'fix');
  const having = (some: readonly Result[], exit: Result['exit']) => some.filter((one) => one.exit === exit);
  const list = (title: string, some: readonly Result[]) => [
    `${title}: ${some.length}`,
    ...some.map(({ name, variant, reason }) => `  ${name}:${variant}  ${reason}`).toSorted(),
    '',
  ];
  const totals = (some: readonly Result[]) =>
    ([0, 1, 2] as const).map((exit) => `${having(some, exit).length} with exit ${exit}`).join(', ');

  const errors = having(results, 'error');
  const wrong = having(bugs, 0).length + having(fixes, 1).length;
  const meetsGoal = errors.length === 0 && wrong === 0 && having(fixes, 2).length * 10 <= fixes.length;
  const lines = [
    ...list('Bugs with exit 0', having(bugs, 0)),
    ...list('Correct programs with exit 1', having(fixes, 1)),
    ...list('Correct programs with exit 2', having(fixes, 2)),
    ...list('Sweeps that did not run', errors),
    `${bugs.length} bugs: ${totals(bugs)}`,
    `${fixes.length} correct programs: ${totals(fixes)}`,
    `The goal is ${meetsGoal ? 'met' : 'missed'}.`,
  ];
  return { text: lines.join('\n'), meetsGoal };
}
