import { readdirSync, readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { explainReadError, ReplabError } from '../../cluster/control/errors.ts';
import { ownFile } from './own-files.ts';

/** The lab with which new users should begin. */
export const firstLab = 'leader-follower';

/** The folder of the labs that come with replab. */
export function ownLabs(): string {
  return ownFile('labs');
}

/** Names of the labs in a folder. Throws `no-labs` when it cannot be read. */
export function labNames(dir: string): readonly string[] {
  // `notes.md` in the folder of replab's own labs is not a lab: it lists the topics of the chapter. In other
  // folders, a lab can have this name.
  const others = resolve(dir) === resolve(ownLabs()) ? ['README.md', 'notes.md'] : ['README.md'];
  try {
    return readdirSync(dir)
      .filter((file) => file.endsWith('.md') && !others.includes(file))
      .map((file) => file.slice(0, -'.md'.length))
      .toSorted();
  } catch (error) {
    throw new ReplabError('no-labs', { dir, detail: explainReadError(error) });
  }
}

/**
 * Names of the labs in the current folder. Names that replab's own labs also have are left out, because they mean those
 * labs.
 */
export function labsHere(): readonly string[] {
  const taken = labNames(ownLabs());
  return labNames('.').filter((name) => !taken.includes(name) && isLab(`${name}.md`));
}

/** A Markdown file is a lab if it has a `replab` block. */
function isLab(path: string): boolean {
  try {
    return statSync(path).isFile() && readFileSync(path, 'utf8').includes('\n```replab');
  } catch {
    return false;
  }
}
