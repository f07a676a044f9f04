/**
 * Learns from two runs of a program which parts of names it draws at random, so that a third run can be compared with
 * them. A name is given as the list of its parts:
 *
 *     first run            second run           template
 *     session, V1StGXR8    session, x7Kq29fA    session, *
 *
 * A name is *fixed*, and never masked, if it existed before the runs or if both runs have it.
 */
import { pickEach } from '../../../../lib/paged.ts';
import { createHashedSet, type TextSet } from './hashed-set.ts';

export class RandomNames {
  readonly #fixed: TextSet;
  readonly #templates: readonly Template[];

  /** Takes the names from before the runs and at least the new ones of two clean runs, each as the list of its parts. */
  constructor(listOld: () => Iterable<Name>, first: readonly Name[], second: readonly Name[]) {
    const inSecond = new Set(second.map(join));
    const inBoth = new Set(first.map(join).filter((name) => inSecond.has(name)));
    const old = createHashedSet(() => pickEach(listOld(), join));
    this.#fixed = { has: (name) => inBoth.has(name) || old.has(name) };

    const isNew = (name: Name): boolean => !this.#fixed.has(join(name));
    const onlyInFirst = first.filter(isNew);
    const onlyInSecond = second.filter(isNew);

    // A template counts only if each run gives it.
    const ofFirst = listTemplates(onlyInFirst, onlyInSecond);
    const ofSecond = listTemplates(onlyInSecond, onlyInFirst);
    this.#templates = [...ofFirst].filter(([text]) => ofSecond.has(text)).map(([, template]) => template);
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
/** Null stands for any part. */
type Template = readonly (string | null)[];

/** The templates of `names`, by their JSON. A part is random if no name of the other run has it. */
function listTemplates(names: readonly Name[], ofOtherRun: readonly Name[]): ReadonlyMap<string, Template> {
  const sharedParts = new Set(ofOtherRun.flat());
  const templates = names.map((name) => name.map((part) => (sharedParts.has(part) ? part : null)));
  return new Map(templates.map((template) => [JSON.stringify(template), template]));
}

function join(name: Name): string {
  return JSON.stringify(name);
}
