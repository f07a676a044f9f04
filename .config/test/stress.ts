/**
 * The parts of `npm run test:stress`, which repeats the tests of a change on overloaded cores. A test that depends on
 * an order that nothing enforces passes on an idle machine, and then fails once in fifty runs of CI. Here it fails first.
 */
import { spawn } from 'node:child_process';
import { basename } from 'node:path';
import { execaSync } from 'execa';
import type { Selection } from './areas.ts';
import { cores } from './weights.ts';

/** The commit at which this work left the main branch. Not the branch's own upstream, which has all that was pushed. */
export function findBranchPoint(root: string): string {
  for (const main of ['origin/HEAD', 'origin/main', 'main']) {
    const { failed, stdout } = execaSync('git', ['merge-base', 'HEAD', main], { cwd: root, reject: false });
    if (!failed) return stdout;
  }
  throw new Error('This clone has no main branch to compare with. Give --since.');
}

/** The files that differ from `revision`, committed or not, and those that git does not track yet. */
export function listChangedFiles(root: string, revision: string): readonly string[] {
  const list = (...args: readonly string[]): readonly string[] =>
    execaSync('git', args, { cwd: root }).stdout.split('\0');
  const changed = list('diff', '--name-only', '-z', '--diff-filter=d', '--end-of-options', revision, '--');
  const untracked = list('ls-files', '-z', '--others', '--exclude-standard');
  return [...changed, ...untracked].filter((path) => path !== '');
}

/** The test files among `paths`, and the tests of the labs among them. Each of those has the lab in its name. */
export function selectTouched(paths: readonly string[], testFiles: readonly string[]): readonly Selection[] {
  const touched = paths.map((path) => (path.startsWith('labs/smoke/') ? 'test/e2e/smoke.test.ts' : path));
  const files = testFiles.filter((file) => touched.includes(file));
  const labs = paths.filter((path) => /^labs\/.*\.md$/.test(path) && !path.endsWith('README.md'));
  if (labs.length === 0) return [{ files }];

  const labFiles = testFiles.filter((file) => /^test\/e2e\/(own-labs\/|engines\/labs\.)/.test(file));
  const names = labs.map((path) => basename(path, '.md')).join('|');
  return [
    { files },
    {
      files: labFiles.filter((file) => !files.includes(file)),
      names: new RegExp(String.raw`(?<![\w-])(?:${names})(?![\w-])`),
    },
  ];
}

/** Runs `work` beside two busy processes for each core. */
export async function withOverload<T>(work: () => Promise<T>): Promise<T> {
  // Linux shares the cores among sessions first, and each supervisor has its own. So these are detached too. No
  // Ctrl-C reaches them there, so they end when their parent is gone.
  const spin = `while (process.ppid === ${process.pid});`;
  const spinners = Array.from({ length: 2 * cores }, () =>
    spawn(process.execPath, ['-e', spin], { detached: true, stdio: 'ignore' }),
  );
  try {
    return await work();
  } finally {
    for (const spinner of spinners) spinner.kill('SIGKILL');
  }
}
