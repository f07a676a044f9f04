/** The `replab.yaml` that the `init` of a release writes for the project `interface/projects/init/`. */
import { copyFileSync, mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { copyProject, runProgram } from '../interface/programs.ts';

export const optionsName = 'replab.yaml';

export async function makeOptionsFile(
  checkout: string,
  releaseFolder: string,
  scratch: string,
): Promise<void> {
  const cwd = copyProject('init', mkdtempSync(join(scratch, 'o-')));
  const { exitCode, printed } = await runProgram(checkout, cwd, 'init');
  if (exitCode !== 0) throw new Error(`init exited with ${exitCode}: ${JSON.stringify(printed)}`);
  copyFileSync(join(cwd, optionsName), join(releaseFolder, optionsName));
}
