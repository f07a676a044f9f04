import { splitWords } from '../../../lib/shell-words.ts';

/** The marks in the comments of a command. They change the screen, and never how a lab runs. */
export interface StepMarks {
  /** The unmarked lines, and the text after `set-up:`. The text after `check:` is only in the comment. */
  readonly sentence: string;
  readonly isSetUp: boolean;
  /** The text after `point:`. */
  readonly point?: string;
  /** The keys after `show:`. With none, the picture chooses again. */
  readonly keys?: readonly string[];
  /** `show: nothing` gives the whole screen of this step to its text. */
  readonly isTextOnly: boolean;
  /** The texts after `output:`. The step shows only lines that contain one of them. */
  readonly output?: readonly string[];
  /** The text after `miss:`. In the goal of a task, it says what is true if the command does not pass. */
  readonly miss?: string;
}

const markedLine = /^(point|set-up|check|show|output|miss):(?:\s+|$)(.*)$/;
const isOutOfPlace = (line: string, isGoal: boolean): boolean => !isGoal && /^miss ?:/i.test(line);

/** Why a comment line that looks like a mark does not work as one; null if it works, or is plain prose. */
export function findMarkFlaw(line: string, hasCommand: boolean, isGoal = false): string | null {
  if (isOutOfPlace(line, isGoal)) return null;
  const [, name, text = ''] = markedLine.exec(line) ?? [];
  if (name === undefined) {
    const meant = /^(point|set[- _]?up|check|show|output|miss) ?:/i.exec(line)?.[1]?.toLowerCase();
    if (meant === undefined) return null;
    return `this comment is only text. As a mark, it begins with "# ${meant.startsWith('set') ? 'set-up' : meant}: ".`;
  }
  if (!hasCommand) return `the mark ${name}: has no effect. Put it directly above a command.`;
  const isOpen = (name === 'show' || name === 'output') && splitWords(text).type === 'open';
  return isOpen ? `a quote in the mark ${name}: is not closed.` : null;
}

/** Reads the comment lines of one command. It refuses nothing, because any comment is valid in a lab. */
export function readComments(
  lines: readonly string[],
  isGoal = false,
): {
  readonly comment: string | null;
  readonly marks?: StepMarks;
} {
  const texts = new Map<string, string>();
  let open = 'sentence';
  for (const line of lines) {
    const [, name = open, text = line] = isOutOfPlace(line, isGoal) ? [] : (markedLine.exec(line) ?? []);
    texts.set(name, joinTexts(texts.get(name), text));
    // A sentence can go on in the next line, and a list cannot.
    if (name !== 'show' && name !== 'output') open = name;
  }
  const sentence = joinTexts(texts.get('sentence'), texts.get('set-up'));
  const [point, keys, output, miss] = ['point', 'show', 'output', 'miss'].map((name) => texts.get(name));
  const comment = joinTexts(joinTexts(sentence, texts.get('check')), point) || null;
  if ([...texts.keys()].every((name) => name === 'sentence')) return { comment };
  const marks: StepMarks = {
    sentence,
    isSetUp: texts.has('set-up'),
    ...(point === undefined ? {} : { point }),
    isTextOnly: keys === 'nothing',
    ...(keys === undefined || keys === 'nothing' ? {} : { keys: splitList(dropCommas(keys)) }),
    ...(output === undefined ? {} : { output: splitList(output) }),
    ...(miss === undefined ? {} : { miss }),
  };
  return { comment, marks };
}

/** Removes the sentence of each point from a text. The bare mark stays, so the steps are the same. */
export function blankPoints(text: string): string {
  let isInPoint = false;
  const lines = text.split('\n').flatMap((line) => {
    const [, start, comment] = /^(\s*#+\s*)(.*)$/.exec(line) ?? [];
    const name = markedLine.exec(comment ?? '')?.[1];
    if (name === 'show' || name === 'output') return [line];
    if (comment !== undefined && name === undefined) return isInPoint ? [] : [line];
    isInPoint = name === 'point';
    return [isInPoint ? `${start}point:` : line];
  });
  return lines.join('\n');
}

function joinTexts(first = '', second = ''): string {
  return `${first} ${second}`.trim();
}

/** A comma between keys is a space. A key that contains one stands in quotes. */
function dropCommas(keys: string): string {
  return keys.replaceAll(/"[^"]*"|'[^']*'|,/g, (found) => (found === ',' ? ' ' : found));
}

function splitList(text: string): readonly string[] {
  const split = splitWords(text);
  return split.type === 'words' ? split.words.map((word) => word.text) : text.split(/\s+/);
}
