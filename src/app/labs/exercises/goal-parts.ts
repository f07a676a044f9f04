import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { shortenToCells } from '../../../lib/cells.ts';
import type { LabRun, LabStep } from '../run/lab-run.ts';
import type { CommandLine } from '../lab.ts';
import { valueText } from '../parse/placeholders.ts';
import { plainCommandText } from '../player/plain-command.ts';
import { keptNames } from '../parse/saved-names.ts';
import { readAnswerLine } from './answer-lines.ts';

/** The result of one command of a goal. A command whose result is not known has none. */
export type GoalFinding = { readonly isMet: true } | { readonly isMet: false; readonly miss: string | null };

/** `miss` stands below the list of the parts, and `sentence` can stand alone. */
interface GoalMiss {
  readonly miss: string | null;
  readonly sentence: string;
}

/** By the line of the command. */
export type GoalFindings = ReadonlyMap<number, GoalFinding>;

/** A part of the goal states something. The other commands only prepare the parts. */
export function isGoalPart(command: CommandLine): boolean {
  return ['expect', 'expect-exit'].includes(command.words[0]!) && keptNames(command).length === 0;
}

export function endSentence(text: string): string {
  return /[.!?]"?$/.test(text) ? text : `${text}.`;
}

export function labelGoalCommand(command: CommandLine): string {
  const { comment, words, text } = command;
  if (comment !== null) return endSentence(comment);
  if (words[0] === 'expect') return `\`${words.find((word) => /[\s.=]/.test(word)) ?? text}\` is true.`;
  const fails = words[0] === 'expect-exit' && !words[1]!.split(',').includes('0');
  return `\`${plainCommandText(command)}\` ${fails ? 'fails' : 'succeeds'}.`;
}

/**
 * The commands of a goal that can run on the learner's own cluster: those before the first that acts. They do not wait,
 * because they run again whenever the cluster changes.
 */
export function listLookingCommands(goal: readonly CommandLine[]): readonly CommandLine[] {
  const end = goal.findIndex(
    (one) => one.words[0] !== 'expect' && readAnswerLine(plainCommandText(one)).kind !== 'looks',
  );
  return (end < 0 ? goal : goal.slice(0, end)).map((one) => ({
    ...one,
    words: one.words.filter((word, i) => !/^--within(=|$)/.test(word) && one.words[i - 1] !== '--within'),
  }));
}

/** The fields of the results of `expect` and `expect-exit`, and of an error. */
interface CheckFacts {
  readonly expression?: string;
  readonly operands?: readonly { readonly text: string; readonly value: unknown }[];
  readonly seen?: number;
  readonly expected?: readonly number[];
  readonly document?: CheckFacts | null;
  readonly error?: { readonly what: string };
}

/**
 * Says in a sentence what is true instead of a missed command of a goal. If the
 * author's sentence has a mistake, `onMistake` gets it, and the student gets replab's own sentence.
 */
export async function describeMiss(
  run: LabRun,
  command: CommandLine,
  step: LabStep,
  onMistake?: (error: unknown) => void,
): Promise<GoalMiss> {
  const own = command.marks?.miss;
  const written = own ? await run.fill(own, command.line).catch(onMistake ?? (() => {})) : undefined;
  if (typeof written === 'string') return { miss: written, sentence: written };
  const miss = describeResult(command, step);
  const sentence = `Not true yet: ${labelGoalCommand(command)} ${miss ?? ''}`.trim();
  // A command that only prepares a part has no line of its own on the screen.
  return { miss: isGoalPart(command) ? miss : `Not true yet: ${labelGoalCommand(command)}`, sentence };
}

function describeResult(command: CommandLine, step: LabStep): string | null {
  const facts: CheckFacts = step.document ?? {};
  const error = facts.document?.error ?? facts.error;
  if (error !== undefined) return error.what.split('\n')[0]!;
  if (facts.seen === undefined) return describeComparison(facts);
  const subject = `\`${plainCommandText(command)}\``;
  if (facts.seen === exitCodes.violated) return `${subject} finds something wrong.`;
  if (facts.seen !== exitCodes.ok) return `${subject} fails for another reason.`;
  return `${subject} ${facts.expected?.includes(exitCodes.violated) ? 'finds nothing wrong' : 'succeeds'}.`;
}

const comparisonWords: Readonly<Record<string, string>> = {
  '=': '',
  '>=': 'at least ',
  '<=': 'at most ',
  '>': 'more than ',
  '<': 'less than ',
};

/** Only for one value that is compared with a constant. Several values would need their names, which are code. */
function describeComparison({ expression = '', operands = [] }: CheckFacts): string | null {
  const [operand, other] = operands;
  if (operand === undefined || other !== undefined || !expression.startsWith(operand.text)) return null;
  const [, operator, wanted] =
    /^\s*([<>]=?|=)\s*(-?[\d.]+|"[^"]*")\s*$/.exec(expression.slice(operand.text.length)) ?? [];
  if (operator === undefined) return null;
  const found = shortenToCells(valueText(operand.value), 40);
  return `replab finds ${typeof operand.value === 'string' ? `"${found}"` : found}, not ${comparisonWords[operator]}${wanted}.`;
}
