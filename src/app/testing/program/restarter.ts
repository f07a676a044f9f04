/**
 * `drill --restart` starts the server again when it exits, as systemd or Kubernetes would. The loop is in a shell, so that the
 * server keeps one parent process: the gate of the proxy knows the server's connections by that pid, and would take those of a
 * new process for a probe's. After each exit, the shell asks this process whether to go on.
 */
import type { UserProgram } from '../../commands/shared/program/user-program.ts';

/** The trap lets the shell survive a server that signals its whole group. The pause spares the machine a crash loop at full speed. */
const loop = `
trap : TERM
while :; do
  /bin/sh -c "$1" 3>&-
  code=$?
  echo >&3
  read -r _ <&3 || exit $code
  sleep 1 || exit $code
done`;

export class Restarter {
  /** While this is false, an exit is final. */
  isOn = false;
  count = 0;

  /** The command line that runs `serve`. It needs a process group of its own, and a pipe as its file descriptor 3. */
  wrap(serve: string): readonly string[] {
    return ['/bin/sh', '-c', loop, 'replab-restart', serve];
  }

  /** As a supervisor does, it first ends what the server has left behind, such as a worker that still has the port. */
  supervise(shell: UserProgram, graceMs: number): void {
    const pipe = shell.findPipe();
    const answer = async (): Promise<void> => {
      if (this.isOn) {
        this.count += 1;
        await shell.endChildren(graceMs);
      }
      if (this.isOn) pipe.write('\n');
      else pipe.end();
    };
    // The shell may end at any moment, and its exit reports that.
    pipe.on('error', () => {});
    pipe.on('data', () => void answer().catch(() => pipe.end()));
  }
}
