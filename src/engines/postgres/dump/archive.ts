import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import type { DumpText } from '../../../cluster/init/dumps/contract.ts';
import { listBytes } from '../../../cluster/init/dumps/text.ts';
import { isProgram } from '../../../cluster/os/is-program.ts';
import { loadExeca } from '../../../cluster/os/load-execa.ts';
import { listPrograms } from '../../../cluster/servers/process/find-program.ts';
import { findInstallations } from '../../../cluster/installations/find.ts';
import { postgresEngine } from '../postgres.ts';

/**
 * Turns an archive of `pg_dump -Fc` or `-Ft` into SQL, by running pg_restore without a database. The SQL goes to `write`.
 * Returns the name of that program, or null if the file is no archive.
 */
export async function unpackPgArchive(
  file: DumpText,
  write: (bytes: Buffer) => void,
  signal: AbortSignal,
): Promise<string | null> {
  const head = file.read(0, 8);
  if (!head.startsWith('PGDMP') && head !== 'toc.dat\0') return null;
  const besideServers = (await findInstallations(postgresEngine, process.env)).map(({ server }) =>
    join(dirname(server), 'pg_restore'),
  );
  const programs = [...besideServers.filter(isProgram), ...listPrograms(['pg_restore'], process.env)];
  let message = 'an archive of pg_dump needs pg_restore, which is not installed';
  // A pg_restore that is too old for the archive fails before it prints anything, so the next one can be tried.
  for (const program of programs) {
    const failure = await printScript(program, file, write, signal);
    if (failure === null) return 'pg_restore';
    if (!failure.includes('unsupported version')) throw new Error(failure);
    message = `${failure}. A newer pg_dump has written it; its plain format works here`;
  }
  throw new Error(message);
}

/** Returns the message of a failure, or null. */
async function printScript(
  program: string,
  file: DumpText,
  write: (bytes: Buffer) => void,
  signal: AbortSignal,
): Promise<string | null> {
  const execa = await loadExeca();
  const running = execa(program, ['--file=-'], {
    input: Readable.from(listBytes(file)),
    buffer: { stdout: false },
    cancelSignal: signal,
    reject: false,
  });
  try {
    for await (const piece of running.stdout as AsyncIterable<Buffer>) write(piece);
  } catch (error) {
    running.kill();
    await running;
    throw error;
  }
  const { stderr, exitCode } = await running;
  return exitCode === 0 ? null : stderr.trim() || 'pg_restore has failed';
}
