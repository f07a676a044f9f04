/**
 * Tells whether a server had a given transaction. PostgreSQL describes what it has by a snapshot of transaction ids:
 * `{ next: 10, open: [7] }` has 6 and 8, but not 7 or 10. MySQL and MariaDB use a set of GTIDs (global transaction ids).
 */
import { parseGtidSet, type GtidSet } from '../../replication/log/gtid-set.ts';

/** The transactions that a server had at one moment. */
export type ReplayPoint = PgSnapshot | { readonly gtids: GtidSet };

interface PgSnapshot {
  /** It lacked this id and all higher ones. */
  readonly next: number;
  /** The lower ids that it lacked. */
  readonly open: readonly number[];
}

/** `transaction` is the id that the server gave to a commit: a number, or GTIDs. */
export function hasTransaction(point: ReplayPoint, transaction: string): boolean {
  if (!('gtids' in point))
    return Number(transaction) < point.next && !point.open.includes(Number(transaction));

  for (const [origin, ranges] of readGtids(transaction)) {
    const [, last] = ranges.at(-1)!;
    const applied = point.gtids.get(origin) ?? [];
    if (!applied.some(([from, to]) => from <= last && last <= to)) return false;
  }
  return true;
}

/**
 * Parses GTIDs of MySQL (`uuid:1-17`) or of MariaDB (`domain-server-number`). One of MariaDB stands for all numbers up to its
 * own. `upTo` is a position of MariaDB that caps each domain: `0-1-9,0-2-17` up to `0-2-16` is 1–9 of `0-1` and 1–16 of `0-2`.
 */
export function readGtids(text: string, upTo = text): GtidSet {
  if (text.includes(':')) return parseGtidSet(text);

  const caps = parseMariaGtids(upTo);
  const set = new Map<string, [number, number][]>();
  for (const { origin, domain, number } of parseMariaGtids(text)) {
    const cap = Math.max(0, ...caps.filter((gtid) => gtid.domain === domain).map((gtid) => gtid.number));
    set.set(origin, [[1, Math.min(number, cap)]]);
  }
  return set;
}

function parseMariaGtids(text: string): readonly { origin: string; domain: string; number: number }[] {
  return Array.from(text.matchAll(/((\d+)-\d+)-(\d+)/g), ([, origin, domain, number]) => ({
    origin: origin!,
    domain: domain!,
    number: Number(number),
  }));
}
