import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { needsBuild } from './needs-build.ts';
import { root } from './root.ts';

/**
 * Processes that tests start run the built package: without this, a test could pass with code of an hour ago.
 * It runs before the first worker starts, so no test sees a build in progress.
 */
export function setup({ vitest }: TestProject): void {
  // .config/test/main.ts has just built it, and sets this variable.
  if (process.env['REPLAB_TEST_BUILT'] !== undefined) return;

  // Only the files of this run. If vitest does not know them yet, any test could follow.
  const testFiles = vitest.state.getPaths();
  if (testFiles.length === 0 || needsBuild(testFiles))
    execFileSync(process.execPath, [join(root, '.config/build.ts')], { stdio: 'inherit' });
}
