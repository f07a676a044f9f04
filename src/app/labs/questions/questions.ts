import { usageError } from '../../../cluster/control/errors/errors.ts';
import { LabPlayer, type LabSettingsOf } from '../player/lab-player.ts';
import {
  blocksOf,
  chaptersOf,
  explanationsOf,
  findTickedAnswer,
  hintsOf,
  withheldAnswerText,
  type Chapter,
  type Lab,
  type Question,
} from '../lab.ts';
import type { LabStep } from '../run/lab-run.ts';
import { saidWithBusy } from '../run/step-output.ts';
import { plainCommandText, readPlainAnswer } from '../player/plain-command.ts';
import { blankOut } from '../parse/placeholders.ts';
import { headingPage } from '../output/show.ts';
import { answerLetters, type AnswerFile } from '../exercises/answer-file.ts';
import type { Talk, Talking } from '../exercises/talk.ts';
import type { JudgedAnswer } from '../exercises/task.ts';

export function listQuestions(lab: Lab): readonly Question[] {
  return chaptersOf(lab).flatMap(({ question }) => (question === null ? [] : [question]));
}

/** `proved`: the index of the answer that the run proved right; null if the run failed. */
export function judgePrediction(
  question: Question,
  answer: string | null,
  proved: number | null,
): JudgedAnswer {
  if (answer === null) return { verdict: 'missing', why: null };
  const isPlain = question.isPlain === true;
  const right = isPlain ? findTickedAnswer(question) : proved;
  if (right === null)
    return {
      verdict: 'unknown',
      why: isPlain ? withheldAnswerText : 'The commands of the lab did not run as it expects.',
    };
  if (answer === answerLetters[right]) return { verdict: 'right', why: null };
  return {
    verdict: 'wrong',
    why: `${isPlain ? 'The right answer is' : 'The run gave'} ${answerLetters[right]}, not ${answer}.`,
  };
}

/** Runs the lab, and returns the index of the right answer to each question, up to the first chapter that fails. */
export async function findRightAnswers(
  lab: Lab,
  settingsOf: LabSettingsOf,
): Promise<readonly (number | null)[]> {
  const player = openQuestions(lab, settingsOf);
  const rights: (number | null)[] = [];
  try {
    for (const i of listQuestions(lab).keys()) {
      const { right, verdict } = await player.play(i, () => {});
      if (verdict !== 'passed') break;
      rights.push(right);
    }
    return rights;
  } finally {
    await player.close();
  }
}

/** Asks the questions that have no answer yet, and runs the lab after each. `keep` is called before and after the run. */
export async function* askQuestions(
  lab: Lab,
  earlier: AnswerFile['questions'],
  talk: Talk,
  settingsOf: LabSettingsOf,
  keep: (index: number, answer: AnswerFile['questions'][number]) => void,
): Talking {
  const player = openQuestions(lab, settingsOf);
  try {
    for (const [i, chapter] of player.chapters.entries()) {
      if (chapter.question !== null && earlier[i]!.answer !== null) continue;
      yield* talk.pauseAfterVerdict();
      if (talk.isOver) return;
      yield* showText(chapter, talk);
      if (chapter.question === null) continue;
      const answer = yield* askLetter(chapter.question, hintsOf(chapter), talk);
      if (talk.isOver) return;
      if (answer !== null) keep(i, { answer, verdict: 'unknown' });
      const steps: LabStep[] = [];
      const playing = player.play(i, (step) => steps.push(step));
      const played = yield* talk.during('running the commands of the lab', playing);
      settingsOf().signal.throwIfAborted();
      const judged = judgePrediction(
        chapter.question,
        answer,
        played.verdict === 'passed' ? played.right : null,
      );
      keep(i, { answer, verdict: judged.verdict });
      yield judged.why === withheldAnswerText
        ? talk.output(`Your answer is saved. ${judged.why}`)
        : talk.verdict(judged);
      if (steps.length > 0) yield* talk.pauseAfterVerdict('Press Enter to see why.');
      if (talk.isOver) return;
      for (const step of steps) yield* showStep(lab, step, talk);
      for (const { heading, text } of played.after) yield talk.text(`${headingPage(heading)}\n\n${text}`);
      talk.holdScreen();
    }
  } finally {
    await player.close();
  }
}

/** A check that has passed shows only the author's sentence. */
function* showStep(lab: Lab, step: LabStep, talk: Talk): Generator<ReturnType<Talk['output']>> {
  const { text, comment, verdict } = step;
  if (comment !== null) yield talk.output(`# ${comment}`, 'dim');
  if (verdict === 'passed' && text.startsWith('expect ')) return;
  const command = blocksOf(lab)
    .flatMap(({ commands }) => commands)
    .find(({ line }) => line === step.line);
  const isPlain = talk.isTerminal && verdict === 'passed' && command !== undefined;
  yield talk.output(`$ ${isPlain ? plainCommandText(command) : text}`, 'dim');
  yield talk.output(isPlain ? readPlainAnswer(command, step).lines.join('\n') : saidWithBusy(step));
}

function openQuestions(lab: Lab, settingsOf: LabSettingsOf): LabPlayer {
  const sections = lab.sections.filter(({ kind }) => kind !== 'task');
  // The player must end when its caller is interrupted too.
  return new LabPlayer({ ...lab, sections }, (leaving) =>
    settingsOf(AbortSignal.any([leaving, settingsOf().signal])),
  );
}

/** Prints a chapter up to its question, with the commands before the question. */
function* showText(chapter: Chapter, talk: Talk): Generator<ReturnType<Talk['text']>> {
  const after = chapter.question === null ? [] : explanationsOf(chapter);
  for (const section of chapter.sections) {
    if (section.kind === 'hints' || after.includes(section)) continue;
    if (section.heading !== null) yield talk.text(headingPage(section.heading));
    for (const part of section.parts) {
      if (part.kind === 'question') return;
      if (part.kind === 'text') yield talk.text(blankOut(part.markdown));
      else yield talk.text(['```', ...part.block.commands.map(({ text }) => text), '```'].join('\n'));
    }
  }
}

/** Null: the student has skipped the question, or has left. */
export async function* askLetter(
  { answers }: Question,
  hints: readonly string[],
  talk: Talk,
): Talking<string | null> {
  const letters = answerLetters.slice(0, answers.length);
  const waiting = [...hints];
  yield talk.text(answers.map(({ text }, i) => `${letters[i]}) ${text}`).join('\n\n'));
  for (;;) {
    yield talk.text(`Type ${letters.join(', ')}, or \`hint\`, \`skip\`, \`quit\`. Your first answer counts.`);
    const line = (yield* talk.ask())?.toLowerCase() ?? 'skip';
    if (line === 'skip') return null;
    const letter = line.replace(/^\(?(\w)[).]$/, '$1');
    if (letters.includes(letter)) return letter;
    const refusal = `${JSON.stringify(line)} is no answer to this question.`;
    if (line === 'hint') yield talk.text(waiting.shift() ?? 'There are no more hints.');
    else if (talk.isTerminal) yield talk.output(refusal, 'bad');
    // A script cannot correct itself: the question would swallow all its commands.
    else throw usageError('lab', `${refusal} Write ${letters.join(', ')} or \`skip\` before this line.`);
  }
}
