/** Each protocol has its own way to say which transactions a server has. */
import { parseGtidSet, type GtidSet } from '../../replication/log/gtid-set.ts';

/** The transactions that a server had at one moment. */
export type ReplayPoint = PgSnapshot | { readonly gtids: GtidSet };

interface PgSnapshot {
  /** It lacked this id and all higher ones. */
  readonly next: number;
  /** The lower ids that it lacked. */
  readonly open: readonly number[];
}

/** `transaction` is a `Commit.transaction`. */
export function hasTransaction(point: ReplayPoint, transaction: string): boolean {
  if (!('gtids' in point))
    return Number(transaction) < point.next && !point.open.includes(Number(transaction));
  return [...readGtids(transaction)].every(([origin, own]) => {
    const last = own.at(-1)![1];
    return point.gtids.get(origin)?.some(([from, to]) => from <= last && last <= to) === true;
  });
}

/**
 * Reads GTIDs of MySQL or of MariaDB. One of MariaDB, such as `0-2-17`, stands for all transactions of that domain and server
 * up to its number. A position of MariaDB in `upTo` cuts them.
 */
export function readGtids(text: string, upTo = text): GtidSet {
  if (text.includes(':')) return parseGtidSet(text);
  const list = (gtids: string): RegExpExecArray[] => [...gtids.matchAll(/((\d+)-\d+)-(\d+)/g)];
  return new Map(
    list(text).map(([, origin, domain, last]) => {
      const ends = list(upTo).map((end) => (end[2] === domain ? Number(end[3]) : 0));
      return [origin!, [[1, Math.min(Number(last), Math.max(0, ...ends))]]];
    }),
  );
}
