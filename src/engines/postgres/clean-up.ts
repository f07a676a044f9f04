import { readFile, realpath, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pollUntil } from '../../cluster/os/poll.ts';
import { locatePgFiles } from './data-dir.ts';
import { runProgram } from '../../cluster/servers/process/run-program.ts';
import { tryOr } from '../../lib/try-or.ts';
import { listPidsIn } from '../../cluster/os/process-paths.ts';

/**
 * Removes what a killed server leaves: its backends, its System V objects, and its lock file. The lock file would
 * block a start if its pid belongs to a zombie or to another process by then.
 */
export async function cleanUpPostgres(dir: string): Promise<void> {
  const { data } = locatePgFiles(dir);
  const lockFile = join(data, 'postmaster.pid');
  const lock = await readFile(lockFile, 'utf8').catch(() => null);
  if (lock === null) return;
  await killBackends(await realpath(data).catch(() => data));

  // The lock file has the postmaster's pid in line 1, and the key and id of its shared memory segment in line 7.
  const [key, id] = (lock.split('\n')[6] ?? '').trim().split(/\s+/);
  if (id !== undefined) await removeSegment(Number(key), id).catch(() => {});
  // On Linux, PostgreSQL keeps its semaphores in its shared memory.
  if (process.platform !== 'linux') await removeSemaphores(data, Number.parseInt(lock, 10)).catch(() => {});
  await rm(lockFile, { force: true });
}

/** A busy or stopped backend outlives the postmaster. Each backend works in the data directory. */
async function killBackends(data: string): Promise<void> {
  const kill = (pid: number): boolean => tryOr(() => process.kill(pid, 'SIGKILL'), false);
  const areGone = async (): Promise<boolean> => {
    const pids = await listPidsIn(data, 'postgres').catch(() => []);
    const killed = pids.filter(kill);
    return killed.length === 0;
  };
  await pollUntil(areGone, { pauseMs: 10, withinMs: 10_000 });
}

/** The id may belong to another program after a reboot, so the key must match too. */
async function removeSegment(key: number, id: string): Promise<void> {
  const hexKey = `0x${(key >>> 0).toString(16).padStart(8, '0')}`;
  const stdout = await runProgram(['ipcs', '-m']);
  const segments = stdout.split('\n').map((line) => line.split(/\s+/).slice(0, 3));
  if (segments.some((words) => words.includes(hexKey) && words.includes(id)))
    await runProgram(['ipcrm', '-m', id]);
}

/**
 * PostgreSQL takes the free keys after the inode of its data directory, so the sets of two servers can alternate. The last
 * semaphore of each set has the value 537 and the pid of its creator. The `ipcs` of macOS shows neither, but its Perl does.
 */
async function removeSemaphores(data: string, pid: number): Promise<void> {
  const script = `
    my ($inode, $pid) = @ARGV;
    for my $key ($inode + 1 .. $inode + 10000) {
      my $set = IPC::Semaphore->new(unpack('l', pack('L', $key)), 0, 0) or next;
      my @values = $set->getall or next;
      $set->remove if $values[-1] == 537 && $set->getpid($#values) == $pid;
    }`;
  const { ino } = await stat(data, { bigint: true });
  await runProgram(['perl', '-MIPC::Semaphore', '-e', script, String(BigInt.asUintN(32, ino)), String(pid)]);
}
