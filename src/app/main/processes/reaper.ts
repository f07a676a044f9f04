/**
 * The reaper: a process that ends the nodes of a cluster when their supervisor dies. It is needed where the kernel
 * sends no signal when a parent dies. It reads a pipe from the supervisor, which closes when the supervisor ends. Each
 * line names a process: `+ {identity}` has started, `- {identity}` has ended.
 *
 * A real engine always needs it, because a killed server leaves processes and shared memory. The argument is then the
 * directory of the cluster. With `now` after it, the reaper cleans up although it has watched no process.
 */
import { createInterface } from 'node:readline';
import { descendantsOf, killIdentity, type ProcessIdentity } from '../../../cluster/os/process-identity.ts';
import { withProcesses } from '../../../cluster/os/process-view.ts';

const watched = new Map<number, ProcessIdentity>();

// The reaper must outlive the supervisor, so it ignores signals that a terminal or a user sends to both.
for (const signal of ['SIGINT', 'SIGHUP', 'SIGTERM'] as const) process.on(signal, () => {});

const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  const identity = JSON.parse(line.slice(2)) as ProcessIdentity;
  if (line.startsWith('+')) watched.set(identity.pid, identity);
  else watched.delete(identity.pid);
});
lines.on('close', () => void withProcesses(reap));

function reap(): void {
  const dir = process.argv[2];
  const doomed = [...watched.values()].flatMap((one) =>
    dir === undefined ? one : [one, ...descendantsOf(one)],
  );
  for (const identity of doomed) killIdentity(identity, 'SIGKILL');
  if (dir !== undefined && (watched.size > 0 || process.argv[3] === 'now')) void cleanUp(dir);
}

/** Most reapers never clean up, so they do not load this code. */
async function cleanUp(dir: string): Promise<void> {
  const read = (await import('../../../cluster/state/cluster-record.ts')).readRecord(dir);
  if (read.type !== 'record') return;
  const { engine } = (await import('../../../engines/engines.ts')).requireKind(read.record.spec);
  const { cleanUpServers } = await import('../../../cluster/supervisor/start/clean-up-servers.ts');
  await cleanUpServers(dir, read.record, await engine.loadHosting());
}
