/** What stands below the drawing: the sentence of the step or the lesson of the story, and the buttons that lead on. */
import { tag, type MarkupChild } from '../../../report/page/markup.ts';
import { findFirstVariedStep } from '../examples.ts';
import type { Moment } from '../moment.ts';
import { listNextSteps, type NextStep } from '../next-steps.ts';
import { describeProtocol } from '../protocol-caption.ts';
import { isAtRest } from '../recording.ts';
import { describeOutcome } from '../summary.ts';
import { judgeTask, type PlayTask } from '../task.ts';
import { fill, find } from './dom.ts';
import { cards, findCard } from './gallery.ts';
import type { Origin } from './origin.ts';
import { drawGoals, drawTaskVerdict } from './panels.ts';
import type { Playback } from './playback.ts';

/** The number of the last drawing. The goals of a task are judged asynchronously, and must not cover a later caption. */
let drawings = 0;

export function drawCaption(playback: Playback, moment: Moment, origin: Origin): void {
  drawings += 1;
  if (origin.kind === 'task') return void drawTaskState(playback, moment, origin.task);
  fill(find('.caption'), drawLesson(playback, origin) ?? drawSentence(playback, moment));
  fill(find('.next-steps'), drawButtons(playback, moment, origin));
}

function drawSentence({ player, showsProtocol }: Playback, moment: Moment): MarkupChild {
  if (player.recording.steps.length === 0)
    return 'Click a node to write, read or kill it, or a link to cut it.';
  const step = moment.steps.at(-1);
  if (step === undefined) return null;

  const sentence = player.sentences[moment.steps.length - 1]!;
  if (player.isAtEnd && step.isCutShort)
    return [
      sentence,
      tag('small', {}, 'The cluster does not come to rest, so the playground has stopped its clock.'),
    ];
  return [sentence, showsProtocol && tag('small', {}, describeProtocol(moment))];
}

/** Null before the end, and for a story that ends with the sentence of its last step. */
function drawLesson({ player }: Playback, origin: Origin): MarkupChild {
  const { isAtEnd, recording, sentences } = player;
  if (!isAtEnd) return null;
  switch (origin.kind) {
    case 'example':
      return tag('b', {}, origin.example.lesson);
    case 'variation': {
      const outcome = describeOutcome(recording, findFirstVariedStep(origin.example));
      return [tag('b', {}, origin.example.nowTry.rule), ' ', tag('small', {}, outcome)];
    }
    case 'replay':
      if (recording.steps.every(({ command }) => !('key' in command))) return null;
      return [tag('b', {}, describeOutcome(recording)), tag('small', {}, sentences.at(-1)!)];
    default:
      return null;
  }
}

function drawButtons({ player }: Playback, { recording, steps, atMs }: Moment, origin: Origin): MarkupChild {
  if (!('example' in origin)) {
    const hasEnded = player.isAtEnd || (steps.length === recording.steps.length && isAtRest(recording, atMs));
    return hasEnded && listNextSteps(recording).map(drawNextStep);
  }

  const hint = tag(
    'span',
    { class: player.isAtEnd ? 'hint ended' : 'hint' },
    'Click a node or a link to take over.',
  );
  if (!player.isAtEnd) return hint;
  const { label } = origin.example.nowTry;
  const nowTry = tag('button', { 'data-open': `${findCard(origin)!.link}&try` }, `Now try ${label}`);
  return [origin.kind === 'example' && nowTry, drawNextCard(origin), hint];
}

function drawNextCard(origin: Origin): MarkupChild {
  const next = cards[cards.indexOf(findCard(origin)!) + 1];
  if (next === undefined) return tag('button', { 'data-open': 'up=' }, 'Make your own story');
  return tag('button', { 'data-open': next.link }, `Next: ${next.topic}`);
}

function drawNextStep(next: NextStep): MarkupChild {
  const action =
    'line' in next ? { 'data-give': next.line } : { name: next.setting[0], value: next.setting[1] };
  return tag('button', action, next.label);
}

async function drawTaskState(playback: Playback, moment: Moment, task: PlayTask): Promise<void> {
  const drawing = drawings;
  const { isAtEnd, recording } = playback.player;
  const hasBegun = recording.steps.length > task.setUp.length;
  const caption = hasBegun
    ? drawSentence(playback, moment)
    : 'Choose the first command among the buttons of the task.';
  const goals = await judgeTask(task, moment.recording, moment.frame);
  if (drawing !== drawings) return;

  drawGoals(goals);
  const hasUsedAll = moment.steps.length >= task.setUp.length + task.commands.length;
  const verdict = isAtEnd ? drawTaskVerdict(goals, hasUsedAll) : null;
  const isSolved = goals.every(({ isMet }) => isMet);
  const button = isSolved
    ? drawNextCard({ kind: 'task', task })
    : tag('button', { class: 'again' }, 'Try another order');
  fill(find('.caption'), verdict ?? caption);
  fill(find('.next-steps'), verdict !== null && button);
}
