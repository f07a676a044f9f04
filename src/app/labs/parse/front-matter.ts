import { isMap, isScalar, isSeq, visit, type Node, type YAMLMap } from 'yaml';
import type { ParsedYaml } from '../../../cluster/user-files/parse-yaml.ts';
import { engineNames } from '../../../engines/engines.ts';
import { defaultEngine } from '../../../model/spec.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { modeNames } from '../../../replication/modes.ts';
import { nameYamlKey, parseLabYaml } from './lab-syntax.ts';
import type { FrontMatter, LabMeasure } from '../lab.ts';
import { mistake, type MistakeList } from './mistake.ts';
import { respellAs } from '../../cli/spellings.ts';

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

export interface Front {
  readonly front: FrontMatter;
  /** False: the file has no front matter, so `front` has the defaults. */
  readonly hasFront: boolean;
  /** The text after the front matter, and the line on which it begins. */
  readonly body: string;
  readonly bodyLine: number;
}

/** Reads the fields between the two `---` lines at the start of a lab. A field with a mistake gets its default. */
export function readFront(name: string, source: string, mistakes: MistakeList): Front {
  const match = /^(\s*)---[ \t]*\n(.*?\n)---[ \t]*(?:\n|$)/s.exec(source);
  if (match === null && /^\s*---/.test(source))
    throw mistake(
      mistakes.file,
      1,
      'Expected front matter: `---`, fields such as `title: …`, and `---` again.',
    );
  const [whole = '', above = '', inner = ''] = match ?? [];
  const body = source.slice(whole.length);
  const bodyLine = whole.split('\n').length;

  const defaults = makeDefaultFront(findTitleLine(body) ?? name);
  if (match === null) return { front: defaults, hasFront: false, body, bodyLine };

  // Empty lines above the front matter count in the numbers of its lines.
  const yaml = above.replaceAll(/[^\n]/g, '') + inner;
  const reader = mistakes.attempt(() => new FrontReader(yaml, mistakes));
  const front = reader?.read(defaults) ?? defaults;
  return { front, hasFront: true, body, bodyLine };
}

function makeDefaultFront(title: string): FrontMatter {
  return {
    title,
    notes: [],
    order: 1,
    ddia: null,
    modes: modeNames,
    engines: engineNames,
    notAlone: [],
    measures: [],
    minutes: null,
    details: [],
  };
}

/** A first line such as `# A failover`, with an empty line below it: a heading in Markdown, and a comment in a script. */
function findTitleLine(body: string): string | null {
  return /^(?:#!.*\n)?\s*# +(\S.*)\n *\n/.exec(body)?.[1]?.trimEnd() ?? null;
}

class FrontReader {
  private readonly mistakes: MistakeList;
  private readonly yaml: ParsedYaml;
  private readonly root: YAMLMap<Node>;

  /** Throws `bad-lab` if no field can be read. */
  constructor(yaml: string, mistakes: MistakeList) {
    this.mistakes = mistakes;
    this.yaml = parseLabYaml(mistakes.file, 2, yaml, 'The front matter is no YAML');
    const { document } = this.yaml;
    visit(document, {
      Alias: (_, alias) => {
        throw this.wrong(
          alias,
          `YAML reads *${alias.source} as an alias, which a lab cannot have. Write the value, or put it in quotes.`,
        );
      },
    });
    if (!isMap<Node>(document.contents))
      throw mistake(mistakes.file, 2, 'Expected fields such as `title: …` in the front matter.');
    this.root = document.contents;
  }

  read(defaults: FrontMatter): FrontMatter {
    const { root } = this;
    const attempt = <T>(read: () => T): T | null => this.mistakes.attempt(read);
    for (const { key } of root.items) attempt(() => this.checkName(key));
    return {
      title: attempt(() => this.text(root, 'title')) || defaults.title,
      notes: attempt(() => this.list(root, 'notes', checkTopic)) ?? defaults.notes,
      order: attempt(() => this.number(root, 'order', 2)) ?? defaults.order,
      ddia: attempt(() => this.ddia(root)),
      modes: attempt(() => this.list(root, 'modes', oneOf(modeNames))) ?? defaults.modes,
      engines: attempt(() => this.engines(root)) ?? defaults.engines,
      notAlone: attempt(() => this.list(root, 'not-alone', oneOf(engineNames))) ?? defaults.notAlone,
      measures: attempt(() => this.measures(root)) ?? defaults.measures,
      minutes: attempt(() => this.number(root, 'minutes', 5)),
      details: attempt(() => this.list(root, 'details', oneOf(['elections']))) ?? defaults.details,
    };
  }

  private checkName(key: Node): void {
    const name = nameYamlKey(key);
    if (fields.some((field) => field === name)) return;
    const guess = didYouMean(closestWord(name, fields));
    throw this.wrong(key, `There is no field ${name}; expected ${fields.join(', ')}.${guess}`);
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
    const [first, second] =
      isMap(node) && node.items.length === 2 ? [node.get('first'), node.get('second')] : [];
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
    return mistake(this.mistakes.file, this.yaml.lineOf(node), expected);
  }
}

function nodeOf(root: YAMLMap, name: string): Node | null {
  return (root.get(name, true) as Node | undefined) ?? null;
}

function checkTopic(text: string): string | null {
  return /^\d+(\.\d+)*$/.test(text) ? null : 'topics of the chapter such as 1.10.1';
}

function oneOf(words: readonly string[]): (text: string) => string | null {
  return (text) =>
    words.includes(text) ? null : words.length === 1 ? words[0]! : `one of ${words.join(', ')}`;
}
