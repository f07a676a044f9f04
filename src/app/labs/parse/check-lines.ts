import { faultKinds } from '../../../faults/faults.ts';
import { didYouMean } from '../../../lib/closest-word.ts';
import { parseDuration } from '../../../lib/duration.ts';
import { describePasted, retypePasted } from '../../../lib/pasted.ts';
import { splitWords } from '../../../lib/shell-words.ts';
import { badWritesLimit, findWritesLimit } from '../../commands/shared/wait-limit.ts';
import { clusterCommands } from '../../commands/commands.ts';
import { faultyLab, type FaultyLab, type Opened } from '../catalogue.ts';
import { blocksOf, type CommandLine, type Lab } from '../lab.ts';
import { MistakeList } from './mistake.ts';
import { findClusterName, findFirstCluster } from '../run/named-clusters.ts';
import { findExpressionMistake } from './lab-syntax.ts';
import { listExpressionWords } from './saved-names.ts';
import { adviseOnCommandInText, findCommandsInText } from './commands-in-text.ts';
import { innerOf, lineRefusal } from './line-refusal.ts';

/** Says why a command line is not valid; null if it is valid. */
export type LineFault = (words: readonly string[]) => Promise<string | null>;

/**
 * Checks all command lines before any of them runs, and moves labs with an invalid one to `faulty`. The lines of a file
 * that is already faulty are checked too, so that its author gets all mistakes at once.
 */
export async function checkEach(opened: Opened, lineFault: LineFault): Promise<Opened> {
  const labs: Lab[] = [];
  const faulty: FaultyLab[] = [];
  const check = async (name: string, draft: Lab | null, mistakes: MistakeList): Promise<void> => {
    try {
      if (draft !== null) await checkLines(draft, lineFault, mistakes);
      mistakes.throwIfAny();
      labs.push(draft!);
    } catch (error) {
      faulty.push(faultyLab(name, error));
    }
  };
  for (const { name, error } of opened.faulty) {
    const mistakes = MistakeList.of(error);
    await check(name, mistakes.draft, mistakes);
  }
  for (const lab of opened.labs) await check(lab.name, lab, new MistakeList(lab.file));
  return { labs, faulty };
}

async function checkLines(lab: Lab, lineFault: LineFault, mistakes: MistakeList): Promise<void> {
  const ofBlocks = new Set(blocksOf(lab).flatMap(({ commands }) => commands));
  const ofTasks = lab.tasks.flatMap(({ setUp, goal, examples }) => [
    ...setUp,
    ...goal,
    ...examples.flatMap(({ commands }) => commands),
  ]);
  for (const command of [...ofBlocks, ...ofTasks]) {
    if (mistakes.isFull) return;
    const detail =
      (await findPastedQuotes(command, lineFault)) ??
      (await findLineMistake(command.words, lineFault)) ??
      (ofBlocks.has(command) ? (findFaultInOtherCluster(lab, command) ?? findBadExpectation(command)) : null);
    if (detail !== null) mistakes.add(command.line, detail + adviseOnOutput(lab, command));
  }

  // `checkWhole` has refused the commands in the text that need no parser to be known.
  for (const found of ofBlocks.size === 0 ? [] : findCommandsInText(lab.sections))
    if (found.doubtfulWords !== undefined && (await lineFault(found.doubtfulWords)) === null)
      mistakes.add(found.line, adviseOnCommandInText(found));
}

/** A block without a language counts as commands, but may be a sample of output. */
function adviseOnOutput({ source }: Lab, { line, words }: CommandLine): string {
  const lineAbove = source.split('\n')[line - 2] ?? '';
  const isOutput =
    lineAbove.trim() === '```' && !Object.hasOwn(clusterCommands, words[0]!) && lineRefusal(words) === null;
  return isOutput ? ' If this block only shows output, begin it with ` ```text `.' : '';
}

/** Advises on a line such as `expect ‘last.value = "1"’`. The parser cannot, because it gets the words without their plain quotes. */
async function findPastedQuotes({ text, words }: CommandLine, lineFault: LineFault): Promise<string | null> {
  const pasted = /[‘“]/.test(text) && /['"]/.test(text) ? describePasted(text) : null;
  if (pasted === null) return null;
  // Without blanks in it, an expression is one word even so, and the parser accepts the line.
  if (!/^expect +[‘“]/.test(text) && (await lineFault(words)) === null) return null;

  const retyped = retypePasted(text);
  const split = splitWords(retyped.replace(/^! /, ''));
  const isValid = split.type === 'words' && (await lineFault(split.words.map((word) => word.text))) === null;
  return isValid ? pasted + didYouMean(retyped) : null;
}

async function findLineMistake(words: readonly string[], lineFault: LineFault): Promise<string | null> {
  // `readCommandLines` has checked it, and the parser does not know it.
  if (words[0] === 'sleep') return null;
  const limit = findWritesLimit(words);
  if (limit !== null && parseDuration(limit) === null) return badWritesLimit;

  const inner = words[0] === 'expect-exit' ? innerOf(words) : null;
  return lineRefusal(words) ?? (await lineFault(words)) ?? (inner === null ? null : await lineFault(inner));
}

function findBadExpectation(command: CommandLine): string | null {
  const words = listExpressionWords(command);
  return words.length === 1 ? findExpressionMistake(words[0]!) : null;
}

/** A run reads the hits of faults only from its first cluster. */
function findFaultInOtherCluster(lab: Lab, { words }: CommandLine): string | null {
  const name = findClusterName(words);
  const isForeign =
    Object.hasOwn(faultKinds, words[0] ?? '') && name !== null && name !== findFirstCluster(lab);
  return isForeign ? `A lab can use \`${words[0]}\` only in its first cluster, not in ${name}.` : null;
}
