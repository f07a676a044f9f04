import { dirname, join } from 'node:path';
import type { DumpReader, DumpScript } from '../../../cluster/client/dumps/contract.ts';
import { describeMissingEnd, unwrapTransaction } from '../../../cluster/client/dumps/scan.ts';
import { isProgram } from '../../../cluster/control/is-program.ts';
import { loadExeca } from '../../../cluster/control/load-execa.ts';
import { findProgram } from '../../../cluster/servers/find-program.ts';
import { describeSize, inputLimits } from '../../../lib/input-limits.ts';
import { findPostgres } from '../find-postgres.ts';
import { loadPgDump } from './load.ts';
import { splitPgDump } from './split.ts';

/** Rails removes the comments of pg_dump, but keeps its settings. */
const dumpMark = /^(?:-- PostgreSQL database (?:cluster )?dump|SET check_function_bodies = false;)/m;
const outsideTransaction =
  /^(?:begin|start\s+transaction|commit|end|vacuum|(?:create|drop)\s+database|(?:create|drop)\s+(?:unique\s+)?index\s+concurrently)\b/i;

export const pgDumpReader: DumpReader = {
  binaryStart: /^(?:SET client_encoding\s*(?:=|to)|\\encoding)\s*'?(?!UTF|UNICODE)\w/im,
  unpack: unpackArchive,
  read(text) {
    const { statements, hasCommands } = splitPgDump(text);
    const isDump = dumpMark.test(text.slice(0, 8192));
    const inner = unwrapTransaction(statements, (first) => /^(?:begin|start)\b/i.test(first));
    const hasSeveralTransactions =
      statements.length > 1 && inner.some((one) => outsideTransaction.test(one.text));
    return {
      statements,
      inner,
      fitsRequest: hasCommands || hasSeveralTransactions ? 'never' : isDump ? 'perhaps' : 'yes',
      startsProgram: statements.find((one) => one.startsProgram),
      load(target) {
        const title = /^-- PostgreSQL database (?:cluster )?dump/m;
        const doubt = describeMissingEnd(text, title, `${title.exec(text.slice(0, 300))?.[0]} complete`);
        if (doubt !== null) target.warn(doubt);
        return loadPgDump(statements, isDump, target);
      },
    };
  },
};

/** Without a database, pg_restore only prints the script of an archive. */
async function unpackArchive(bytes: Buffer, signal: AbortSignal): Promise<DumpScript | null> {
  const head = bytes.toString('latin1', 0, 8);
  if (!head.startsWith('PGDMP') && head !== 'toc.dat\0') return null;
  const installation = await findPostgres(process.env);
  const beside = installation && join(dirname(installation.server), 'pg_restore');
  const program = beside !== null && isProgram(beside) ? beside : findProgram(['pg_restore'], process.env);
  if (program === null) throw new Error('an archive of pg_dump needs pg_restore, which is not installed');
  const execa = await loadExeca();
  const { stdout, stderr, exitCode, isMaxBuffer } = await execa(program, ['--file=-'], {
    input: bytes,
    encoding: 'buffer',
    maxBuffer: inputLimits.dump.bytes,
    cancelSignal: signal,
    reject: false,
  });
  if (isMaxBuffer) throw new Error(describeSize(inputLimits.dump));
  if (exitCode === 0)
    return { program: 'pg_restore', bytes: Buffer.from(stdout.buffer, stdout.byteOffset, stdout.length) };
  const said = Buffer.from(stderr).toString().trim() || 'pg_restore has failed';
  throw new Error(
    said.includes('unsupported version')
      ? `${said}. A newer pg_dump has written it; its plain format works here`
      : said,
  );
}
