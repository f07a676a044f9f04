import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/root.ts';
import { tempDir } from '../support/until.ts';

/** A clone that is installed already. Its setup.sh is empty, so that no test replaces the files that the others run. */
export function installedClone(): string {
  const clone = tempDir();
  mkdirSync(join(clone, '.config'));
  for (const file of ['package.json', '.config/demo.sh']) copyFileSync(join(root, file), join(clone, file));
  writeFileSync(join(clone, '.config/setup.sh'), '');
  symlinkSync(join(root, 'bin'), join(clone, 'bin'));
  return clone;
}
