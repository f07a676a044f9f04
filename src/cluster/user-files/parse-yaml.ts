/**
 * Parses all YAML that users write, with the package `yaml`, and reports the first mistake with its line: `a: 1\na: 2` gives
 * line 2, "Map keys must be unique". The options and limits here keep the time linear in the size of a hostile text.
 */
import {
  CST,
  isCollection,
  isMap,
  isScalar,
  Lexer,
  LineCounter,
  parseAllDocuments,
  parseDocument,
  visit,
  YAMLParseError,
} from 'yaml';
import type { Document, ErrorCode, Node } from 'yaml';
import { lineAt } from '../../lib/decode-file.ts';
import { describeDepth, maxYamlTokens, type NestingLimit } from '../../lib/input-limits.ts';

export interface ParsedYaml {
  /** The first document. It is empty for an empty text. */
  readonly document: Document;
  /** Empty without `allowsSeveral`. */
  readonly laterDocuments: readonly Document[];
  readonly lineOf: (node: unknown) => number;
}

interface YamlRules {
  /** More documents may follow the first, as in a Compose file. Each of them must be a map. */
  readonly allowsSeveral?: boolean;
  readonly schema: 'core' | 'failsafe';
  readonly limit: NestingLimit;
  /** The line of the file on which the text begins. */
  readonly firstLine: number;
  /** Makes the error for the first mistake. The code of an exceeded limit is `RESOURCE_EXHAUSTION`. */
  readonly refuse: (line: number, error: YAMLParseError) => Error;
}

const maxDirectivesLength = 256;
const secondDocument = 'The file has a second document';

export function parseYaml(source: string, rules: YamlRules): ParsedYaml {
  const { allowsSeveral = false, schema, limit, firstLine, refuse } = rules;
  const lineCounter = new LineCounter();
  // With its defaults, the package compares each key of a map or `!!omap` with all others, and quotes the line of each error.
  const options = { schema, lineCounter, uniqueKeys: false, resolveKnownTags: false, prettyErrors: false };
  try {
    checkSize(source, limit);
    const all = allowsSeveral ? parseAllDocuments(source, options) : [];
    const [document = parseDocument(source, options), ...laterDocuments] = all;

    checkDocument(document, limit);
    for (const later of laterDocuments) {
      if (!isMap(later.contents)) fail(later.range[0], 'MULTIPLE_DOCS', secondDocument);
      checkDocument(later, limit);
    }

    const lineOf = (node: unknown): number =>
      firstLine - 1 + lineCounter.linePos((node as Node | null)?.range?.[0] ?? 0).line;
    return { document, laterDocuments, lineOf };
  } catch (error) {
    if (error instanceof YAMLParseError) throw refuse(firstLine - 1 + lineAt(source, error.pos[0]), error);
    // The parser recurses, so thousands of levels overflow the stack.
    if (error instanceof RangeError)
      throw refuse(firstLine, new YAMLParseError([0, 1], 'RESOURCE_EXHAUSTION', describeDepth(limit)));
    throw error;
  }
}

/** A limit in bytes is not enough: 4 MiB of `a,a,a` take more than a gigabyte to parse. */
function checkSize(source: string, limit: NestingLimit): void {
  let tokenCount = 0;
  let directivesLength = 0;
  let offset = 0;
  for (const token of new Lexer().lex(source)) {
    // These marks stand for no text.
    if (token === CST.SCALAR || token === CST.DOCUMENT || token === CST.FLOW_END) continue;

    // Within a value, each line costs as much as a token, and each escape may be an error of its own.
    tokenCount += token.match(/[\n\\]/g)?.length ?? 1;
    if (tokenCount > maxYamlTokens)
      fail(offset, 'RESOURCE_EXHAUSTION', `${limit.what} has at most ${maxYamlTokens} YAML tokens`);

    // Each tag and each document gets its own copy of what these directives define.
    if (token.startsWith('%TAG')) directivesLength += token.length;
    if (directivesLength > maxDirectivesLength)
      fail(offset, 'RESOURCE_EXHAUSTION', `%TAG directives have at most ${maxDirectivesLength} characters`);
    offset += token.length;
  }
}

/** Throws the first syntax error, and refuses deep nesting and repeated keys. */
function checkDocument(document: Document, limit: NestingLimit): void {
  const [error] = document.errors;
  if (error?.code === 'RESOURCE_EXHAUSTION') fail(error.pos[0], error.code, describeDepth(limit));
  if (error?.code === 'MULTIPLE_DOCS') fail(error.pos[0], error.code, secondDocument);
  if (error !== undefined) throw error;

  visit(document, {
    Collection(_, collection, parents) {
      if (parents.filter(isCollection).length >= limit.depth)
        fail(collection.range![0], 'RESOURCE_EXHAUSTION', describeDepth(limit));
      if (!isMap(collection)) return;

      const seen = new Set<unknown>();
      for (const key of collection.items.map((pair) => pair.key).filter(isScalar)) {
        if (seen.has(key.value)) fail(key.range![0], 'DUPLICATE_KEY', 'Map keys must be unique');
        seen.add(key.value);
      }
    },
  });
}

function fail(offset: number, code: ErrorCode, message: string): never {
  throw new YAMLParseError([offset, offset + 1], code, message);
}
