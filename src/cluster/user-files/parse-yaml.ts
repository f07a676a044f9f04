/** The only caller of the YAML parser. It keeps the time linear and the memory bounded, which the parser's defaults do not. */
import { Composer, isScalar, Lexer, LineCounter, Parser, visit, YAMLParseError } from 'yaml';
import type { CollectionTag, CST, Document, ErrorCode, Node } from 'yaml';
import { describeDepth, maxYamlTokens, type NestingLimit } from '../../lib/input-limits.ts';
import { withTightHeap } from './tight-heap.ts';

export interface ParsedYaml {
  readonly document: Document;
  readonly lineOf: (node: unknown) => number;
}

interface YamlRules {
  readonly schema: 'core' | 'failsafe';
  readonly limit: NestingLimit;
  /** The line of the file on which the text begins. */
  readonly firstLine: number;
  /** Makes the error for the first mistake. The code of an exceeded limit is `RESOURCE_EXHAUSTION`. */
  readonly refuse: (line: number, error: YAMLParseError) => Error;
}

const maxDirectiveLength = 256;

/** The parser's own `!!omap` compares each key with all others. */
const omapAsList: CollectionTag = { tag: 'tag:yaml.org,2002:omap', collection: 'seq' };

export function parseYaml(source: string, { schema, limit, firstLine, refuse }: YamlRules): ParsedYaml {
  const lines = new LineCounter();
  lines.addNewLine(0);
  const lineAt = (offset: number): number => firstLine + lines.linePos(offset).line - 1;
  try {
    const document = withTightHeap(source.length, () =>
      compose(readTokens(source, limit, lines), schema, source.length),
    );
    return { document, lineOf: (node) => lineAt((node as Node | null)?.range?.[0] ?? 0) };
  } catch (error) {
    throw error instanceof YAMLParseError ? refuse(lineAt(error.pos[0]), error) : error;
  }
}

function* readTokens(source: string, limit: NestingLimit, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  let [count, depth] = [0, 0];
  for (const lexeme of new Lexer().lex(source)) {
    const { offset } = parser;
    for (const token of parser.next(lexeme)) {
      // Each tag gets its own copy of the prefix that a %TAG directive defines.
      if (token.type === 'directive' && token.source.length > maxDirectiveLength)
        fail(offset, 'RESOURCE_EXHAUSTION', `A directive has at most ${maxDirectiveLength} characters`);
      yield token;
      if (token.type === 'error') return;
    }
    const open = parser.stack.reduce((sum, token) => sum + Number('items' in token), 0);
    // The lexer's own markers have no length. A new list or map takes the memory of two tokens.
    count += (parser.offset > offset ? weigh(lexeme) : 0) + (open > depth ? 2 : 0);
    depth = open;
    if (count + lines.lineStarts.length > maxYamlTokens)
      fail(offset, 'RESOURCE_EXHAUSTION', `${limit.what} has at most ${maxYamlTokens} YAML tokens`);
    if (depth > limit.depth) fail(offset, 'RESOURCE_EXHAUSTION', describeDepth(limit));
  }
  yield* parser.end();
}

/** Line ends are counted apart, because a value can contain them. */
function weigh(lexeme: string): number {
  // The parser builds a quoted text from many small pieces.
  if (/^["']/.test(lexeme)) return Math.ceil(lexeme.length / 10);
  return lexeme === ',' ? 2 : Number(lexeme !== '\n');
}

function compose(tokens: Iterable<CST.Token>, schema: string, length: number): Document {
  const composer = new Composer({ schema, uniqueKeys: false, customTags: [omapAsList] });
  // The composer would keep each error and warning with its stack, and has no option against that.
  const record = composer['onError'] as (...details: unknown[]) => void;
  let errors = 0;
  composer['onError'] = (at: unknown, code: ErrorCode, message: string, isWarning = false): void => {
    if (!isWarning && (errors += 1) === 1) record(at, code, message);
  };
  const [document, second] = composer.compose(tokens, true, length);
  if (document!.errors[0] !== undefined) throw document!.errors[0];
  if (second !== undefined) fail(second.range[0], 'MULTIPLE_DOCS', 'The file has a second document');
  requireUniqueKeys(document!);
  return document!;
}

function requireUniqueKeys(document: Document): void {
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const key of items.map((pair) => pair.key).filter(isScalar)) {
        if (seen.has(key.value)) fail(key.range![0], 'DUPLICATE_KEY', 'Map keys must be unique');
        seen.add(key.value);
      }
    },
  });
}

function fail(offset: number, code: ErrorCode, message: string): never {
  throw new YAMLParseError([offset, offset + 1], code, message);
}
