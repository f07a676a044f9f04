/** Slides put these in place of plain characters. A row has the characters, their name, and the plain one. */
const lookAlikes: readonly (readonly [RegExp, string, string])[] = [
  [/\u2013/g, 'an en dash', '-'],
  [/[\u2014\u2015]/g, 'an em dash', '-'],
  [/\u2212/g, 'a minus sign', '-'],
  [/[\u2010-\u2012\uFE63\uFF0D]/g, 'a typographic hyphen', '-'],
  [/[\u201C-\u201F\u00AB\u00BB\u2033\uFF02]/g, 'a typographic quote', '"'],
  [/[\u2018-\u201B\u2039\u203A\u2032\u00B4]/g, 'a typographic quote', "'"],
  [/[\u00A0\u2007\u202F]/g, 'a no-break space', ' '],
  [/[\u2000-\u2006\u2008-\u200A\u205F\u3000]/g, 'a typographic space', ' '],
  [/[\u200B\u2060\uFEFF]/g, 'a zero-width space', ''],
  [/\u00AD/g, 'a soft hyphen', ''],
  [/[\u200E\u200F\u202A\u202C]/g, 'an invisible direction mark', ''],
];

/** A sentence that names the first such character of each kind in a text; null if it has none. */
export function describePasted(text: string): string | null {
  if (/^[ -~]*$/.test(text)) return null;
  const names = lookAlikes.flatMap(([pattern, name]) => {
    const code = text.codePointAt(text.search(pattern));
    return code === undefined ? [] : [`${name} (U+${code.toString(16).toUpperCase().padStart(4, '0')})`];
  });
  if (names.length === 0) return null;
  const shown = text.length > 60 ? `${text.slice(0, 60).toWellFormed()}…` : text;
  return `${JSON.stringify(shown)} has ${names.join(' and ')}, perhaps pasted from a slide.`;
}

/** The code of such a character in a text that looks like a space, or like nothing. */
export function findInvisible(text: string): number | undefined {
  if (/^[ -~]*$/.test(text)) return undefined;
  return lookAlikes
    .filter(([, , plain]) => plain.trim() === '')
    .map(([pattern]) => text.codePointAt(text.search(pattern)))
    .find((code) => code !== undefined);
}

/** Adds that sentence to the reason why a line was refused. */
export function withPasted(reason: string, line: string): string {
  const pasted = describePasted(line);
  return pasted === null ? reason : `${reason} ${pasted}`;
}

/** The text as it was probably typed. One long dash before the name of an option stands for two hyphens. */
export function retypePasted(text: string): string {
  const plain = lookAlikes.reduce((rest, [pattern, , typed]) => rest.replaceAll(pattern, typed), text);
  return plain === text ? text : plain.replaceAll(/(?<=^| )-+(?=[a-z]{2})/gi, '--');
}
