/**
 * The rules that concern a lab as a whole. Each says that something is missing. That is known only if the lines where it
 * belongs could be read, so a rule keeps quiet if they have a mistake.
 */
import { findWritesLimit } from '../../commands/shared/wait-limit.ts';
import { chaptersOf, listPlainExplanations, type LabPart, type Section } from '../lab.ts';
import { adviseOnCommandInText, findCommandsInText } from './commands-in-text.ts';
import type { MistakeList } from './mistake.ts';

type BlockPart = Extract<LabPart, { kind: 'block' }>;

/** Commands that fail if the cluster is not as expected, except for `wait writes LIMIT`. */
const assertions = new Set(['expect', 'expect-exit', 'check', 'diff', 'wait']);

/** `sections` begins with the text before the first heading. */
export function checkWhole(sections: readonly Section[], hasFront: boolean, mistakes: MistakeList): void {
  const bodyLine = sections[0]!.line;
  const isAllRead = !mistakes.hasAnyIn(bodyLine);

  for (const [i, { kind, heading, line, parts }] of sections.entries()) {
    const lacksAnswers = kind === 'predict' && !parts.some((part) => part.kind === 'question');
    if (lacksAnswers && !mistakes.hasAnyIn(line, sections[i + 1]?.line))
      mistakes.add(line, `"${heading}" has no list of answers.`);
  }

  const blocks = sections.flatMap(({ parts }) => parts.filter((part) => part.kind === 'block'));
  const first = blocks[0]?.block.commands[0];
  if (first !== undefined && first.words[0] !== 'up' && !mistakes.hasAnyIn(bodyLine, first.line))
    mistakes.add(first.line, 'The first command of a lab is `up`: it runs on a cluster of its own.');

  if (first !== undefined)
    for (const found of findCommandsInText(sections))
      if (found.doubtfulWords === undefined) mistakes.add(found.line, adviseOnCommandInText(found));

  if (!isAllRead) return;
  if (first === undefined) checkWithoutCommands(sections, hasFront, mistakes);
  else if (blocks.some(({ block }) => block.mark !== 'set-up')) checkMarks(blocks, mistakes);
}

/**
 * Tasks have their own clusters and plain questions need none, so a lab of these needs no other commands. Without front
 * matter it does: that is a script to which a question was added, and whose commands now count as prose.
 */
function checkWithoutCommands(all: readonly Section[], hasFront: boolean, mistakes: MistakeList): void {
  const plain = listPlainExplanations({ sections: all });
  const sections = all.filter((section) => !plain.includes(section));
  const judged = chaptersOf({ sections }).find(
    ({ question }) => question !== null && question.isPlain !== true,
  );
  const needsRun = judged?.question?.answers[0] ?? sections.find(({ kind }) => kind === 'explain');
  const asksReader = sections.some(({ kind }) => kind === 'task' || kind === 'predict');
  if (hasFront && asksReader && needsRun === undefined) return;
  mistakes.add(
    needsRun?.line ?? 1,
    'There is no block of commands. Put them between a line ` ```replab ` and a line ` ``` `, outside lists and quotations.',
  );
}

/** A lab that marks a block is an experiment: `weak` shows the problem, `fix` solves it, and an assertion proves that. */
function checkMarks(blocks: readonly BlockPart[], mistakes: MistakeList): void {
  const fixAt = blocks.findIndex(({ block }) => block.mark === 'fix');
  const fix = blocks[fixAt];
  if (fix === undefined) {
    const weak = blocks.findLast(({ block }) => block.mark === 'weak')!;
    mistakes.add(
      weak.line,
      'A block that begins with ` ```replab fix ` is missing. It holds the commands that solve the problem.',
    );
    return;
  }

  if (!blocks.slice(0, fixAt).some(({ block }) => block.mark === 'weak'))
    mistakes.add(
      fix.line,
      'A block that begins with ` ```replab weak ` is missing before the fix. It holds the commands that show the problem.',
    );

  const after = blocks.slice(fixAt).flatMap(({ block }) => (block.mark === 'set-up' ? block.commands : []));
  if (!after.some(({ words }) => assertions.has(words[0]!) && findWritesLimit(words) === null))
    mistakes.add(
      fix.line,
      'Nothing is expected after the fix, outside the blocks that are marked: without the fix the lab must fail.',
    );
}
