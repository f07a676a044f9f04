import { foldLine } from '../../../../lib/fold.ts';
import { blocksOf } from '../../lab.ts';
import type { LabStep } from '../../run/lab-run.ts';
import { describeFurtherWork } from '../../course/further-work.ts';
import { numberInTrack, type CoursePosition } from '../../course/standing.ts';
import { plainCommandText } from '../../player/plain-command.ts';
import { commandsOfScreen, type ProseItem } from '../../player/step-screen.ts';
import { lineText, safe, type Line } from '../../../text/line.ts';
import { commandLines, outputLines, ranLines, sentenceLines } from './command-lines.ts';
import { drawBar, indented, prose, spaced, textOfItem, title, widthOfPage } from './layout.ts';
import type { LabModel } from './model.ts';
import { paragraph } from '../../../text/prose.ts';

export function introPage(model: LabModel): readonly Line[] {
  const start = indented([['dim', 'Enter starts the cluster.']]);
  return spaced(itemLines(model, model.plan.intro), model.state.steps.length === 0 ? [start] : []);
}

/** The text before the question, the question with its answers, and the hints. */
export function questionPage(model: LabModel): readonly Line[] {
  const { chapter, state, hints, plan, ascii } = model;
  const open = state.isLocked ? 'You skipped it.' : 'Answer with a letter, or s to skip.';
  const shown = hints
    .slice(0, state.hints)
    .flatMap((hint) => paragraph(hint, widthOfPage(model), ascii, 'Hint: ', '      ').map(indented));
  if (chapter.question === null) {
    // A script has no text before its first command.
    const start = indented([['dim', 'Enter runs the commands, and shows them step by step.']]);
    return spaced(plan.lead.length === 0 ? [start] : itemLines(model, plan.lead), shown);
  }
  return spaced(
    itemLines(model, plan.lead),
    prose(model, chapter.question.text),
    answers(model),
    state.choice === null ? [indented([['dim', open]])] : [],
    shown,
  );
}

function itemLines(model: LabModel, items: readonly ProseItem[]): readonly Line[] {
  return spaced(...items.map((item) => prose(model, textOfItem(model, item))));
}

function answers(model: LabModel): readonly Line[] {
  const { chapter, state, glyphs, ascii } = model;
  return chapter.question!.answers.flatMap(({ text }, i) => {
    const isChosen = state.choice === i;
    const mark = isChosen ? glyphs.selected : ' ';
    const locked = isChosen && state.isLocked ? '  LOCKED' : '';
    return paragraph(`${text}${locked}`, widthOfPage(model), ascii, ` ${mark}${'abcd'[i]!}) `, '     ').map(
      (line): Line => (isChosen ? [['bold', lineText(line)]] : line),
    );
  });
}

/** Stands in for a page until the run has got that far. */
export function waitingPage(model: LabModel): readonly Line[] {
  const { player, chapter, state, plan, glyphs } = model;
  const own = state.isLocked
    ? blocksOf(chapter).flatMap(({ commands }) => commands)
    : plan.opening.flatMap(commandsOfScreen);
  const last = state.steps.at(-1)?.line ?? chapter.sections[0]!.line;
  const earlier = blocksOf({
    sections: player.chapters.slice(0, model.at).flatMap(({ sections }) => sections),
  });
  const isRepeating = earlier.some(({ commands }) => commands.some(({ line }) => line > last));
  if (isRepeating) return prose(model, 'The commands of the earlier questions run first, on a new cluster.');
  const ran = own.filter(({ line }) => line <= last).length;
  const running = own[ran];
  return spaced(
    [indented([...drawBar(model, ran, own.length), `  ${ran} of ${own.length} commands have run`])],
    running === undefined || running.words[0] === 'expect'
      ? []
      : commandLines(model, plainCommandText(running), 'dim', glyphs.selected),
  );
}

/** The failures, with nothing folded, and then the commands that led to them. */
export function failurePage(model: LabModel): readonly Line[] {
  const { state, screens, player, ascii } = model;
  const failed = state.steps.filter(({ verdict }) => verdict !== 'passed');
  const commands = screens
    .map(commandsOfScreen)
    .find((own) => own.some(({ line }) => line === failed[0]?.line));
  const before = (commands ?? [])
    .flatMap(({ line }) => model.stepAt(line) ?? [])
    .filter((one) => !failed.includes(one));
  const advice =
    state.seen?.verdict === 'mistake'
      ? 'Correct the file, then start the lab again.'
      : 'Something did not go as expected. r runs it again.';
  const describe = (step: LabStep): readonly Line[] => [
    title(safe(`${player.lab.file}:${step.line}`, ascii), 'dim'),
    ...(step.kind === 'command' ? ranLines(model, step) : outputLines(model, step)),
  ];
  return spaced(
    [title(advice, 'bad')],
    ...failed.map(describe),
    before.length === 0
      ? []
      : [title('Before it:', 'dim'), ...before.flatMap((step) => ranLines(model, step))],
  );
}

/** The explanation, with values from this run. */
export function explainPage(model: LabModel): readonly Line[] {
  return spaced(
    ...model.state.seen!.after.map(({ heading, text }) => [
      ...(heading.toLowerCase() === 'explain' ? [] : [title(safe(heading, model.ascii))]),
      ...prose(model, text),
    ]),
  );
}

/** The reader's score and position, and the points of the lab once more. */
export function endPage(model: LabModel): readonly Line[] {
  const { player, score, position, glyphs } = model;
  const points = blocksOf(player.lab).flatMap(({ commands }) =>
    commands.flatMap(({ marks }) => marks?.point || []),
  );
  const scored = score.asked === 0 ? '' : ` Right predictions: ${score.right} of ${score.asked}.`;
  return spaced(
    prose(
      model,
      `You have finished ${player.lab.tasks.length > 0 ? 'the questions of ' : ''}"**${player.lab.front.title}**".${scored}`,
    ),
    points.flatMap((point) => sentenceLines(model, point, ['point', glyphs.point])),
    position === null ? [] : positionLines(model, position),
    prose(model, describeFollowing(model)),
    position === null
      ? []
      : describeFurtherWork(position, model.called)
          .flatMap((line) => foldLine(line, widthOfPage(model)))
          .map((line) => indented([safe(line, model.ascii)])),
  );
}

function positionLines(
  model: LabModel,
  { track, number, total, done, part }: CoursePosition,
): readonly Line[] {
  return [
    ...prose(
      model,
      `This was ${numberInTrack(track, number)} of ${total} in the ${track}, from the part "${part}".`,
    ),
    indented([...drawBar(model, done, total), `  ${done} of ${total} done`]),
  ];
}

function describeFollowing({ following, position, player }: LabModel): string {
  if (following === 'the tasks') return `Enter goes on to your task: **${player.lab.tasks[0]!.title}**.`;
  return position?.next
    ? `Enter goes on to ${numberInTrack(position.track, position.next.number)}, **${position.next.name}**.`
    : '';
}
