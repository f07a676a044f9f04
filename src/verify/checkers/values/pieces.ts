import type { Value } from '../../history/value.ts';

/** The text of a string; a string that was never written reads as nil. */
export function stringIn(value: Value): string {
  return typeof value === 'string' ? value : '';
}

/**
 * Splits strings into the texts that they were made of. No text is a prefix of another one, so there is only one way
 * to do this.
 */
export class Pieces {
  readonly #known: ReadonlySet<string>;
  readonly #lengths: readonly number[];

  /** Null: a text is empty or a prefix of another one, so some strings could be split in several ways. */
  static of(texts: Iterable<string>): Pieces | null {
    const known = new Set(texts);
    const sorted = [...known].toSorted();
    // In this order, the texts that begin with a text come directly after it.
    const begins = sorted.some((text, i) => text === '' || sorted[i + 1]?.startsWith(text) === true);
    return begins ? null : new Pieces(known);
  }

  private constructor(known: ReadonlySet<string>) {
    this.#known = known;
    this.#lengths = [...new Set([...known].map(({ length }) => length))];
  }

  /** Text after the last known piece is returned as one unknown piece. */
  split(text: string): readonly string[] {
    const pieces: string[] = [];
    for (let at = 0; at < text.length;) {
      const length = this.#lengths.find((one) => this.#known.has(text.slice(at, at + one)));
      pieces.push(text.slice(at, length === undefined ? undefined : at + length));
      at += length ?? text.length;
    }
    return pieces;
  }
}
