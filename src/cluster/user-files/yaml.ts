/** Reads a YAML file of the user. The parser is large, so import this module only when there is such a file. */
import { isAlias, isScalar, Lexer, LineCounter, parseDocument, Parser, type Document, type Node } from 'yaml';
import { describeDepth, type InputLimit, type NestingLimit } from '../../lib/input-limits.ts';
import { usageError, type ReplabError } from '../control/errors/errors.ts';
import { explainUnreadable, readUserFile } from './read.ts';

export interface UserYaml {
  readonly document: Document;
  readonly lineOf: (node: unknown) => number;
  /** Throws `usage` if the node is a list, a map or an alias. */
  readonly textOf: (node: unknown) => string;
}

export function mistakeInYaml(command: string, path: string, line: number, message: string): ReplabError {
  return usageError(command, `${path}, line ${line}: ${message}`);
}

/** YAML reads a command such as `curl -H 'Accept: text/html'` as a map. */
const blockScalarAdvice =
  'If a value contains a colon and a space, write `|` after its key, and indent the value on the next line.';

export function readUserYaml(command: string, path: string, limit: InputLimit & NestingLimit): UserYaml {
  const source = readSource(command, path, limit);
  const lineCounter = new LineCounter();
  // With this schema each value stays a text: `1.10` and `007` reach the server as the user wrote them.
  const document = parseDocument(source, { schema: 'failsafe', lineCounter, prettyErrors: false });
  const [error] = document.errors;
  if (error !== undefined) {
    const why = error.code === 'MULTIPLE_DOCS' ? 'The file has a second document' : error.message;
    throw mistakeInYaml(
      command,
      path,
      lineCounter.linePos(error.pos[0]).line,
      `This is not valid YAML. ${why}.${error.code === 'BLOCK_AS_IMPLICIT_KEY' ? ` ${blockScalarAdvice}` : ''}`,
    );
  }
  const lineOf = (node: unknown): number => lineCounter.linePos((node as Node | null)?.range?.[0] ?? 0).line;
  const textOf = (node: unknown): string => {
    if (node === null) return '';
    if (isScalar(node) && !String(node.value).includes('\0')) return String(node.value).replace(/\n$/, '');
    throw mistakeInYaml(
      command,
      path,
      lineOf(node),
      isAlias(node) ? 'replab reads no aliases. Write the value itself.' : 'Expected a text here.',
    );
  };
  return { document, lineOf, textOf };
}

function readSource(command: string, path: string, limit: InputLimit & NestingLimit): string {
  let source: string;
  try {
    source = readUserFile(path, limit);
  } catch (error) {
    throw usageError(command, `${path} cannot be read. ${explainUnreadable(error, path)}`);
  }
  // YAML would blame another line for these traces of a web page or a chat.
  const pasted = source.split('\n').findIndex((line) => /^```|^ *(?:[\w-]+:|-)?\u00A0/.test(line));
  if (pasted >= 0)
    throw mistakeInYaml(
      command,
      path,
      pasted + 1,
      source.split('\n')[pasted]!.startsWith('`')
        ? 'Remove this fence of Markdown.'
        : 'Replace the no-break space with a plain one.',
    );
  const tooDeep = findTooDeepYaml(source, limit.depth);
  if (tooDeep !== null) throw mistakeInYaml(command, path, tooDeep + 1, `${describeDepth(limit)}.`);
  return source;
}

/** The number of lines before the one that is nested too deeply; null if there is none. */
export function findTooDeepYaml(yaml: string, depth: number): number | null {
  let at = 0;
  const parser = new Parser(() => (at += 1));
  for (const lexeme of new Lexer().lex(yaml)) {
    // The parser advances only while its output is read.
    Array.from(parser.next(lexeme));
    if (parser.stack.filter((open) => 'items' in open).length > depth) return at;
  }
  return null;
}
