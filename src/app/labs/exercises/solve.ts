import { existsSync, statSync } from 'node:fs';
import { userInfo } from 'node:os';
import { setImmediate as nextTurn } from 'node:timers/promises';
import packageJson from '../../../../package.json' with { type: 'json' };
import { inputLimits } from '../../../lib/input-limits.ts';
import type { CommandResult, Context, StreamItem } from '../../cli/command.ts';
import type { LabAsked } from '../asked.ts';
import { readText } from '../../../cluster/user-files/input.ts';
import { checkOutput } from '../../../cluster/user-files/replace.ts';
import { isOwnLab } from '../../commands/shared/lab-names.ts';
import { table } from '../../text/table.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes, outcomeOf, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import type { LabAid, PromptEnding } from '../aid.ts';
import type { TypedLines } from '../../cli/typed-lines.ts';
import type { LabSettingsOf } from '../player/lab-player.ts';
import { labNameFault } from '../catalogue.ts';
import type { Lab } from '../lab.ts';
import { markLabDone } from '../course/progress.ts';
import { tellLabFinished } from '../course/standing-text.ts';
import { warnOfUnreadAnswers } from '../output/skipped.ts';
import {
  answerSchema,
  longestStudentName,
  makePrintable,
  readAnswerFile,
  writeAnswerFile,
  type AnswerFile,
} from './answer-file.ts';
import { digestLab, isDigestOf } from './handout.ts';
import { askQuestions, listQuestions } from '../questions/questions.ts';
import { answerPaints, Talk, type Talking } from './talk.ts';
import { answerWords, listGradedTasks } from './task.ts';
import { TaskSession } from './task-session.ts';
import { TaskWork, type TaskWorkOptions } from './task-work.ts';
import { tryOr } from '../../../lib/try-or.ts';

/** Asks the questions and tasks of a lab, and writes the file that the student hands in. Throws ReplabError. */
export async function solveLab(
  lab: Lab,
  asked: LabAsked,
  context: Context,
  aid: LabAid,
  settingsOf: LabSettingsOf,
): Promise<CommandResult> {
  const graded = { ...lab, tasks: listGradedTasks(lab) };
  if (listQuestions(lab).length + graded.tasks.length === 0)
    throw usageError('lab', `${lab.name} has no questions and no tasks to grade.`);
  // The file of answers has the name of the lab, by which `lab grade` finds it.
  const nameFault = labNameFault(lab.name);
  if (nameFault !== null)
    throw usageError('lab', `To hand in answers, rename ${lab.file}, and let it end in .md. ${nameFault}`);
  const student = checkStudentName(asked.student ?? (await askStudentName(lab, asked, aid, context.signal)));
  const empty = makeEmptyAnswers(lab, student, context.rng.seed);
  const path = asked.out ?? nameAnswerFile(lab, student);
  const earlier = readEarlierAnswers(path, empty);
  const script = asked.from === null ? null : await readScript(context, asked.from);
  let answers = empty;
  let ending: PromptEnding | null = null;
  const keep = (changed: Partial<AnswerFile>): void => {
    answers = { ...answers, ...changed };
    writeAnswerFile(path, answers);
  };
  const seeded: LabSettingsOf = (signal) => ({ ...settingsOf(signal), seed: answers.seed });
  async function* talkThrough(typed: TypedLines): Talking<PromptEnding> {
    const talk = new Talk(aid, typed, context.signal);
    // The lines of a script answer everything in order, so a script always begins at the start.
    if (typed.isTerminal && earlier !== null) {
      // A new release may reword its own labs, and students keep their answers.
      if (!(isOwnLab(lab.file) || isDigestOf(lab, earlier.digest)) || !hasSameParts(earlier, empty))
        throw new ReplabError('answers-exist', { path, lab: lab.name });
      keep({ ...earlier, version: empty.version });
      yield talk.text(`You continue with your answers in \`${path}\`.`);
    } else if (earlier === null) keep({});
    yield* askQuestions(lab, answers.questions, talk, seeded, (i, answer) =>
      keep({ questions: answers.questions.with(i, answer) }),
    );
    const open = graded.tasks.flatMap((task, i): OpenTask[] => {
      const { commands, verdict } = answers.tasks[i]!;
      const keepTask: OpenTask['keep'] = (answer) => keep({ tasks: answers.tasks.with(i, answer) });
      return verdict === 'right' ? [] : [{ lab: graded, task, settings: seeded(), keep: keepTask, commands }];
    });
    return yield* askTasks(open, talk, typed, aid);
  }
  async function* items(): Talking {
    const typed = script ?? aid.typed('> ');
    try {
      ending = yield* talkThrough(typed);
    } finally {
      typed.close();
      if ((context.signal.aborted || ending === 'interrupt') && answers !== empty)
        yield { json: null, text: () => `\nYour answers so far are in ${path}` };
    }
    if (ending === 'interrupt') return;
    yield sumUpAnswers(graded, answers, answers === empty ? null : path);
    if (ending === 'go-on' || findAnswersExit(answers) === exitCodes.ok) {
      markLabDone(context.root, lab);
      yield tellLabFinished(context.root, lab, aid);
    }
  }
  return {
    kind: 'stream',
    items: items(),
    exit: () => (ending === 'interrupt' ? exitCodes.interrupted : findAnswersExit(answers)),
  };
}

/** A task without a right answer, and the commands of an earlier session. */
type OpenTask = TaskWorkOptions & { readonly commands: readonly string[] };

async function* askTasks(
  tasks: readonly OpenTask[],
  talk: Talk,
  typed: TypedLines,
  aid: LabAid,
): Talking<PromptEnding> {
  const { showTasks, calledElsewhere } = aid;
  if (showTasks && typed.isTerminal && tasks.length > 0) {
    yield* talk.pauseAfterVerdict();
    if (talk.isOver) return 'leave';
    typed.close();
    // Node.js stops reading the terminal a tick later. A screen that opened before that would get no keys.
    await nextTurn();
    const works = tasks.map((one) => new TaskWork(one, one.commands));
    return await showTasks(works, { position: null, following: 'finish' });
  }
  for (const one of tasks)
    if (!talk.isOver) yield* new TaskSession({ ...one, talk, calledElsewhere }, one.commands).solve();
  if (talk.isOver) return 'leave';
  await warnOfUnreadAnswers(typed, aid);
  return 'go-on';
}

function nameAnswerFile(lab: Lab, student: string): string {
  return `${lab.name}.${student.toLowerCase().replaceAll(/[^\p{L}\d]+/gu, '-')}.json`;
}

/** A script is not asked, and neither is a student who has begun under the login name. */
async function askStudentName(
  lab: Lab,
  { from }: LabAsked,
  aid: LabAid,
  signal: AbortSignal,
): Promise<string> {
  const login = findLoginName();
  if (!aid.isInteractive || from !== null || existsSync(nameAnswerFile(lab, login))) return login;
  const typed = aid.typed(
    `Your name, for the file to hand in${login === '' ? '' : ` (Enter: ${makePrintable(login)})`}: `,
  );
  const name = await typed.next().finally(() => typed.close());
  signal.throwIfAborted();
  return name?.trim() || login;
}

function checkStudentName(given: string): string {
  const name = given.trim();
  if (name !== '' && name.length <= longestStudentName && name === makePrintable(name)) return name;
  throw usageError('lab', `Give your name with --student, in at most ${longestStudentName} characters.`);
}

function findLoginName(): string {
  // In a container, the user may have no entry in the system's list.
  return tryOr(() => process.env['USER'] || userInfo().username, '');
}

function makeEmptyAnswers(lab: Lab, student: string, seed: number): AnswerFile {
  return {
    schema: answerSchema,
    student,
    lab: lab.name,
    digest: digestLab(lab),
    version: packageJson.version,
    seed,
    questions: listQuestions(lab).map(() => ({ answer: null, verdict: 'missing' })),
    tasks: listGradedTasks(lab).map(() => ({ commands: [], verdict: 'missing' })),
  };
}

/** Null: the file is missing or empty. Throws if it is anything but this student's answers to this lab. */
function readEarlierAnswers(path: string, { lab, student }: AnswerFile): AnswerFile | null {
  checkOutput('lab', path, 'answer file');
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined || (found.isFile() && found.size === 0)) return null;
  const earlier = readAnswerFile(path);
  if (typeof earlier !== 'string' && earlier.lab === lab && earlier.student === student) return earlier;
  throw new ReplabError('answers-exist', { path, lab });
}

function hasSameParts(a: AnswerFile, b: AnswerFile): boolean {
  return a.questions.length === b.questions.length && a.tasks.length === b.tasks.length;
}

async function readScript(context: Context, path: string): Promise<TypedLines> {
  const lines = (await readText(context, path, inputLimits.answers)).split('\n').values();
  return { isTerminal: false, next: () => Promise.resolve(lines.next().value ?? null), close() {} };
}

function findAnswersExit({ questions, tasks }: AnswerFile): ExitCode {
  const verdicts = new Set([...questions, ...tasks].map(({ verdict }) => verdict));
  if (verdicts.has('wrong') || verdicts.has('missing')) return exitCodes.wrongAnswer;
  return verdicts.has('unknown') ? exitCodes.inconclusive : exitCodes.ok;
}

/** `file`: null if a script answered nothing, so that the earlier file is still there. */
function sumUpAnswers(lab: Lab, answers: AnswerFile, file: string | null): StreamItem {
  const exit = findAnswersExit(answers);
  const rows = [
    ...answers.questions.map(({ verdict }, i) => ({ part: `question ${i + 1}`, verdict })),
    ...answers.tasks.map(({ verdict }, i) => ({ part: `task ${i + 1}: ${lab.tasks[i]!.title}`, verdict })),
  ];
  const right = rows.filter(({ verdict }) => verdict === 'right').length;
  const isWithheld = listQuestions(lab).map(
    (one, i) => one.isPlain === true && answers.questions[i]!.verdict === 'unknown',
  );
  const cells = rows.map(({ part, verdict }, i) => [
    part,
    {
      text: isWithheld[i] === true ? 'your teacher grades it' : answerWords[verdict],
      paint: answerPaints[verdict],
    },
  ]);
  const end = [
    `${right} of ${rows.length} right.`,
    file === null ? 'Your earlier file is unchanged.' : `Hand in ${file}`,
    ...(answers.tasks.every(({ verdict }) => verdict === 'right')
      ? []
      : ['To go on with the tasks, run `lab solve` again in a terminal.']),
  ];
  return {
    json: { ...answers, file, exit, outcome: outcomeOf(exit) },
    text: (style) => `\n${table(['PART', 'VERDICT'], cells, style)}\n\n${end.join('\n')}`,
  };
}
