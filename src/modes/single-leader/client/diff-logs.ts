import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { type Entry, isWriteEntry, type Row } from '../../../replication/log/entry.ts';
import {
  comparePositions,
  formatPosition,
  parsePosition,
  sameEpoch,
  samePosition,
  type Position,
} from '../../../replication/log/position.ts';
import { readContents } from './contents.ts';
import {
  type ClusterDiff,
  type NodeResult,
  diffWithLeader,
  type DiffContext,
} from '../../../cluster/client/diff-cluster.ts';
import { diffContents, type LogContents } from './diff-contents.ts';
import { diffTables, type ComparedTables, type TableRows } from '../../../cluster/client/diff-tables.ts';
import { explainUnread } from '../../../cluster/client/exchange-errors.ts';
import {
  catchTrimmed,
  openNodeReader,
  readEntries,
  type NodeReader,
} from '../../../engines/replab/node-reader.ts';
import { writesKeys } from '../../../replication/store/rows.ts';
import { quoteName } from '../../../replication/sql/statements.ts';
import { nameValues } from '../../../replication/sql/values.ts';

/** The replicated tables of one node at one position of its log. */
interface TableContents extends ComparedTables {
  readonly at: Position;
}

type Source = Pick<NodeReader, 'tables' | 'query' | 'log'>;

const maxTries = 5;

interface Read {
  readonly view: NodeView;
  readonly reader: NodeReader;
  readonly contents: LogContents;
  /** Null: they changed while they were read. */
  readonly tables: TableContents | null;
}

/** Compares nodes whose log has old values, and so explains which differences are only lag. */
export async function diffLogs(snapshot: Snapshot, { cluster, shard }: DiffContext): Promise<ClusterDiff> {
  const leader = snapshot.health.shards[0]!.writers[0];
  const readers: NodeReader[] = [];
  return await diffWithLeader<Read>(snapshot, {
    leader,
    async read(view) {
      try {
        const reader = openNodeReader(view, { cluster, shard });
        readers.push(reader);
        const contents = await readContents(reader);
        // Only the first shard has tables.
        const tables = shard === 0 ? await readTables(reader) : { at: contents.at, tables: [], objects: [] };
        return { view, reader, contents, tables };
      } catch (error) {
        if (!(error instanceof ReplabError) || error.code === 'internal') throw error;
        return reasonOf(error);
      }
    },
    byNewest: (a, b) => comparePositions(b.contents.at, a.contents.at),
    compare,
    listPairs: ({ contents }) => contents.pairs,
    describe: ({ view, contents: { at, pairs }, tables }, leads) => ({
      about: `${view.id}${leads ? ', the leader,' : leader === undefined ? ' (there is no leader)' : ' (the leader could not be read)'} at ${formatPosition(at)}`,
      at,
      keys: pairs.size,
      ...countTables(tables, snapshot),
    }),
  }).finally(() => {
    for (const reader of readers) reader.close();
  });
}

function reasonOf(error: ReplabError): string {
  const { code, facts } = error;
  if (code === 'rewinding' && facts.keptChanging) return 'its keys change faster than replab reads them';
  if (code === 'rewinding') return 'it has yet to compare its log with the leader';
  if (code === 'log-trimmed') return 'it trims its log faster than replab reads its keys';
  if (code === 'copying') return 'it has no data until it has copied them from the leader';
  if (code === 'stopped') return facts['detail'] ?? 'halted: it serves no reads';
  return explainUnread(error);
}

function countTables(contents: TableContents | null, { options }: Snapshot) {
  const { tables = [] } = contents ?? {};
  const publish = (options['publish'] ?? 'all') === 'all' ? null : options['publish']!;
  if (tables.length === 0 && publish === null) return {};
  return {
    tables: { count: tables.length, rows: tables.reduce((sum, { rows }) => sum + rows.length, 0), publish },
  };
}

async function compare(reference: Read, node: Read): Promise<NodeResult> {
  const ofKeys = await compareKeys(reference, node);
  if (ofKeys.state === 'unknown') return ofKeys;
  const [expected, found] = [reference.tables, node.tables];
  const unknown = (reason: string): NodeResult =>
    ofKeys.state === 'diverged' ? ofKeys : { node: node.view.id, state: 'unknown', reason };
  if (expected === null || found === null) return unknown('the tables change faster than replab reads them');
  const hasTables = [expected, found].some(({ tables, objects }) => tables.length + objects.length > 0);
  if (!hasTables && ofKeys.state !== 'equal') return ofKeys;
  const tables = diffTables(expected, found);
  const result = hasTables ? { ...ofKeys, tables } : ofKeys;
  if (ofKeys.state === 'diverged') return result;
  const entries = await entriesBetween(reference.reader, found.at, expected.at).catch(catchTrimmed);
  if (entries === null || 'base' in entries) return unknown('the log changed while replab read the tables');
  if (entries.some(mayChangeTables)) return { ...result, state: 'behind', mayHaveDiverged: true };
  return tables.length > 0 ? { ...result, state: 'diverged' } : result;
}

async function compareKeys(reference: Read, { view, contents }: Read): Promise<NodeResult> {
  const entries = await entriesBetween(reference.reader, contents.at, reference.contents.at).catch(
    catchTrimmed,
  );
  if (entries !== null && 'base' in entries) {
    // Without the entries in between, a key that is behind looks like one that has diverged.
    const reason = `it is behind at ${formatPosition(contents.at)}, and ${reference.view.id} has trimmed the entries that would explain its differences`;
    return { node: view.id, state: 'unknown', reason };
  }
  const diff = diffContents(reference.contents, contents, entries);
  return { node: view.id, at: contents.at, size: contents.pairs.size, ...diff };
}

/** The reference's entries after `from`, up to `to`; null if that position was never in its log. */
async function entriesBetween(
  reader: NodeReader,
  from: Position,
  to: Position,
): Promise<readonly Entry[] | null> {
  if (samePosition(from, to)) return [];
  if (from.index > to.index) return null;
  // A node remembers where each epoch began, even after it has trimmed these entries.
  const log = await reader.contents();
  if (log === null) throw new ReplabError('node-silent', { node: reader.node });
  const start = log.starts.map((text) => parsePosition(text)!).findLast(({ index }) => index <= from.index);
  if (start !== undefined && !sameEpoch(start.epoch, from.epoch)) return null;
  return await readEntries(reader, from.index, to.index);
}

/** Null: the tables changed during every try, so the parts that were read do not fit together. */
export async function readTables(reader: Source): Promise<TableContents | null> {
  for (let tries = 1; tries <= maxTries; tries += 1) {
    const contents = await tryToRead(reader);
    if (contents !== null) return contents;
  }
  return null;
}

async function tryToRead(reader: Source): Promise<TableContents | null> {
  const { at: first, tables: shapes, objects, definitions } = await reader.tables();
  let at = first;
  const tables: TableRows[] = [];
  for (const shape of shapes) {
    const rows: Row[] = [];
    const select = `SELECT ${shape.columns.map(quoteName).join(', ')} FROM ${quoteName(shape.name)}`;
    for (let more = true; more;) {
      // The node ends a result at its limit. The same query of the same data has the same order.
      const page = await reader.query(`${select} LIMIT -1 OFFSET ${rows.length}`);
      if (page === null || !(await keepsTables(reader, at, page.at))) return null;
      for (const values of page.rows) rows.push(nameValues(shape.columns, values));
      ({ at, more } = page);
    }
    tables.push({ ...shape, rows });
  }
  return { at, tables, objects, definitions };
}

/** Whether the node's log leads from one position to the other without a change of a table. */
async function keepsTables(reader: Source, from: Position, to: Position): Promise<boolean> {
  if (samePosition(from, to)) return true;
  const entries = await readEntries(reader, from.index - 1, to.index).catch(catchTrimmed);
  if ('base' in entries || entries.length < 2) return false;
  const isSameLog = samePosition(entries[0]!.at, from) && samePosition(entries.at(-1)!.at, to);
  return isSameLog && !entries.slice(1).some(mayChangeTables);
}

function mayChangeTables(entry: Entry): boolean {
  const { body } = entry;
  if (body.kind === 'rows' || body.kind === 'changes') return !writesKeys(body.changes);
  return body.kind !== 'operation' && isWriteEntry(entry);
}
