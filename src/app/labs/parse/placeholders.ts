export interface Placeholder {
  readonly expression: string;
  /** The offset of its `{{`. `end` is the offset after its `}}`. */
  readonly offset: number;
  readonly end: number;
}

/** Finds every `{{ expression }}` of a text, also between backquotes and in blocks of code. */
export function placeholdersIn(markdown: string): readonly Placeholder[] {
  return [...markdown.matchAll(/\{\{(.+?)\}\}/gs)].map((match) => ({
    expression: match[1]!.trim().replaceAll(/\s+/g, ' '),
    offset: match.index,
    end: match.index + match[0].length,
  }));
}

/** Replaces every placeholder with its value. */
export async function fill(
  markdown: string,
  valueOf: (expression: string, offset: number) => Promise<unknown>,
): Promise<string> {
  let filled = '';
  let from = 0;
  for (const { expression, offset, end } of placeholdersIn(markdown)) {
    filled += markdown.slice(from, offset) + valueText(await valueOf(expression, offset));
    from = end;
  }
  return filled + markdown.slice(from);
}

/** Replaces every placeholder with a mark, for a lab that has not run. */
export function blankOut(markdown: string): string {
  return markdown.replaceAll(/\{\{.+?\}\}/gs, '[…]');
}

/** An unknown value is `?`, as everywhere in replab. */
export function valueText(value: unknown): string {
  if (value === null || value === undefined) return '?';
  if (Array.isArray(value)) return value.length === 0 ? 'none' : value.map(valueText).join(', ');
  if (typeof value === 'string') return value;
  if (typeof value === 'number')
    return String(Number.isInteger(value) ? value : Math.round(value * 1000) / 1000);
  return JSON.stringify(value);
}
