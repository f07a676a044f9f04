/** Reads the Markdown and YAML of a lab within the limit of nesting, because their parsers recurse. */
import { Lexer, type Token, type Tokens, type TokensList } from 'marked';
import { findTooDeepYaml } from '../../../cluster/user-files/yaml.ts';
import { describeDepth, inputLimits } from '../../../lib/input-limits.ts';
import { mistake } from './mistake.ts';

const tooDeep = `is nested too deeply. ${describeDepth(inputLimits.lab)}.`;

/** `line`: where the text begins in the file. Throws `bad-lab`. */
export function lexMarkdown(file: string, line: number, markdown: string): readonly Token[] {
  let depth = 0;
  const descend = <T>(text: string, lex: () => T): T => {
    if (depth > inputLimits.lab.depth) {
      const before = markdown.slice(0, Math.max(0, markdown.indexOf(text.split('\n', 1)[0]!)));
      throw mistake(file, line + before.split('\n').length - 1, `The Markdown ${tooDeep}`);
    }
    depth += 1;
    const tokens = lex();
    depth -= 1;
    return tokens;
  };
  class ShallowLexer extends Lexer {
    override blockTokens(text: string, tokens?: Token[], isClipped?: boolean): TokensList {
      return descend(text, () => super.blockTokens(text, tokens, isClipped) as TokensList);
    }

    override inlineTokens(text: string, tokens?: Token[]): Token[] {
      return descend(text, () => super.inlineTokens(text, tokens));
    }
  }
  return new ShallowLexer().lex(markdown);
}

/** `line`: where the text begins in the file. Throws `bad-lab`. */
export function checkYamlDepth(file: string, line: number, yaml: string): void {
  const at = findTooDeepYaml(yaml, inputLimits.lab.depth);
  if (at !== null) throw mistake(file, line + at, `The YAML ${tooDeep}`);
}

/**
 * Without its closing fence, a block swallows the prose after it, and the first error would point into that prose. The end of
 * the file may close a block, as in all Markdown. Throws `bad-lab`.
 */
export function checkFenceClosed(file: string, line: number, { lang = '', raw, text }: Tokens.Code): void {
  const fence = /^ {0,3}(`{3,}|~{3,})/.exec(raw)?.[1];
  if (fence === undefined || !/^(replab|yaml limits)(\s|$)/.test(lang)) return;
  const hasNextBlock = text.split('\n').some((one) => one.startsWith(fence));
  const hasNextSection = !raw.trimEnd().endsWith(fence) && /\n\n## .*\n\n/.test(text);
  if (hasNextBlock || hasNextSection)
    throw mistake(file, line, `This block is not closed. Add a line with ${fence} at its end.`);
}

/** Removes the title of the lab from the start of a text, for a screen or a page that shows it elsewhere. */
export function withoutLabTitle(markdown: string): string {
  const [first] = Lexer.lex(markdown.split('\n', 1)[0]!);
  return first?.type === 'heading' && first.depth === 1
    ? markdown.slice(first.raw.length).trimStart()
    : markdown;
}
