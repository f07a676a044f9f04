/**
 * "Run it again" on the page of a report: the command lines that ran on a cluster, as a shell script.
 *
 *     replab up -c rerun --sync 1
 *     sleep 2.0
 *     replab kill -c rerun n1
 *
 * Each line names the cluster. Without `-c`, it would act on any cluster that the reader has up.
 */
import type { LoggedCommand } from '../../cluster/state/command-log.ts';
import { escapeControls, escapeInLines } from '../../lib/controls.ts';
import { quoteLiterally, splitWords, toOctalBytes } from '../../lib/shell-words.ts';

/** Shorter pauses are only the time that a shell needs to start the next command. */
const shortestPauseMs = 500;
const maxLines = 200;

/** Makes a line of the cluster `from` name the cluster `to`, whether or not the user has typed `-c`. */
function moveToCluster(line: string, from: string, to: string): string {
  const split = splitWords(line);
  if (split.type !== 'words') return `-c ${to} ${line}`;
  const [command, ...words] = split.words.map((word) => line.slice(word.from, word.to));

  const kept: string[] = [];
  for (const word of words) {
    const isText = kept.includes('--');
    if (isText) kept.push(word);
    else if (word === from && ['-c', '--cluster'].includes(kept.at(-1)!)) kept.pop();
    else if (word !== `-c${from}` && word !== `--cluster=${from}`) kept.push(word);
  }
  return [command, '-c', to, ...kept].join(' ');
}

/** Control characters stand only within single quotes. `printf` makes them in every sh, which `$'…'` does not. */
function writeCommand(line: string, input: LoggedCommand['input']): string {
  if (input === null) return `# The input of this command was not kept: replab ${escapeControls(line)}`;
  const pipe = typeof input === 'string' ? `printf %s ${quoteLiterally(input)} | ` : '';
  return escapeInLines(`${pipe}replab ${line}`, (char) => `'"$(printf '${toOctalBytes(char)}')"'`);
}

/**
 * The lines that run the commands of `cluster` again, with the pauses between them. A command that still ran when the
 * next one began gets an `&`.
 */
export function writeRepeatScript(
  cluster: string,
  logged: readonly LoggedCommand[],
  isComplete: boolean,
): readonly string[] {
  // The program of a `run` gives its commands again by itself.
  const run = logged.find(({ line }) => line.startsWith('run '));
  const commands = logged.filter(
    (one) => run === undefined || one === run || one.beganMs < run.beganMs || one.beganMs > run.endedMs,
  );
  if (commands.length === 0) return [];

  // A script that starts no cluster, as for attached servers, is meant for the original one.
  const target = commands.some(({ line }) => /^(?:up|run|sweep)\b/.test(line)) ? 'rerun' : cluster;
  // By themselves, `run` and `sweep` use only a new cluster of their own.
  const isSelfContained = commands.every(({ line }) => /^(?:run|sweep)\b/.test(line));
  const lines = commands.slice(0, maxLines).flatMap(({ line, input, beganMs, endedMs }, i) => {
    const nextMs = commands[i + 1]?.beganMs ?? endedMs;
    const overlaps = nextMs < endedMs;
    const pauseMs = nextMs - (overlaps ? beganMs : endedMs);
    const pause = pauseMs < shortestPauseMs ? [] : [`sleep ${(pauseMs / 1000).toFixed(1)}`];
    const moved = isSelfContained ? line : moveToCluster(line, cluster, target);
    return [`${writeCommand(moved, input)}${overlaps ? ' &' : ''}`, ...pause];
  });
  if (!isComplete || commands.length > maxLines) lines.push('# More commands ran, which are not listed.');
  if (!isSelfContained && target !== cluster) lines.push(`# To remove the cluster: replab down -c ${target}`);
  return lines;
}
