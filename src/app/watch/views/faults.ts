import type { FaultView } from '../../../model/snapshot.ts';
import { hitText } from '../../text/fault-text.ts';
import { safe, widthOfLine, type Line, type Span } from '../../text/line.ts';
import { sinceUp } from '../node-words.ts';
import type { Scene } from '../scene.ts';
import { describeTrapState, listTrapBlindSpots } from '../../../model/trap-words.ts';

/** The active faults, each in one or two lines: its text, its time and its effects so far. */
export function faultLines({ snapshot: { faults }, glyphs, ascii }: Scene, width: number): readonly Line[] {
  // A view may cut the list, and traps that have fired matter least.
  const hasFired = ({ trap }: FaultView): number => Number(Boolean(trap?.fired));
  const sorted = faults.toSorted((a, b) => hasFired(a) - hasFired(b));
  return sorted.flatMap((fault): Line[] => {
    const { id, text } = fault;
    const head: Line = [['bad', `${glyphs.cut} ${id}`], ' ', ['bold', safe(text, ascii)]];
    const rest: Span = ['dim', `${timesOf(fault)}, ${safe(describeEffects(fault, width), ascii)}`];
    const whole: Line = [...head, '  ', rest];
    return widthOfLine(whole) <= width ? [whole] : [head, ['     ', rest]];
  });
}

function describeEffects({ hit, trap }: FaultView, width: number): string {
  if (trap === undefined) return `affected ${hitText(hit)}`;
  return [describeTrapState(trap, width), ...listTrapBlindSpots(trap)].join('; ');
}

function timesOf({ sinceMs, untilMs }: FaultView): string {
  return `since ${sinceUp(sinceMs)}${untilMs === null ? '' : ` until ${sinceUp(untilMs)}`}`;
}
