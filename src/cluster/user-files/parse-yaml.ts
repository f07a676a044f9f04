/**
 * The only caller of the package `yaml`. With its defaults, a hostile or huge file can take quadratic time or all memory. So
 * this file drives the package's three stages itself (lexer, parser, composer), limits tokens and depth, and replaces the
 * quadratic checks. The dialect `go` is for Compose files, which Docker reads with Go's more tolerant YAML library.
 */
import { Composer, isMap, isScalar, Lexer, LineCounter, Parser, visit, YAMLParseError, YAMLSeq } from 'yaml';
import type { CollectionTag, CST, Document, ErrorCode, Node } from 'yaml';
import { describeDepth, maxYamlTokens, type NestingLimit } from '../../lib/input-limits.ts';

export interface ParsedYaml {
  readonly document: Document;
  readonly lineOf: (node: unknown) => number;
}

/**
 * `go` also accepts what Go's YAML library does beyond the specification, and a file with several documents. The result
 * is then one document whose contents are the list of all. So an alias finds an anchor of an earlier one, as in Go.
 */
export type YamlDialect = 'strict' | 'go';

interface YamlRules {
  readonly dialect?: YamlDialect;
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

/** Go accepts `"a"#comment` and `"it\'s"`. The parser complains of both, but reads on correctly. */
const toleratedByGo = /^(?:Comments must be separated|Invalid escape sequence \\'$)/;

export function parseYaml(source: string, rules: YamlRules): ParsedYaml {
  const { dialect, limit, firstLine, refuse } = rules;
  const lexer = dialect === 'go' ? createGoLexer() : new Lexer();
  const lines = new LineCounter();
  lines.addNewLine(0);
  const lineAt = (offset: number): number => firstLine + lines.linePos(offset).line - 1;
  try {
    const document = compose(readTokens(lexer.lex(source), limit, lines), rules, source.length);
    return { document, lineOf: (node) => lineAt((node as Node | null)?.range?.[0] ?? 0) };
  } catch (error) {
    // Go's rules notice an unclosed quote or bracket many lines later. The strict ones throw at its own line.
    if (dialect === 'go') parseYaml(source, { ...rules, dialect: 'strict' });
    throw error instanceof YAMLParseError ? refuse(lineAt(error.pos[0]), error) : error;
  }
}

/**
 * Go ignores indentation between quotes or brackets. The lexer has no option for that. So this wraps its two private
 * methods that read such text, and sets the minimum indentation to 0 while they run.
 */
function createGoLexer(): Lexer {
  const lexer = new Lexer();
  for (const name of ['parseQuotedScalar', 'parseFlowCollection'] as const) {
    const step = lexer[name] as () => Generator<string, unknown>;
    lexer[name] = function* (): Generator<string, unknown> {
      const minIndent = lexer['indentNext'] as number;
      lexer['indentNext'] = 0;
      const nextStep = yield* step.call(lexer);
      lexer['indentNext'] = minIndent;
      return nextStep;
    };
  }
  return lexer;
}

/** Parses lexemes into a syntax tree, and throws as soon as the text exceeds the limit of tokens or of nesting. */
function* readTokens(
  lexemes: Iterable<string>,
  limit: NestingLimit,
  lines: LineCounter,
): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  let tokenCount = 0;
  let depth = 0;
  for (const lexeme of lexemes) {
    const { offset } = parser;
    for (const token of parser.next(lexeme)) {
      // Each tag gets its own copy of the prefix that a %TAG directive defines.
      if (token.type === 'directive' && token.source.length > maxDirectiveLength)
        fail(offset, 'RESOURCE_EXHAUSTION', `A directive has at most ${maxDirectiveLength} characters`);
      yield token;
      if (token.type === 'error') return;
    }

    const openCollections = parser.stack.reduce((sum, token) => sum + Number('items' in token), 0);
    // The lexer's own markers have no length. A new list or map takes the memory of two tokens.
    tokenCount += (parser.offset > offset ? weigh(lexeme) : 0) + (openCollections > depth ? 2 : 0);
    depth = openCollections;
    if (tokenCount + lines.lineStarts.length > maxYamlTokens)
      fail(offset, 'RESOURCE_EXHAUSTION', `${limit.what} has at most ${maxYamlTokens} YAML tokens`);
    if (depth > limit.depth) fail(offset, 'RESOURCE_EXHAUSTION', describeDepth(limit));
  }
  yield* parser.end();
}

/** The memory that a lexeme costs, in tokens. A line end costs none here, because the caller counts all lines. */
function weigh(lexeme: string): number {
  // The parser builds a quoted text from many small pieces.
  if (/^["']/.test(lexeme)) return Math.ceil(lexeme.length / 10);
  return lexeme === ',' ? 2 : Number(lexeme !== '\n');
}

function compose(tokens: Iterable<CST.Token>, { schema, dialect }: YamlRules, length: number): Document {
  const composer = new Composer({ schema, uniqueKeys: false, customTags: [omapAsList] });
  // The composer would keep each error and warning with its stack, and has no option against that.
  const record = composer['onError'] as (...details: unknown[]) => void;
  let errors = 0;
  composer['onError'] = (at: unknown, code: ErrorCode, message: string, isWarning = false): void => {
    if (dialect === 'go' && toleratedByGo.test(message)) return;
    if (isWarning) return;
    errors += 1;
    if (errors === 1) record(at, code, message);
  };

  let first: Document | undefined;
  const all = new YAMLSeq();
  for (const document of composer.compose(tokens, true, length)) {
    const mayFollow = dialect === 'go' && isMap(document.contents);
    if (first !== undefined && !mayFollow)
      fail(document.range[0], 'MULTIPLE_DOCS', 'The file has a second document');
    if (document.errors[0] !== undefined) throw document.errors[0];
    first ??= document;
    all.add(document.contents);
  }
  if (dialect === 'go') first!.contents = all;
  requireUniqueKeys(first!);
  return first!;
}

/** Replaces the composer's own check, which compares each key with all others. */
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
