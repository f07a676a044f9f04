/**
 * The supervisor's side of the *reaper*, a small process that kills the nodes if the supervisor dies. The supervisor writes
 * `+ {identity}` to its standard input when a process starts, and `- {identity}` when one ends. When that pipe closes, the reaper
 * kills the rest. After the servers of a real engine it also cleans up, for example their shared memory.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { hasExited, identify, whenIdentified, type ProcessIdentity } from '../../os/process-identity.ts';
import { entryFile } from '../../os/entries.ts';
import { parentDeathCommand } from '../../os/parent-death.ts';
import type { RecordFile } from '../record-file.ts';
import type { EngineHosting } from '../supervisor-kind.ts';
import { withProcesses } from '../../os/process-view.ts';

/** Starts the reaper that the cluster's engine needs. Commands wait for one that cleans up, so the record names it. */
export async function startClusterReaper(
  dir: string,
  record: RecordFile,
  hosting: EngineHosting,
): Promise<Reaper> {
  if (hosting.cleanUp === undefined) return startReaper();
  const reaper = startReaper(dir);
  const identity = await withProcesses(() => (reaper.pid === null ? null : identify(reaper.pid)));
  if (identity !== null) record.tryChange({ reaper: identity });
  return reaper;
}

export interface Reaper {
  /** The id of the reaper process; null if the kernel ends the nodes. */
  readonly pid: number | null;
  watch(identity: ProcessIdentity): void;
  ended(identity: ProcessIdentity): void;
  close(): Promise<void>;
}

/**
 * Starts the reaper process, unless the kernel sends nodes a signal when their parent dies and that is enough. `serversDir`
 * is the directory of a cluster on a real engine.
 */
function startReaper(serversDir: string | null = null): Reaper {
  if (serversDir === null && parentDeathCommand() !== null) {
    return { pid: null, watch() {}, ended() {}, close: () => Promise.resolve() };
  }
  const child = spawn(process.execPath, [entryFile('reaper'), ...(serversDir === null ? [] : [serversDir])], {
    detached: true,
    stdio: ['pipe', 'inherit', 'inherit'],
  });
  const exited = once(child, 'exit');
  // The reaper may end before the supervisor. The nodes then end when their IPC channel closes.
  child.stdin.on('error', () => {});
  child.unref();
  const tell = (sign: '+' | '-', identity: ProcessIdentity): void => {
    void whenIdentified(identity).then(() => child.stdin.write(`${sign} ${JSON.stringify(identity)}\n`));
  };
  return {
    pid: child.pid ?? null,
    watch: (identity) => tell('+', identity),
    ended: (identity) => tell('-', identity),
    async close() {
      child.stdin.end();
      if (!hasExited(child)) await exited;
    },
  };
}
