/**
 * Forwards the signals of replab to the user's program, each once. `kill -INT <pid of replab>` reaches only replab, so it is
 * forwarded. Ctrl-C reaches the whole process group, so the program has it already, and a second SIGINT would interrupt its
 * clean-up.
 *
 * Node.js does not say who sent a signal. A *witness* tells the two cases apart: an idle shell in the same process group,
 * which dies of any signal that the group gets. If the witness is still alive, only replab got the signal, and forwards it.
 */
import { spawn } from 'node:child_process';
import type { Context } from '../../cli/command.ts';

interface Witness {
  /** The signal that has killed the witness. Null if it still echoes a line, which proves that it is alive. */
  findFatalSignal(): Promise<NodeJS.Signals | null>;
  end(): void;
}

/** Returns the function that ends the forwarding. */
export function passSignals(context: Context, pass: (signal: NodeJS.Signals) => void): () => void {
  let witness = startWitness();
  let hasEnded = false;
  // Node.js can report two close signals in either order, so a dead witness accounts only for the signal that it died of.
  const sentToGroup = new Set<NodeJS.Signals>();

  const passUnlessSentToGroup = async (signal: NodeJS.Signals): Promise<void> => {
    const fatal = await witness.findFatalSignal();
    if (hasEnded) return;
    if (fatal !== null) {
      sentToGroup.add(fatal);
      // The next signal needs a living witness.
      witness = startWitness();
    }

    if (sentToGroup.has(signal)) sentToGroup.delete(signal);
    else pass(signal);
  };

  // Signals are handled one at a time, in the order of their arrival.
  let queue = Promise.resolve();
  const releaseSignals = context.takeSignals((signal) => {
    queue = queue.then(() => passUnlessSentToGroup(signal));
  });
  return () => {
    releaseSignals();
    hasEnded = true;
    witness.end();
  };
}

function startWitness(): Witness {
  // The trap keeps SIGQUIT from leaving a core file. So an ordinary exit stands for SIGQUIT.
  const script = 'trap exit QUIT; while read -r line; do echo; done';
  const child = spawn('/bin/sh', ['-c', script], { cwd: '/', stdio: ['pipe', 'pipe', 'ignore'] });
  const ended = new Promise<NodeJS.Signals | null>((resolve) => {
    child.once('exit', (_, signal) => resolve(signal ?? 'SIGQUIT'));
    // Without a witness, a signal too many is better than none.
    child.once('error', () => resolve(null));
  });
  child.stdin.on('error', () => {});
  return {
    findFatalSignal() {
      child.stdin.write('\n');
      const answered = new Promise<null>((resolve) => {
        child.stdout.once('data', () => resolve(null));
      });
      return Promise.race([ended, answered]);
    },
    end: () => void child.kill('SIGKILL'),
  };
}
