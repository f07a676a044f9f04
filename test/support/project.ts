import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { enterTempDir } from './until.ts';

/** Writes the files of a user's project into a new directory, and enters it for the rest of the test. */
export function enterProject(files: Readonly<Record<string, string>>): void {
  enterTempDir();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}
