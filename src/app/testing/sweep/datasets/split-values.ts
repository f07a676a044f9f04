/**
 * Finds a random value that has split in two. A signup stores a new token and mails it. Its retry replaces the stored
 * token, but keeps the first mail. Both columns differ in each run, so the comparison masks them and finds the data
 * equal. But the clean runs show that they are *linked*: they share a random word. After the trap, the link is broken:
 *
 *                  tokens.token   mails.body
 *   clean run 1    7f3a9c01       Confirm with 7f3a9c01
 *   clean run 2    c24e88b5       Confirm with c24e88b5
 *   after a trap   90d1be72       Confirm with 5a6f03c4
 */
import { showName } from './differences.ts';
import type { MaskedItem } from './masks.ts';
import { maskTimes, splitOffUuids } from './text-mask.ts';

/** A token that is refreshed on purpose leaves the same data, so a split value is never a finding. */
export interface SplitValue {
  /** A sentence for each broken link. */
  readonly details: readonly string[];
  /** The linked columns or keys, as names for `--ignore`. */
  readonly places: readonly string[];
}

/** A column, a field of a family of keys, or the names of such keys. */
interface Place {
  /** As `--ignore` takes it. */
  readonly name: string;
  /** Its table, or one of its keys. */
  readonly owner: string;
  /** Only the values that have a random word. */
  readonly cells: Cell[];
  /** The random words of all its cells. */
  readonly words: Set<string>;
  readonly texts: Set<string>;
}

interface Cell {
  readonly text: string;
  readonly words: readonly string[];
}

/** The places that one run has written, by their titles in a sentence. */
type Places = ReadonlyMap<string, Place>;

/** Two places that share a random word in each clean run. */
interface Link {
  readonly from: string;
  readonly to: string;
  /**
   * A cell's *partner* is a cell of the other place that shares a word with it. True if partners are equal as a whole.
   * Then one shared word is not enough, such as the user's id in two different paths `uploads/USER/FILE`.
   */
  readonly isCopy: boolean;
  /** The number of cells of `from` that have no partner in `to`, even in a clean run. */
  readonly unmatched: number;
  /** The number of different values that both places hold together after a clean run. */
  readonly values: number;
}

const maxSentences = 20;
/** Thousands of keys may hold the id of one import. Each is linked only to this many, and a split still shows. */
const maxPartnersOfWord = 8;
/** Each link costs a pass over its two places, in each run. All links together may have so many cells. */
const maxLinkedCells = 10_000_000;

/** The links between the random values of two clean runs. */
export class ValueLinks {
  /** False if the largest places were left out. */
  readonly isComplete: boolean;
  readonly #nowMs: number;
  /** A word is random unless both clean runs have written it. */
  readonly #fixedWords: ReadonlySet<string>;
  readonly #links: Link[] = [];

  /** Takes the items that each clean run has written. */
  constructor([first, second]: readonly [readonly MaskedItem[], readonly MaskedItem[]], nowMs: number) {
    this.#nowMs = nowMs;
    const listAllWords = (items: readonly MaskedItem[]): ReadonlySet<string> =>
      new Set(items.flatMap(listTexts).flatMap(({ text }) => splitWords(text, nowMs)));
    this.#fixedWords = listAllWords(first).intersection(listAllWords(second));

    const firstPlaces = this.#collectPlaces(first);
    const secondPlaces = this.#collectPlaces(second);
    const secondPartners = findPartners(secondPlaces);
    const pairs: { readonly from: string; readonly to: string; readonly cells: number }[] = [];
    for (const [from, partners] of findPartners(firstPlaces))
      for (const to of partners) {
        if (secondPartners.get(from)?.has(to) !== true) continue;
        pairs.push({
          from,
          to,
          cells: firstPlaces.get(from)!.cells.length + firstPlaces.get(to)!.cells.length,
        });
      }

    let linkedCells = 0;
    for (const { from, to, cells } of pairs.toSorted((a, b) => a.cells - b.cells)) {
      linkedCells += cells;
      if (linkedCells > maxLinkedCells) break;
      const link = learnLink(from, to, [firstPlaces, secondPlaces]);
      if (link !== null) this.#links.push(link);
    }
    this.isComplete = linkedCells <= maxLinkedCells;
  }

  /** Takes the items that a run has written. With `isWanted`, a link counts only if it accepts a table or key of it. */
  findSplit(written: readonly MaskedItem[], isWanted?: (owner: string) => boolean): SplitValue | undefined {
    if (this.#links.length === 0) return undefined;
    const places = this.#collectPlaces(written);
    const sentences = new Map<string, string>();
    const names = new Set<string>();

    for (const link of this.#links) {
      const from = places.get(link.from);
      const to = places.get(link.to);
      if (from === undefined || to === undefined) continue;
      if (isWanted !== undefined && !isWanted(from.owner) && !isWanted(to.owner)) continue;

      // A partner that is merely absent, such as a cached copy, adds no value.
      const { unmatched, values } = measureLink(from, to, link.isCopy);
      if (unmatched.length <= link.unmatched || values <= link.values) continue;

      names.add(from.name).add(to.name);
      // Most links break in both directions, and one sentence is enough.
      const pair = JSON.stringify([link.from, link.to].toSorted());
      if (!sentences.has(pair)) sentences.set(pair, describeSplit(link, unmatched));
    }

    if (sentences.size === 0) return undefined;
    return { details: [...sentences.values()].slice(0, maxSentences), places: [...names] };
  }

  #collectPlaces(items: readonly MaskedItem[]): Places {
    const places = new Map<string, Place>();
    for (const item of items)
      for (const { title, name, text } of listTexts(item)) {
        const words = splitWords(text, this.#nowMs).filter((word) => !this.#fixedWords.has(word));
        if (words.length === 0) continue;
        const place = places.get(title) ?? {
          name,
          owner: item.item.owner,
          cells: [],
          words: new Set(),
          texts: new Set(),
        };
        places.set(title, place);
        place.cells.push({ text, words });
        place.texts.add(text);
        for (const word of words) place.words.add(word);
      }
    return places;
  }
}

/** The values of an item as they are stored. A key also has its name, and a hash the names of its fields. */
function listTexts({ item, family, leaves, randomLeaves }: MaskedItem): readonly {
  readonly title: string;
  readonly name: string;
  readonly text: string;
}[] {
  const showMarks = (name: string): string => name.replaceAll(/<\w+>/g, '*');
  const random = new Set(randomLeaves.map(({ name }) => name));
  const values = [...leaves.filter(({ name }) => !random.has(name)), ...randomLeaves].map(
    ({ name, original }) => ({ title: showMarks(name), name: showMarks(name), text: original }),
  );
  if (item.kind === 'row') return values;

  const name = showMarks(family);
  const keyName = { title: `the key name ${name}`, name, text: item.owner };
  const fieldNames = item.fields.map(([text]) => ({ title: `the field names of ${name}`, name, text }));
  return [...values, keyName, ...fieldNames];
}

/**
 * The parts of a text that may be a random value: `url?t=Ab12Cd34%2B` has `ab12cd34`. `order-Ab12Cd34` is a word too,
 * and so is its long piece. A UUID has no pieces, because those of version 7 begin with the time, and it equals its
 * form without hyphens.
 */
function splitWords(text: string, nowMs: number): readonly string[] {
  const { uuids, rest: withTimes } = splitOffUuids(text);
  const rest = maskTimes(withTimes, nowMs).replaceAll(/%[\dA-F]{2}/gi, ' ');
  const words = rest.match(/[\w-]{6,}/g) ?? [];
  const pieces = rest.match(/[a-z\d]{8,}|\d{6,}/gi) ?? [];
  const all = [...uuids.map((uuid) => uuid.replaceAll('-', '')), ...words, ...pieces];
  return [...new Set(all.map((word) => word.toLowerCase()))];
}

/** For each place, those that share a random word with it. A short word of letters may be a name from a small list. */
function findPartners(places: Places): ReadonlyMap<string, ReadonlySet<string>> {
  const holders = new Map<string, string[]>();
  for (const [title, { words }] of places)
    for (const word of words) {
      if (!/\d/.test(word) && word.length < 16) continue;
      if (!holders.has(word)) holders.set(word, []);
      holders.get(word)!.push(title);
    }

  const partners = new Map(Array.from(places.keys(), (title) => [title, new Set<string>()]));
  for (const titles of holders.values())
    for (const from of titles.toSorted().slice(0, maxPartnersOfWord))
      for (const to of titles) {
        if (to === from) continue;
        partners.get(from)!.add(to);
        partners.get(to)!.add(from);
      }
  return partners;
}

/** Null if the clean runs disagree, because they have then shared their words by chance. */
function learnLink(from: string, to: string, cleanRuns: readonly Places[]): Link | null {
  const measure = (isCopy: boolean): readonly LinkState[] =>
    cleanRuns.map((places) => measureLink(places.get(from)!, places.get(to)!, isCopy));
  const byWords = measure(false);
  const unmatched = byWords[0]!.unmatched.length;
  const hasThatMany = (state: LinkState): boolean => state.unmatched.length === unmatched;
  if (!byWords.every(hasThatMany)) return null;
  const values = Math.max(...byWords.map((state) => state.values));
  return { from, to, isCopy: measure(true).every(hasThatMany), unmatched, values };
}

interface LinkState {
  /** The cells of `from` that have no partner in `to`. */
  readonly unmatched: readonly Cell[];
  /** The number of different values in both places. */
  readonly values: number;
}

function measureLink(from: Place, to: Place, isCopy: boolean): LinkState {
  const hasPartner = ({ text, words }: Cell): boolean =>
    isCopy ? to.texts.has(text) : words.some((word) => to.words.has(word));
  const unmatched = from.cells.filter((cell) => !hasPartner(cell));
  const values = new Set([...to.cells, ...unmatched].map(({ words }) => words.join()));
  return { unmatched, values: values.size };
}

function describeSplit({ from, to, unmatched: usual }: Link, unmatched: readonly Cell[]): string {
  // If a clean run has such cells too, replab cannot tell which one is new.
  const value = usual === 0 ? `'${showName(unmatched[0]!.text)}'` : 'a new value';
  return `a random value has split: ${showName(from)} has ${value}, which ${showName(to)} lacks; after a clean run they match`;
}
