import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { marked } from 'marked';
import { root } from '../support/root.ts';
import { read } from './sources.ts';

/** The blocks of code in one language, from a Markdown file of the repository. */
export function codeBlocksOf(path: string, language: string): string[] {
  const blocks = read(path).matchAll(new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\`$`, 'gm'));
  return [...blocks].map(([, text]) => text!);
}

/** All fenced blocks of a file, also those inside a list. A block with four backquotes is a Markdown file to copy. */
export function listFencedBlocks(path: string): { language: string; text: string }[] {
  const blocks: { language: string; text: string }[] = [];
  void marked.walkTokens(marked.lexer(read(path)), (token) => {
    if (token.type !== 'code') return;
    const language = token.raw.startsWith('````') ? 'markdown' : ((token.lang as string | undefined) ?? '');
    blocks.push({ language, text: `${token.text as string}\n` });
  });
  return blocks;
}

const packed = (JSON.parse(read('package.json')) as { files: string[] }).files;

function isPacked(path: string): boolean {
  return packed.some((entry) => `${path}/`.startsWith(`${entry}/`));
}

/**
 * The targets of relative links and pictures that do not exist: a file, or a heading in it.
 * For a file of the package, only the package exists, because its reader may have no clone.
 */
export function brokenLinks(path: string, text: string): string[] {
  return listRelativeLinks(text).filter((target) => {
    const [file = '', anchor] = target.split('#');
    const linked = file === '' ? path : join(dirname(path), file);
    if (isPacked(path) && !isPacked(linked)) return true;
    if (!existsSync(join(root, linked))) return true;
    return anchor !== undefined && !anchorsOf(read(linked)).includes(anchor);
  });
}

/** The other files that a Markdown file links to, by their paths from the root of the repository. */
export function listLinkedFiles(path: string): string[] {
  const files = listRelativeLinks(read(path)).map((target) => target.split('#')[0]!);
  return files.map((file) => join(dirname(path), file)).filter((linked) => linked !== path);
}

function listRelativeLinks(text: string): string[] {
  const targets: string[] = [];
  void marked.walkTokens(marked.lexer(text), (token) => {
    if (token.type === 'link' || token.type === 'image') targets.push(token.href as string);
  });
  return targets.filter((target) => !/^[a-z]+:/.test(target));
}

/** As GitHub makes them from headings. */
function anchorsOf(text: string): string[] {
  return [...text.matchAll(/^#+ (.+)$/gm)].map(([, heading]) =>
    heading!
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}
