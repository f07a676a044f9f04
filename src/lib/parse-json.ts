/**
 * `JSON.parse` for texts in which users choose the names of fields. V8 guesses the next name from objects that it has seen, and
 * compares its guess with the text before it decodes the escapes. So after `{"\\":1}`, it reads `{"\n":1}` as the same object. A
 * name without an escape is always read rightly, so this spells the other names without escapes, and restores them afterwards.
 */

type Reviver = (name: string, value: unknown, context?: { readonly source?: string }) => unknown;

export function parseJson(text: string, revive?: Reviver): unknown {
  // This also refuses a text that is no JSON, with a position in the user's text.
  const parsed: unknown = JSON.parse(text, revive);
  if (!text.includes('\\') || findNames(text, /\\/g).next().done === true) return parsed;
  let [spelled, from] = ['', 0];
  for (const [start, end] of findNames(text, /[\\%]/g)) {
    spelled += `${text.slice(from, start)}"${spellName(JSON.parse(text.slice(start, end)) as string)}"`;
    from = end;
  }
  const restore: Reviver = (name, value, context) => {
    const restored =
      typeof value === 'object' && value !== null && !Array.isArray(value)
        ? Object.fromEntries(Object.entries(value).map(([field, inner]) => [restoreName(field), inner]))
        : value;
    return revive === undefined ? restored : revive(restoreName(name), restored, context);
  };
  return JSON.parse(spelled + text.slice(from), restore);
}

/** Yields the start and the end of each name that has one of `marks`. These occur only in strings, and include the backslash. */
function* findNames(json: string, marks: RegExp): Generator<readonly [number, number]> {
  while (marks.test(json)) {
    const first = marks.lastIndex - 1;
    let end = first;
    while (json[end] !== '"') end += json[end] === '\\' ? 2 : 1;
    colon.lastIndex = marks.lastIndex = end + 1;
    if (colon.test(json)) yield [json.lastIndexOf('"', first), end + 1];
  }
}

const colon = /\s*:/y;

function spellName(name: string): string {
  return name.replace(/["\\%\p{Cc}]/gu, (char) => `%${char.charCodeAt(0)};`);
}

function restoreName(name: string): string {
  return name.replace(/%(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
}
