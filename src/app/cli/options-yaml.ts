import { isAlias, isMap, isScalar, isSeq, LineCounter, parseDocument, type Node } from 'yaml';
import { usageError, type ReplabError } from '../../cluster/control/errors/errors.ts';
import { explainUnreadable, readUserFile } from '../../cluster/control/user-files.ts';
import { describeDepth, inputLimits } from '../../lib/input-limits.ts';
import { findTooDeepYaml } from '../lab/lab-syntax.ts';

/** One value of an option in replab.yaml, as it would stand after its flag. */
export interface FileEntry {
  readonly name: string;
  readonly nameLine: number;
  readonly value: string;
  readonly line: number;
}

export function mistakeInFile(path: string, line: number, message: string): ReplabError {
  return usageError('up', `${path}, line ${line}: ${message}`);
}

/** A list gives one entry for each item. `config: {n2: {work_mem: 8MB}}` gives the value `n2:work_mem=8MB`. */
export function readFileEntries(path: string): readonly FileEntry[] {
  const source = readSource(path);
  const lineCounter = new LineCounter();
  // With this schema each value stays a text: `1.10` and `007` reach the server as the user wrote them.
  const {
    contents,
    errors: [error],
  } = parseDocument(source, { schema: 'failsafe', lineCounter, prettyErrors: false });
  if (error !== undefined) {
    const why = error.code === 'MULTIPLE_DOCS' ? 'The file has a second document' : error.message;
    throw mistakeInFile(path, lineCounter.linePos(error.pos[0]).line, `This is not valid YAML. ${why}.`);
  }
  const lineOf = (node: unknown): number => lineCounter.linePos((node as Node | null)?.range?.[0] ?? 0).line;
  const textOf = (node: unknown): string => {
    if (node === null) return '';
    if (isScalar(node) && !String(node.value).includes('\0')) return String(node.value).replace(/\n$/, '');
    throw mistakeInFile(
      path,
      lineOf(node),
      isAlias(node) ? 'replab reads no aliases. Write the value itself.' : 'Expected a text here.',
    );
  };
  const listValues = (
    node: unknown,
    keys: readonly string[],
    line: number,
  ): readonly Pick<FileEntry, 'value' | 'line'>[] => {
    if (isSeq(node) && keys.length === 0)
      return node.items.flatMap((item) => listValues(item, keys, lineOf(item)));
    if (isMap(node))
      return node.items.flatMap(({ key, value }) => listValues(value, [...keys, textOf(key)], lineOf(key)));
    return [{ value: keys.length === 0 ? textOf(node) : `${keys.join(':')}=${textOf(node)}`, line }];
  };
  if (contents === null || (isScalar(contents) && contents.value === '')) return [];
  if (!isMap(contents))
    throw mistakeInFile(path, lineOf(contents), 'Expected one option per line, such as `engine: postgres`.');
  return contents.items.flatMap(({ key, value }) =>
    listValues(value, [], lineOf(key)).map((one) => ({ name: textOf(key), nameLine: lineOf(key), ...one })),
  );
}

function readSource(path: string): string {
  const limit = inputLimits.options;
  let source: string;
  try {
    source = readUserFile(path, limit);
  } catch (error) {
    throw usageError('up', `${path} cannot be read. ${explainUnreadable(error, path)}`);
  }
  // YAML would blame another line for these traces of a web page or a chat.
  const pasted = source.split('\n').findIndex((line) => /^```|^ *(?:[\w-]+:|-)?\u00A0/.test(line));
  if (pasted >= 0)
    throw mistakeInFile(
      path,
      pasted + 1,
      source.split('\n')[pasted]!.startsWith('`')
        ? 'Remove this fence of Markdown.'
        : 'Replace the no-break space with a plain one.',
    );
  const tooDeep = findTooDeepYaml(source, limit.depth);
  if (tooDeep !== null) throw mistakeInFile(path, tooDeep + 1, `${describeDepth(limit)}.`);
  return source;
}
