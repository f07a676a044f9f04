import { faultKinds } from '../../../faults/faults.ts';
import { faultyLab, type Opened } from '../catalogue.ts';
import { blocksOf, type CommandLine, type Lab } from '../lab.ts';
import { mistake } from './mistake.ts';
import { findClusterName, findFirstCluster } from '../run/named-clusters.ts';
import { isProgramCommand } from '../../commands/shared/program-commands.ts';

/** Says why a command line is not valid; null if it is valid. */
export type LineFault = (words: readonly string[]) => Promise<string | null>;

/** Checks all command lines of a lab before any of them runs. Throws `bad-lab`. */
export async function checkLines(lab: Lab, lineFault: LineFault): Promise<void> {
  for (const { commands } of blocksOf(lab)) {
    for (const command of commands) {
      await checkLine(lab.file, command, lineFault);
      checkFaultLine(lab, command);
    }
  }
  for (const { setUp, goal, examples } of lab.tasks) {
    const answers = examples.flatMap(({ commands }) => commands);
    for (const command of [...setUp, ...goal, ...answers]) await checkLine(lab.file, command, lineFault);
  }
}

/** Moves labs with an invalid command line to `faulty`. */
export async function checkEach({ labs, faulty }: Opened, lineFault: LineFault): Promise<Opened> {
  const sound: Lab[] = [];
  const wrong = [...faulty];
  for (const lab of labs) {
    try {
      await checkLines(lab, lineFault);
      sound.push(lab);
    } catch (error) {
      wrong.push(faultyLab(lab.name, error));
    }
  }
  return { labs: sound, faulty: wrong };
}

/** Commands that a lab cannot run: it has a cluster already, and the others wait for keys or print only text. */
const refusedCommands = ['lab', 'shell', 'watch', 'completion', 'help'];

/** Says why a lab cannot run a valid command line; null if it can. */
export function lineRefusal(words: readonly string[]): string | null {
  const [name = ''] = words;
  if (name === 'expect-exit') return lineRefusal(innerOf(words));
  if (name === 'up' && words.includes('--foreground'))
    return '`up --foreground` never ends; `up` alone ends with the lab.';
  if (isProgramCommand(name) || (name === 'up' && words.some((word) => /^--setup(?:=|$)/.test(word))))
    return `A lab cannot use \`${name === 'up' ? '--setup' : name}\`, because it starts a program.`;
  if (words.includes('--follow')) return '`--follow` never ends.';
  return refusedCommands.includes(name) ? `A lab cannot run \`${name}\`.` : null;
}

async function checkLine(file: string, { line, words }: CommandLine, lineFault: LineFault): Promise<void> {
  const inner = words[0] === 'expect-exit' ? innerOf(words) : null;
  const fault =
    lineRefusal(words) ?? (await lineFault(words)) ?? (inner === null ? null : await lineFault(inner));
  if (fault !== null) throw mistake(file, line, fault);
}

/** A run reads the hits of faults only from its first cluster. */
function checkFaultLine(lab: Lab, { line, words }: CommandLine): void {
  const name = findClusterName(words);
  if (Object.hasOwn(faultKinds, words[0] ?? '') && name !== null && name !== findFirstCluster(lab))
    throw mistake(lab.file, line, `A lab can use \`${words[0]}\` only in its first cluster, not in ${name}.`);
}

/** The command line inside `expect-exit`. */
function innerOf(words: readonly string[]): readonly string[] {
  return words.slice(words[2] === '--' ? 3 : 2);
}
