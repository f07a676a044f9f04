let due: (() => void)[] = [];

/**
 * Calls `work` in a microtask, so after the current turn. All calls share one microtask, because Node.js creates an
 * async resource for each, and a turn answers many clients.
 */
export function afterTask(work: () => void): void {
  if (due.push(work) === 1) queueMicrotask(runDue);
}

function runDue(): void {
  const taken = due;
  due = [];
  for (const work of taken) work();
}
