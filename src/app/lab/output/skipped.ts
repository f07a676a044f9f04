/** Notes about input that looks like a lab, a part of one or an answer, and that replab leaves out. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { within } from '../../../cluster/os/poll.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { findLabFile, isLab, labNames } from '../../commands/shared/lab-names.ts';
import type { LabAid, TypedLines } from '../aid.ts';
import type { Lab } from '../lab.ts';

/** Such as `failover.sh`, or `quorum.md.txt`, which is how Notepad saves `quorum.md`. Throws `no-labs`. */
export function noteSkippedFiles(dir: string): readonly string[] {
  const read = new Set(labNames(dir).map((name) => findLabFile(dir, name)));
  return readdirSync(dir)
    .filter(
      (file) => /^[^.]+$|\.(md|markdown|mdown|mkd|mdx|txt|sh)$/i.test(file) && !file.startsWith('README'),
    )
    .map((file) => join(dir, file))
    .filter((path) => !read.has(path) && isLab(path))
    .map((path) => `${path} is left out: each lab needs a name of its own that ends in .md or .replab.`);
}

export function noteSkippedParts(lab: Lab): readonly string[] {
  const fields = lab.unreadFields.map(
    ({ name, line }) => `${lab.file}:${line}: replab does not read the field ${escapeControls(name)}.`,
  );
  const marks = lab.markFlaws.map(({ line, why }) => `${lab.file}:${line}: ${why}`);
  return [...fields, ...marks, ...noteSkippedBlocks(lab)];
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
