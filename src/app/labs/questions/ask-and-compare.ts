import type { StreamItem } from '../../cli/command.ts';
import { pushed } from '../../commands/shared/streams.ts';
import type { LabAid } from '../aid.ts';
import { answerLetters } from '../exercises/answer-file.ts';
import { askLetter } from './questions.ts';
import { Talk, type Talking } from '../exercises/talk.ts';
import { blocksOf, chaptersOf, engineOfLab, hintsOf, type Block, type Lab, type Question } from '../lab.ts';
import { sumText } from '../output/report-text.ts';
import { compareRuns } from '../output/side-by-side.ts';
import { blankOut } from '../parse/placeholders.ts';
import type { LabResult } from '../run/run-lab.ts';

/**
 * Asks the questions of one lab, tells after each how the engines behaved, and ends with their comparison. `labs` has the lab
 * for each engine. `run` runs them all to their end, and is called after the first answer.
 */
export async function* askAndCompare(
  labs: readonly Lab[],
  run: (push: (item: StreamItem) => void) => Promise<readonly LabResult[]>,
  aid: LabAid,
  signal: AbortSignal,
): Talking {
  const engines = labs.map(engineOfLab);
  const typed = aid.typed('> ');
  const talk = new Talk(aid, typed, signal);
  const chapters = chaptersOf(labs[0]!);
  let results: readonly LabResult[] = [];
  let told = 0;
  try {
    for (const [i, chapter] of chapters.entries()) {
      const { question } = chapter;
      let answer: string | null = null;
      if (question !== null) {
        const { line } = question.answers[0]!;
        yield talk.text(retell(labs, told, line));
        told = line;
        answer = yield* askLetter(question, hintsOf(chapter), talk);
      }
      if (talk.isOver) return;
      if (i === 0) yield* pushed<StreamItem>(async (push) => (results = await run(push)));
      signal.throwIfAborted();
      if (question === null) continue;
      for (const result of results) yield tellOutcome(question, answer, result, talk);
      talk.holdScreen();
      yield* talk.pauseAfterVerdict();
      if (talk.isOver) return;
    }
  } finally {
    typed.close();
  }
  yield {
    json: null,
    text: (style) => [...compareRuns(results, engines, aid.width, style), sumText(results, style)].join('\n'),
  };
  yield talk.text('To watch each step and read the explanation, run the lab with a single `--engine`.');
}

/** The prose between two lines of the lab. Comments stand in for the commands, if all engines share them. */
function retell(labs: readonly Lab[], after: number, upTo: number): string {
  const sentencesOf = ({ commands }: Block): readonly string[] =>
    commands.flatMap(({ comment, marks }) =>
      [marks?.sentence ?? comment, marks?.point].flatMap((one) => one || []),
    );
  const ofEngines = labs.map((lab) => blocksOf(lab).flatMap(sentencesOf));
  return labs[0]!.sections
    .flatMap(({ kind, parts }) => (kind === 'prose' || kind === 'predict' ? parts : []))
    .filter(({ line }) => line > after && line <= upTo)
    .map((part) => {
      if (part.kind === 'question') return '';
      if (part.kind === 'text') return blankOut(part.markdown) === part.markdown ? part.markdown : '';
      return sentencesOf(part.block)
        .filter((sentence) => ofEngines.every((own) => own.includes(sentence)))
        .join(' ');
    })
    .join('\n\n');
}

function tellOutcome(
  { text, answers }: Question,
  answer: string | null,
  { lab, steps }: LabResult,
  talk: Talk,
): StreamItem {
  const step = steps.find(
    (one) => one.kind === 'question' && one.line === answers[0]!.line && one.text === text,
  );
  const right = answers.findIndex((one) => one.text === step?.said);
  if (right < 0) return talk.output(`${lab.engine}: this run did not answer the question.`, 'caution');
  const outcome = `${answerLetters[right]}) ${answers[right]!.text}`;
  if (answer === null) return talk.output(`${lab.engine}: ${outcome}`);
  return answer === answerLetters[right]
    ? talk.output(`${lab.engine}: you were right: ${outcome}`, 'good')
    : talk.output(`${lab.engine}: not ${answer}), but ${outcome}`, 'bad');
}
