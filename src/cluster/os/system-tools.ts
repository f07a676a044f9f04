/** Runs `ps` and `lsof`, which stand in for /proc. It avoids execa, which takes longer to load than they run. */
import { execFile, execFileSync, type ExecFileOptionsWithStringEncoding } from 'node:child_process';
import { tryOr } from '../../lib/try-or.ts';

function buildOptions(): ExecFileOptionsWithStringEncoding {
  // A start time is part of a stored identity, so neither the user's language nor the time zone may change its text.
  const env = { PATH: `${process.env['PATH'] ?? '/usr/bin'}:/bin:/usr/sbin`, LC_ALL: 'C', TZ: 'UTC' };
  return { env, encoding: 'utf8', maxBuffer: Infinity, timeout: 30_000, killSignal: 'SIGKILL' };
}

/** The output is empty if the tool did not run to its end. */
export function readTool(tool: string, args: readonly string[]): Promise<string> {
  return new Promise<string>((resolve) => {
    // lsof exits with 1 if it could not read some process, and still lists the others.
    execFile(tool, args, buildOptions(), (error, output) =>
      resolve(error === null || error.code === 1 ? output : ''),
    );
  }).catch(() => '');
}

export function readToolSync(tool: string, args: readonly string[]): string {
  return tryOr(
    () => execFileSync(tool, args, { ...buildOptions(), stdio: ['ignore', 'pipe', 'ignore'] }).toString(),
    '',
  );
}
