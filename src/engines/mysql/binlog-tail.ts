/**
 * Finds the transactions that a failover has dropped, in the binary log of the old MySQL leader: those whose GTID the new
 * leader lacks. If the log ends with `A:8, A:9, A:10` and the new leader has `A:1-8`, mysqlbinlog prints from `A:9` on.
 * A *mark* is the empty transaction with which a leader begins its branch, the part of the log that it writes.
 */
import { readFile } from 'node:fs/promises';
import { countGtids, parseGtidSet, subtractGtids } from '../../replication/log/gtid-set.ts';
import type { DroppedTail } from '../../model/dropped-rows.ts';
import { listBinlogEvents, listBinlogFiles } from '../mysql-family/binlog-file.ts';
import type { PrintedTransaction } from '../mysql-family/binlog-rows.ts';
import { readDroppedParts, type DroppedPart } from '../mysql-family/binlog-tail.ts';
import type { BinlogFork } from '../mysql-family/control.ts';
import { isMark } from './lineage.ts';

const eventTypes = { incident: 26, gtid: 33, taggedGtid: 42 };
/** An encrypted file begins with other bytes. */
const plainStart = Buffer.from('\u00FEbin', 'latin1');

/** The rows of the transactions in the log of an old leader that the new one lacks. */
export async function readBinlogTail({ node, last, next, tables }: BinlogFork): Promise<DroppedTail> {
  const shared = parseGtidSet(next.gtids!.all);
  const isShared = (gtid: string): boolean => countGtids(subtractGtids(parseGtidSet(gtid), shared)) === 0;
  const branches = [last.branch, ...last.ancestors.map(({ branch }) => branch)];
  // A node that follows again logs the transactions of later leaders too. Nothing from such a leader's mark on is dropped.
  const isLaterMark = (gtid: string): boolean => isMark(gtid) && !branches.includes(gtid.split(':')[0]!);
  const found = await findParts(await listBinlogFiles(node), isShared, isLaterMark);
  return readDroppedParts({
    node,
    ...found,
    tables,
    tool: 'mysqlbinlog',
    flags: [],
    split: splitTransactions,
  });
}

/** Goes back through the files until a transaction that both leaders have. `gap` says why the parts may not be all. */
async function findParts(
  paths: readonly string[],
  isShared: (gtid: string) => boolean,
  isLaterMark: (gtid: string) => boolean,
): Promise<{ readonly parts: readonly DroppedPart[]; readonly gap: string | null }> {
  let parts: DroppedPart[] = [];
  let gap: string | null = null;
  for (const path of paths.toReversed()) {
    const file = await readFile(path);
    if (file.length >= plainStart.length && !file.subarray(0, plainStart.length).equals(plainStart))
      return { parts, gap: 'is encrypted' };

    const gtids = new Set<string>();
    let at = 0;
    let hasShared = false;
    let unreadable: string | null = null;
    for (const event of listBinlogEvents(file)) {
      if (event.type === eventTypes.incident)
        unreadable = 'has a gap, where the server could not log a change';
      if (event.type === eventTypes.taggedGtid) unreadable = 'has a GTID with a tag';
      if (event.type !== eventTypes.gtid) continue;

      const gtid = readGtid(event.body);
      if (isLaterMark(gtid)) {
        parts = [];
        gap = null;
        break;
      }
      if (isShared(gtid)) {
        // The new leader has received all that lies before a shared transaction.
        hasShared = true;
        unreadable = null;
      } else {
        gtids.add(gtid);
        if (gtids.size === 1) at = event.at;
      }
    }

    if (gtids.size > 0) parts.unshift({ path, at, gtids, literals: null });
    gap ??= unreadable;
    if (hasShared) return { parts, gap };
  }
  return { parts, gap: 'begins after the fork' };
}

function readGtid(body: Buffer): string {
  const uuid = body.toString('hex', 1, 17).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  return `${uuid}:${body.readBigUInt64LE(17)}`;
}

/** `text` is what `mysqlbinlog --verbose` prints. A transaction begins with a statement of its own there. */
function splitTransactions(text: string): readonly PrintedTransaction[] {
  return text
    .split(/^#\d{6} [ \d:]+ server id .*\tGTID\t/m)
    .slice(1)
    .map((transaction) => {
      const [head, ...events] = transaction.split(/^# at \d+\n/m);
      const isCommitted = events.some((event) => /^XA COMMIT X'.* ONE PHASE$/m.test(event));
      return {
        gtid: /^SET @@SESSION.GTID_NEXT= '(.*)'/m.exec(head!)?.[1] ?? '',
        events,
        xid: isCommitted ? undefined : /^XA START (X'\w*',X'\w*',\d+)/m.exec(events[0] ?? '')?.[1],
        isOpened: events.slice(0, 2).some((event) => /^BEGIN\n\/\*!\*\/;$/m.test(event)),
      };
    });
}
