/**
 * Whether an object in a text of JSON has a field twice, so that `JSON.parse` has dropped a value. `value` is what it
 * returned for `text`. Each field has one colon outside of strings, so counting is enough.
 */
export function hasRepeatedField(text: string, value: unknown): boolean {
  const fields = countFields(value);
  // Most texts have no colon in a string, and `indexOf` is much faster than the loop below.
  let colons = 0;
  for (let at = text.indexOf(':'); at >= 0; at = text.indexOf(':', at + 1)) colons += 1;
  return colons > fields && countColonsOutsideStrings(text) > fields;
}

function countColonsOutsideStrings(text: string): number {
  let colons = 0;
  let isInString = false;
  for (let at = 0; at < text.length; at += 1) {
    const char = text[at];
    if (char === '"') isInString = !isInString;
    else if (isInString) at += char === '\\' ? 1 : 0;
    else if (char === ':') colons += 1;
  }
  return colons;
}

function countFields(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  const inner: readonly unknown[] = Object.values(value);
  return inner.reduce<number>((sum, one) => sum + countFields(one), Array.isArray(value) ? 0 : inner.length);
}

export function describeRepeatedField(subject: string): string {
  return `${subject} has a field twice in one object. Only the last value counts.`;
}
