/** The files of accepted results that a release writes, and the commands that share each file. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  copyProject,
  crashingDrill,
  doubleWrite,
  doubleWriteInBoth,
  runProgram,
  staleReads,
} from '../interface/programs.ts';

export const acceptedName = 'replab.accepted.yaml';
export const twoStoresName = 'two-stores.accepted.yaml';

type FailingLines = Readonly<Record<string, { readonly project: string; readonly line: string }>>;

/**
 * By the name of the file in a release's folder, and then by its section. Each line exits with 1 without the file.
 * Entries name their command, so a line never changes.
 */
export const failingLines: Readonly<Record<string, FailingLines>> = {
  [acceptedName]: {
    sweep: { project: 'replab', line: doubleWrite },
    drill: { project: 'drill', line: crashingDrill },
    'stale-reads': { project: 'postgres', line: staleReads },
  },
  [twoStoresName]: {
    sweep: { project: 'two-stores', line: doubleWriteInBoth },
    drill: { project: 'two-stores', line: `drill --with redis --only switchover --serve 'node server.mjs'` },
  },
};

/** Lets a built release accept the results of each line, and then adds reasons and a comment, as a user would. */
export async function makeAcceptedFile(
  checkout: string,
  releaseFolder: string,
  name: string,
  scratch: string,
): Promise<void> {
  const dir = mkdtempSync(join(scratch, 'a-'));
  const file = join(dir, acceptedName);
  for (const { project, line } of Object.values(failingLines[name]!)) {
    const flags = ['--accept', '--accepted', file];
    const { exitCode, printed } = await runProgram(checkout, copyProject(project, dir), line, flags);
    if (exitCode !== 0) throw new Error(`${line} exited with ${exitCode}: ${JSON.stringify(printed)}`);
  }
  let count = 0;
  const text = readFileSync(file, 'utf8').replaceAll(
    /reason: (''|"")$/gm,
    () => `reason: known issue ${++count}`,
  );
  writeFileSync(join(releaseFolder, name), `# A comment of the user.\n${text}`);
}
