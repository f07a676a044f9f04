import type { DocumentResult } from '../../cli/command.ts';
import type { Style } from '../../../lib/style.ts';
import { table, type TableCell } from '../../text/table.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { formatCsv } from '../../../lib/csv.ts';
import { foldLine } from '../../../lib/fold.ts';
import { answerWords, type AnswerVerdict, type JudgedAnswer } from './task.ts';

export interface GradedAnswer extends JudgedAnswer {
  readonly kind: 'question' | 'task';
  /** Counted from 1 for each kind. */
  readonly number: number;
  /** The verdict that the file states. */
  readonly claimed: AnswerVerdict;
}

/** The result for one file. All texts are safe to print. */
export interface GradedFile {
  readonly file: string;
  /** Null if the file cannot be read. */
  readonly student: string | null;
  readonly lab: string | null;
  readonly seed: number | null;
  /** The reason why the file was not graded; null if it was. */
  readonly problem: string | null;
  readonly answers: readonly GradedAnswer[];
  /** Facts that the teacher should know, in sentences. */
  readonly notes: readonly string[];
}

/** The results of a file. The first ones need the teacher's attention most, so they decide the exit code. */
const results = {
  'false-claim': { text: 'FALSE CLAIM', paint: 'bad', exit: exitCodes.violated },
  'not-graded': { text: 'NOT GRADED', paint: 'bad', exit: exitCodes.violated },
  unknown: { text: 'cannot tell', paint: 'caution', exit: exitCodes.inconclusive },
  wrong: { text: 'not all right', paint: 'caution', exit: exitCodes.wrongAnswer },
  right: { text: 'all right', paint: 'good', exit: exitCodes.ok },
} as const satisfies Record<string, { text: string; paint: keyof Style; exit: ExitCode }>;

type FileResult = keyof typeof results;

/** The grades as a table, as CSV and as JSON. */
export function describeGrades(files: readonly GradedFile[], isCsv: boolean, width: number): DocumentResult {
  const worst = (Object.keys(results) as FileResult[]).find((result) =>
    files.some((file) => findResult(file) === result),
  );
  const json = {
    schema: 'replab.grades/1',
    files: files.map((file) => ({ ...file, result: findResult(file), ...countAnswers(file.answers) })),
  };
  return {
    kind: 'document',
    json,
    exit: results[worst ?? 'right'].exit,
    text: (style) => (isCsv ? writeCsv(files) : writeTable(files, style, width)),
  };
}

function findResult({ problem, answers }: GradedFile): FileResult {
  if (problem !== null) return 'not-graded';
  if (answers.some(isFalseClaim)) return 'false-claim';
  if (answers.some(({ verdict }) => verdict === 'unknown')) return 'unknown';
  return answers.length > 0 && answers.every(({ verdict }) => verdict === 'right') ? 'right' : 'wrong';
}

function isFalseClaim({ claimed, verdict }: GradedAnswer): boolean {
  return claimed === 'right' && (verdict === 'wrong' || verdict === 'missing');
}

function countAnswers(answers: readonly GradedAnswer[]) {
  return {
    right: answers.filter(({ verdict }) => verdict === 'right').length,
    unknown: answers.filter(({ verdict }) => verdict === 'unknown').length,
    of: answers.length,
    claimedRight: answers.filter(({ claimed }) => claimed === 'right').length,
  };
}

/** A sentence for each answer that is not right or not as the file says, and the notes. */
function listRemarks({ problem, answers, notes }: GradedFile): readonly string[] {
  const remarks = answers
    // A handout cannot judge a plain question, so its file claims nothing.
    .map((one) =>
      one.kind === 'question' && one.claimed === 'unknown' ? { ...one, claimed: one.verdict } : one,
    )
    .filter(({ verdict, claimed }) => verdict !== 'right' || claimed !== 'right')
    .map(({ kind, number, verdict, claimed, why }) => {
      const claim = claimed === verdict ? '' : `, but the file says "${answerWords[claimed]}"`;
      return `${kind} ${number}: ${answerWords[verdict]}${claim}.${why === null ? '' : ` ${why}`}`;
    });
  return [...(problem === null ? [] : [problem]), ...remarks, ...notes];
}

function writeTable(files: readonly GradedFile[], style: Style, width: number): string {
  const rows = files.map((file): TableCell[] => {
    const score = (kind: GradedAnswer['kind']): string => {
      const { right, of } = countAnswers(file.answers.filter((one) => one.kind === kind));
      return of === 0 ? '-' : `${right}/${of}`;
    };
    const student = { text: file.student ?? '-', paint: 'bold' } as const;
    return [student, file.lab ?? '-', score('question'), score('task'), results[findResult(file)], file.file];
  });
  const details = files.flatMap((file) => {
    const lines = listRemarks(file).flatMap((remark) => foldLine(`  ${remark}`, width));
    return lines.length === 0 ? [] : [[style.bold(file.file), ...lines].join('\n')];
  });
  const head = ['STUDENT', 'LAB', 'QUESTIONS', 'TASKS', 'RESULT', 'FILE'];
  return [table(head, rows, style, [2, 3]), ...details].join('\n\n');
}

function writeCsv(files: readonly GradedFile[]): string {
  const head = ['student', 'lab', 'right', 'unknown', 'of', 'claimed_right', 'result', 'file', 'remarks'];
  const rows = files.map((file) => {
    const { right, unknown, of, claimedRight } = countAnswers(file.answers);
    // A file that was not graded has no score, which differs from a score of 0.
    const counts = [right, unknown, of, claimedRight].map((one) =>
      file.problem === null ? String(one) : '',
    );
    const remarks = listRemarks(file).join(' ');
    return [file.student ?? '', file.lab ?? '', ...counts, findResult(file), file.file, remarks];
  });
  return formatCsv([head, ...rows]);
}
