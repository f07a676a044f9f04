/**
 * Splits a string into the texts that were appended to it, so that it can be checked as a list. If clients have appended
 * `a1;` and `b2;`, a read of `b2;a1;` becomes `['b2;', 'a1;']`. That needs texts of which none is a prefix of another.
 */
import type { Value } from '../../history/value.ts';

/** The text of a string; a string that was never written reads as nil. */
export function stringIn(value: Value): string {
  return typeof value === 'string' ? value : '';
}

export class Pieces {
  readonly #known: ReadonlySet<string>;
  readonly #lengths: readonly number[];

  /** Null: a text is empty or a prefix of another one, so some strings could be split in several ways. */
  static of(texts: Iterable<string>): Pieces | null {
    const known = new Set(texts);
    const sorted = [...known].toSorted();
    // In this order, the texts that begin with a text come directly after it.
    const hasPrefix = sorted.some((text, i) => text === '' || sorted[i + 1]?.startsWith(text) === true);
    return hasPrefix ? null : new Pieces(known);
  }

  private constructor(known: ReadonlySet<string>) {
    this.#known = known;
    this.#lengths = [...new Set([...known].map(({ length }) => length))];
  }

  /** Text after the last known piece is returned as one unknown piece. */
  split(text: string): readonly string[] {
    const pieces: string[] = [];
    for (let at = 0; at < text.length;) {
      const length = this.#lengths.find((size) => this.#known.has(text.slice(at, at + size)));
      pieces.push(text.slice(at, length === undefined ? undefined : at + length));
      at += length ?? text.length;
    }
    return pieces;
  }
}
