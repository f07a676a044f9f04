export const badWritesLimit =
  '`wait writes` takes at most one limit, a duration with its unit, such as 500ms or 12s.';

const optionWithValue = /^(?:-c|--(?:cluster|timeout|seed|save|shard|after))$/;

/** The LIMIT of a line `wait writes LIMIT`, for code that reads a script before it runs. Null for any other line. */
export function findWritesLimit(words: readonly string[]): string | null {
  const [name, condition, ...limit] = words
    .filter((word, i) => !word.startsWith('-') && !optionWithValue.test(words[i - 1] ?? ''))
    .map((word) => word.toLowerCase());
  return name === 'wait' && condition === 'writes' && limit.length > 0 ? limit.join(' ') : null;
}
