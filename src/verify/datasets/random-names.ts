import { pickEach } from '../../lib/paged.ts';
import { createHashedSet, type TextSet } from './hashed-set.ts';

/** Learns which parts of names a program draws at random, such as the token in `session:V1StGXR8`. */
export class RandomNames {
  readonly #fixed: TextSet;
  /** Null stands for any part. */
  readonly #templates: readonly (readonly (string | null)[])[];

  /** Takes the names from before the runs and at least the new ones of two clean runs, each as the list of its parts. */
  constructor(listOld: () => Iterable<Name>, first: readonly Name[], second: readonly Name[]) {
    const inSecond = new Set(second.map(join));
    const inBoth = new Set(first.map(join).filter((name) => inSecond.has(name)));
    const old = createHashedSet(() => pickEach(listOld(), join));
    this.#fixed = { has: (name) => inBoth.has(name) || old.has(name) };
    const [here, there] = [first, second].map((names) =>
      names.filter((name) => !this.#fixed.has(join(name))),
    );
    const listTemplates = (own: readonly Name[], other: readonly Name[]) => {
      const parts = new Set(other.flat());
      const all = own.map((name) => name.map((part) => (parts.has(part) ? part : null)));
      return new Map(all.map((template) => [JSON.stringify(template), template]));
    };
    const confirmed = listTemplates(there!, here!);
    this.#templates = [...listTemplates(here!, there!)].flatMap(([text, template]) =>
      confirmed.has(text) ? [template] : [],
    );
  }

  /** Puts `*` in place of the random parts. */
  mask(name: Name): Name {
    if (this.#templates.length === 0 || this.#fixed.has(join(name))) return name;
    const template = this.#templates.find(
      (parts) => parts.length === name.length && parts.every((part, i) => part === null || part === name[i]),
    );
    return template?.map((part) => part ?? '*') ?? name;
  }
}

type Name = readonly string[];

function join(name: Name): string {
  return JSON.stringify(name);
}
