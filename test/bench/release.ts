import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** Builds a release from the git history, with the libraries of this clone, and gives `work` its `bin/replab`. */
export async function withRelease<T>(commit: string, work: (program: string) => Promise<T>): Promise<T> {
  const dir = mkdtempSync(join(tmpdir(), 'rl-release-'));
  try {
    await execa('git', ['archive', commit], { cwd: root }).pipe('tar', ['-x', '-C', dir]);
    // The build names each library by its path, so a symbolic link would not do.
    await execa('cp', ['-a', join(root, 'node_modules'), dir]);
    await execa('npm', ['run', '--silent', 'build'], { cwd: dir });
    return await work(join(dir, 'bin/replab'));
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
