/**
 * The size and order of text in UTF-8, computed from JavaScript strings. SQLite stores and orders UTF-8. `<` compares
 * UTF-16 units, which gives another order above U+D7FF.
 */

/** Orders well-formed strings by code point, which is the order of their UTF-8 bytes. */
export function compareText(a: string, b: string): number {
  const shorter = Math.min(a.length, b.length);
  for (let i = 0; i < shorter; i += 1) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x === y) continue;
    const xPair = isSurrogate(x);
    return xPair === isSurrogate(y) ? x - y : xPair ? 1 : -1;
  }
  return a.length - b.length;
}

/** The bytes of `text` as a JSON string in UTF-8, without its two quotes. */
export function jsonBytes(text: string): number {
  let bytes = 0;
  for (let i = 0; i < text.length; i += 1) bytes += unitBytes(text.charCodeAt(i));
  return bytes;
}

/** `jsonBytes(text) > limit`, without measuring short texts: a unit has 6 bytes at most. */
export function exceedsJsonBytes(text: string, limit: number): boolean {
  return text.length * 6 > limit && jsonBytes(text) > limit;
}

export function utf8Bytes(text: string): number {
  let bytes = 0;
  for (let i = 0; i < text.length; i += 1)
    bytes += text.charCodeAt(i) < 0x80 ? 1 : unitBytes(text.charCodeAt(i));
  return bytes;
}

/** A surrogate counts as half of its pair's four bytes. */
function unitBytes(unit: number): number {
  if (unit < 0x20) return shortEscapes.has(unit) ? 2 : 6;
  if (unit === 0x22 || unit === 0x5c) return 2;
  if (unit < 0x80) return 1;
  if (unit < 0x800 || isSurrogate(unit)) return 2;
  return 3;
}

/** \b \t \n \f \r */
const shortEscapes = new Set([8, 9, 10, 12, 13]);

function isSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdfff;
}

export function pluralOf(noun: string): string {
  if (/[^aeiou]y$/.test(noun)) return `${noun.slice(0, -1)}ies`;
  return `${noun}${noun.endsWith('s') ? 'es' : 's'}`;
}

/** A number with its noun: `1 entry`, `2 entries`. */
export function count(number: number, noun: string): string {
  return `${number} ${number === 1 ? noun : pluralOf(noun)}`;
}

/** `a, b and c`. */
export function joinWithAnd(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

/** Up to four names; of a longer list, the first three and the number of the others. */
export function someOf(ids: readonly string[]): string {
  return ids.length <= 4 ? ids.join(' ') : `${ids.slice(0, 3).join(' ')} and ${ids.length - 3} more`;
}

export function capitalize(text: string): string {
  return text.replace(/^./u, (letter) => letter.toUpperCase());
}

export function uncapitalize(text: string): string {
  return text.replace(/^./u, (letter) => letter.toLowerCase());
}

/** Like `capitalize`, but names such as `n1` and `u3` keep their case. */
export function beginSentence(text: string): string {
  return /^\p{Ll}+(?:-\p{Ll}+)?[,:]?(?: |$)/u.test(text) ? capitalize(text) : text;
}

/** The message of an error, or any other thrown value as text. */
export function messageOf(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}

/** `failover=quorum sync=majority`. */
export function formatPairs(pairs: Readonly<Record<string, string>>): string {
  return Object.entries(pairs)
    .map(([name, value]) => `${name}=${value}`)
    .join(' ');
}
