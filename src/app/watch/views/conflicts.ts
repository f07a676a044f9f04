import type { ListedConflict } from '../../../cluster/client/listed-conflict.ts';
import {
  conflictPaints,
  describeWriter,
  describeWritten,
  formatDecidingTime,
} from '../../text/conflict-text.ts';
import { quoted } from '../../text/quoted.ts';
import { clip, safe, type Line, type Span } from '../../text/line.ts';
import type { Scene } from '../scene.ts';
import { padCells } from '../../../lib/cells.ts';

/** For each conflict: how it ended, its versions side by side, and the timestamps that decided. */
export function conflictLines(
  conflicts: readonly ListedConflict[],
  { ascii, glyphs }: Scene,
  columns: number,
): readonly Line[] {
  return conflicts.flatMap(({ key, state, versions, result, resolution, error }): readonly Line[] => {
    const width = Math.max(16, Math.min(48, Math.floor((columns - 2) / versions.length)));
    const shared = countSharedChars(
      versions.flatMap(({ value, edit }) => (edit === null ? (value ?? []) : [])),
    );
    const quote = (value: string): string =>
      shared === 0 ? quoted(value) : glyphs.more + quoted(value.slice(shared));
    const cells = versions.map((one): Span => {
      const text = padCells(
        clip(
          safe(`${one.lost ? 'lost, ' : ''}${describeWriter(one)}: ${describeWritten(one, quote)}`, ascii),
          width - 2,
          glyphs.more,
        ),
        width,
      );
      return one.lost ? ['bad', text] : text;
    });
    const stamps = versions.flatMap((one) => formatDecidingTime(one, versions) ?? []);
    const outcome =
      state === 'replaced'
        ? resolution
        : `${result.map(quoted).join(', ') || 'deleted'}: ${error ?? resolution}`;
    return [
      [['bold', safe(key, ascii)], '  ', [conflictPaints[state], state], '  ', safe(outcome, ascii)],
      ['  ', ...cells],
      ...(stamps.length === 0
        ? []
        : [['  ', ...stamps.map((one): Span => ['dim', padCells(`stamped ${one}`, width)])]]),
    ];
  });
}

/** The length of a long beginning that all values share, up to a space. The cells leave it out, to show the difference. */
function countSharedChars([first = '', ...others]: readonly string[]): number {
  let length = 0;
  while (length < first.length && others.every((one) => one[length] === first[length])) length += 1;
  return others.length === 0 || length < 12 ? 0 : first.lastIndexOf(' ', length - 1) + 1;
}
