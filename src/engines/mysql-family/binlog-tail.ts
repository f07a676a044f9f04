/**
 * Lists the rows that a failover has dropped: those of the transactions that the old leader has logged, and the new one
 * lacks. The engine has found them in the bytes of the binary log. This runs mysqlbinlog or mariadb-binlog on those parts,
 * and parses its text.
 * The result does not depend on the log's compression, checksums, row metadata, file size, event size, group commit or XA.
 */
import { join } from 'node:path';
import { parentDeathCommand } from '../../cluster/os/parent-death.ts';
import { runProgram } from '../../cluster/servers/process/run-program.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { createUnknownTail, TailBuilder, type DroppedTail } from '../../model/dropped-rows.ts';
import {
  BinlogRowReader,
  type BinlogTables,
  type FoundInBytes,
  type PrintedTransaction,
} from './binlog-rows.ts';

/** The dropped transactions of one file. The first begins at the byte `at`. */
export interface DroppedPart extends FoundInBytes {
  readonly path: string;
  readonly at: number;
}

interface TailJob {
  readonly node: ServerNode;
  readonly parts: readonly DroppedPart[];
  /** Why the parts may not be all. It continues "the binary log of n1 …", as `is encrypted` does. */
  readonly gap: string | null;
  readonly tables: Promise<BinlogTables | null>;
  /** The name of the program that prints the log, and the flags that only it takes. */
  readonly tool: string;
  readonly flags: readonly string[];
  split(text: string): readonly PrintedTransaction[];
}

export async function readDroppedParts(job: TailJob): Promise<DroppedTail> {
  const { node, gap } = job;
  const tool = node.installation.programs[job.tool];
  const tail = new TailBuilder();
  let rows: BinlogRowReader | undefined;
  for (const { path, at, ...found } of job.parts) {
    if (tool === undefined)
      return createUnknownTail(`${node.id} has later transactions, and ${job.tool} is not installed`);
    const flags = ['--no-defaults', '--verbose', '--base64-output=decode-rows', ...job.flags];
    // The tool writes the data of each LOAD DATA statement to a file.
    flags.push(`--local-load=${join(node.dir, 'tmp')}`, `--start-position=${at}`);
    const text = await runProgram([tool, ...flags, path], {
      prefix: parentDeathCommand() ?? [],
      signal: AbortSignal.timeout(20_000),
    });

    rows ??= new BinlogRowReader({
      tables: (await job.tables) ?? new Map(),
      main: node.endpoint.database ?? '',
    });
    for (const row of rows.take(job.split(text), found)) tail.add(() => row);
  }
  return tail.finish(gap && `the binary log of ${node.id} ${gap}`);
}
