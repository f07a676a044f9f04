/** A part of the interface of a build, and its form as text. */

/** For each section (a command, a schema, a type) and each path in it, the types or the fixed values that it has. */
export class InterfaceRecord {
  readonly sections = new Map<string, Map<string, Set<string>>>();

  /** A path looks like `.nodes[].id`, and a kind like `number` or `'leader'`. */
  add(section: string, path: string, kind: string): void {
    const paths = this.sections.get(section) ?? new Map<string, Set<string>>();
    this.sections.set(section, paths.set(path, (paths.get(path) ?? new Set<string>()).add(kind)));
  }

  /** Writes one line for each object: its path, and its fields as `name:kind|kind`. */
  format(): string {
    const sections = sortByKey(this.sections).map(([section, paths]) => {
      const objects = Map.groupBy(sortByKey(paths), ([path]) => path.slice(0, path.lastIndexOf('.') + 1));
      const lines = [...objects].map(([parent, fields]) => {
        const words = fields.map(
          ([path, kinds]) => `${path.slice(parent.length)}:${[...kinds].toSorted().join('|')}`,
        );
        return `  ${parent} ${words.join(' ')}\n`;
      });
      return `${section}\n${lines.join('')}`;
    });
    return sections.join('');
  }

  static parse(text: string): InterfaceRecord {
    const record = new InterfaceRecord();
    let section = '';
    for (const line of text.trimEnd().split('\n')) {
      if (!line.startsWith(' ')) {
        section = line;
        continue;
      }
      const [parent, ...fields] = line.trim().split(' ');
      for (const field of fields) {
        const [, name, kinds] = /^(.*?):(.*)$/.exec(field)!;
        for (const kind of kinds!.split('|')) record.add(section, `${parent}${name}`, kind);
      }
    }
    return record;
  }
}

/** The kind of a text: a single word is a value that programs may compare with, and a sentence is not. */
export function kindOfText(text: string): string {
  return /^[\w./@-]+$/.test(text) ? `'${text}'` : 'string';
}

function sortByKey<T>(map: ReadonlyMap<string, T>): [string, T][] {
  return [...map].toSorted(([a], [b]) => (a < b ? -1 : 1));
}
