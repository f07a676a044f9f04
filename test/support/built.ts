import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from './root.ts';

/** Processes that tests start run the built package: without this, a test could pass with code of an hour ago. */
export function setup(): void {
  // .config/test/main.ts has just built it, and sets this variable.
  if (process.env['REPLAB_TEST_BUILT'] !== undefined) return;
  execFileSync(process.execPath, [join(root, '.config/build.ts')], { stdio: 'inherit' });
}
