/** Notes and refusals for input that looks like a lab, a part of one or an answer, and that replab would leave out. */
import { readdirSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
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
import type { LabAid } from '../aid.ts';
import type { TypedLines } from '../../cli/typed-lines.ts';
import { blocksOf, type Lab } from '../lab.ts';
import { adviseOnCommandInText, findCommandsInText } from '../parse/commands-in-text.ts';

const extensionAdvice = 'each lab needs a name of its own that ends in .md or .replab.';

/** Notes the labs in and below a folder that are not among `names`, such as `failover.sh`. */
export function noteSkippedFiles(dir: string, names: readonly string[]): readonly string[] {
  const read = new Set(names.map((name) => findLabFile(dir, name)));
  const skipped = listCandidates(dir).filter((path) => !read.has(path) && mayBeLab(path));
  return skipped.map((path) => {
    const isOfSuite = isScriptName(path) || (/\.md$/i.test(path) && dirname(path) !== join(dir, '.'));
    const why = isOfSuite
      ? '--dir takes only the .md files of the folder itself. `replab lab run FOLDER` runs scripts and subfolders too.'
      : extensionAdvice;
    return `${path} is left out: ${why}`;
  });
}

/**
 * Throws `usage` for a lab with a wrong extension, such as `quorum.md.txt`, which is how Notepad saves `quorum.md`: the folder
 * would pass without it. A shell script is exempt, because something else may run it.
 */
export function refuseMisnamedLabs(dir: string): void {
  const hasOtherExtension = (path: string): boolean => !/^(|\.md|\.replab|\.(ba|z)?sh)$/i.test(extname(path));
  const misnamed = listCandidates(dir).find((path) => hasOtherExtension(path) && isLab(path));
  if (misnamed === undefined) return;
  throw usageError(
    'lab',
    `${misnamed} would be left out: ${extensionAdvice} If it is a draft, begin its name with a dot.`,
  );
}

/** The files in and below a folder, except variants for engines, hidden files, READMEs and backups. */
function listCandidates(dir: string): readonly string[] {
  const folders = listFolders(dir).filter((folder) => basename(folder) !== versionsFolder);
  return folders
    .flatMap((folder) => readdirSync(join(dir, folder)).map((file) => join(dir, folder, file)))
    .filter((path) => !/^\.|^README|~$|\.(bak|orig)$/.test(basename(path)));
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
