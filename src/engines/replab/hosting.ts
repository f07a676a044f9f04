/**
 * How the supervisor starts the built-in nodes. Each is a Node.js process with an IPC channel, and exits when that channel
 * closes. Loading a node's code takes time, so `startAhead` spawns the processes early, and `start` takes them over.
 */
import { spawn } from 'node:child_process';
import { fstatSync } from 'node:fs';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { openFile } from '../../cluster/os/open-file.ts';
import { hasExited, identifyChild, markVariable } from '../../cluster/os/process-identity.ts';
import { copyDisk, loseUnsynced, syncDisk } from '../../node/store/disk-files.ts';
import type { NodeRunner } from '../../cluster/servers/node-runner.ts';
import { entryFile } from '../../cluster/os/entries.ts';
import { parentDeathCommand } from '../../cluster/os/parent-death.ts';
import { markOf } from '../../cluster/state/cluster-record.ts';
import { paths } from '../../cluster/state/state-dir.ts';
import { tryOr } from '../../lib/try-or.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { nodeFlags } from './node-flags.ts';
import { ReplabProcess } from './process.ts';
import type { EngineHosting } from '../../cluster/supervisor/supervisor-kind.ts';
import { findOlderFiles, migrateFile } from '../../node/store/migrations/migrate.ts';

export const replabRunner: NodeRunner = {
  // Fifty nodes at once on two cores take several seconds.
  bootMs: 30_000,
  disk: { copy: copyDisk, sync: syncDisk, loseUnsynced },
  start({ node, logFile, mark, onEvent, onShutDown }) {
    const early = startedAhead.get(logFile);
    startedAhead.delete(logFile);
    // If the early process has died, its `exit` event was missed. A new process takes its place, and shows the cause.
    const { child, identity, logStart } =
      early !== undefined && !hasExited(early.child) ? early : spawnNode(node, logFile, mark);
    return new ReplabProcess(child, identity, { logFile, logStart, onEvent, onShutDown });
  },
};

/** The processes that wait for their `start`, by log file. */
const startedAhead = new Map<string, ReturnType<typeof spawnNode>>();

function spawnNode(node: NodeId, logFile: string, mark: string) {
  using log = openFile(logFile, 'a', 0o600);
  const logStart = fstatSync(log.fd).size;
  const wrapper = parentDeathCommand() ?? [];
  const [command, ...args] = [...wrapper, process.execPath, ...nodeFlags, entryFile('node')] as const;
  // Not execa, which is made for commands with a result. A node has an IPC channel instead.
  // From source, a node runs without tsx: Node.js strips the types itself, and a loader would take longer than the node.
  const child = spawn(command, args, {
    stdio: ['ignore', log.fd, log.fd, 'ipc'],
    env: { ...process.env, [markVariable]: mark },
    // JSON is cheaper here than the structured clone of `advanced`, and enough for these messages.
    serialization: 'json',
  });
  // Without a listener, a program that cannot be run would end the supervisor. `pid` is checked below.
  child.on('error', () => {});
  const identity = identifyChild(child);
  if (identity === null) {
    child.kill('SIGKILL');
    throw new ReplabError('node-failed', { node, detail: `${command} could not be started` });
  }
  return { child, identity, logStart };
}

export const replabHosting: EngineHosting = {
  loadRunner: () => Promise.resolve(replabRunner),
  startAhead({ dir, now }) {
    for (const { id } of now.nodes) {
      const logFile = paths.nodeLog(dir, id);
      // `start` tries again, and reports the error.
      tryOr(() => startedAhead.set(logFile, spawnNode(id, logFile, markOf(now))), null);
    }
  },
  migration: { findOlderFiles, migrateFile },
};
