import { blocksOf } from '../../lab/lab.ts';
import {
  clip,
  clipLine,
  paintLine,
  widthOf,
  wrapLine,
  type Line,
  type Paint,
  type Painter,
  type Span,
} from '../line.ts';
import { keyFor, labKeys, type LabKey } from './keys.ts';
import { phases, type LabModel, type Phase } from './model.ts';
import { explainPage, observePage, predictPage } from './pages.ts';
import { runPage } from './run-page.ts';

const drawPage: Readonly<Record<Phase, (model: LabModel) => readonly Line[]>> = {
  predict: predictPage,
  run: runPage,
  observe: observePage,
  explain: explainPage,
};

/** The lines of the screen, formatted for the terminal. */
export function labLines(model: LabModel, painter: Painter): readonly string[] {
  return labFrame(model).map((line) => paintLine(line, model.size.columns, model.glyphs.more, painter));
}

/**
 * Makes the whole screen, which never has more lines or columns than the terminal. Also tells the model how far the
 * page can scroll.
 */
function labFrame(model: LabModel): readonly Line[] {
  const { columns, rows } = model.size;
  const body = drawPage[model.phase](model);
  const top = [headLine(model), titleLine(model), ruleLine(model)];
  const room = Math.max(0, rows - top.length - 2);
  model.scrollMax = Math.max(0, body.length - room);
  model.scroll = Math.min(model.scroll, model.scrollMax);
  const shown = body.slice(model.scroll, model.scroll + room);
  const filler = Array.from({ length: room - shown.length }, (): Line => []);
  const lines = [...top, ...shown, ...filler, moreLine(model), footer(model)];
  return lines.slice(0, rows).map((line) => clipLine(line, columns, model.glyphs.more));
}

function headLine(model: LabModel): Line {
  const { course, at, phase, glyphs, state } = model;
  const steps = model.pages.flatMap((one, i): Span[] => {
    const isReached = phases.indexOf(state.reached) >= i;
    const arrow: Span[] = i === 0 ? [] : [['dim', ` ${glyphs.arrow} `]];
    if (one === phase) return [...arrow, ['bold', `${glyphs.selected} ${one}`]];
    return [...arrow, isReached ? ['good', `${glyphs.ok} ${one}`] : ['dim', one]];
  });
  const counter = `${at + 1}/${course.chapters.length}`;
  return [['bold', ` ${course.lab.name}`], ['dim', `  ${counter}   `], ...steps];
}

function titleLine({ course }: LabModel): Line {
  return [` ${course.lab.front.title}`];
}

function ruleLine({ glyphs, size }: LabModel): Line {
  return [['dim', glyphs.rule.repeat(size.columns)]];
}

/** A horizontal line with the score or the progress of the run. It also says whether there is more text below. */
function moreLine(model: LabModel): Line {
  const { glyphs, size, scrollMax, isMoreBelow } = model;
  const more = scrollMax === 0 ? '' : isMoreBelow ? ' more below: Enter, arrows ' : ' the end ';
  const room = size.columns - 4 - widthOf(more);
  const [paint, text] = statusOf(model);
  const status = text === '' ? '' : clip(` ${text} `, room, glyphs.more);
  const rule = glyphs.rule.repeat(Math.max(0, room - widthOf(status)));
  const edge = glyphs.rule.repeat(2);
  return [
    ['dim', edge],
    [paint, status],
    ['dim', `${rule}${more}${edge}`],
  ];
}

function statusOf({ phase, state, chapter, score }: LabModel): readonly [Paint, string] {
  if (phase !== 'run')
    return ['dim', score.asked === 0 ? '' : `Right predictions: ${score.right} of ${score.asked}`];
  if (state.seen?.verdict === 'passed') return ['good', 'Everything ran as expected.'];
  if (state.seen?.verdict === 'mistake') return ['bad', 'Correct the file, then start the lab again.'];
  if (!state.playing) return ['bad', 'Something did not go as expected. r runs it again.'];
  const own = blocksOf(chapter).flatMap(({ commands }) => commands);
  const ran = own.filter(({ line }) => state.steps.some((step) => step.line === line)).length;
  return ['bold', `running command ${Math.min(ran + 1, own.length)} of ${own.length}`];
}

function footer(model: LabModel): Line {
  const { size } = model;
  // If a row has several keys, the footer shows the one that works now.
  const nameOf = (key: LabKey): string | undefined => key.keys.find((name) => keyFor(model, name) === key);
  const items = labKeys.flatMap((key) => {
    const name = nameOf(key);
    if (key.footer === '' || name === undefined) return [];
    return [[key.label?.(model) ?? name, wordFor(model, key.footer)] as const];
  });
  const texts: Line[] = items.map(([key, word], i): Line => [
    i === 0 ? '' : '   ',
    ['bold', key === 'left' ? 'Left' : key],
    ['dim', ` ${word}`],
  ]);
  const line: Line = [' ', ...texts.flat()];
  return wrapLine(line, size.columns, 1, model.glyphs.more)[0] ?? [];
}

function wordFor(model: LabModel, word: string): string {
  const { phase, isLast, state, chapter, pages } = model;
  if (word !== 'next') return word;
  const isOpen = phase === 'predict' && state.reached === 'predict';
  if (isOpen && state.choice !== null) return 'lock and run';
  if (model.isMoreBelow) return 'read on';
  if (isOpen) return chapter.question === null ? 'run' : 'run, once answered';
  if (phase !== pages.at(-1)) return 'next';
  return isLast ? 'leave' : 'next question';
}
