import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import { errorTable, type ErrorCode } from '../../../cluster/control/errors/error-table.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { SeenOperation } from '../observe/observation.ts';
import { clip, clipStart, safe, widthOf } from '../../text/line.ts';
import type { PictureStory } from './story.ts';

type TextStyle = Pick<PictureStory, 'ascii' | 'glyphs'>;

/** A key, name or value of a user, safe for the screen and at most `width` cells wide. */
export function showText(text: string, width: number, { ascii, glyphs }: TextStyle): string {
  // A value can have a megabyte.
  return clip(safe(text.slice(0, 32 * (width + 1)), ascii), width, glyphs.more);
}

/** Cuts the middle out of a long value, because values such as JSON or URLs often begin alike. */
export function showEnds(text: string, width: number, style: TextStyle): string {
  const whole = showText(text, width + 2, style);
  if (widthOf(whole) <= width || width < 12) return clip(whole, width, style.glyphs.more);
  const tail = clipStart(safe(text.slice(-32 * width), style.ascii), width >> 1, '');
  return showText(text, width - widthOf(tail), style) + tail;
}

/** Siblings stand side by side. Quotes keep a value apart from the picture's own words and signs. */
export function showSiblings(values: readonly string[], width: number, style: TextStyle): string {
  if (values.length === 0) return 'nothing';
  const texts = values.map((one) =>
    /^(?:|\?|nothing|deleted)$|^\(.*\)$|^\s|\s$|\|/.test(one) ? `"${one}"` : one,
  );
  if (values.length === 1) return showEnds(texts[0]!, width, style);
  const whole = showText(texts.join(' | '), width + 1, style);
  if (whole === clip(whole, width, '')) return clip(whole, width, style.glyphs.more);
  const each = Math.floor((width + 1) / values.length) - 1;
  if (each < 3) return clip(`${values.length} values`, width, style.glyphs.more);
  return texts.map((one) => showText(one, each, style)).join('|');
}

export function nameSeenClient({ client, load }: SeenOperation, style: TextStyle): string {
  if (load !== null) return `load ${showText(load, 8, style)}`;
  return client === null ? 'client' : showText(client, 14, style);
}

/** The code of an error in words. A write that is `not-replicated` may well be on other nodes. */
export function describeErrorCode(code: string, { rules }: ClientKind): string {
  if (code !== 'not-replicated') return code.replaceAll('-', ' ');
  return rules.answersBelowQuorum ? 'too few confirmed it' : 'not confirmed in time';
}

/** As the output of a command says it. A load records no codes, and a write of it fails only if it is refused. */
export function isRefusal({ f, answer }: SeenOperation): boolean {
  const code = answer?.error ?? null;
  if (code === null) return f !== 'read';
  // The table lacks some codes of the refusals of nodes, which have other names there.
  return !Object.hasOwn(errorTable, code) || errorTable[code as ErrorCode].exit === exitCodes.refused;
}
