import { closestWord, didYouMean } from '../../../../lib/closest-word.ts';
import { escapeControls } from '../../../../lib/controls.ts';
import type { DataChoice, Dataset } from '../../../../model/dataset.ts';

/** The names of `--ignore`: a table or a key, perhaps with a path into it. `*` stands for any text. */
export class IgnoreList {
  readonly #patterns: readonly { readonly given: string; readonly form: RegExp }[];
  readonly #matched = new Set<string>();
  readonly #known = new Set<string>();
  readonly #only: DataChoice | undefined;

  /** With `only`, the list also covers all other tables and keys. */
  constructor(names: readonly string[], only?: DataChoice) {
    this.#only = only;
    this.#patterns = names.map((given) => {
      const source = given.split(/\*+/).map(RegExp.escape).join('.*');
      return { given, form: new RegExp(`^${source}$`, 's') };
    });
  }

  /**
   * Whether a pattern matches the table or key `owner`, or the field at `path` in it. A table may be named with or
   * without its schema, and a key with or without its database. Each call also records which patterns have matched.
   */
  covers(owner: string, isTable: boolean, path: readonly string[] = []): boolean {
    if (this.#only?.(owner) === false) return true;
    if (this.#patterns.length === 0) return false;
    const aliases = isTable
      ? [`public.${owner}`, ...owner.split('.').map((_, i, parts) => parts.slice(i).join('.'))]
      : [owner, owner.replace(/^\(db \d+\) /, '')];
    const names = aliases.flatMap((alias) => [
      alias,
      ...path.map((_, i) => [alias, ...path.slice(0, i + 1)].join('.')),
    ]);
    const matching = this.#patterns.filter(({ form }) => names.some((name) => form.test(name)));
    for (const { given } of matching) this.#matched.add(given);
    this.#known.add(owner).add([owner, ...path].join('.'));
    return matching.length > 0;
  }

  /**
   * Matches the patterns against all names of a dataset. A comparison never asks about a table that is empty or the
   * same in all runs, so `describeUnmatched` would otherwise report a correct pattern for it.
   */
  noteNames({ tables, keys }: Dataset): void {
    if (this.#patterns.every(({ given }) => this.#matched.has(given))) return;
    for (const { name, columns } of tables) for (const column of columns) this.covers(name, true, [column]);
    for (const key of keys) {
      this.covers(key.name, false);
      if ('fields' in key)
        for (const [field] of key.fields) if (field !== '') this.covers(key.name, false, [field]);
    }
  }

  listMatched(): readonly string[] {
    return [...this.#matched];
  }

  describeUnmatched(): readonly string[] {
    return this.#patterns
      .filter(({ given }) => !this.#matched.has(given))
      .map(({ given }) => {
        const meant = closestWord(given, [...this.#known]);
        const advice = didYouMean(meant);
        return escapeControls(`--ignore ${given} matches no table, column or key.${advice}`);
      });
  }
}
