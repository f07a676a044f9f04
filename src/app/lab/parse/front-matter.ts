import { isMap, isScalar, isSeq, visit, type Node, type YAMLMap } from 'yaml';
import type { ParsedYaml } from '../../../cluster/user-files/parse-yaml.ts';
import { engineNames } from '../../../engines/engines.ts';
import { defaultEngine } from '../../../model/spec.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { modeNames } from '../../../replication/modes.ts';
import { nameYamlKey, parseLabYaml } from './lab-syntax.ts';
import type { FrontMatter, Lab, LabMeasure } from '../lab.ts';
import { mistake } from './mistake.ts';
import { respellAs } from '../../commands/spellings.ts';

const fields = [
  'title',
  'notes',
  'order',
  'ddia',
  'modes',
  'engines',
  'not-alone',
  'measures',
  'minutes',
  'details',
] as const;

const listWords = [...engineNames, ...modeNames];

export interface Front extends Pick<Lab, 'front' | 'unreadFields'> {
  /** The text after the front matter, and the line on which it begins. */
  readonly body: string;
  readonly bodyLine: number;
}

/** Reads the fields between the two `---` lines at the start of a lab. Throws `bad-lab`. */
export function readFront(file: string, source: string): Front {
  const match = /^(\s*)---[ \t]*\n(.*?\n)---[ \t]*(?:\n|$)/s.exec(source);
  if (match === null) {
    throw mistake(file, 1, 'Expected front matter: `---`, fields such as `title: …`, and `---` again.');
  }
  const [whole, above = '', inner = ''] = match;
  // Empty lines above the front matter count in the numbers of its lines.
  const yaml = above.replaceAll(/[^\n]/g, '') + inner;
  const reader = new FrontReader(file, yaml);
  const front = reader.read();
  return {
    front,
    unreadFields: reader.unreadFields,
    body: source.slice(whole.length),
    bodyLine: whole.split('\n').length,
  };
}

class FrontReader {
  readonly unreadFields: Lab['unreadFields'][number][] = [];
  private readonly file: string;
  private readonly yaml: ParsedYaml;

  constructor(file: string, yaml: string) {
    this.file = file;
    this.yaml = parseLabYaml(file, 2, yaml, 'The front matter is no YAML');
  }

  read(): FrontMatter {
    const { document } = this.yaml;
    visit(document, {
      // The releases accept anything in the fields of `ddia` that they do not read.
      Pair: (_, { key }) => (isScalar(key) && key.value === 'ddia' ? visit.SKIP : undefined),
      Alias: (_, alias) => {
        throw this.wrong(
          alias,
          `YAML reads *${alias.source} as an alias, which a lab cannot have. Write the value, or put it in quotes.`,
        );
      },
    });
    const root = document.contents;
    if (!isMap<Node>(root))
      throw mistake(this.file, 2, 'Expected fields such as `title: …` in the front matter.');
    for (const { key } of root.items) this.checkName(key);
    return {
      title: this.title(root),
      notes:
        this.list(root, 'notes', (text) =>
          /^\d+(\.\d+)*$/.test(text) ? null : 'topics of the chapter such as 1.10.1',
        ) ?? [],
      order: this.number(root, 'order', 2) ?? 1,
      ddia: this.ddia(root),
      modes: this.list(root, 'modes', oneOf(modeNames)) ?? modeNames,
      engines: this.engines(root),
      notAlone: this.list(root, 'not-alone', oneOf(engineNames)) ?? [],
      measures: this.measures(root),
      minutes: this.minutes(root),
      details: this.list(root, 'details', oneOf(['elections'])) ?? [],
    };
  }

  private checkName(key: Node): void {
    const name = nameYamlKey(key);
    if (fields.some((field) => field === name)) return;
    const guess = didYouMean(closestWord(name, fields));
    throw this.wrong(key, `There is no field ${name}; expected ${fields.join(', ')}.${guess}`);
  }

  private title(root: YAMLMap): string {
    const title = this.text(root, 'title');
    if (title === null || title === '')
      throw mistake(this.file, 1, 'Expected `title: …` in the front matter.');
    return title;
  }

  private engines(root: YAMLMap): readonly string[] {
    const engines = this.list(root, 'engines', oneOf(engineNames)) ?? [defaultEngine];
    if (engines.length > 0) return engines;
    throw this.wrong(nodeOf(root, 'engines')!, '`engines` needs at least one engine.');
  }

  private measures(root: YAMLMap): readonly LabMeasure[] {
    const node = nodeOf(root, 'measures');
    if (node === null) return [];
    const expected = '`measures` has an indented line for each value, such as `lost writes: gone.count`.';
    if (!isMap(node)) throw this.wrong(node, expected);
    return node.items.map(({ key, value }) => {
      if (!isScalar(key) || !isScalar(value) || value.value === null) throw this.wrong(key as Node, expected);
      return { name: String(key.value), expression: value.source!, line: this.yaml.lineOf(key) };
    });
  }

  private minutes(root: YAMLMap): number {
    const minutes = this.number(root, 'minutes', 5);
    if (minutes !== null) return minutes;
    throw mistake(this.file, 1, 'Expected `minutes: N` in the front matter: what a reader needs.');
  }

  private number(root: YAMLMap, name: string, example: number): number | null {
    const node = nodeOf(root, name);
    if (node === null) return null;
    const value = isScalar(node) ? node.value : null;
    if (typeof value === 'number' && value > 0) return value;
    throw this.wrong(node, `\`${name}\` is a number, such as ${example}.`);
  }

  private ddia(root: YAMLMap): FrontMatter['ddia'] {
    const node = nodeOf(root, 'ddia');
    if (node === null) return null;
    for (const { key } of isMap<Node>(node) ? node.items : []) {
      const name = nameYamlKey(key);
      if (name !== 'first' && name !== 'second')
        this.unreadFields.push({ name: `ddia.${name}`, line: this.yaml.lineOf(key) });
    }
    const [first, second] = isMap(node) ? [node.get('first'), node.get('second')] : [];
    if (typeof first === 'number' && typeof second === 'number') return { first, second };
    throw this.wrong(node, '`ddia` names the chapter in both editions: `ddia: { first: 5, second: 6 }`.');
  }

  /**
   * Reads a list of words as they are written, because 1.10 is not a number here. `check` returns what was expected,
   * or null.
   */
  private list(
    root: YAMLMap,
    name: string,
    check: (text: string) => string | null,
  ): readonly string[] | null {
    const node = nodeOf(root, name);
    if (node === null) return null;
    if (!isSeq(node)) throw this.wrong(node, `\`${name}\` is a list: \`${name}: [ … ]\`.`);
    return node.items.map((item) => {
      const text = respellAs(isScalar(item) ? (item.source ?? String(item.value)) : '', listWords);
      const expected = check(text);
      if (expected !== null)
        throw this.wrong(item as Node, `\`${name}\` has ${JSON.stringify(text)}; expected ${expected}.`);
      return text;
    });
  }

  private text(root: YAMLMap, name: string): string | null {
    const node = nodeOf(root, name);
    if (node === null) return null;
    if (!isScalar(node)) throw this.wrong(node, `\`${name}\` is a text.`);
    return node.source ?? String(node.value);
  }

  private wrong(node: Node, expected: string): Error {
    return mistake(this.file, this.yaml.lineOf(node), expected);
  }
}

function nodeOf(root: YAMLMap, name: string): Node | null {
  return (root.get(name, true) as Node | undefined) ?? null;
}

function oneOf(words: readonly string[]): (text: string) => string | null {
  return (text) =>
    words.includes(text) ? null : words.length === 1 ? words[0]! : `one of ${words.join(', ')}`;
}
