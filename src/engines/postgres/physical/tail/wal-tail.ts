/**
 * Lists the rows that a failover has dropped: those that the old leader committed after the *fork*, the LSN at which the new
 * leader took over. If n1 commits `INSERT INTO t VALUES (7)` in a partition and n2 is promoted, the result has that row.
 * replab decodes the WAL files itself, because logical decoding needs a running server and a slot from before the fork, and
 * pg_waldump prints no values. WAL compression, full-page images, WAL recycling and two-phase commit do not change the
 * result. A `gap` is a sentence that says why the list may be incomplete.
 */
import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { ServerNode } from '../../../../cluster/servers/server.ts';
import { tryOr } from '../../../../lib/try-or.ts';
import {
  createUnknownTail,
  TailBuilder,
  type DroppedRow,
  type DroppedTail,
} from '../../../../model/dropped-rows.ts';
import type { ServerStatus } from '../../../../replication/single-leader/servers/status.ts';
import { locatePgFiles, readAlteredSetting } from '../../data-dir.ts';
import { readMajorVersion } from '../../find-postgres.ts';
import { readTimeline } from '../../wal-point.ts';
import { classifyTable, ForkCatalog, type DatabaseFacts, type StoredTable } from './fork-catalog.ts';
import { listHeapChanges, type HeapChange } from './heap-changes.ts';
import { decodeTuple } from './tuple-values.ts';
import {
  beginsMinimalLevel,
  listCommittedXids,
  WalDecoder,
  walKinds,
  type WalRecord,
} from './wal-records.ts';

/**
 * A newer version may log rows in records that this reader would pass over. Before you raise this, compare xlogrecord.h,
 * heapam_xlog.h, xact.h and the first columns of pg_class and pg_attribute. Then run dropped-rows.test.ts and
 * postgres-wal.test.ts of test/e2e/engines/ with the new server on the path.
 */
const newestKnownVersion = 18;

interface Segment {
  readonly path: string;
  readonly lsn: number;
}

/** The rows of the transactions that `node` has committed after the LSN `fork`. `facts` is null if the new leader gave none. */
export async function readWalTail(
  node: ServerNode,
  status: ServerStatus,
  fork: number,
  facts: Promise<readonly DatabaseFacts[] | null>,
): Promise<DroppedTail> {
  const major = readMajorVersion(node.installation);
  if (major > newestKnownVersion)
    return createUnknownTail(`replab reads the WAL of PostgreSQL only up to version ${newestKnownVersion}`);
  const segments = await listSegments(node, status);
  const atFork = segments.findLastIndex(({ lsn }) => lsn <= fork);
  const removed = `${node.id} has removed a part of its WAL (see --log-keep)`;
  let first = Math.max(0, atFork);

  // Pass 1: find the commits after the fork. `transactions` maps each of their xids to that of the top-level transaction.
  const transactions = new Map<number, number>();
  const truncating = new Set<number>();
  let gap: string | null = null;
  await scan(segments.slice(first), major, (record) => {
    if (record.kind === walKinds.truncate) truncating.add(record.xid);
    if (record.start < fork) return;
    if (beginsMinimalLevel(record))
      gap = 'with wal_level=minimal, the WAL lacks the rows that fill a new table';
    const xids = listCommittedXids(record, major);
    for (const xid of xids) transactions.set(xid, xids[0]!);
  });
  const databases = await facts;
  gap ??= await describeUnloggedRows(node, databases ?? []);
  if (transactions.size === 0) return new TailBuilder().finish(atFork < 0 ? removed : gap);
  if (databases === null)
    return createUnknownTail('the new leader did not answer when replab asked for its tables');

  // Pass 2: a transaction can have written long before its commit, so go back to a segment from before the oldest one began.
  // The server logs its next xid every 15 seconds, at byte 12 of a record of the running transactions.
  const oldest = [...transactions.keys()].reduce((a, b) => Math.min(a, b));
  let hasAll = false;
  for (; ; first -= 1) {
    await scan([segments[first]!], major, ({ kind, main, xid }) => {
      if (kind === walKinds.truncate) truncating.add(xid);
      hasAll ||= kind === walKinds.runningTransactions && main.readUInt32LE(12) <= oldest;
    });
    if (hasAll || first === 0) break;
  }

  // Pass 3: collect the rows of those transactions.
  const rows = new RowCollector(databases, node.endpoint.database ?? 'postgres');
  await scan(segments.slice(first), major, (record) => {
    if (transactions.has(record.xid))
      rows.take(record, transactions.get(record.xid)!, truncating.has(record.xid));
  });
  return rows.tail.finish(hasAll && atFork >= 0 ? (gap ?? rows.gap) : removed);
}

/** Says why committed rows may be in no record of the WAL. */
async function describeUnloggedRows(
  node: ServerNode,
  databases: readonly DatabaseFacts[],
): Promise<string | null> {
  const [unlogged] = databases.flatMap((database) => database.unlogged);
  if (unlogged !== undefined) return `a failover empties unlogged tables, such as ${unlogged}`;
  // A table that became unlogged after the fork shows only by the file of its empty state.
  const files = await readdir(join(locatePgFiles(node.dir).data, 'base'), { recursive: true });
  if (files.some((name) => name.endsWith('_init'))) return 'a failover empties unlogged tables';
  return listCommitLevels(node, databases).some((level) => /^(?:off|false|no|0)$/i.test(level))
    ? 'with synchronous_commit=off, the WAL may lack the last commits'
    : null;
}

/** True unless a default of the server, a role or a database lets a commit end without the standbys of `--sync`. */
export function waitsForStandbys(node: ServerNode, databases: readonly DatabaseFacts[]): boolean {
  return (
    readAlteredSetting(node.dir, 'synchronous_standby_names') === undefined &&
    !listCommitLevels(node, databases).some((level) => /^(?:off|false|no|0|local)$/i.test(level))
  );
}

function listCommitLevels({ dir }: ServerNode, databases: readonly DatabaseFacts[]): readonly string[] {
  return [readAlteredSetting(dir, 'synchronous_commit') ?? 'on', ...(databases[0]?.commitLevels ?? [])];
}

/**
 * The WAL files of the node's history, in the order of their LSNs. Where a new timeline begins, two files cover the
 * same LSNs. The newer one repeats the end of the older timeline, so only that file is listed.
 */
async function listSegments(
  { dir }: ServerNode,
  { branch, ancestors }: ServerStatus,
): Promise<readonly Segment[]> {
  const wal = join(locatePgFiles(dir).data, 'pg_wal');
  const names = (await readdir(wal)).filter((name) => /^[\dA-F]{24}$/.test(name));
  const { size } = await stat(join(wal, names.at(-1)!));
  const segments: Segment[] = [];
  for (const name of names) {
    const [timeline, high, low] = name.match(/.{8}/g)!.map((digits) => Number.parseInt(digits, 16));
    const lsn = high! * 2 ** 32 + low! * size;
    const branchAtEnd = ancestors.find(({ offset }) => offset >= lsn + size)?.branch ?? branch!;
    if (timeline === readTimeline(branchAtEnd)) segments.push({ path: join(wal, name), lsn });
  }
  return segments.toSorted((a, b) => a.lsn - b.lsn);
}

async function scan(
  segments: readonly Segment[],
  major: number,
  take: (record: WalRecord) => void,
): Promise<void> {
  const decoder = new WalDecoder(major);
  for (const { path, lsn } of segments)
    for (const record of decoder.take(await readFile(path), lsn)) take(record);
}

/** Turns the WAL records of dropped transactions into rows. All DDL of a transaction becomes one `schema` entry. */
class RowCollector {
  readonly tail = new TailBuilder();
  /** Why `tail` may lack rows. */
  gap: string | null = null;
  readonly #databases: readonly DatabaseFacts[];
  readonly #main: string;
  readonly #catalogs = new Map<number, ForkCatalog>();
  /** By transaction: its last insert with ON CONFLICT, which counts only once a later record confirms it. */
  readonly #speculative = new Map<number, () => DroppedRow>();
  /** The transactions whose change of the schema is listed. */
  readonly #defining = new Set<number>();

  constructor(databases: readonly DatabaseFacts[], main: string) {
    this.#databases = databases;
    this.#main = main;
  }

  /** `logsTruncate`: the transaction has a record of TRUNCATE, which only `wal_level=logical` writes. */
  take(record: WalRecord, transaction: number, logsTruncate: boolean): void {
    const { kind, main, blocks } = record;
    if (kind === walKinds.truncate) this.#takeTruncate(main);
    if (kind === walKinds.confirm && this.#speculative.has(transaction))
      this.tail.add(this.#speculative.get(transaction)!);
    for (const change of listHeapChanges(record)) {
      const { database, file } = blocks[0]!;
      const catalog = this.#catalogOf(database);
      const table = catalog.findByFile(file);
      if (table === undefined) {
        // The file may be that of a system catalog, so its rows are not listed as the user's.
        this.gap =
          'some rows are in files that replab cannot match to a table, as after VACUUM FULL or in a copied database';
        continue;
      }
      const owner = classifyTable(table);
      const describe = (): DroppedRow => describeChange(catalog, table, change);
      if (change.isSpeculative === true) this.#speculative.set(transaction, describe);
      else if (owner === 'user') this.tail.add(describe);
      else if (owner === 'system') {
        const filesBefore = catalog.files;
        catalog.follow(table, change);
        if (catalog.temporary.take(table.name, change)) continue;
        // TRUNCATE changes `pg_class` too, but only to name new files.
        const isNewFile = change.action === 'update' && catalog.files > filesBefore;
        if ((isNewFile && logsTruncate) || this.#defining.has(transaction)) continue;
        this.#defining.add(transaction);
        this.tail.add(() => ({ action: 'schema', table: null, values: {} }));
      }
    }
  }

  /** xl_heap_truncate has the database at byte 0, the number of tables at 4, and their oids from 12 on. */
  #takeTruncate(main: Buffer): void {
    const catalog = this.#catalogOf(main.readUInt32LE(0));
    for (let i = 0; i < main.readUInt32LE(4); i += 1)
      this.tail.add(() => ({
        action: 'truncate',
        table: catalog.nameTable(main.readUInt32LE(12 + 4 * i)),
        values: {},
      }));
  }

  #catalogOf(database: number): ForkCatalog {
    if (!this.#catalogs.has(database))
      this.#catalogs.set(database, new ForkCatalog(this.#databases, database, this.#main));
    return this.#catalogs.get(database)!;
  }
}

function describeChange(
  catalog: ForkCatalog,
  table: StoredTable,
  { action, tuple, skipped }: HeapChange,
): DroppedRow {
  const row = { action, table: catalog.nameTable(table.oid), values: {} };
  const isWhole = tuple !== null && skipped === undefined;
  // A virtual column is no part of a key.
  const columns = table.columns.map((column) =>
    action === 'delete' ? { ...column, isVirtual: false } : column,
  );
  const decoded = isWhole ? tryOr(() => decodeTuple(tuple, columns, catalog.types), null) : null;
  const unread = table.columns.flatMap(({ name }) => name ?? []);
  if (action !== 'delete') return { ...row, ...(decoded ?? (unread.length > 0 && { unread })) };
  // The WAL has nulls in place of the columns that are no part of the key.
  const key = Object.entries(decoded?.values ?? {}).filter(([, text]) => text !== null);
  return { ...row, ...decoded, values: Object.fromEntries(key) };
}
