import { onlyCluster } from '../../../cluster/state/attach.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { defineCommand, type Context } from '../../cli/command.ts';
import { flag } from '../../cli/params.ts';

export const shellCommand = defineCommand({
  name: 'shell',
  summary: 'open an interactive prompt with history and tab completion',
  notes: [
    'Commands run with no startup delay. Type them without the word replab, such as `put x 1`. Quotes, backslashes and # comments work as in sh; variables and globs do not. `! put x 1` succeeds if the command is tried and fails. `sleep 2s` pauses. `exit` or Ctrl-D leaves the shell; Ctrl-C interrupts only the current command. The shell saves its history in the state directory, except lines that begin with a space.',
    'If standard input is not a terminal, the shell runs it as a script, and stops at the first failure unless you pass --keep-going. It exits with the code of the first failed line.',
    "The shell's -c, --json and --timeout are the defaults for each line.",
  ],
  args: {},
  options: { 'keep-going': flag('continue a script after a line fails') },
  examples: [
    { run: "printf 'put x 2\\nget x\\n' | replab shell", does: 'run a script in one process' },
    { run: 'replab shell < /dev/null', does: 'without `< /dev/null`, this opens a prompt' },
  ],
  ofOthers: true,
  run: (context, { options }) =>
    Promise.resolve({ kind: 'shell', keepGoing: options['keep-going'], prompt: promptOf(context) }),
});

/**
 * The prompt is the name of the cluster that the lines use. The shell also opens if there is no cluster, or if there
 * are several.
 */
function promptOf({ cluster, root }: Context): string {
  try {
    return cluster ?? onlyCluster(root);
  } catch (error) {
    if (error instanceof ReplabError) return 'replab';
    throw error;
  }
}
