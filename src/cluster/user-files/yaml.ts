/** Reads a YAML file of the user. The parser is large, so import this module only when there is such a file. */
import { isAlias, isScalar, type YAMLParseError } from 'yaml';
import type { InputLimit, NestingLimit } from '../../lib/input-limits.ts';
import { usageError, type ReplabError } from '../control/errors/errors.ts';
import { parseYaml, type ParsedYaml } from './parse-yaml.ts';
import { explainUnreadable, readUserFile } from './read.ts';

export interface UserYaml extends ParsedYaml {
  /** Throws `usage` if the node is a list, a map or an alias. */
  readonly textOf: (node: unknown) => string;
}

export function mistakeInYaml(command: string, path: string, line: number, message: string): ReplabError {
  return usageError(command, `${path}, line ${line}: ${message}`);
}

/** YAML reads a command such as `curl -H 'Accept: text/html'` as a map. */
const blockScalarAdvice =
  'If a value contains a colon and a space, write `|` after its key, and indent the value on the next line.';

export function readUserYaml(
  command: string,
  path: string,
  limit: InputLimit & NestingLimit,
  { allowsSeveral = false } = {},
): UserYaml {
  let source: string;
  try {
    source = readUserFile(path, limit);
  } catch (error) {
    throw usageError(command, `${path} cannot be read. ${explainUnreadable(error, path)}`);
  }
  return parseUserYaml(command, path, source, limit, { allowsSeveral });
}

export function parseUserYaml(
  command: string,
  path: string,
  source: string,
  limit: NestingLimit,
  { allowsSeveral = false } = {},
): UserYaml {
  refusePasted(command, path, source);
  const parsed = parseYaml(source, {
    // With this schema each value stays a text: `1.10` and `007` reach the server as the user wrote them.
    schema: 'failsafe',
    allowsSeveral,
    limit,
    firstLine: 1,
    refuse: (line, error) => mistakeInYaml(command, path, line, describeMistake(error)),
  });
  const textOf = (node: unknown): string => {
    if (node === null) return '';
    if (isScalar(node) && !String(node.value).includes('\0')) return String(node.value).replace(/\n$/, '');
    throw mistakeInYaml(
      command,
      path,
      parsed.lineOf(node),
      isAlias(node) ? 'replab reads no aliases. Write the value itself.' : 'Expected a text here.',
    );
  };
  return { ...parsed, textOf };
}

function describeMistake({ code, message }: YAMLParseError): string {
  if (code === 'RESOURCE_EXHAUSTION') return `${message}.`;
  return `This is not valid YAML. ${message}.${code === 'BLOCK_AS_IMPLICIT_KEY' ? ` ${blockScalarAdvice}` : ''}`;
}

/** YAML would blame another line for these traces of a web page or a chat. */
function refusePasted(command: string, path: string, source: string): void {
  const pasted = /(?<=^|\n)(?:```| *(?:[\w-]+:|-)?\u00A0)/.exec(source);
  if (pasted === null) return;
  const advice =
    pasted[0] === '```' ? 'Remove this fence of Markdown.' : 'Replace the no-break space with a plain one.';
  throw mistakeInYaml(command, path, source.slice(0, pasted.index).split('\n').length, advice);
}
