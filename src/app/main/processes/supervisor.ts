/**
 * The process of the supervisor: `supervisor.js DIR`. `launch.ts` starts it, and tells it over an IPC channel what to
 * start. If the launcher ends before the cluster is ready, the cluster ends too. After that the supervisor runs until a
 * command ends it. If it is bound to its launcher, it also ends with that.
 */
import { basename } from 'node:path';
import { ReplabError, toReplabError } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { startProxy } from '../../../cluster/proxy/host.ts';
import {
  releaseMessage,
  type FromSupervisor,
  type ToSupervisor,
} from '../../../cluster/supervisor/start/launch-message.ts';
import type { Supervisor } from '../../../cluster/supervisor/supervisor.ts';

const [, , dir] = process.argv;

// Only the user may read the files of the supervisor and its nodes.
process.umask(0o077);

// A terminal sends these signals to the commands that run in it. A daemon ignores them.
for (const signal of ['SIGINT', 'SIGHUP'] as const) process.on(signal, () => {});

// The log may be on a full disk. The supervisor then goes on without it.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});

// After an error that it did not expect, the supervisor cannot know its state. So it exits, and the nodes end with it.
process.on('uncaughtException', (error) => {
  console.error(error);
  process.exit(exitCodes.internal);
});

function tell(message: FromSupervisor): Promise<void> {
  return new Promise((resolve) => {
    if (!process.connected) return resolve();
    process.send?.(message, undefined, undefined, () => resolve());
  });
}

async function run(message: ToSupervisor, launcherGone: Promise<unknown>): Promise<void> {
  const terminated = new AbortController();
  process.on('SIGTERM', () => terminated.abort());
  let supervisor: Supervisor;
  try {
    // Most of the code loads only here, while the proxy's thread starts on another core.
    const { startSupervisor } = await import('../../../cluster/supervisor/supervisor.ts');
    const { loadSupervisorKind } = await import('../../../modes/modes.ts');
    const { type: _, bound: __, ...start } = message;
    supervisor = await startSupervisor({
      dir: dir!,
      name: basename(dir!),
      ...start,
      proxy,
      loadKind: loadSupervisorKind,
      onProgress: (line) => void tell({ type: 'progress', line }),
      isAbandoned: () => !process.connected || terminated.signal.aborted,
    });
    if (terminated.signal.aborted) {
      await supervisor.down(true, () => {});
      await supervisor.ended();
      throw new ReplabError('stopping', { cluster: basename(dir!) });
    }
  } catch (error) {
    const { code, facts } = toReplabError(error);
    if (code === 'internal') console.error(error);
    await tell({ type: 'failed', code, facts });
    process.exit(exitCodes.internal);
  }
  const { kept, migrated, reaped, record } = supervisor.claim;
  const { spec, socket, token } = record.now;
  const end = (keep: boolean): void => {
    supervisor.down(keep, () => {}).catch((error: unknown) => console.error(error));
  };
  terminated.signal.addEventListener('abort', () => end(true));
  let isBound = message.bound;
  process.on('message', (later) => (isBound &&= later !== releaseMessage));
  void launcherGone.then(() => (isBound || supervisor.phase() === 'starting' ? end(kept) : undefined));
  await tell({ type: 'listening', spec, socket, token, kept, migrated, reaped, event: supervisor.event });
  await supervisor.ended();
  process.exit(exitCodes.ok);
}

if (dir === undefined || !process.connected) {
  console.error('This is started by `replab up`.');
  process.exit(exitCodes.usage);
}
const proxy = startProxy();
// `startSupervisor` waits for the proxy and gets the error.
proxy.catch(() => {});
/**
 * Ends the process if the launcher ends before it says what to start. The worker of the proxy would keep it running.
 */
const endUnasked = (): never => process.exit(exitCodes.ok);
process.once('disconnect', endUnasked);
const launcherGone = new Promise((resolve) => {
  process.once('disconnect', resolve);
});
process.once('message', (message) => {
  process.off('disconnect', endUnasked);
  void run(message as ToSupervisor, launcherGone);
});
