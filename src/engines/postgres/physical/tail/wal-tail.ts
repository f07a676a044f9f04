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
import { locatePgFiles } from '../../data-dir.ts';
import { readMajorVersion } from '../../find-postgres.ts';
import { readTimeline } from '../../wal-point.ts';
import { classifyTable, ForkCatalog, type DatabaseFacts } from './fork-catalog.ts';
import { listHeapChanges, type HeapChange } from './heap-changes.ts';
import { decodeTuple } from './tuple-values.ts';
import { listCommittedXids, WalDecoder, walKinds, type WalRecord } from './wal-records.ts';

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
  const segments = await listSegments(node, status);
  const atFork = segments.findLastIndex(({ lsn }) => lsn <= fork);
  const removed = `${node.id} has removed a part of its WAL (see --log-keep)`;
  let first = Math.max(0, atFork);
  const transactions = new Map<number, number>();
  const truncating = new Set<number>();
  await scan(segments.slice(first), major, (record) => {
    if (record.kind === walKinds.truncate) truncating.add(record.xid);
    const xids = record.start < fork ? [] : listCommittedXids(record, major);
    for (const xid of xids) transactions.set(xid, xids[0]!);
  });
  const databases = await facts;
  const [unlogged] = databases?.flatMap((one) => one.unlogged) ?? [];
  const emptied = unlogged === undefined ? null : `a failover empties unlogged tables, such as ${unlogged}`;
  if (transactions.size === 0) return new TailBuilder().finish(atFork < 0 ? removed : emptied);
  if (databases === null)
    return createUnknownTail('the new leader did not answer when replab asked for its tables');
  // A transaction can have written long before its commit. The server logs its next xid every 15 seconds.
  const oldest = [...transactions.keys()].reduce((a, b) => Math.min(a, b));
  let hasAll = false;
  for (; ; first -= 1) {
    await scan([segments[first]!], major, ({ kind, main, xid }) => {
      if (kind === walKinds.truncate) truncating.add(xid);
      hasAll ||= kind === walKinds.runningTransactions && main.readUInt32LE(12) <= oldest;
    });
    if (hasAll || first === 0) break;
  }
  const rows = new RowCollector(databases, node.endpoint.database ?? 'postgres');
  await scan(segments.slice(first), major, (record) => {
    if (transactions.has(record.xid))
      rows.take(record, transactions.get(record.xid)!, truncating.has(record.xid));
  });
  return rows.tail.finish(hasAll && atFork >= 0 ? emptied : removed);
}

/** The first segment of a timeline repeats the end of the one before, so each place needs only one file. */
async function listSegments(
  { dir }: ServerNode,
  { branch, ancestors }: ServerStatus,
): Promise<readonly Segment[]> {
  const wal = join(locatePgFiles(dir).data, 'pg_wal');
  const names = (await readdir(wal)).filter((name) => /^[\dA-F]{24}$/.test(name));
  const { size } = await stat(join(wal, names.at(-1)!));
  return names
    .flatMap((name) => {
      const [timeline, high, low] = name.match(/.{8}/g)!.map((digits) => Number.parseInt(digits, 16));
      const lsn = high! * 2 ** 32 + low! * size;
      const owner = ancestors.find(({ offset }) => offset >= lsn + size)?.branch ?? branch!;
      return timeline === readTimeline(owner) ? [{ path: join(wal, name), lsn }] : [];
    })
    .toSorted((a, b) => a.lsn - b.lsn);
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

class RowCollector {
  readonly tail = new TailBuilder();
  readonly #databases: readonly DatabaseFacts[];
  readonly #main: string;
  readonly #catalogs = new Map<number, ForkCatalog>();
  readonly #speculative = new Map<number, () => DroppedRow>();
  /** The transactions whose change of the schema is listed. */
  readonly #defining = new Set<number>();

  constructor(databases: readonly DatabaseFacts[], main: string) {
    [this.#databases, this.#main] = [databases, main];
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
      const owner = table === undefined ? 'user' : classifyTable(table);
      const describe = (): DroppedRow => describeChange(catalog, file, change);
      if (change.isSpeculative === true) this.#speculative.set(transaction, describe);
      else if (owner === 'user') this.tail.add(describe);
      else if (owner === 'system') {
        const former = catalog.files;
        catalog.follow(table!, change);
        if (catalog.temporary.take(table!.name, change)) continue;
        // TRUNCATE changes `pg_class` too, but only to name new files.
        const isNewFile = change.action === 'update' && catalog.files > former;
        if ((isNewFile && logsTruncate) || this.#defining.has(transaction)) continue;
        this.#defining.add(transaction);
        this.tail.add(() => ({ action: 'schema', table: null, values: {} }));
      }
    }
  }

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
  file: number,
  { action, tuple, skipped }: HeapChange,
): DroppedRow {
  const table = catalog.findByFile(file);
  const row = {
    action,
    table: table === undefined ? `(file ${file})` : catalog.nameTable(table.oid),
    values: {},
  };
  if (table === undefined) return row;
  const isWhole = tuple !== null && skipped === undefined;
  const decoded = isWhole ? tryOr(() => decodeTuple(tuple, table.columns, catalog.types), null) : null;
  const unread = table.columns.flatMap(({ name }) => name ?? []);
  if (action !== 'delete') return { ...row, ...(decoded ?? (unread.length > 0 && { unread })) };
  // The WAL has nulls in place of the columns that are no part of the key.
  const key = Object.entries(decoded?.values ?? {}).filter(([, text]) => text !== null);
  return { ...row, ...decoded, values: Object.fromEntries(key) };
}
