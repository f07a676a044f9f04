import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import type { DumpText } from '../../../cluster/client/dumps/contract.ts';
import { listBytes } from '../../../cluster/client/dumps/text.ts';
import { isProgram } from '../../../cluster/control/is-program.ts';
import { loadExeca } from '../../../cluster/control/load-execa.ts';
import { findProgram } from '../../../cluster/servers/find-program.ts';
import { postgresEngine } from '../postgres.ts';

/** Without a database, pg_restore only prints the script of an archive. */
export async function unpackPgArchive(
  file: DumpText,
  write: (bytes: Buffer) => void,
  signal: AbortSignal,
): Promise<string | null> {
  const head = file.read(0, 8);
  if (!head.startsWith('PGDMP') && head !== 'toc.dat\0') return null;
  const installation = await postgresEngine.find(process.env);
  const beside = installation && join(dirname(installation.server), 'pg_restore');
  const program = beside !== null && isProgram(beside) ? beside : findProgram(['pg_restore'], process.env);
  if (program === null) throw new Error('an archive of pg_dump needs pg_restore, which is not installed');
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
  if (exitCode === 0) return 'pg_restore';
  const said = stderr.trim() || 'pg_restore has failed';
  throw new Error(
    said.includes('unsupported version')
      ? `${said}. A newer pg_dump has written it; its plain format works here`
      : said,
  );
}
