import { isReporting, plainCommandText } from './plain-command.ts';
import type { Slide, SlideItem } from './slide.ts';

/** A plan is made for 80×24, so that a step has the same number on every terminal. */
const columns = 76;
const rowsAbovePicture = 8;
const rowsOfScreen = 19;
/** A guess, because the plan is made before the run. */
const rowsOfReport = 3;

/** Puts prose on the screen of the next step of its section, or else of the step before, if the picture keeps its room. */
export function joinProse(slides: readonly Slide[]): readonly Slide[] {
  let joined = slides;
  for (let i = slides.length - 1; i >= 0; i -= 1) {
    const prose = joined[i]!;
    if (prose.items.some(({ kind }) => kind !== 'text')) continue;
    const at = joined[i + 1]?.heading === prose.heading ? i : i - 1;
    const room = joined[at]?.isTextOnly || joined[at + 1]?.isTextOnly ? rowsOfScreen : rowsAbovePicture;
    if (joined[at]?.heading === prose.heading && countPairRows(joined, at) <= room)
      joined = mergePair(joined, at);
  }
  return joined;
}

/** Merges the shortest neighbours before the answer, until it is on slide number `most` or earlier. */
export function limitSlides(slides: readonly Slide[], most: number): readonly Slide[] {
  const merged = [...slides];
  const rows = slides.map(countSlideRows);
  for (let answer = slides.findIndex(({ isAnswer }) => isAnswer); answer >= most; answer -= 1) {
    const pairs = rows.slice(0, answer - 1).map((own, i) => own + rows[i + 1]!);
    const at = pairs.indexOf(Math.min(...pairs));
    merged.splice(at, 2, mergeTwo(merged[at]!, merged[at + 1]!));
    rows.splice(at, 2, pairs[at]!);
  }
  return merged;
}

function mergePair(slides: readonly Slide[], at: number): readonly Slide[] {
  return slides.toSpliced(at, 2, mergeTwo(slides[at]!, slides[at + 1]!));
}

function mergeTwo(first: Slide, second: Slide): Slide {
  return {
    heading: second.heading ?? first.heading,
    items: [...first.items, ...second.items],
    point: first.point ?? second.point,
    isAnswer: first.isAnswer || second.isAnswer,
    isFix: first.isFix || second.isFix,
    isTextOnly: (second.pictureLine === null ? first : second).isTextOnly,
    pictureLine: second.pictureLine ?? first.pictureLine,
  };
}

function countPairRows(slides: readonly Slide[], at: number): number {
  return countSlideRows(slides[at]!) + countSlideRows(slides[at + 1]!);
}

export function countSlideRows({ items, point, isAnswer }: Slide): number {
  return items.reduce((sum, item) => sum + countItemRows(item), countRows(point ?? '') + (isAnswer ? 2 : 0));
}

function countItemRows(item: SlideItem): number {
  if (item.kind === 'text')
    return item.markdown.split(/\n(?=[-*|] |\d+\. )/).reduce((sum, part) => sum + countRows(part), 1);
  if (item.kind !== 'command') return countRows(item.text);
  if (item.isFolded) return 0;
  const output = item.output?.length ?? (isReporting(item.command) ? rowsOfReport : 0);
  return countRows(`$ replab ${plainCommandText(item.command)}`) + output;
}

function countRows(text: string): number {
  return Math.ceil(text.length / columns);
}
