import { isReporting, plainCommandText } from './plain-command.ts';
import type { StepScreen, StepScreenItem } from './step-screen.ts';

/** A plan is made for 80×24, so that a step has the same number on every terminal. */
const columns = 76;
const rowsAbovePicture = 8;
const rowsOfScreen = 19;
/** A guess, because the plan is made before the run. */
const rowsOfReport = 3;

/** Puts prose on the screen of the next step of its section, or else of the step before, if the picture keeps its room. */
export function joinProse(screens: readonly StepScreen[]): readonly StepScreen[] {
  let joined = screens;
  for (let i = screens.length - 1; i >= 0; i -= 1) {
    const prose = joined[i]!;
    if (prose.items.some(({ kind }) => kind !== 'text')) continue;
    const at = joined[i + 1]?.heading === prose.heading ? i : i - 1;
    const room = joined[at]?.isTextOnly || joined[at + 1]?.isTextOnly ? rowsOfScreen : rowsAbovePicture;
    if (joined[at]?.heading === prose.heading && countPairRows(joined, at) <= room)
      joined = mergePair(joined, at);
  }
  return joined;
}

/** Merges the shortest neighbours before the answer, until it is on screen number `max` or earlier. */
export function limitScreens(screens: readonly StepScreen[], max: number): readonly StepScreen[] {
  const merged = [...screens];
  const rows = screens.map(countScreenRows);
  for (let answer = screens.findIndex(({ isAnswer }) => isAnswer); answer >= max; answer -= 1) {
    const pairs = rows.slice(0, answer - 1).map((own, i) => own + rows[i + 1]!);
    const at = pairs.indexOf(Math.min(...pairs));
    merged.splice(at, 2, mergeTwo(merged[at]!, merged[at + 1]!));
    rows.splice(at, 2, pairs[at]!);
  }
  return merged;
}

function mergePair(screens: readonly StepScreen[], at: number): readonly StepScreen[] {
  return screens.toSpliced(at, 2, mergeTwo(screens[at]!, screens[at + 1]!));
}

function mergeTwo(first: StepScreen, second: StepScreen): StepScreen {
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

function countPairRows(screens: readonly StepScreen[], at: number): number {
  return countScreenRows(screens[at]!) + countScreenRows(screens[at + 1]!);
}

export function countScreenRows({ items, point, isAnswer }: StepScreen): number {
  return items.reduce((sum, item) => sum + countItemRows(item), countRows(point ?? '') + (isAnswer ? 2 : 0));
}

function countItemRows(item: StepScreenItem): number {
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
