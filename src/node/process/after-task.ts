let due: (() => void)[] = [];

/**
 * Calls `work` in a microtask, so after the code that is running now. All calls share one microtask, because Node.js
 * creates an async resource for each, and one batch of requests can have replies for many clients.
 */
export function afterTask(work: () => void): void {
  due.push(work);
  if (due.length === 1) queueMicrotask(runDue);
}

function runDue(): void {
  const taken = due;
  due = [];
  for (const work of taken) work();
}
