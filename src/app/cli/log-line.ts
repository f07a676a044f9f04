import { isUtf8 } from 'node:buffer';
import { onlyCluster } from '../../cluster/state/attach.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { clusterDir } from '../../cluster/state/state-dir.ts';
import { appendToCommandLog } from '../../cluster/state/command-log.ts';
import { quoteLiterally } from '../../lib/shell-words.ts';
import type { ChoiceRng } from '../../lib/choice-rng.ts';
import type { Command } from './command.ts';
import { hideSecrets } from '../../lib/command-secrets.ts';
import { withoutPassword } from '../../lib/url-password.ts';

export interface RunningLine {
  readonly command: Command;
  readonly words: readonly string[];
  readonly rng: ChoiceRng;
  readonly isSeedGiven: boolean;
  readonly beganMs: number;
  /** The bytes that the command has read from standard input, or the first piece of many. */
  readonly input?: Buffer;
}

/** A script shows only short texts. */
function isWorthKeeping(input: Buffer): boolean {
  return input.length <= 4096 && isUtf8(input) && !input.includes(0);
}

/** These change nothing, but a run without them would be another run. */
const readers = ['get', 'wait'];

/** These take a program or its settings. The words of other commands are data, which a script has to repeat exactly. */
const takesSecrets = ['up', 'run', 'sweep', 'drill'];

/**
 * Adds a command line that has ended to the log of its cluster, from which `report` makes the script that repeats a run.
 * `attach` is left out, because its servers are elsewhere.
 */
export function logEndedLine(running: RunningLine, root: string, nameCluster: () => string | null): void {
  const { command, words } = running;
  const { name } = command;
  const isLogged =
    (command.effectCheck !== undefined || readers.includes(name) || words.includes('--restore')) &&
    command.ofOthers !== true;
  if (isLogged && name !== 'attach') logCommandLine(running, root, nameCluster);
}

export function logCommandLine(
  { command: { name }, words, rng, isSeedGiven, beganMs, input }: RunningLine,
  root: string,
  nameCluster: () => string | null,
): void {
  const isRandom =
    rng.drawn.length > 0 || (name === 'load' && !words.includes('stop') && !words.includes('ls'));
  const seed = isRandom && !isSeedGiven ? ['--seed', String(rng.seed)] : [];
  // People pass a page on, and `sink` takes the URL of their real database.
  const typed = [name, ...seed, ...words.map(withoutPassword)].map(quoteLiterally).join(' ');
  const line = takesSecrets.includes(name) ? hideSecrets(typed) : typed;
  try {
    appendToCommandLog(clusterDir(root, nameCluster() ?? onlyCluster(root)), {
      line,
      ...(input && { input: isWorthKeeping(input) ? input.toString() : null }),
      beganMs,
      endedMs: Date.now(),
    });
  } catch (error) {
    // The line has reported that there is no such cluster, or it has removed the cluster.
    if (!(error instanceof ReplabError)) throw error;
  }
}
