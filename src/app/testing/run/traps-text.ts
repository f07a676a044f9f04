import { fold } from '../../../lib/fold.ts';
import { count } from '../../../lib/text.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import type { Style } from '../../../lib/style.ts';
import type { ProgramSummary } from './summary.ts';

/** For a trap without a hit. Its event may be among those that could not be read. */
export function describeMiss({ gaps }: ProgramSummary): string {
  return gaps.length === 0 ? 'never fired' : 'may not have fired';
}

/** Traps that never fired come first, because a test that passed with them proves nothing. */
export function describeTraps(
  summary: ProgramSummary,
  room: { readonly rows: number; readonly width: number },
  style: Style,
): readonly string[] {
  const { traps, unreadTraffic } = summary;
  if (traps.length === 0) return [];
  const miss = describeMiss(summary);
  const lines = traps
    .toSorted((a, b) => Number(a.hit !== null) - Number(b.hit !== null))
    .slice(0, room.rows)
    .flatMap(({ id, text, hit }) => {
      const [, effect, ...options] = text.split(' ');
      return hit === null
        ? fold(`${id} ${miss}: ${[effect, ...options].join(' ')}`, room.width).map((line) =>
            style.caution(line),
          )
        : fold(`${id} ${effect} fired at ${hit.node}: ${shortenStatement(hit.statement)}`, room.width);
    });
  return [
    ...lines,
    ...(traps.length > room.rows ? [`and ${count(traps.length - room.rows, 'more trap')}`] : []),
    ...unreadTraffic
      .flatMap((reason) => fold(`commits may have passed unseen, because ${reason}`, room.width))
      .map((line) => style.caution(line)),
  ];
}
