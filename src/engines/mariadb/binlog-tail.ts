import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parentDeathCommand } from '../../cluster/servers/parent-death.ts';
import { runProgram } from '../../cluster/servers/run-program.ts';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { createUnknownTail, TailBuilder, type DroppedTail } from '../../model/dropped-rows.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import { describeUnreadable, eventTypes, listBinlogEvents, readPlainBytes } from './binlog-file.ts';
import { BinlogRowReader, type BinlogTables } from '../mysql-family/binlog-rows.ts';
import { listLiteralEscapes } from '../mysql-family/binlog-values.ts';
import type { Gtid } from './gtid.ts';

const knownVersions = /^(?:10|11)\./;

/** The dropped transactions of one file. */
interface Part {
  readonly path: string;
  readonly at: number;
  transactions: number;
  readonly literals: Set<string>;
}

/** The rows of the transactions that `node` has logged after the sequence number `fork`. */
export async function readBinlogTail(
  node: ServerNode,
  { branch, ancestors }: Pick<ServerStatus, 'branch' | 'ancestors'>,
  fork: number,
  tables: Promise<BinlogTables | null>,
): Promise<DroppedTail> {
  const { version, programs } = node.installation;
  if (!knownVersions.test(version))
    return createUnknownTail(`replab does not know the binary log of MariaDB ${version}`);
  // A node that follows again logs the transactions of the new leader too.
  const servers = [branch, ...ancestors.map((one) => one.branch)].map(Number);
  const isDropped = ({ domain, server, sequence }: Gtid): boolean =>
    domain === 0 && sequence > fork && servers.includes(server);
  const { parts, gap } = await findParts(join(node.dir, 'data'), fork, isDropped);
  const tool = programs['mariadb-binlog'];
  const tail = new TailBuilder();
  let rows: BinlogRowReader | undefined;
  for (const { path, at, ...found } of parts) {
    if (tool === undefined)
      return createUnknownTail(`${node.id} has later transactions, and mariadb-binlog is not installed`);
    const flags = ['--no-defaults', '--verbose', '--base64-output=decode-rows', '--skip-annotate-row-events'];
    // The tool writes the data of each LOAD DATA statement to a file.
    flags.push(`--local-load=${join(node.dir, 'tmp')}`, `--start-position=${at}`);
    const text = await runProgram([tool, ...flags, path], {
      prefix: parentDeathCommand() ?? [],
      signal: AbortSignal.timeout(20_000),
    });
    rows ??= new BinlogRowReader({
      tables: (await tables) ?? new Map(),
      main: node.endpoint.database ?? '',
      isDropped,
    });
    for (const row of rows.take(text, found)) tail.add(() => row);
  }
  return tail.finish(gap && `the binary log of ${node.id} ${gap}`);
}

/** Goes back through the files until the fork. `gap` says why the parts may not be all. */
async function findParts(
  data: string,
  fork: number,
  isDropped: (gtid: Gtid) => boolean,
): Promise<{ readonly parts: readonly Part[]; readonly gap: string | null }> {
  const names = (await readdir(data)).filter((name) => /^binlog\.\d+$/.test(name)).toSorted();
  const parts: Part[] = [];
  let [lowest, highest, hasOtherDomain] = [Infinity, 0, false];
  for (const path of names.toReversed().map((name) => join(data, name))) {
    let part: Part | undefined;
    let endsInOtherDomain = false;
    for (const event of listBinlogEvents(await readFile(path))) {
      const { at, type, gtid } = event;
      if (type === eventTypes.encryption) return { parts, gap: 'is encrypted' };
      if (gtid === null) continue;
      if (gtid.domain !== 0) endsInOtherDomain = true;
      else [lowest, highest] = [Math.min(lowest, gtid.sequence), Math.max(highest, gtid.sequence)];
      // The new leader has received all that lies before a shared transaction.
      if (gtid.domain === 0 && gtid.sequence <= fork) endsInOtherDomain = false;
      if (!isDropped(gtid)) continue;
      const unreadable = describeUnreadable(event);
      if (unreadable !== null) return { parts: [], gap: `has ${unreadable}` };
      part ??= { path, at, transactions: 0, literals: new Set() };
      if (type === eventTypes.gtid) part.transactions += 1;
      for (const literal of listLiteralEscapes(readPlainBytes(event))) part.literals.add(literal);
    }
    if (part !== undefined) parts.unshift(part);
    hasOtherDomain ||= endsInOtherDomain;
    if (lowest <= fork) break;
  }
  if (lowest > fork + 1) return { parts, gap: 'begins after the fork' };
  if (highest < fork) return { parts, gap: 'ends before the fork' };
  return { parts, gap: hasOtherDomain ? 'has transactions with another gtid_domain_id' : null };
}
