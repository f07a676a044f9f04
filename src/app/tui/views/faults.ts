import type { FaultView } from '../../../model/snapshot.ts';
import { hitText } from '../../commands/shared/fault-text.ts';
import { widthOfLine, type Line, type Span } from '../line.ts';
import { sinceUp } from '../node-words.ts';
import type { Scene } from '../scene.ts';

/** The active faults, each in one or two lines: its text, its time and its effects so far. */
export function faultLines({ snapshot: { faults }, glyphs }: Scene, width: number): readonly Line[] {
  return faults.flatMap((fault): Line[] => {
    const { id, text } = fault;
    const head: Line = [['bad', `${glyphs.cut} ${id}`], ' ', ['bold', text]];
    const rest: Span = ['dim', `${timesOf(fault)}, affected ${hitText(fault.hit)}`];
    const whole: Line = [...head, '  ', rest];
    return widthOfLine(whole) <= width ? [whole] : [head, ['     ', rest]];
  });
}

function timesOf({ sinceMs, untilMs }: FaultView): string {
  return `since ${sinceUp(sinceMs)}${untilMs === null ? '' : ` until ${sinceUp(untilMs)}`}`;
}
