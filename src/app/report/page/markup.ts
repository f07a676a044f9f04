/** Text that is already HTML or SVG. Every plain string is escaped on its way into it. */
export interface Markup {
  readonly markup: string;
}

export type MarkupChild = Markup | string | null | false | readonly MarkupChild[];

type Attributes = Readonly<Record<string, string | number | boolean | null>>;

/** HTML ends these elements by itself. */
const withoutEnd = new Set(['input', 'meta', 'link', 'tr', 'td', 'th']);
const shapes = new Set(['path', 'rect', 'line']);

/** Builds an element. Numbers in attributes are coordinates, and keep one decimal. */
export function tag(name: string, attributes: Attributes = {}, ...children: MarkupChild[]): Markup {
  let start = `<${name}`;
  for (const [key, value] of Object.entries(attributes)) {
    if (value === true) start += ` ${key}`;
    else if (typeof value === 'number') start += ` ${key}="${roundPixel(value)}"`;
    else if (typeof value === 'string') start += ` ${key}="${escapeMarkup(value)}"`;
  }
  if (shapes.has(name)) return { markup: `${start}/>` };
  return { markup: `${start}>${joinMarkup(children)}${withoutEnd.has(name) ? '' : `</${name}>`}` };
}

export function joinMarkup(child: MarkupChild): string {
  if (child === null || child === false) return '';
  if (typeof child === 'string') return escapeMarkup(child);
  return 'markup' in child ? child.markup : child.map(joinMarkup).join('');
}

export function escapeMarkup(text: string): string {
  return text.replaceAll(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);
}

function roundPixel(value: number): number {
  return Math.round(value * 10) / 10;
}
