import {
  descendantsByDepth,
  descendantsOf,
  killIdentity,
  processStateOf,
  stopBeforeKill,
  type ProcessIdentity,
} from './process-identity.ts';
import { assert } from '../../lib/assert.ts';
import { pollUntil } from './poll.ts';
import { withProcesses } from './process-view.ts';

/** A process that waits for a busy disk stops only when the disk has answered. */
const stopMs = 10_000;

/**
 * Sends SIGSTOP to a process and all its descendants, and resolves when the operating system shows them as stopped.
 * A child gets the signal only after its parent has stopped: a parent in `vfork` cannot stop until its child has called
 * `exec`. Each poll lists the tree again, to find the processes that were started meanwhile, until none runs. It does not
 * find a process whose parent has ended.
 */
export async function stopTree(root: ProcessIdentity): Promise<void> {
  const stopRunning = (): readonly ProcessIdentity[] => {
    const levels = [[root], ...descendantsByDepth(root)].map((level) => level.filter(isRunning));
    const running = levels.find((level) => level.length > 0) ?? [];
    for (const member of running) killIdentity(member, 'SIGSTOP');
    return running;
  };
  const left = await pollUntil(() => withProcesses(stopRunning), {
    pauseMs: 1,
    withinMs: stopMs,
    isDone: (running) => running.length === 0,
  });
  assert(left.length === 0, 'a process that was sent SIGSTOP stops', { pids: left.map(pidOf) });
}

export async function continueTree(root: ProcessIdentity): Promise<void> {
  await withProcesses(() => {
    for (const member of [root, ...descendantsOf(root)]) killIdentity(member, 'SIGCONT');
  });
  // Without /proc, only the next `ps` shows the new state.
  if (processStateOf(root) === 'paused') await withProcesses(() => {});
}

/**
 * Sends SIGKILL to a process and its descendants, and returns them. All are stopped first. Otherwise one could start
 * another, or see its parent die and say goodbye to its client.
 */
export function killTree(root: ProcessIdentity): Promise<readonly ProcessIdentity[]> {
  stopBeforeKill(root);
  return withProcesses(() => {
    const tree = [root, ...descendantsOf(root)];
    for (const member of tree) killIdentity(member, 'SIGSTOP');
    for (const member of tree.toReversed()) killIdentity(member, 'SIGKILL');
    return tree;
  });
}

function isRunning(identity: ProcessIdentity): boolean {
  return ['alive', 'unknown'].includes(processStateOf(identity) ?? '');
}

function pidOf({ pid }: ProcessIdentity): number {
  return pid;
}
