import { statSync } from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { checkJsonDepth, explainUnreadable, readUserFile } from '../../../cluster/user-files/read.ts';
import { inputLimits } from '../../../lib/input-limits.ts';
import { describeRepeatedField, hasRepeatedField } from '../../../lib/repeated-fields.ts';
import { count } from '../../../lib/text.ts';
import { labNameFault } from '../catalogue.ts';
import { answerBounds } from './answer-lines.ts';
import { answerVerdicts } from './task.ts';
import { isNewerFormat } from '../../../lib/format-version.ts';
import { replaceUserFile } from '../../../cluster/user-files/replace.ts';
import { findWrongField, jsonCount, jsonObject } from '../../../cluster/control/json-schemas.ts';

export const answerSchema = 'replab.answers/1';

export const answerLetters: readonly string[] = ['a', 'b', 'c', 'd'];
export const longestStudentName = 60;
const maxAnswers = 100;

const textUpTo = (max: number): v.GenericSchema<string> => v.pipe(v.string(), v.maxLength(max));
const listUpTo = <T>(max: number, item: v.GenericSchema<T>): v.GenericSchema<readonly T[]> =>
  v.pipe(v.array(item), v.maxLength(max));

const verdict = v.picklist(answerVerdicts);
const question = v.object({ answer: v.nullable(v.picklist(answerLetters)), verdict });
const task = v.object({ commands: listUpTo(answerBounds.lines, textUpTo(answerBounds.lineLength)), verdict });

const answerFile = v.object({
  schema: v.literal(answerSchema),
  student: v.pipe(textUpTo(longestStudentName), v.regex(/\S/)),
  /** A name, never a path. */
  lab: v.pipe(
    v.string(),
    v.check((name) => labNameFault(name) === null),
  ),
  /** See `digestLab`. */
  digest: textUpTo(64),
  /** The version of replab. */
  version: textUpTo(64),
  // With a seed that `--seed` refuses, the set-up would fail, and a wrong answer would become "cannot tell".
  seed: v.pipe(jsonCount, v.maxValue(10 ** 15 - 1)),
  /** In the order of the lab. */
  questions: listUpTo(maxAnswers, question),
  tasks: listUpTo(maxAnswers, task),
});

/** The file that a student hands in. Its verdicts are only claims. */
export type AnswerFile = Readonly<v.InferOutput<typeof answerFile>>;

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
  if (v.is(jsonObject, value) && isNewerFormat(value['schema'], answerSchema))
    return 'A newer replab has written it.';
  if (!v.is(jsonObject, value) || value['schema'] !== answerSchema)
    return '`replab lab solve` did not write it.';
  const wrong = findWrongField(answerFile.entries, value);
  if (wrong !== null) return `Its field "${wrong}" is not valid.`;
  const file = value as AnswerFile;
  const unknown = listUnknownFields(file).length;
  if (unknown > 0) note(`It has ${count(unknown, 'field')} that replab does not read.`);
  return file;
}

function listUnknownFields(file: AnswerFile): readonly string[] {
  const listOthers = (one: object, known: v.ObjectEntries): readonly string[] =>
    Object.keys(one).filter((name) => !Object.hasOwn(known, name));
  return [
    ...listOthers(file, answerFile.entries),
    ...file.questions.flatMap((one) => listOthers(one, question.entries)),
    ...file.tasks.flatMap((one) => listOthers(one, task.entries)),
  ];
}

/** Replaces the characters that could move a terminal's cursor, break a line or turn text around. */
export function makePrintable(text: string): string {
  return text.replaceAll(/[\p{C}\p{Zl}\p{Zp}]/gu, '?');
}
