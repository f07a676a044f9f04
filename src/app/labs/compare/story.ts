/**
 * A *story* is a script that `compare` plays once for each setting. Its faults show only if clients run before, during and after
 * them. So the lines that start the clients, await their recovery and stop them are added if the script has none:
 *
 *     up               up
 *                      load shop --background --rate 30/s --within 1s
 *     kill n1     →    kill n1
 *                      wait writes 12s
 *                      sleep 1s
 *                      load stop
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { breaksLinks } from '../../../faults/faults.ts';
import { parseDuration } from '../../../lib/duration.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { parseWords } from '../../cli/parse.ts';
import { loadCommand } from '../../commands/checks/load.ts';
import { upCommand } from '../../commands/clusters/up.ts';
import { openEach, openLab } from '../catalogue.ts';
import { blocksOf, type CommandLine, type Lab } from '../lab.ts';
import { checkEach, type LineFault } from '../parse/check-lines.ts';
import { mistake } from '../parse/mistake.ts';
import type { Settings } from './settings.ts';

export interface Story {
  readonly lab: Lab;
  /** What happens, in one sentence: the comment at the top of the script, or else its commands. */
  readonly sentence: string;
  /** With the lines that were added. `up` and `load` are among them. */
  readonly commands: readonly CommandLine[];
  readonly up: CommandLine;
  readonly load: CommandLine;
}

/** The short timeout frees a client that hangs on a dead node. */
const defaultLoad = 'load shop --background --rate 30/s --within 1s';
/** Without these lines, the clients could stop before they have met the last fault, or before a slow failover has ended. */
const awaitRecovery = ['wait writes 12s', 'sleep 1s'];
/** `load stop` starts the nodes again, and waits for them to converge. */
const stopLoad = 'load stop --timeout 5m';

/** The commands that may come before the clients start. */
const setUpCommands = ['up', 'sleep', 'wait', 'expect', 'put', 'sql', 'set', 'lag'];

/** `allSettings`: each value of `--vary` and `--set`. Throws `usage` and `bad-lab`. */
export async function openStory(
  file: string,
  names: readonly string[],
  lineFault: LineFault,
  allSettings: readonly Settings[],
): Promise<Story> {
  if (!existsSync(file)) {
    const isOutput = /\.(csv|md)$/i.test(file);
    const guess = isOutput
      ? ` To save the table, write \`> ${file}\`.`
      : didYouMean(closestWord(file, names));
    throw usageError('compare', `There is no file ${file}, and the stories are ${names.join(', ')}.${guess}`);
  }
  const { labs, faulty } = await checkEach(
    openEach([resolve(file)], (path) => openLab(null, path)),
    lineFault,
  );
  const [lab] = labs;
  if (lab === undefined) throw faulty[0]!.error;

  const written = blocksOf(lab).flatMap(({ commands }) => commands);
  if (written.length === 0) throw mistake(lab.file, 1, 'A story needs commands. Begin with `up`.');
  const up = written[0]!;
  const ownLoad = findOwnLoad(lab, written);
  const load = ownLoad ?? createLine(defaultLoad, up.line);
  const commands = addEnding(
    lab,
    ownLoad === undefined ? written.toSpliced(1, 0, load) : written,
    load,
    findDetectionMs(up, allSettings),
  );

  const listed = written.filter((line) => line !== up && line !== load).map(({ text }) => `\`${text}\``);
  return { lab, sentence: up.comment ?? `The story is ${listed.join('; ') || 'empty'}.`, commands, up, load };
}

/** Throws unless the script has one cluster, and at most one load, which gives all figures. */
function findOwnLoad({ file }: Lab, written: readonly CommandLine[]): CommandLine | undefined {
  const [, secondUp] = written.filter(({ words }) => words[0] === 'up');
  const [load, secondLoad] = written.filter((line) => !['stop', 'ls', null].includes(findLoadAction(line)));
  const second = secondUp ?? secondLoad;
  if (second !== undefined) throw mistake(file, second.line, `A story has only one \`${second.words[0]}\`.`);
  if (load === undefined) return load;

  const early = written
    .slice(0, written.indexOf(load))
    .find(({ words }) => !setUpCommands.includes(words[0]!));
  if (early !== undefined)
    throw mistake(
      file,
      early.line,
      'The clients have not started yet, so nothing would measure this line. Move it below `load`.',
    );

  const advice = 'Write `load shop --background` without --for and --ops, or leave this line out.';
  if (findLoadAction(load) !== 'shop')
    throw mistake(file, load.line, `Only the workload \`shop\` gives all figures. ${advice}`);
  const { options } = parseWords(loadCommand, load.words.slice(1)).input;
  if (options['background'] !== true || options['for'] !== null || options['ops'] !== null)
    throw mistake(file, load.line, `The clients must run during the whole story. ${advice}`);
  return load;
}

/** The clients stop at the script's own `load stop` or `down`, or else after its last line. */
function addEnding(
  { file }: Lab,
  commands: readonly CommandLine[],
  load: CommandLine,
  detectionMs: number,
): readonly CommandLine[] {
  const endAt = commands.findIndex((line) => findLoadAction(line) === 'stop' || line.words[0] === 'down');
  const [measured, rest] = endAt < 0 ? [commands, []] : [commands.slice(0, endAt), commands.slice(endAt)];
  const unmeasured = rest.find(({ words }) => !['load', 'expect', 'down'].includes(words[0]!));
  if (unmeasured !== undefined)
    throw mistake(
      file,
      unmeasured.line,
      'The clients have stopped before this line, so nothing would measure it.',
    );

  const last = measured.findLast(({ words }) => words[0] !== 'sleep' && words[0] !== 'expect')!;
  const hasOwnWait = last.words[0] === 'wait' && last.words.includes('writes');
  // A leader that is cut off still acknowledges writes, so no wait for writes would notice the failover that is to come.
  const lastChange = measured.findLast(({ words }) => words[0] === 'heal' || breaksLinks(words.join(' ')));
  const isCut = lastChange !== undefined && lastChange.words[0] !== 'heal';
  const waits = isCut ? [`sleep ${detectionMs}ms`, ...awaitRecovery] : hasOwnWait ? [] : awaitRecovery;
  const stops = rest[0]?.words[0] === 'load' ? [] : [stopLoad];
  return [...measured, ...[...waits, ...stops].map((text) => createLine(text, load.line)), ...rest];
}

/** The time in which the nodes of every row notice a fault, and begin a failover. An election timer runs for up to twice its timeout. */
function findDetectionMs(up: CommandLine, allSettings: readonly Settings[]): number {
  const { fallback } = upCommand.options['election-timeout']!;
  const ofStory = parseWords(upCommand, up.words.slice(1)).given['election-timeout'] ?? [];
  const timeouts = [
    fallback!,
    ...ofStory,
    ...allSettings.flatMap((settings) => settings['election-timeout'] ?? []),
  ];
  return 2 * Math.max(...timeouts.map((timeout) => parseDuration(timeout.toLowerCase()) ?? 0));
}

/** The workload of a `load`, or `stop` or `ls`; null for another command. */
function findLoadAction({ words }: CommandLine): string | null {
  return words[0] === 'load' ? String(parseWords(loadCommand, words.slice(1)).input.args['what']) : null;
}

function createLine(text: string, line: number): CommandLine {
  return { line, text, words: text.split(' '), negated: false, comment: null };
}
