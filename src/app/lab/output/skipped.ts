/** Notes and refusals for input that looks like a lab, a part of one or an answer, and that replab would leave out. */
import { readdirSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { within } from '../../../cluster/os/poll.ts';
import { tryOr } from '../../../lib/try-or.ts';
import {
  findLabFile,
  isLab,
  isScriptName,
  listFolders,
  mayBeLab,
  suiteNames,
  versionsFolder,
} from '../../commands/shared/lab-names.ts';
import type { LabAid, TypedLines } from '../aid.ts';
import { blocksOf, type Lab } from '../lab.ts';
import { adviseOnCommandInText, findCommandsInText } from '../parse/commands-in-text.ts';

/**
 * Notes the labs in and below a folder that are not among `names`, such as `failover.sh`. Throws `usage` for one that only has
 * a wrong extension, such as `quorum.md.txt`, which is how Notepad saves `quorum.md`: the suite would pass without it.
 */
export function noteSkippedFiles(dir: string, names: readonly string[]): readonly string[] {
  const read = new Set(names.map((name) => findLabFile(dir, name)));
  const folders = listFolders(dir).filter((folder) => basename(folder) !== versionsFolder);
  const paths = folders.flatMap((folder) =>
    readdirSync(join(dir, folder)).map((file) => join(dir, folder, file)),
  );
  const notes: string[] = [];
  for (const path of paths) {
    if (read.has(path) || backupOrReadme.test(basename(path)) || !mayBeLab(path)) continue;
    const isOfSuite = isScriptName(path) || (/\.md$/i.test(path) && dirname(path) !== join(dir, '.'));
    const why = isOfSuite
      ? '--dir takes only the .md files of the folder itself. `replab lab run FOLDER` runs scripts and subfolders too.'
      : 'each lab needs a name of its own that ends in .md or .replab.';
    if (!isOfSuite && hasExtensionSlip(path))
      throw usageError(
        'lab',
        `${path} would be left out: ${why} If it is a draft, begin its name with a dot.`,
      );
    notes.push(`${path} is left out: ${why}`);
  }
  return notes;
}

const backupOrReadme = /^\.|^README|~$|\.(bak|orig)$/;

/** A shell script may be a test that something else runs. */
function hasExtensionSlip(path: string): boolean {
  return /\.(?!(?:ba|z)?sh$)\w+$/i.test(basename(path)) && isLab(path);
}

function hasLabs(dir: string): boolean {
  return tryOr(() => suiteNames(dir), []).some((name) => mayBeLab(findLabFile(dir, name)));
}

/** The name of a built-in lab, such as `failover`, means that lab everywhere, and so hides a folder of that name. */
export function noteHiddenFolder(word: string): readonly string[] {
  return hasLabs(word) ? [`${word} means the lab of that name. For your folder, write ${word}/`] : [];
}

export function noteSkippedParts(lab: Lab): readonly string[] {
  const marks = lab.markFlaws.map(({ line, why }) => `${lab.file}:${line}: ${why}`);
  // A quiz runs no check that could be missed, so a command in its text gets a warning instead of a refusal.
  const inText = blocksOf(lab).length === 0 ? findCommandsInText(lab.sections) : [];
  const sure = inText.filter(({ doubtfulWords }) => doubtfulWords === undefined);
  return [...marks, ...sure.map((found) => `${lab.file}:${found.line}: ${adviseOnCommandInText(found)}`)];
}

/** A program that answers line by line may keep its pipe open, so only lines that arrive within this time count. */
const arrivalMs = 100;

export async function warnOfUnreadAnswers(typed: TypedLines, aid: Pick<LabAid, 'warn'>): Promise<void> {
  if (typed.isTerminal) return;
  // Input that cannot be read is left out too, and must not fail a lab that has ended.
  const hasMore = hasAnswer(typed).catch(() => true);
  if ((await within(hasMore, arrivalMs)) === true)
    aid.warn('The lab has ended, so replab leaves out the rest of the input.');
}

async function hasAnswer(typed: TypedLines): Promise<boolean> {
  for (let line = await typed.next(); line !== null; line = await typed.next()) {
    const text = line.trim().toLowerCase();
    if (text !== '' && !text.startsWith('#')) return text !== 'quit';
  }
  return false;
}
