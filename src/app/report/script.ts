import type { LoggedCommand } from '../../cluster/control/command-log.ts';

/** Shorter pauses are only the time that a shell needs to start the next command. */
const shortestPauseMs = 500;
const mostLines = 200;

/**
 * The lines of a shell script that runs the commands again, with the pauses between them. A command that still ran when
 * the next one began gets an `&`.
 */
export function writeRepeatScript(
  commands: readonly LoggedCommand[],
  isComplete: boolean,
): readonly string[] {
  if (commands.length === 0) return [];
  const lines = commands.slice(0, mostLines).flatMap(({ line, beganMs, endedMs }, i) => {
    const nextMs = commands[i + 1]?.beganMs ?? endedMs;
    const overlaps = nextMs < endedMs;
    const pauseMs = nextMs - (overlaps ? beganMs : endedMs);
    const pause = pauseMs < shortestPauseMs ? [] : [`sleep ${(pauseMs / 1000).toFixed(1)}`];
    return [`replab ${line}${overlaps ? ' &' : ''}`, ...pause];
  });
  return isComplete && commands.length <= mostLines
    ? lines
    : [...lines, '# More commands ran, which are not listed.'];
}
