import { statSync } from 'node:fs';
import { join } from 'node:path';
import { checkJsonDepth, explainUnreadable, readUserFile } from '../../../cluster/control/user-files.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { describeRepeatedField, hasRepeatedField } from '../../../lib/repeated-fields.ts';
import { count } from '../../../lib/text.ts';
import { labNameFault } from '../catalogue.ts';
import { answerBounds } from './answer-lines.ts';
import { answerVerdicts, type AnswerVerdict } from './task.ts';
import { isNewerFormat } from '../../../lib/format-version.ts';
import { replaceUserFile } from '../../commands/status/user-file.ts';

export const answerSchema = 'replab.answers/1';

/** The file that a student hands in. Its verdicts are only claims. */
export interface AnswerFile {
  readonly schema: typeof answerSchema;
  readonly student: string;
  /** A name, never a path. */
  readonly lab: string;
  /** See `digestLab`. */
  readonly digest: string;
  /** The version of replab. */
  readonly version: string;
  readonly seed: number;
  /** In the order of the lab. `answer`: a letter, or null. */
  readonly questions: readonly { readonly answer: string | null; readonly verdict: AnswerVerdict }[];
  readonly tasks: readonly { readonly commands: readonly string[]; readonly verdict: AnswerVerdict }[];
}

export const answerLetters: readonly string[] = ['a', 'b', 'c', 'd'];
export const longestStudentName = 60;
const mostAnswers = 100;

export function writeAnswerFile(path: string, answers: AnswerFile): void {
  replaceUserFile('lab', path, `${JSON.stringify(answers, null, 2)}\n`, 0o600);
}

/**
 * Reads a file that may be hostile. A string says why it is no answer file, and quotes nothing of it. `note` gets a
 * sentence for each kind of content that is left out.
 */
export function readAnswerFile(path: string, note: (text: string) => void = () => {}): AnswerFile | string {
  let value: unknown;
  try {
    if (statSync(path).isDirectory())
      return `It is a folder. Name the files in it: ${makePrintable(join(path, '*.json'))}`;
    const text = checkJsonDepth(readUserFile(path, inputLimits.answers), path, inputLimits.answers);
    value = JSON.parse(text);
    if (hasRepeatedField(text, value)) note(describeRepeatedField('It'));
  } catch (error) {
    if (error instanceof SyntaxError) return 'It is not JSON.';
    return explainUnreadable(error, path);
  }
  if (isRecord(value) && isNewerFormat(value['schema'], answerSchema))
    return 'A newer replab has written it.';
  if (!isRecord(value) || value['schema'] !== answerSchema) return '`replab lab solve` did not write it.';
  const wrong = Object.entries(fieldChecks).find(([name, isValid]) => !isValid(value[name]));
  if (wrong !== undefined) return `Its field "${wrong[0]}" is not valid.`;
  const file = value as unknown as AnswerFile;
  const unknown = listUnknownFields(file).length;
  if (unknown > 0) note(`It has ${count(unknown, 'field')} that replab does not read.`);
  return file;
}

function listUnknownFields(file: AnswerFile): readonly string[] {
  const listOthers = (one: object, known: readonly string[]): readonly string[] =>
    Object.keys(one).filter((name) => !known.includes(name));
  return [
    ...listOthers(file, ['schema', ...Object.keys(fieldChecks)]),
    ...file.questions.flatMap((one) => listOthers(one, ['answer', 'verdict'])),
    ...file.tasks.flatMap((one) => listOthers(one, ['commands', 'verdict'])),
  ];
}

const fieldChecks: Readonly<Record<Exclude<keyof AnswerFile, 'schema'>, (value: unknown) => boolean>> = {
  student: (value) => isText(value, longestStudentName) && value.trim() !== '',
  lab: (value) => typeof value === 'string' && labNameFault(value) === null,
  digest: (value) => isText(value, 64),
  version: (value) => isText(value, 64),
  // With a seed that `--seed` refuses, the set-up would fail, and a wrong answer would become "cannot tell".
  seed: (value) => typeof value === 'number' && /^\d{1,15}$/.test(String(value)),
  questions: (value) =>
    isAnswerList(value, ({ answer }) => answer === null || answerLetters.some((letter) => letter === answer)),
  tasks: (value) =>
    isAnswerList(value, ({ commands }) =>
      isList(commands, answerBounds.lines, (line) => isText(line, answerBounds.lineLength)),
    ),
};

function isAnswerList(value: unknown, isValid: (one: Readonly<Record<string, unknown>>) => boolean): boolean {
  return isList(
    value,
    mostAnswers,
    (one) => isRecord(one) && answerVerdicts.some((verdict) => verdict === one['verdict']) && isValid(one),
  );
}

function isList(value: unknown, most: number, isValid: (one: unknown) => boolean): boolean {
  return Array.isArray(value) && value.length <= most && value.every((one) => isValid(one));
}

function isText(value: unknown, most: number): value is string {
  return typeof value === 'string' && value.length <= most;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** Replaces the characters that could move a terminal's cursor, break a line or turn text around. */
export function makePrintable(text: string): string {
  return text.replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, '?');
}
