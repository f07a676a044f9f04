/**
 * Starts the process of a node that runs the user's program. It begins as a shell that waits for a script on its descriptor 3, so
 * that the cluster's record has the pid before the program runs. `run` sends that script: `cd DIR && … exec /bin/sh -c COMMAND`.
 */
import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempDisposableSync, openSync } from 'node:fs';
import { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import { identifyChild, markVariable, type ProcessIdentity } from '../../cluster/os/process-identity.ts';
import type { NodeExit, NodeStart } from '../../cluster/servers/node-runner.ts';
import { parentDeathCommand } from '../../cluster/os/parent-death.ts';
import { quoteLiterally } from '../../lib/shell-words.ts';
import type { NodeProgram } from '../../model/spec.ts';

export interface ProgramChild {
  readonly identity: ProcessIdentity;
  readonly stdin: Socket;
  readonly stdout: Socket;
  readonly stderr: Socket;
  readonly exited: Promise<Omit<NodeExit, 'reason'>>;
  /** Replaces the shell by the program. `dataDir` is the folder that survives a kill. */
  run(program: NodeProgram, dataDir: string): void;
}

export function spawnChild({ node, logFile, mark }: NodeStart): ProgramChild {
  // On macOS, Node.js never learns that a FIFO has ended, and `/dev/stdin` works with a socket.
  const pipes = process.platform === 'linux' ? openPipes(dirname(logFile)) : null;
  const childEnds = pipes && [pipes.stdin.read, pipes.stdout.write, pipes.stderr.write];
  const [command, ...args] = [...(parentDeathCommand() ?? []), '/bin/sh', '-c', 'eval "$(cat <&3)"'];
  // The process leads a group of its own, so that its children can be ended after it.
  const child = spawn(command, args, {
    detached: true,
    env: { ...process.env, [markVariable]: mark },
    stdio: [...(childEnds ?? (['pipe', 'pipe', 'pipe'] as const)), 'pipe'],
  });
  for (const fd of childEnds ?? []) closeSync(fd);
  const streams = {
    stdin: pipes ? new Socket({ fd: pipes.stdin.write, readable: false }) : (child.stdin as Socket),
    stdout: pipes ? new Socket({ fd: pipes.stdout.read, writable: false }) : (child.stdout as Socket),
    stderr: pipes ? new Socket({ fd: pipes.stderr.read, writable: false }) : (child.stderr as Socket),
  };
  const script = child.stdio[3] as Socket;
  // The event `exit`, or the missing pid below, reports every failure.
  for (const emitter of [child, script, ...Object.values(streams)]) emitter?.on('error', () => {});
  const identity = identifyChild(child);
  if (identity === null) {
    for (const stream of Object.values(streams)) stream.destroy();
    throw new ReplabError('node-failed', { node, detail: `${command} could not be started` });
  }
  return {
    identity,
    ...streams,
    exited: new Promise((resolve) => {
      child.once('exit', (code, signal) => resolve({ code, signal }));
    }),
    run({ command: line, dir }, dataDir) {
      const variables = `export REPLAB_DATA_DIR=${quoteLiterally(dataDir)}`;
      script.end(`cd ${quoteLiterally(dir)} && ${variables} && exec /bin/sh -c ${quoteLiterally(line)} 3<&-`);
    },
  };
}

interface PipeEnds {
  readonly read: number;
  readonly write: number;
}

/** Node.js would give the program sockets. On Linux, a program could then not open `/dev/stdin` or `/dev/stderr`. */
function openPipes(parent: string): Record<'stdin' | 'stdout' | 'stderr', PipeEnds> {
  using dir = mkdtempDisposableSync(join(parent, 'pipes-'));
  const open = (name: string): PipeEnds => ({
    read: openSync(join(dir.path, name), constants.O_RDONLY | constants.O_NONBLOCK),
    write: openSync(join(dir.path, name), constants.O_WRONLY),
  });
  execFileSync('mkfifo', ['in', 'out', 'err'], { cwd: dir.path });
  return { stdin: open('in'), stdout: open('out'), stderr: open('err') };
}
