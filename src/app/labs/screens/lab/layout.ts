import { blankOut } from '../../parse/placeholders.ts';
import { dependsOnRun, type ProseItem } from '../../player/step-screen.ts';
import { widthOfLine, type Line, type Paint, type Span } from '../../../text/line.ts';
import type { LabModel } from './model.ts';
import { proseLines } from '../../../text/prose.ts';

const margin = 1;

/** The facts that the pages of labs and of tasks need to lay out text. */
export type PageSetting = Pick<LabModel, 'size' | 'ascii' | 'glyphs'> &
  Partial<Pick<LabModel, 'proseColumns'>>;

export function widthOfPage({ size, proseColumns = size.columns }: PageSetting): number {
  return Math.max(20, Math.min(proseColumns - 2 * margin, 100));
}

export function prose(model: PageSetting, markdown: string): readonly Line[] {
  return proseLines(markdown, widthOfPage(model), model.ascii).map(indented);
}

export function indented(line: Line): Line {
  return [' '.repeat(margin), ...line];
}

export function title(text: string, paint: Paint = 'bold'): Line {
  return indented([[paint, text]]);
}

/** A rule across the screen, with a label near each end. */
export function labelRule({ glyphs, size }: PageSetting, left: Line, right: Line): Line {
  const rule = (cells: number): Span => ['dim', glyphs.rule.repeat(Math.max(0, cells))];
  return [rule(2), ...left, rule(size.columns - 4 - widthOfLine([...left, ...right])), ...right, rule(2)];
}

export function drawBar({ glyphs }: PageSetting, done: number, total: number): Line {
  const cells = 24;
  const full = Math.ceil((cells * done) / Math.max(1, total));
  return [
    ['bold', glyphs.played.repeat(full)],
    ['dim', glyphs.dot.repeat(cells - full)],
  ];
}

/** A text of the lab. Its placeholders have their values once the chapter has run. */
export function textOfItem({ state }: LabModel, item: ProseItem): string {
  const { line, markdown, condition } = item;
  if (!dependsOnRun(item)) return markdown;
  return state.seen?.texts.get(line) ?? (condition === undefined ? blankOut(markdown) : '');
}

/** Puts an empty line between the blocks that have lines. */
export function spaced(...blocks: readonly (readonly Line[])[]): readonly Line[] {
  return blocks.filter((block) => block.length > 0).flatMap((block, i) => (i === 0 ? block : [[], ...block]));
}
