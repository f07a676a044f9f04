import { isMap, isScalar, isSeq } from 'yaml';
import type { ReplabError } from '../../cluster/control/errors/errors.ts';
import { mistakeInYaml, readUserYaml } from '../../cluster/user-files/yaml.ts';
import { describeSize, inputLimits } from '../../lib/input-limits.ts';

/** One value of an option in replab.yaml, as it would stand after its flag. */
export interface FileEntry {
  readonly name: string;
  readonly nameLine: number;
  readonly value: string;
  readonly line: number;
  /** False for a list, a map, a value whose leading `!` YAML took as a tag, and unquoted lines that YAML has joined. */
  readonly isVerbatim: boolean;
}

export function mistakeInFile(path: string, line: number, message: string): ReplabError {
  return mistakeInYaml('up', path, line, message);
}

/** A list gives one entry for each item. `config: {n2: {work_mem: 8MB}}` gives the value `n2:work_mem=8MB`. */
export function readFileEntries(path: string): readonly FileEntry[] {
  const { document, lineOf, textOf } = readUserYaml('up', path, inputLimits.options);
  const { contents } = document;
  let length = 0;
  const listValues = (
    node: unknown,
    keys: readonly string[],
    line: number,
  ): readonly Pick<FileEntry, 'value' | 'line'>[] => {
    if (isSeq(node) && keys.length === 0)
      return node.items.flatMap((item) => listValues(item, keys, lineOf(item)));
    if (isMap(node))
      return node.items.flatMap(({ key, value }) => listValues(value, [...keys, textOf(key)], lineOf(key)));
    const value = keys.length === 0 ? textOf(node) : `${keys.join(':')}=${textOf(node)}`;
    length += value.length;
    if (length > inputLimits.optionValues.bytes)
      throw mistakeInFile(path, line, `${describeSize(inputLimits.optionValues)}.`);
    return [{ value, line }];
  };
  if (contents === null || (isScalar(contents) && contents.value === '')) return [];
  if (!isMap(contents))
    throw mistakeInFile(path, lineOf(contents), 'Expected one option per line, such as `engine: postgres`.');
  return contents.items.flatMap(({ key, value }) =>
    listValues(value, [], lineOf(key)).map((one) => ({
      name: textOf(key),
      nameLine: lineOf(key),
      isVerbatim: isVerbatim(value),
      ...one,
    })),
  );
}

function isVerbatim(node: unknown): boolean {
  if (!isScalar(node) || node.tag !== undefined) return false;
  // YAML joins the lines of an unquoted text, which makes it shorter than its source.
  return node.type !== 'PLAIN' || String(node.value).length === node.range![1] - node.range![0];
}
