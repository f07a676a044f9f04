import { onlyCluster } from '../../../cluster/control/attach.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { defineCommand, type Context } from '../command.ts';
import { flag } from '../params.ts';

export const shellCommand = defineCommand({
  name: 'shell',
  summary: 'open a prompt for replab commands, with history and tab completion, and without start-up time',
  notes: [
    'You type commands without the word replab, such as `put x 1`. Quotes, backslashes and # comments work as in sh; variables and patterns do not. `! put x 1` succeeds if the command fails. `exit` or Ctrl-D leaves the shell; Ctrl-C ends only the command that runs. The shell saves its history in the state directory, except lines that begin with a space.',
    'If standard input is not a terminal, the shell runs its lines up to the first one that fails, and ends with the exit code of this line. With --keep-going it runs all lines, and ends with the exit code of the first that failed.',
    'The options -c, --json and --timeout of the shell apply to each line that does not have its own.',
  ],
  args: {},
  options: { 'keep-going': flag('run all lines of a script, also after a failure') },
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
