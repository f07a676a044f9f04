/** The word that a typo most likely meant, or null if none is close. */
export function closestWord<T extends string>(typed: string, words: readonly T[]): T | null {
  // The distance to a pasted line of megabytes would take minutes.
  if (words.every((word) => typed.length > 2 * word.length + 1)) return null;
  const scored = words.map((word) => ({
    word,
    distance: editDistance(typed.toLowerCase(), word.toLowerCase()),
  }));
  const best = scored.toSorted((a, b) => a.distance - b.distance)[0];
  if (best === undefined) return null;
  return best.distance <= Math.max(1, Math.floor(best.word.length / 3)) ? best.word : null;
}

/** Insertions, deletions, replacements and swaps of neighbours (optimal string alignment). */
function editDistance(a: string, b: string): number {
  const rows = Array.from({ length: a.length + 1 }, (_, i) =>
    Array.from({ length: b.length + 1 }, (__, j) => (i === 0 ? j : j === 0 ? i : 0)),
  );
  for (let i = 1; i <= a.length; i += 1) {
    for (let j = 1; j <= b.length; j += 1) {
      const same = a[i - 1] === b[j - 1] ? 0 : 1;
      let min = Math.min(rows[i - 1]![j]! + 1, rows[i]![j - 1]! + 1, rows[i - 1]![j - 1]! + same);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1])
        min = Math.min(min, rows[i - 2]![j - 2]! + 1);
      rows[i]![j] = min;
    }
  }
  return rows[a.length]![b.length]!;
}

const guessStart = ' Did you mean ';

export function didYouMean(meant: string | null): string {
  return meant === null ? '' : `${guessStart}${meant}?`;
}

/** True for a message that ends with the text of `didYouMean`. */
export function endsWithGuess(message: string): boolean {
  return message.includes(guessStart) && message.endsWith('?');
}
