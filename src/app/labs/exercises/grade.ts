import { resolve } from 'node:path';
import packageJson from '../../../../package.json' with { type: 'json' };
import { count } from '../../../lib/text.ts';
import type { DocumentResult } from '../../cli/command.ts';
import type { LabAsked } from '../asked.ts';
import { labNames, ownLabs } from '../../commands/shared/lab-names.ts';
import { describeError, ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { LabAid } from '../aid.ts';
import type { LabSettingsOf } from '../player/lab-player.ts';
import type { Lab } from '../lab.ts';
import { makePrintable, readAnswerFile, type AnswerFile } from './answer-file.ts';
import { describeGrades, type GradedAnswer, type GradedFile } from './grade-table.ts';
import { isDigestOf } from './handout.ts';
import { judgeTask } from './judge-task.ts';
import { findRightAnswers, judgePrediction, listQuestions } from '../questions/questions.ts';
import { listGradedTasks, type JudgedAnswer, type LabTask } from './task.ts';

interface GradingOptions {
  /** The teacher's labs. They come before those of replab with the same name. */
  readonly dir: string | null;
  readonly jobs: number;
  readonly settingsOf: LabSettingsOf;
  /** Opens and checks a lab of a folder. Throws ReplabError. */
  open(dir: string, name: string): Promise<Lab>;
  onProgress(done: number, all: number): void;
}

/** Runs `lab grade`. Throws ReplabError. */
export async function runGradeAction(
  { names, dir, jobs, csv }: Pick<LabAsked, 'names' | 'dir' | 'jobs' | 'csv'>,
  aid: Pick<LabAid, 'progress' | 'width'>,
  labs: Pick<GradingOptions, 'settingsOf' | 'open'>,
): Promise<DocumentResult> {
  // A mistyped folder is one error, and not a row for each file.
  if (dir !== null) labNames(dir);
  const progress = aid.progress();
  const onProgress = (done: number, all: number): void => progress.say(`graded ${done} of ${all}`);
  const graded = await gradeFiles(names, { ...labs, dir, jobs, onProgress }).finally(() => progress.end());
  return describeGrades(graded, csv, aid.width);
}

/** Grades each file, and returns the results in the order of the files. Rejects only if it is interrupted, or for a bug. */
async function gradeFiles(given: readonly string[], options: GradingOptions): Promise<readonly GradedFile[]> {
  const paths = [...new Map(given.map((path) => [resolve(path), path])).values()];
  const grader = new Grader(options);
  const waiting = [...paths.entries()];
  const graded: GradedFile[] = [];
  let done = 0;
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      options.onProgress(done, paths.length);
      graded[next[0]] = await grader.grade(next[1]);
      done += 1;
      options.settingsOf().signal.throwIfAborted();
    }
  };
  // Every job takes its cluster down before an error ends the command.
  const ended = await Promise.allSettled(Array.from({ length: options.jobs }, work));
  const failed = ended.find((one) => one.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
  return graded.map((one) => ({ ...one, notes: [...one.notes, ...noteOtherFiles(one, graded)] }));
}

class Grader {
  readonly #options: GradingOptions;
  readonly #labs = new Map<string, Promise<Lab>>();
  /** By lab and seed. */
  readonly #rights = new Map<string, Promise<readonly (number | null)[]>>();

  constructor(options: GradingOptions) {
    this.#options = options;
  }

  async grade(path: string): Promise<GradedFile> {
    const blank = { file: makePrintable(path), student: null, lab: null, seed: null, answers: [], notes: [] };
    const unread: string[] = [];
    const given = readAnswerFile(path, (note) => unread.push(note));
    if (typeof given === 'string') return { ...blank, problem: given };
    const head = { ...blank, student: makePrintable(given.student.trim()), lab: given.lab, seed: given.seed };
    try {
      const lab = await this.#open(given.lab);
      const answers = await this.#gradeQuestions(lab, given);
      for (const [i, task] of listGradedTasks(lab).entries()) {
        const { verdict, why } = await this.#gradeTask(lab, task, given.tasks[i], given.seed);
        const claimed = given.tasks[i]?.verdict ?? 'missing';
        answers.push({ kind: 'task', number: i + 1, claimed, verdict, why: why && makePrintable(why) });
      }
      return { ...head, problem: null, answers, notes: [...unread, ...noteDifferences(lab, given)] };
    } catch (error) {
      if (!(error instanceof ReplabError) || this.#options.settingsOf().signal.aborted) throw error;
      const { what, why } = describeError(error);
      const { dir } = this.#options;
      const advice =
        dir === null
          ? 'Name the folder of your labs with --dir.'
          : `It is not in ${dir}, and does not come with replab.`;
      return { ...head, problem: `${what} ${error.code === 'no-such-lab' ? advice : why}` };
    }
  }

  /** Never looks in the current folder, because a student could have handed in a lab there. */
  #open(name: string): Promise<Lab> {
    const { dir } = this.#options;
    const folder = dir !== null && labNames(dir).includes(name) ? dir : ownLabs();
    return this.#labs.getOrInsertComputed(name, () => this.#options.open(folder, name));
  }

  async #gradeQuestions(lab: Lab, { questions, seed }: AnswerFile): Promise<GradedAnswer[]> {
    const key = `${lab.name} ${seed}`;
    if (questions.some(({ answer }) => answer !== null) && !this.#rights.has(key))
      this.#rights.set(key, findRightAnswers(lab, this.#seeded(seed)));
    const rights = (await this.#rights.get(key)) ?? [];
    return listQuestions(lab).map((question, i) => ({
      kind: 'question',
      number: i + 1,
      claimed: questions[i]?.verdict ?? 'missing',
      ...judgePrediction(question, questions[i]?.answer ?? null, rights[i] ?? null),
    }));
  }

  /** A claim cannot make an answer right. It only causes a second run before the table says that it is false. */
  async #gradeTask(
    lab: Lab,
    task: LabTask,
    given: AnswerFile['tasks'][number] | undefined,
    seed: number,
  ): Promise<JudgedAnswer> {
    if (given === undefined || given.commands.length === 0) return { verdict: 'missing', why: null };
    const judge = (): Promise<JudgedAnswer> =>
      judgeTask({ lab, task, lines: given.commands }, this.#seeded(seed)());
    const first = await judge();
    if (first.verdict !== 'unknown' && first.verdict === given.verdict) return first;
    const second = await judge();
    if (first.verdict === 'unknown' || second.verdict === 'unknown' || first.verdict === second.verdict)
      return second;
    return {
      verdict: 'unknown',
      why: 'One run reached the goal and one did not: the answer depends on timing.',
    };
  }

  #seeded(seed: number): LabSettingsOf {
    return (signal) => ({ ...this.#options.settingsOf(signal), seed });
  }
}

function noteDifferences(lab: Lab, given: AnswerFile): readonly string[] {
  const { digest, version, questions, tasks } = given;
  const extra =
    questions.slice(listQuestions(lab).length).length + tasks.slice(listGradedTasks(lab).length).length;
  return [
    ...(extra === 0 ? [] : [`It has ${count(extra, 'answer')} more than the lab asks for.`]),
    ...(isDigestOf(lab, digest) ? [] : [`It answers another text of the lab than ${lab.file}.`]),
    ...(version === packageJson.version
      ? []
      : [`replab ${makePrintable(version)} wrote it, and this is ${packageJson.version}.`]),
  ];
}

function noteOtherFiles(one: GradedFile, all: readonly GradedFile[]): readonly string[] {
  const keyOf = ({ student, lab }: GradedFile): string =>
    `${lab} ${student?.normalize('NFKC').toLowerCase().replaceAll(/\s+/g, ' ')}`;
  const others = all.filter(
    (other) => other !== one && other.student !== null && keyOf(other) === keyOf(one),
  );
  return others.length === 0
    ? []
    : [`The same student answers this lab in ${others.map(({ file }) => file).join(', ')} too.`];
}
