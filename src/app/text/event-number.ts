import { isBrief, type Style } from '../../lib/style.ts';

/** The last line of a command that caused an event. Only scripts need the number, so a brief text has none. */
export function formatEventNumber(event: number, style: Style): string {
  return isBrief(style) ? '' : style.dim(`event ${event}`);
}
