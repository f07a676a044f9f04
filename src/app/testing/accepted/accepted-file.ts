import { existsSync } from 'node:fs';
import { Document, isMap, isPair, isScalar, isSeq, Scalar, visit, YAMLSeq, type YAMLMap } from 'yaml';
import type { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { decodeUserText, tooLarge } from '../../../cluster/user-files/read.ts';
import { replaceUserFile } from '../../../cluster/user-files/replace.ts';
import {
  mistakeInYaml,
  parseUserYaml,
  readUserYaml,
  type UserYaml,
} from '../../../cluster/user-files/yaml.ts';
import { hideSecrets } from '../../../lib/command-secrets.ts';
import { inputLimits } from '../../../lib/input-limits.ts';

/** The names under which each section has the two fields that say what was tried. */
const sections = {
  sweep: { statement: 'statement', trap: 'trap' },
  'stale-reads': { statement: 'statement', trap: 'trap' },
  drill: { statement: 'scenario', trap: 'engine' },
} as const;
export type AcceptedSection = keyof typeof sections;

export interface AcceptedResult {
  /** A pattern without values. */
  readonly statement: string;
  readonly trap?: string;
  readonly result: string;
  /** The tables that differ. */
  readonly places?: readonly string[];
}

export interface AcceptedEntry extends AcceptedResult {
  /** Empty if the entry names none. */
  readonly command: string;
  readonly reason: string;
}

/** The values that the entries of a section may have. */
export interface AcceptedWords {
  readonly results: readonly string[];
  /** Any text, if absent. */
  readonly statements?: readonly string[];
  readonly traps: readonly string[];
}

const version = 1;
const heading = ' These results do not fail replab. Give each a reason: see `replab help accepting`.';

/** One section of the file of accepted results. It edits the parsed YAML, so that comments and the other sections stay. */
export class AcceptedFile {
  readonly #command: string;
  readonly #path: string;
  readonly #section: AcceptedSection;
  readonly #words: AcceptedWords;
  readonly #yaml: UserYaml;
  readonly #nodes = new Map<AcceptedEntry, YAMLMap>();
  #hasChanged = false;

  /** Throws `usage`, with the line of the mistake. `hide` removes the running command's secrets. `yaml` stands in for the content of the file. */
  constructor(
    command: string,
    path: string,
    section: AcceptedSection,
    words: AcceptedWords,
    hide = (text: string): string => text,
    yaml?: UserYaml,
  ) {
    this.#command = command;
    this.#path = path;
    this.#section = section;
    this.#words = words;
    this.#yaml =
      yaml ??
      (existsSync(path)
        ? readUserYaml(command, path, inputLimits.accepted)
        : { document: new Document(''), laterDocuments: [], lineOf: () => 1, textOf: String });
    const { document } = this.#yaml;
    if (isBlank(document.contents)) {
      document.contents = document.createNode({});
      document.commentBefore ??= heading;
      return;
    }
    this.#checkHead(document.contents);
    this.#removeSecrets(hide);
    const list = document.get(section, true);
    if (isBlank(list)) return;
    if (!isSeq<YAMLMap>(list))
      throw this.#refuse(
        list,
        `Expected a list, in which each entry begins with \`- ${sections[section].statement}:\`.`,
      );
    for (const node of list.items) this.#nodes.set(this.#readEntry(node, words), node);
    // The parser gives the comment of the first entry to the list, but it has to move with its entry.
    if (list.items.length > 0 && list.commentBefore)
      [list.items[0]!.commentBefore, list.commentBefore] = [list.commentBefore, null];
  }

  get entries(): readonly AcceptedEntry[] {
    return [...this.#nodes.keys()];
  }

  add(entry: AcceptedEntry): void {
    const { statement, trap, result, command } = entry;
    const names = sections[this.#section];
    const locations = entry.places?.length ? this.#listInLine(entry.places) : undefined;
    const reason = Object.assign(new Scalar(entry.reason), { type: Scalar.QUOTE_SINGLE });
    this.#nodes.set(
      entry,
      this.#yaml.document.createNode({
        [names.statement]: statement,
        [names.trap]: trap,
        result,
        places: locations,
        command,
        reason,
      }),
    );
    this.#hasChanged = true;
  }

  setLocations(entry: AcceptedEntry, locations: readonly string[]): void {
    const node = this.#nodes.get(entry)!;
    node.set(
      'places',
      Object.assign(this.#listInLine(locations), { comment: node.get('places', true)?.comment }),
    );
    this.remove(entry);
    this.#nodes.set({ ...entry, places: locations }, node);
  }

  remove(entry: AcceptedEntry): void {
    this.#nodes.delete(entry);
    this.#hasChanged = true;
  }

  write(): void {
    if (!this.#hasChanged) return;
    const { document } = this.#yaml;
    const old = document.get(this.#section, true);
    const list = Object.assign(new YAMLSeq(), isSeq(old) || isScalar(old) ? { comment: old.comment } : {});
    list.items = this.entries
      .toSorted((a, b) => (rank(a) < rank(b) ? -1 : 1))
      .map((entry) => this.#nodes.get(entry));
    document.setSchema('1.2', { schema: 'core' });
    document.set('version', version);
    document.set(this.#section, list);
    const text = document.toString({ lineWidth: 0, flowCollectionPadding: false });
    this.#readBack(Buffer.from(text));
    replaceUserFile(this.#command, this.#path, text);
  }

  /** Throws if the next run would refuse this content. */
  #readBack(bytes: Buffer): AcceptedFile {
    const name = `The new content of ${this.#path}`;
    if (bytes.length > inputLimits.accepted.bytes) throw tooLarge(name, inputLimits.accepted);
    const yaml = parseUserYaml(this.#command, name, decodeUserText(bytes, name), inputLimits.accepted);
    return new AcceptedFile(this.#command, name, this.#section, this.#words, undefined, yaml);
  }

  /** Files of earlier releases have commands with their secrets. The entries lack them, and so does the next `write`. */
  #removeSecrets(hide: (text: string) => string): void {
    visit(this.#yaml.document, {
      Scalar: (key, node, ancestors) => {
        if (key === 'key' || typeof node.value !== 'string') return;
        const field = String(ancestors.findLast(isPair)?.key);
        if (!['command', 'statement', 'places'].includes(field)) return;
        const hidden = field === 'command' ? hideSecrets(node.value) : hide(node.value);
        if (hidden === node.value) return;
        node.value = hidden;
        this.#hasChanged = true;
      },
    });
  }

  #listInLine(texts: readonly string[]): YAMLSeq {
    return this.#yaml.document.createNode([...texts], { flow: true });
  }

  #checkHead(top: unknown): void {
    const node = isMap(top) ? top.get('version', true) : undefined;
    const given = Number(this.#yaml.textOf(node ?? null));
    if (given > version)
      throw this.#refuse(
        node,
        `The file has version ${given}, and this replab reads only version ${version}. Update replab.`,
      );
    if (!isMap(top) || given !== version)
      throw this.#refuse(node ?? top, `A file of accepted results begins with \`version: ${version}\`.`);
    for (const { key } of top.items) this.#readWord(key, 'section', ['version', ...Object.keys(sections)]);
  }

  #readEntry(node: unknown, { results, statements, traps }: AcceptedWords): AcceptedEntry {
    const { statement, trap } = sections[this.#section];
    if (!isMap(node)) throw this.#refuse(node, `Expected an entry that begins with \`- ${statement}:\`.`);
    const { textOf } = this.#yaml;
    const get = (field: string): unknown => node.get(field, true) ?? null;
    const required = [statement, ...(traps.length > 0 ? [trap] : []), 'result'];
    const fields = [...required, 'places', 'command', 'reason'];
    for (const { key } of node.items) this.#readWord(key, 'field', fields);
    const missing = required.find((field) => isBlank(get(field)));
    if (missing !== undefined) throw this.#refuse(node, `This entry has no ${missing}.`);
    const locations = get('places');
    return {
      statement:
        statements === undefined
          ? textOf(get(statement))
          : this.#readWord(get(statement), statement, statements),
      ...(!isBlank(get(trap)) && { trap: this.#readWord(get(trap), trap, traps) }),
      result: this.#readWord(get('result'), 'result', results),
      ...(!isBlank(locations) && { places: (isSeq(locations) ? locations.items : [locations]).map(textOf) }),
      command: textOf(get('command')),
      reason: textOf(get('reason')),
    };
  }

  #readWord(node: unknown, what: string, known: readonly string[]): string {
    const word = this.#yaml.textOf(node);
    if (known.includes(word)) return word;
    throw this.#refuse(
      node,
      `There is no ${what} ${JSON.stringify(word)}. Expected one of: ${known.join(', ')}.`,
    );
  }

  #refuse(node: unknown, message: string): ReplabError {
    return mistakeInYaml(this.#command, this.#path, this.#yaml.lineOf(node), message);
  }
}

function isBlank(node: unknown): boolean {
  return node === null || node === undefined || (isScalar(node) && node.value === '');
}

function rank({ statement, trap, result, command }: AcceptedEntry): string {
  return [statement, trap, result, command].join('\n');
}
