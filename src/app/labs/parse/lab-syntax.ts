/** Reads the Markdown, YAML and expressions of a lab within the limit of nesting, because their parsers recurse. */
import { Lexer, type Token, type Tokens, type TokensList } from 'marked';
import { isScalar } from 'yaml';
import { ExpressionError, parse } from '../../../cluster/client/expectation/ast.ts';
import { computeWithin } from '../../../cluster/os/time-limit.ts';
import { parseYaml, type ParsedYaml } from '../../../cluster/user-files/parse-yaml.ts';
import { describeDepth, inputLimits, maxComputeMs } from '../../../lib/input-limits.ts';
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
  return computeWithin(
    maxComputeMs,
    () => new ShallowLexer().lex(markdown),
    () =>
      mistake(
        file,
        line,
        `The Markdown takes more than ${maxComputeMs / 1000}s to read. Shorten its paragraphs.`,
      ),
  );
}

/** `line`: where the text begins in the file. Throws `bad-lab`. */
export function parseLabYaml(file: string, line: number, yaml: string, ifInvalid: string): ParsedYaml {
  return parseYaml(yaml, {
    schema: 'core',
    limit: inputLimits.lab,
    firstLine: line,
    refuse(at, { code, message }) {
      if (code !== 'RESOURCE_EXHAUSTION') return mistake(file, at, `${ifInvalid}: ${message}.`);
      const isDeep = message === describeDepth(inputLimits.lab);
      return mistake(file, at, `The YAML ${isDeep ? tooDeep : `is too large. ${message}.`}`);
    },
  });
}

/** A list or a map as a key is not spelled out, because its text would double in length with each level. */
export function nameYamlKey(key: unknown): string {
  return isScalar(key) ? String(key.value) : '[…]';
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

/** Says why the syntax of an expression is not valid; null if it is. Only the run can check its fields. */
export function findExpressionMistake(expression: string): string | null {
  try {
    parse(expression);
    return null;
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    const shown = expression.length > 200 ? `${expression.slice(0, 60)}…` : expression;
    return `\`${shown}\` is no expression: ${error.message}.`;
  }
}

/** Removes the title of the lab from the start of a text, for a screen or a page that shows it elsewhere. */
export function withoutLabTitle(markdown: string): string {
  const [first] = Lexer.lex(markdown.split('\n', 1)[0]!);
  return first?.type === 'heading' && first.depth === 1
    ? markdown.slice(first.raw.length).trimStart()
    : markdown;
}
