import { setTimeout as wait } from 'node:timers/promises';
import {
  descendantsOf,
  killIdentity,
  processStateOf,
  type ProcessIdentity,
} from '../control/process-identity.ts';
import { assert } from '../../lib/assert.ts';

/** A process that waits for a busy disk stops only when the disk has answered. */
const stopMs = 10_000;

/**
 * Sends SIGSTOP to a process and all its descendants, parents first. It looks again until none runs, to find those that
 * were started meanwhile: a stopped process cannot start others. Resolves when the operating system shows them as
 * stopped.
 */
export async function stopTree(root: ProcessIdentity): Promise<void> {
  const end = performance.now() + stopMs;
  for (;;) {
    const running = treeOf(root).filter((one) => ['alive', 'unknown'].includes(processStateOf(one) ?? ''));
    if (running.length === 0) return;
    assert(performance.now() < end, 'a process that was sent SIGSTOP stops', { pids: running.map(pidOf) });
    for (const one of running) killIdentity(one, 'SIGSTOP');
    await wait(1);
  }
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
