import {
  descendantsOf,
  killIdentity,
  processStateOf,
  type ProcessIdentity,
} from '../control/process-identity.ts';
import { assert } from '../../lib/assert.ts';
import { pollUntil } from '../control/poll.ts';

/** A process that waits for a busy disk stops only when the disk has answered. */
const stopMs = 10_000;

/**
 * Sends SIGSTOP to a process and all its descendants, parents first. It looks again until none runs, to find those that
 * were started meanwhile: a stopped process cannot start others. Resolves when the operating system shows them as
 * stopped.
 */
export async function stopTree(root: ProcessIdentity): Promise<void> {
  const stopRunning = (): readonly ProcessIdentity[] => {
    const running = treeOf(root).filter((one) => ['alive', 'unknown'].includes(processStateOf(one) ?? ''));
    for (const one of running) killIdentity(one, 'SIGSTOP');
    return running;
  };
  const left = await pollUntil(stopRunning, {
    pauseMs: 1,
    withinMs: stopMs,
    isDone: (running) => running.length === 0,
  });
  assert(left.length === 0, 'a process that was sent SIGSTOP stops', { pids: left.map(pidOf) });
}

export function continueTree(root: ProcessIdentity): void {
  for (const one of treeOf(root)) killIdentity(one, 'SIGCONT');
}

function treeOf(root: ProcessIdentity): readonly ProcessIdentity[] {
  return [root, ...descendantsOf(root)];
}

function pidOf({ pid }: ProcessIdentity): number {
  return pid;
}
