import { readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { explainReadError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import { matchExtension } from '../../../cluster/user-files/read.ts';
import { decodeFile } from '../../../lib/decode-file.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { ownFile } from '../../../cluster/os/own-files.ts';
import { wordFrom, type Completes } from '../../cli/completes.ts';

/** The folder of the labs that come with replab. */
export function ownLabs(): string {
  return ownFile('labs');
}

/** The folder beside a lab that has its version for `--engine`, under the same name. */
export const versionsFolder = 'engines';

/** Whether the file of a lab comes with replab. */
export function isOwnLab(file: string): boolean {
  return [resolve(ownLabs()), resolve(ownLabs(), versionsFolder)].includes(dirname(resolve(file)));
}

/** Whether a file has the extension of a script: a lab that has only commands. */
export function isScriptName(file: string): boolean {
  return /\.replab$/i.test(file);
}

/** Names of the Markdown labs in a folder: `quorum` for quorum.md. Throws `no-labs` when the folder cannot be read. */
export function labNames(dir: string): readonly string[] {
  // `notes.md` lists the topics of a course, unless a lab has this name.
  const isCompanion = (name: string): boolean =>
    name === 'README' || (/^(notes|[Rr]eadme)$/.test(name) && !isLab(findLabFile(dir, name)));
  const names = listFiles(dir).flatMap((file) => /^(.*)\.md$/is.exec(file)?.[1] ?? []);
  return [...new Set(names)].filter((name) => !isCompanion(name)).toSorted();
}

/** The Markdown labs and the scripts of one folder, without its subfolders. Throws `no-labs`. */
function labAndScriptNames(dir: string): readonly string[] {
  return [...labNames(dir), ...listFiles(dir).filter(isScriptName)].toSorted();
}

/**
 * What `lab run FOLDER` runs: the Markdown labs, and scripts such as `quorum.replab`, at every depth: `failover/sync.replab`.
 * `--dir` takes no scripts: it names a course, whose folder may also hold scripts that are no labs. Throws `no-labs`.
 */
export function suiteNames(dir: string): readonly string[] {
  const names = new Set<string>();
  for (const folder of listFolders(dir)) {
    // A README may show commands for a shell, but a block of replab makes it a script.
    if (/^ *(```|~~~) *replab/im.test(peekText(findLabFile(join(dir, folder), 'README'))))
      names.add(join(folder, 'README'));
    for (const name of labAndScriptNames(join(dir, folder))) {
      const file = findLabFile(join(dir, folder), name);
      // `engines/a.md` is a variant of `a.md` if it names its engines, and runs in its place.
      const hasOriginal = basename(folder) === versionsFolder && names.has(join(dirname(folder), name));
      const isVariant = hasOriginal && /^engines:/m.test(peekText(file));
      // Subfolders often have documents, such as `fixtures/NOTES.md`.
      const isDocument = folder !== '.' && !isScriptName(name) && !hasCommand(file);
      if (!isVariant && !isDocument) names.add(join(folder, name));
    }
  }
  return [...names].toSorted();
}

/** `.` and the folders below it, parents first, except hidden ones and `node_modules`. Follows links. Throws `no-labs`. */
export function listFolders(dir: string): readonly string[] {
  const byRealPath = new Map([[realpathSync(dir), '.']]);
  for (const folder of byRealPath.values()) {
    for (const file of listFiles(join(dir, folder))) {
      const path = join(dir, folder, file);
      if (file !== 'node_modules' && tryOr(() => statSync(path).isDirectory(), false))
        byRealPath.getOrInsert(realpathSync(path), join(folder, file));
    }
  }
  return [...byRealPath.values()];
}

/** The entries of a folder that are not hidden. Throws `no-labs`. */
function listFiles(dir: string): readonly string[] {
  try {
    return readdirSync(dir).filter((file) => !file.startsWith('.'));
  } catch (error) {
    throw new ReplabError('no-labs', { dir, detail: explainReadError(error) });
  }
}

/** The path of a lab in a folder, in whichever case its extension is. The file may not exist. */
export function findLabFile(dir: string, name: string): string {
  return isScriptName(name) ? join(dir, name) : matchExtension(join(dir, `${name}.md`));
}

/**
 * Names of the labs in the current folder. Names that replab's own labs also have are left out, because they mean those
 * labs.
 */
export function labsHere(): readonly string[] {
  const taken = labNames(ownLabs());
  return labNames('.').filter((name) => !taken.includes(name) && isLab(findLabFile('.', name)));
}

/** A file looks like a lab if it has a `replab` block, or if its first line that is no comment is an `up`. */
export function isLab(path: string): boolean {
  const text = peekText(path);
  const firstCommand = /^[ \t]*([^#`\s].*)/m.exec(text)?.[1] ?? '';
  return /^```replab/m.test(text) || upLine.test(firstCommand);
}

/** Also true for a file with an `up` on any line, such as a guide. For warnings, where a missed lab is the worse error. */
export function mayBeLab(path: string): boolean {
  return isLab(path) || upLine.test(peekText(path));
}

/** Whether a Markdown file has any sign of a script, also of a faulty one. */
function hasCommand(path: string): boolean {
  return mayBeLab(path) || scriptSigns.some((sign) => sign.test(peekText(path)));
}

/** A `replab` block anywhere, a call such as `$ npx replab up`, and a check. */
const scriptSigns = [
  /(```|~~~) *replab/i,
  /^[\s>$]*(npx .*)?\S*replab +(up|expect)\b/im,
  /^\W*expect(-exit)? +['"‘\d]/im,
];

const upLine = /^(\$ +)?(replab +)?up( +[-#]|\s*$)/m;

/** Empty for a file that cannot be a lab. */
function peekText(path: string): string {
  try {
    const file = statSync(path);
    if (!file.isFile() || file.size > inputLimits.lab.bytes) return '';
    const bytes = readFileSync(path);
    const read = decodeFile(bytes);
    // A lab in a wrong encoding counts too, so that the list can say what is wrong with it.
    return 'text' in read ? read.text : bytes.toString().replaceAll(/[\0\uFFFD]/g, '');
  } catch {
    return '';
  }
}

export const labWords: Completes = wordFrom(() =>
  [...labNames(ownLabs()), ...labsHere(), ...labAndScriptNames('.').filter(isScriptName)].map((word) => ({
    word,
    means: 'a lab',
  })),
);
