import type { LoggedCommand } from '../../cluster/state/command-log.ts';
import { escapeControls, escapeInLines } from '../../lib/controls.ts';
import { quoteLiterally, toOctalBytes } from '../../lib/shell-words.ts';

/** Shorter pauses are only the time that a shell needs to start the next command. */
const shortestPauseMs = 500;
const maxLines = 200;

/** Control characters stand only within single quotes. `printf` makes them in every sh, which `$'…'` does not. */
function writeCommand(line: string, input: LoggedCommand['input']): string {
  if (input === null) return `# The input of this command was not kept: replab ${escapeControls(line)}`;
  const pipe = typeof input === 'string' ? `printf %s ${quoteLiterally(input)} | ` : '';
  return escapeInLines(`${pipe}replab ${line}`, (char) => `'"$(printf '${toOctalBytes(char)}')"'`);
}

/**
 * The lines of a shell script that runs the commands again, with the pauses between them. A command that still ran when
 * the next one began gets an `&`.
 */
export function writeRepeatScript(logged: readonly LoggedCommand[], isComplete: boolean): readonly string[] {
  // The program of a `run` gives its commands again by itself.
  const run = logged.find(({ line }) => line.startsWith('run '));
  const commands = logged.filter(
    (one) => run === undefined || one === run || one.beganMs < run.beganMs || one.beganMs > run.endedMs,
  );
  if (commands.length === 0) return [];
  const lines = commands.slice(0, maxLines).flatMap(({ line, input, beganMs, endedMs }, i) => {
    const nextMs = commands[i + 1]?.beganMs ?? endedMs;
    const overlaps = nextMs < endedMs;
    const pauseMs = nextMs - (overlaps ? beganMs : endedMs);
    const pause = pauseMs < shortestPauseMs ? [] : [`sleep ${(pauseMs / 1000).toFixed(1)}`];
    return [`${writeCommand(line, input)}${overlaps ? ' &' : ''}`, ...pause];
  });
  return isComplete && commands.length <= maxLines
    ? lines
    : [...lines, '# More commands ran, which are not listed.'];
}
