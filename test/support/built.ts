import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { TestProject } from 'vitest/node';
import { needsBuild } from './needs-build.ts';
import { root } from './root.ts';

/**
 * Processes that tests start run the built package: without this, a test could pass with code of an hour ago.
 * The variable says that dist/ is up to date. .config/test/main.ts sets it, and workers inherit it.
 */
export function buildOnce(): void {
  if (process.env['REPLAB_TEST_BUILT'] !== undefined) return;
  execFileSync(process.execPath, [join(root, '.config/build.ts')], { stdio: 'inherit' });
  process.env['REPLAB_TEST_BUILT'] = '1';
}

/** Builds before the first worker starts, if test code reaches dist/ by itself. `built-entries.ts` covers the ways of the product. */
export function setup({ vitest }: TestProject): void {
  // Only the files of this run. If vitest does not know them yet, any test could follow.
  const testFiles = vitest.state.getPaths();
  if (testFiles.length === 0 || needsBuild(testFiles)) buildOnce();
}
