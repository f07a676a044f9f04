import { blankOut } from '../../lab/placeholders.ts';
import { dependsOnRun, type ProseItem } from '../../lab/step-screen.ts';
import type { Line, Paint } from '../line.ts';
import type { LabModel } from './model.ts';
import { proseLines } from './prose.ts';

const margin = 1;

export function widthOfPage({ size }: LabModel): number {
  return Math.max(20, Math.min(size.columns - 2 * margin, 100));
}

export function prose(model: LabModel, markdown: string): readonly Line[] {
  return proseLines(markdown, widthOfPage(model), model.ascii).map(indented);
}

export function indented(line: Line): Line {
  return [' '.repeat(margin), ...line];
}

export function title(text: string, paint: Paint = 'bold'): Line {
  return indented([[paint, text]]);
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
