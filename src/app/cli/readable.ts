import { Lexer } from 'marked';
import { proseLines } from '../text/prose.ts';
import { paintLine } from '../text/line.ts';
import { painterOf } from '../text/painter.ts';
import { trustColours } from './guard.ts';
import { typedAs, withCommand } from './called-as.ts';

/** Formats Markdown as plain text, folded to `width`. Lines of code are not folded. */
export function readable(markdown: string, width: number, colour: boolean): string {
  const painter = painterOf(colour);
  return proseLines(markdown, width, false)
    .map((line) => trustColours(paintLine(line, Number.POSITIVE_INFINITY, '', painter)))
    .join('\n');
}

/** A terminal shows only the text of a link. So a link to another page gets the command that prints that page. */
function nameLinkedTopics(markdown: string): string {
  return markdown.replaceAll(
    /\[([^\]]+)\]\((?:docs\/)?([a-z-]+)\.md(?:#[^)]*)?\)/g,
    (link, text: string, topic: string) =>
      text.includes(`help ${topic}`) ? link : `${link} (\`replab help ${topic}\`)`,
  );
}

/** Begins the command lines of a page, in its text and in its blocks of code, with `called`. */
export function pageTypedAs(markdown: string, called: string): string {
  const blocks = Lexer.lex(markdown).map(({ type, raw }) => {
    if (type !== 'code') return withCommand(nameLinkedTopics(raw), called);
    // Four backquotes enclose a Markdown file, which stays as it is.
    return raw.startsWith('````') ? raw : raw.replaceAll(/.+/g, (line) => typedAs(line, called));
  });
  return blocks.join('');
}
