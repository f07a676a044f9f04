import { columnsOf, textOfCell } from '../../commands/shared/replica-columns.ts';
import { judgeState } from '../../commands/shared/replica-state.ts';
import { fieldsIn } from '../../../cluster/client/expectation/fields-in.ts';
import { keptNames } from '../../lab/saved-names.ts';
import { type Section, blocksOf } from '../../lab/lab.ts';
import { type Line, type Span, lineText } from '../line.ts';
import { commandLines, outputLines, plannedLines } from './command-lines.ts';
import { indented, prose, title, widthOfPage } from './layout.ts';
import type { LabModel } from './model.ts';
import { paragraph } from './prose.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { count } from '../../../lib/text.ts';
import type { Glyphs } from '../glyphs.ts';
import { withoutLabTitle } from '../../lab/lab-syntax.ts';
import { requireKind } from '../../../engines/engines.ts';

/** The text before the question, the question with its answers, and the hints. */
export function predictPage(model: LabModel): readonly Line[] {
  const { chapter, state, hints } = model;
  const before = sectionsBefore(model).flatMap((section) => sectionText(model, section));
  const lines: Line[] = [...before];
  const { question } = chapter;
  if (question !== null) {
    lines.push(...(lines.length > 0 ? [[]] : []), title('PREDICT'), ...prose(model, question.text), []);
    lines.push(...answers(model));
    const said = state.skipped
      ? 'You skipped it.'
      : state.choice === null
        ? 'Answer with a letter, or s to skip.'
        : null;
    if (said !== null) lines.push([], indented([['dim', said]]));
  }
  const shown = hints.slice(0, state.hints);
  if (shown.length > 0) lines.push([], title('HINTS'), ...shown.flatMap((hint) => hintLines(model, hint)));
  return lines;
}

function hintLines(model: LabModel, hint: string): readonly Line[] {
  return paragraph(hint, widthOfPage(model), model.ascii, '- ', '  ').map(indented);
}

function answers(model: LabModel): readonly Line[] {
  const { chapter, state, glyphs, ascii } = model;
  return chapter.question!.answers.flatMap(({ text }, i) => {
    const isChosen = state.choice === i;
    const mark = isChosen ? glyphs.selected : ' ';
    const locked = isChosen && state.reached !== 'predict' ? '  LOCKED' : '';
    return paragraph(`${text}${locked}`, widthOfPage(model), ascii, ` ${mark}${'abcd'[i]!}) `, '     ').map(
      (line): Line => (isChosen ? [['bold', lineText(line)]] : line),
    );
  });
}

/** Sections up to the question; without one, up to the first commands. */
export function sectionsBefore({ chapter }: LabModel): readonly Section[] {
  const { sections } = chapter;
  const question = sections.findIndex(({ kind }) => kind === 'predict');
  const first = sections.findIndex(({ parts }) => parts.some(({ kind }) => kind === 'block'));
  return sections.slice(0, question >= 0 ? question : first + 1);
}

/** The prose of a section, and its commands before they run. */
function sectionText(model: LabModel, { heading, parts }: Section): readonly Line[] {
  const lines: Line[] = heading === null ? [] : [[], title(heading)];
  for (const part of parts) {
    if (lines.length > 0) lines.push([]);
    if (part.kind === 'text') lines.push(...prose(model, withoutLabTitle(part.markdown)));
    if (part.kind === 'block')
      lines.push(...part.block.commands.flatMap((command) => plannedLines(model, command)));
  }
  return lines;
}

/** The answer that the run proved right, the output that proves it, and the state of the cluster now. */
export function observePage(model: LabModel): readonly Line[] {
  const { chapter, state, ascii, called, glyphs } = model;
  const { seen } = state;
  if (seen === null) return [];
  const lines: Line[] = [];
  if (seen.right !== null) {
    const answer = chapter.question!.answers[seen.right]!.text;
    lines.push(
      title('WHAT HAPPENED'),
      ...paragraph(answer, widthOfPage(model), ascii, ` ${'abcd'[seen.right]!}) `, '    '),
      [],
      indented(guessLine(model, seen.right)),
      [],
      ...evidenceLines(model, chapter.question!.answers[seen.right]!.expression),
    );
  }
  if (seen.snapshot !== null) {
    lines.push(title('THE CLUSTER NOW'));
    for (const node of seen.snapshot.nodes) lines.push(indented(roleWord(node, seen.snapshot, glyphs)));
    lines.push([], ...prose(model, 'It still runs. To look at it, type this in another terminal:'));
    lines.push(...commandLines(model, `${called} watch -c ${seen.snapshot.cluster}`));
  }
  return lines;
}

/** The commands whose results decide the answer, with their output. */
function evidenceLines(model: LabModel, expression: string): readonly Line[] {
  const asked = fieldsIn(expression);
  return blocksOf(model.chapter)
    .flatMap(({ commands }) => commands)
    .filter((command) => keptNames(command).some((name) => asked.has(name)))
    .flatMap(({ line, text }) => {
      const step = model.stepAt(line);
      return step === undefined ? [] : [...commandLines(model, text), ...outputLines(model, step), []];
    });
}

function guessLine({ state, glyphs }: LabModel, right: number): Line {
  if (state.choice === null) return [['dim', 'You made no prediction.']];
  const letter = 'abcd'[state.choice]!;
  const verdict: Span =
    state.choice === right ? ['good', `${glyphs.ok} right`] : ['caution', `${glyphs.cut} not what happened`];
  return [`Your answer ${letter}: `, verdict];
}

/** The explanation, with values and event numbers from this run. */
export function explainPage(model: LabModel): readonly Line[] {
  const { seen } = model.state;
  if (seen === null) return [];
  return seen.after.flatMap(({ heading, text }, i): Line[] => [
    ...(i === 0 ? [] : [[] as Line]),
    title(heading.toUpperCase() === 'EXPLAIN' ? 'EXPLAIN' : heading),
    ...prose(model, text),
  ]);
}

/** One line about a node: its role and its most important values. */
function roleWord(node: NodeView, snapshot: Snapshot, glyphs: Glyphs): Line {
  const { id, state, role, keys, stopped } = node;
  const { face } = requireKind(snapshot);
  const shown = judgeState(node, snapshot, face);
  const sign: Span =
    state === 'paused'
      ? ['caution', glyphs.paused]
      : state !== 'running' || stopped !== null
        ? ['bad', glyphs.down]
        : shown.sign === 'leader'
          ? [shown.isReplaced ? 'bad' : 'bold', glyphs.leader]
          : glyphs.replica;
  const facts = [
    state === 'running' ? (stopped === null ? (role ?? '?') : 'halted') : state,
    ...(role === null
      ? []
      : columnsOf(face)
          .slice(0, 2)
          .map((field) => `${field.title.toLowerCase()} ${textOfCell(field.cell(node))}`)),
    // A cluster without any keys may have tables, and must not look empty.
    ...(keys === null || snapshot.nodes.every((one) => (one.keys ?? 0) === 0) ? [] : [count(keys, 'key')]),
  ];
  return [sign, ` ${id}  `, ['dim', facts.join('  ')]];
}
