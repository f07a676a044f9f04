/**
 * Finds the transactions that a failover has dropped, in the binary log of the old MariaDB leader. `fork` is the last sequence
 * number that the new leader has. If it is 8 and the log ends with `0-1-8, 0-1-9, 0-1-10`, mariadb-binlog prints from `0-1-9` on.
 */
import { readFile } from 'node:fs/promises';
import type { ServerNode } from '../../cluster/servers/server.ts';
import { createUnknownTail, type DroppedTail } from '../../model/dropped-rows.ts';
import type { ServerStatus } from '../../replication/single-leader/servers/status.ts';
import { listBinlogFiles } from '../mysql-family/binlog-file.ts';
import type { BinlogTables, PrintedTransaction } from '../mysql-family/binlog-rows.ts';
import { readDroppedParts, type DroppedPart } from '../mysql-family/binlog-tail.ts';
import { listLiteralEscapes } from '../mysql-family/binlog-values.ts';
import { describeUnreadable, eventTypes, listMariaEvents, readPlainBytes } from './binlog-file.ts';
import { formatGtids, type Gtid } from './gtid.ts';

/** Version 12 can split row events, and keep its log in InnoDB. The reader has run against 10.11 and 11.8. */
const knownVersions = /^(?:10|11)\./;

interface Part extends DroppedPart {
  readonly gtids: Set<string>;
  readonly literals: Set<string>;
}

/** The rows of the transactions that `node` has logged after the sequence number `fork`. */
export async function readBinlogTail(
  node: ServerNode,
  { branch, ancestors }: Pick<ServerStatus, 'branch' | 'ancestors'>,
  fork: number,
  tables: Promise<BinlogTables | null>,
): Promise<DroppedTail> {
  const { version } = node.installation;
  if (!knownVersions.test(version))
    return createUnknownTail(`replab does not know the binary log of MariaDB ${version}`);
  // A node that follows again logs the transactions of the new leader too. A branch is the server id of one leadership.
  const servers = [branch, ...ancestors.map((ancestor) => ancestor.branch)].map(Number);
  const isDropped = ({ domain, server, sequence }: Gtid): boolean =>
    domain === 0 && sequence > fork && servers.includes(server);
  const found = await findParts(await listBinlogFiles(node), fork, isDropped);
  const flags = ['--skip-annotate-row-events'];
  return readDroppedParts({
    node,
    ...found,
    tables,
    tool: 'mariadb-binlog',
    flags,
    split: splitTransactions,
  });
}

/** `text` is what `mariadb-binlog --verbose` prints. */
function splitTransactions(text: string): readonly PrintedTransaction[] {
  return text
    .split(/^#\d{6} [ \d:]+ server id .*\tGTID (?=\d)/m)
    .slice(1)
    .map((transaction) => {
      const [head, ...events] = transaction.split(/^# at \d+\n/m);
      return {
        gtid: /^\S+/.exec(head!)![0],
        // With `binlog_alter_two_phase`, only the second entry of an ALTER that succeeds is a change.
        events: /^.* (?:START|ROLLBACK) ALTER/.test(head!) ? [] : events,
        xid: /^XA START (X'\w*',X'\w*',\d+)/m.exec(head!)?.[1],
        isOpened: /^START TRANSACTION$/m.test(head!),
      };
    });
}

/** Goes back through the files until the fork. `gap` says why the parts may not be all. */
async function findParts(
  paths: readonly string[],
  fork: number,
  isDropped: (gtid: Gtid) => boolean,
): Promise<{ readonly parts: readonly Part[]; readonly gap: string | null }> {
  const parts: Part[] = [];
  let lowest = Infinity;
  let highest = 0;
  let hasOtherDomain = false;
  for (const path of paths.toReversed()) {
    let part: Part | undefined;
    let endsInOtherDomain = false;
    for (const event of listMariaEvents(await readFile(path))) {
      const { at, type, gtid } = event;
      if (type === eventTypes.encryption) return { parts, gap: 'is encrypted' };
      if (gtid === null) continue;

      if (gtid.domain === 0) {
        lowest = Math.min(lowest, gtid.sequence);
        highest = Math.max(highest, gtid.sequence);
        // The new leader has received all that lies before a shared transaction.
        if (gtid.sequence <= fork) endsInOtherDomain = false;
      } else endsInOtherDomain = true;

      if (!isDropped(gtid)) continue;
      const unreadable = describeUnreadable(event);
      if (unreadable !== null) return { parts: [], gap: `has ${unreadable}` };
      part ??= { path, at, gtids: new Set(), literals: new Set() };
      part.gtids.add(formatGtids([gtid]));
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
