/** Notes about input that looks like a lab, a part of one or an answer, and that replab leaves out. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { within } from '../../../cluster/os/poll.ts';
import { tryOr } from '../../../lib/try-or.ts';
import {
  findLabFile,
  isScriptName,
  mayBeLab,
  suiteNames,
  versionsFolder,
} from '../../commands/shared/lab-names.ts';
import type { LabAid, TypedLines } from '../aid.ts';
import { blocksOf, type Lab } from '../lab.ts';
import { commandInTextAdvice, findCommandsInText } from '../parse/commands-in-text.ts';

/**
 * Notes the labs of a folder that are not among `names`: `failover.sh`, `quorum.md.txt`, which is how Notepad saves
 * `quorum.md`, and subfolders with labs.
 */
export function noteSkippedFiles(dir: string, names: readonly string[]): readonly string[] {
  const read = new Set(names.map((name) => findLabFile(dir, name)));
  const notes: string[] = [];
  for (const file of readdirSync(dir)) {
    const path = join(dir, file);
    if (read.has(path) || file === versionsFolder || backupOrReadme.test(file)) continue;
    if (hasLabs(path)) notes.push(`The subfolder ${path} is left out. To run it, name it too.`);
    else if (mayBeLab(path) && isScriptName(file))
      notes.push(
        `${path} is left out: --dir takes only .md files. \`replab lab run FOLDER\` runs scripts too.`,
      );
    else if (mayBeLab(path))
      notes.push(`${path} is left out: each lab needs a name of its own that ends in .md or .replab.`);
  }
  return notes;
}

const backupOrReadme = /^\.|^README|~$|\.(bak|orig)$/;

function hasLabs(dir: string): boolean {
  return tryOr(() => suiteNames(dir), []).some((name) => mayBeLab(findLabFile(dir, name)));
}

/** The name of a built-in lab, such as `failover`, means that lab everywhere, and so hides a folder of that name. */
export function noteHiddenFolder(word: string): readonly string[] {
  return hasLabs(word) ? [`${word} means the lab of that name. For your folder, write ${word}/`] : [];
}

export function noteSkippedParts(lab: Lab): readonly string[] {
  const marks = lab.markFlaws.map(({ line, why }) => `${lab.file}:${line}: ${why}`);
  // A script with such a command is refused. A lab of only questions runs no check that could be missed, and may ask about a command.
  const inText = blocksOf(lab).length + lab.tasks.length === 0 ? findCommandsInText(lab.sections) : [];
  const commands = inText.map((line) => `${lab.file}:${line}: ${commandInTextAdvice}`);
  return [...marks, ...commands, ...noteSkippedBlocks(lab)];
}

function noteSkippedBlocks({ file, sections }: Lab): readonly string[] {
  return sections
    .flatMap(({ parts }) => parts)
    .flatMap((part) => {
      // A block of another language may show how to write a lab.
      if (part.kind !== 'text' || /^ *(`{3,}|~{3,})(?![`~]| *replab\b)/i.test(part.markdown)) return [];
      const at = part.markdown
        .split('\n')
        .findIndex((line) => /^[\s>*+\d.-]*(`{3,}|~{3,}) *replab\b[^`]*$/i.test(line));
      return at < 0
        ? []
        : [
            `${file}:${part.line + at}: this block is only text. To run it, begin its line with \`\`\`replab, outside of lists and quotations.`,
          ];
    });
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
