/** Notes about input that looks like a lab, or like its commands, and that replab does not run. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { findLabFile, isLab, labNames } from '../commands/lab-names.ts';
import type { Lab } from './lab.ts';

/** Such as `quorum.md.txt`, which is how Notepad saves `quorum.md`. Throws `no-labs`. */
export function noteSkippedFiles(dir: string): readonly string[] {
  const read = new Set(labNames(dir).map((name) => findLabFile(dir, name)));
  return readdirSync(dir)
    .filter((file) => /\.(md|markdown|mdown|mkd|mdx|txt)$/i.test(file) && !file.startsWith('README.'))
    .map((file) => join(dir, file))
    .filter((path) => !read.has(path) && isLab(path))
    .map((path) => `${path} is left out: each lab needs a name of its own that ends in .md.`);
}

export function noteSkippedBlocks({ file, sections }: Lab): readonly string[] {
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
