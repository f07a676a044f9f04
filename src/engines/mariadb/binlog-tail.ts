import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parentDeathCommand } from '../../cluster/servers/parent-death.ts';
import { runProgram } from '../../cluster/servers/run-program.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { createUnknownTail, TailBuilder, type DroppedTail } from '../../model/dropped-rows.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import { BinlogRowReader, type BinlogTables } from './binlog-rows.ts';

const gtidEvent = 162;
const headerBytes = 19;

/** The rows of the transactions that `node` has logged after the sequence number `fork`. */
export async function readBinlogTail(
  node: ServerNode,
  { branch, ancestors }: ServerStatus,
  fork: number,
  tables: Promise<BinlogTables | null>,
): Promise<DroppedTail> {
  // A node that follows again logs the transactions of the new leader too.
  const servers = [branch, ...ancestors.map((one) => one.branch)].map(Number);
  const isDropped = (server: number, sequence: number): boolean =>
    sequence > fork && servers.includes(server);
  const data = join(node.dir, 'data');
  const names = (await readdir(data)).filter((name) => /^binlog\.\d+$/.test(name)).toSorted();
  const parts: { readonly path: string; readonly at: number }[] = [];
  let hasAll = false;
  for (const path of names.toReversed().map((name) => join(data, name))) {
    const gtids = listGtidEvents(await readFile(path));
    const first = gtids.find(({ server, sequence }) => isDropped(server, sequence));
    if (first !== undefined) parts.unshift({ path, at: first.at });
    hasAll = gtids.some(({ sequence }) => sequence <= fork + 1);
    if (hasAll) break;
  }
  const tool = node.installation.programs['mariadb-binlog'];
  const tail = new TailBuilder();
  let rows: BinlogRowReader | undefined;
  for (const { path, at } of parts) {
    if (tool === undefined)
      return createUnknownTail(`${node.id} has later transactions, and mariadb-binlog is not installed`);
    const flags = ['--no-defaults', '--verbose', '--base64-output=decode-rows', '--skip-annotate-row-events'];
    const text = await runProgram([tool, ...flags, `--start-position=${at}`, path], {
      prefix: parentDeathCommand() ?? [],
      signal: AbortSignal.timeout(20_000),
    });
    rows ??= new BinlogRowReader({
      tables: (await tables) ?? new Map(),
      main: node.endpoint.database ?? '',
      isDropped,
    });
    for (const row of rows.take(text, (await readFile(path)).subarray(at))) tail.add(() => row);
  }
  return tail.finish(hasAll ? null : `the binary log of ${node.id} begins after the fork`);
}

/** Most failovers drop nothing, and the headers of the events show that without another process. */
function listGtidEvents(file: Buffer): readonly Record<'at' | 'server' | 'sequence', number>[] {
  const found = [];
  for (
    let at = 4;
    at + headerBytes + 8 <= file.length;
    at += Math.max(headerBytes, file.readUInt32LE(at + 9))
  ) {
    if (file[at + 4] !== gtidEvent) continue;
    found.push({
      at,
      server: file.readUInt32LE(at + 5),
      sequence: Number(file.readBigUInt64LE(at + headerBytes)),
    });
  }
  return found;
}
