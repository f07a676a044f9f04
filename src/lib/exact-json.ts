/**
 * JSON that keeps the digits of large numbers. Nothing here recurses: `JSON.stringify` and the reviver of `JSON.parse`
 * overflow the stack from about 2,300 levels of nesting.
 */
import { compareText } from './text.ts';
import { tryOr } from './try-or.ts';

const { rawJSON, isRawJSON } = JSON as unknown as {
  rawJSON(this: void, digits: string): unknown;
  isRawJSON(this: void, value: unknown): boolean;
};

/** An array or an object. */
type Container = Record<string, unknown>;

/** As `JSON.parse`, but integers that would be rounded and numbers that would overflow are written again as they came. */
export function parseExactJson(text: string): unknown {
  const root: Container = { value: JSON.parse(text) };
  const quoted = quoteLargeNumbers(text);
  if (quoted === text) return root.value;
  // The two trees differ only where the second has the digits of a number as a string.
  const pending: (readonly [Container, Container])[] = [[root, { value: JSON.parse(quoted) }]];
  while (pending.length > 0) {
    const [rounded, exact] = pending.pop()!;
    for (const key of Array.isArray(rounded) ? rounded.keys() : Object.keys(rounded)) {
      const item = rounded[key];
      if (isContainer(item)) pending.push([item, exact[key] as Container]);
      else if (item !== exact[key]) rounded[key] = rawJSON(exact[key] as string);
    }
  }
  return root.value;
}

/** Undefined if the text is no JSON. */
export function tryExactJson(text: string): unknown {
  return tryOr(() => parseExactJson(text), undefined);
}

function quoteLargeNumbers(json: string): string {
  if (!/(?:^|[\s:,[])-?(?:\d{16}|[\d.]+e\+?\d{3})/i.test(json)) return json;
  let isInString = false;
  return json.replaceAll(/\\.|"|-?\d[\d.e+-]{4}[\d.e+-]*/gi, (token) => {
    if (token === '"') isInString = !isInString;
    if (isInString || token === '"') return token;
    const fits = /^-?\d+$/.test(token) ? Number.isSafeInteger : Number.isFinite;
    return fits(Number(token)) ? token : `"${token}"`;
  });
}

function isContainer(value: unknown): value is Container {
  return typeof value === 'object' && value !== null && !isRawJSON(value);
}

export function isJsonObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return isContainer(value) && !Array.isArray(value);
}

/** As `JSON.stringify` for plain data, at any depth. */
export function formatJson(value: unknown, listKeys: (object: Container) => string[] = Object.keys): string {
  const parts: string[] = [];
  const open: { readonly container: Container; readonly keys: string[] | null; done: number }[] = [];
  const begin = (prefix: string, item: unknown): void => {
    if (!isContainer(item) || (Array.isArray(item) && !item.some(isContainer)))
      return void parts.push(prefix + JSON.stringify(item ?? null));
    const keys = Array.isArray(item) ? null : listKeys(item).filter((key) => item[key] !== undefined);
    parts.push(prefix + (keys === null ? '[' : '{'));
    open.push({ container: item, keys, done: 0 });
  };
  begin('', value);
  for (let top = open.at(-1); top !== undefined; top = open.at(-1)) {
    const { container, keys, done } = top;
    const comma = done === 0 ? '' : ',';
    top.done += 1;
    if (done === (keys ?? container).length) parts.push(open.pop()!.keys === null ? ']' : '}');
    else if (keys === null) begin(comma, container[done]);
    else begin(`${comma}${JSON.stringify(keys[done])}:`, container[keys[done]!]);
  }
  return parts.join('');
}

/** JSON with sorted keys, so that equal values have equal texts. */
export function formatCanonicalJson(value: unknown): string {
  return formatJson(value, (object) => {
    // An object lists its array indexes first, and already in the order of their numbers.
    const keys = Object.keys(object);
    const at = keys.findIndex((key) => !/^(?:0|[1-9]\d*)$/.test(key) || Number(key) >= 2 ** 32 - 1);
    return at === -1 ? keys : [...keys.slice(0, at), ...keys.slice(at).toSorted(compareText)];
  });
}
