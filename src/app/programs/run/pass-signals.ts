import { spawn } from 'node:child_process';
import type { ProgramHost } from '../host.ts';

/** A process in replab's group that any signal ends. */
interface Witness {
  isAlive(): Promise<boolean>;
  end(): void;
}

/**
 * Passes the signals of this process on, until the caller ends that. A terminal signals the whole process group, so the
 * program has such a signal already, and a second one would interrupt its clean-up. Node.js does not say who sent a
 * signal, so a witness in the group tells the two cases apart.
 */
export function passSignals(host: ProgramHost, pass: (signal: NodeJS.Signals) => void): () => void {
  let witness: Witness | null = startWitness();
  let passing = Promise.resolve();
  const passIfOwn = async (signal: NodeJS.Signals): Promise<void> => {
    if (await witness?.isAlive()) pass(signal);
    else witness &&= startWitness();
  };
  const giveBack = host.takeSignals((signal) => {
    passing = passing.then(() => passIfOwn(signal));
  });
  return () => {
    giveBack();
    witness?.end();
    witness = null;
  };
}

function startWitness(): Witness {
  // The trap keeps SIGQUIT from leaving a core file.
  const script = 'trap exit QUIT; while read -r line; do echo; done';
  const child = spawn('/bin/sh', ['-c', script], { cwd: '/', stdio: ['pipe', 'pipe', 'ignore'] });
  const ended = new Promise<boolean>((resolve) => {
    child.once('exit', () => resolve(false));
    // Without a witness, a signal too many is better than none.
    child.once('error', () => resolve(true));
  });
  child.stdin.on('error', () => {});
  return {
    isAlive() {
      child.stdin.write('\n');
      const answered = new Promise<boolean>((resolve) => {
        child.stdout.once('data', () => resolve(true));
      });
      return Promise.race([ended, answered]);
    },
    end: () => void child.kill('SIGKILL'),
  };
}
