import { spawnSync } from 'node:child_process';
import { basename } from 'node:path';
import { has } from './missing.ts';

/** Whether programs that are not ours are there, for `describe.skipIf(!installed(…))`. Each that is not counts as missing. */
export function installed(programs: readonly string[], advice: string): boolean {
  const missing = programs.filter((program) => !has(basename(program), isThere(program), advice));
  return missing.length === 0;
}

function isThere(program: string): boolean {
  return spawnSync('sh', ['-c', 'command -v "$0"', program], { stdio: 'ignore' }).status === 0;
}
