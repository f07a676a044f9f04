import { createRng } from './rng.ts';

/** The random choices of one command: their seed, and what was chosen. */
export interface ChoiceRng {
  readonly seed: number;
  readonly drawn: readonly Draw[];
  /**
   * Picks one item of `from`, or none if it is empty. No item is picked twice. The same seed and the same items give
   * the same choice.
   */
  draw<T extends string>(by: string, from: readonly T[]): readonly T[];
}

interface Draw {
  /** The text that asked for a choice, such as `@random`. */
  readonly by: string;
  readonly chose: string;
}

export function createChoiceRng(seed: number): ChoiceRng {
  const rng = createRng(seed);
  const drawn: Draw[] = [];
  return {
    seed,
    drawn,
    draw(by, from) {
      const left = from.filter((item) => drawn.every(({ chose }) => chose !== item));
      if (left.length === 0) return [];
      const chose = rng.pick(left);
      drawn.push({ by, chose });
      return [chose];
    },
  };
}
