import { escapeInLines } from '../../lib/controls.ts';
import { plain, type Style } from '../../lib/style.ts';
import type { Host } from './host.ts';

/**
 * Stands for ESC in replab's own colours until they are printed. It is random, so that data cannot contain it, and its
 * characters have no width.
 */
const ownEscape = String.fromCharCode(
  0x2063,
  ...Array.from({ length: 16 }, () => 0xfe00 + Math.floor(Math.random() * 8)),
);

/** The text as it may be printed: with replab's own colours, line feeds and tabs, and no other control character. */
export function guardText(text: string): string {
  return escapeInLines(text).replaceAll(ownEscape, '\u001B');
}

/** Lets the colours of a text pass the guard. All data in the text must be escaped already. */
export function trustColours(painted: string): string {
  return painted.replaceAll('\u001B', ownEscape);
}

/** The same style, but its colours pass the guard. Those in the text that it paints do not. */
export function trustStyle(style: Style): Style {
  if (style === plain) return plain;
  const trust = (paint: keyof Style) => (text: string) => trustColours(style[paint](guardText(text)));
  return {
    good: trust('good'),
    caution: trust('caution'),
    bad: trust('bad'),
    dim: trust('dim'),
    bold: trust('bold'),
  };
}

export function guardHost(host: Host): Host {
  const isTerminal = host.columns?.() !== undefined;
  return {
    ...host,
    out: (text, form) => host.out(form === 'exact' && !isTerminal ? text : guardText(text)),
    err: (text) => host.err(guardText(text)),
  };
}
