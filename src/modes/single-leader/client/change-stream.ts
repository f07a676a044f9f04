import { setTimeout as pause } from 'node:timers/promises';
import type { Hash48 } from '../../../lib/hash.ts';
import { ofShard } from '../../../model/shard-view.ts';
import {
  chainOf,
  isWriteEntry,
  type Entry,
  type Row,
  type RowChange,
} from '../../../replication/log/entry.ts';
import { logKinds, readLogFormat } from '../../../replication/log/log-kinds.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import {
  compareEpochs,
  containsAt,
  epochAt,
  formatPosition,
  parsePosition,
  sameEpoch,
  samePosition,
  type Epoch,
  type Position,
} from '../../../replication/log/position.ts';
import { changesOf } from '../../../replication/store/rows.ts';
import type { LogHistory } from '../../../replication/log/survival.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { catchTrimmed, openNodeReader, type NodeReader } from '../../../engines/replab/node-reader.ts';
import { chooseLog } from './choose-log.ts';
import { withLeaders } from './view.ts';

/** Keys are rows of the table `kv`. Under the trigger log, `old` has only the primary key. */
export interface ChangedRow {
  readonly op: 'insert' | 'update' | 'delete';
  readonly table: string;
  readonly old: Row | null;
  readonly new: Row | null;
  readonly rowids?: RowChange['rowids'];
}

export type DecodedChange = ChangedRow | { readonly op: 'schema'; readonly sql: string };

/** One write entry of the log. */
export interface LoggedTransaction {
  /** The node whose log it was read from. */
  readonly node: NodeId;
  /** The newest epoch in that log. A leader also passes on the entries of earlier epochs. */
  readonly sourceEpoch: Epoch;
  readonly at: Position;
  readonly chain: Hash48;
  /** The wall clock of the leader that wrote it, in ms. */
  readonly wall: number;
  /** In the order in which they happened. Empty if `--publish` leaves out all of them. */
  readonly changes: readonly DecodedChange[];
}

export interface ChangeSource {
  /** Null: the leader, and after a failover the next one. */
  readonly node: NodeId | null;
  readonly shard: number;
  /** The log must contain a position. A number is an index in whichever epoch; 0 is the beginning. */
  readonly after: Position | number | 'end';
  /** The chain hash of the entry at the position `after`. Another log can have the same position, but not this hash. */
  readonly chain?: Hash48 | null;
  /** The stream begins with the transaction at the position `after`, for a consumer that has done a part of it. */
  readonly repeatsFirst?: boolean;
  /** False: the stream ends where the log ended when it began. True: it ends only with `signal` or an error. */
  readonly follow: boolean;
  readonly signal: AbortSignal;
}

const pollMs = 50;
const readBytes = 256 * 1024;

/** Throws `no-rows-in-log` unless the entries of the cluster say which rows changed. */
export function requireRows({ name, spec }: Pick<ClusterConnection, 'name' | 'spec'>): void {
  const { kind } = readLogFormat(spec.options, 'n1');
  const { hasRows, ships } = logKinds[kind];
  if (!hasRows) throw new ReplabError('no-rows-in-log', { cluster: name, kind, ships });
}

/**
 * Yields each transaction once, in order and without a gap, and reads on only when the consumer asks. If it cannot
 * keep that promise, it throws `position-discarded`, `position-ahead`, `cursor-foreign` or `changes-trimmed`. It also
 * yields transactions that are not acknowledged yet, so a failover can discard one that it has yielded.
 */
export async function* streamChanges(
  cluster: ClusterConnection,
  source: ChangeSource,
): AsyncGenerator<LoggedTransaction> {
  requireRows(cluster);
  const { follow, signal } = source;
  const readHead = new ReadHead(cluster, source);
  try {
    for (let end: number | null = null; ;) {
      signal.throwIfAborted();
      const batch = await readHead.read();
      if (batch !== null) end ??= follow ? Infinity : batch.last.index;
      for (const entry of batch?.entries ?? []) {
        if (entry.at.index > end!) return;
        readHead.pass(entry);
        if (isWriteEntry(entry))
          yield {
            node: batch!.node,
            sourceEpoch: batch!.last.epoch,
            at: entry.at,
            chain: entry.chain,
            wall: entry.wall,
            changes: decodeChanges(entry),
          };
        if (entry.at.index === end) return;
      }
      if (batch !== null && batch.entries.length > 0) continue;
      if (batch !== null && !follow) return;
      await pause(pollMs, undefined, { signal }).catch(() => {});
    }
  } finally {
    readHead.close();
  }
}

function decodeChanges({ body }: Pick<Entry, 'body'>): readonly DecodedChange[] {
  const steps = body.kind === 'schema' ? body.steps : changesOf(body);
  return steps.map((step) => (typeof step === 'string' ? { op: 'schema', sql: step } : decodeRow(step)));
}

function decodeRow({ table, old, new: now, rowids }: RowChange): ChangedRow {
  const onOldRow = now === null ? 'delete' : 'update';
  return { op: old === null ? 'insert' : onOldRow, table, old, new: now, ...(rowids && { rowids }) };
}

interface Batch {
  readonly node: NodeId;
  readonly entries: readonly Entry[];
  readonly last: Position;
}

/** How far a stream has read, and the node that it reads from. */
class ReadHead {
  readonly #cluster: ClusterConnection;
  readonly #source: ChangeSource;
  readonly #incarnation: string;
  #reader: NodeReader | null = null;
  /** The last entry that was read, and the last one that the consumer knows. Null before the first read. */
  #seen: { readonly read: Position; readonly yielded: Position } | null = null;
  /** The consumer's chain hash, until an entry has confirmed it. */
  #unconfirmed: Hash48 | null;

  constructor(cluster: ClusterConnection, source: ChangeSource) {
    [this.#cluster, this.#source, this.#incarnation] = [cluster, source, cluster.incarnation()];
    this.#unconfirmed = source.chain ?? null;
  }

  pass(entry: Entry): void {
    this.#seen = { read: entry.at, yielded: isWriteEntry(entry) ? entry.at : this.#seen!.yielded };
  }

  close(): void {
    this.#reader?.close();
    this.#reader = null;
  }

  /** Null: no log can be read at the moment. */
  async read(): Promise<Batch | null> {
    const { node, shard, follow } = this.#source;
    // A recent snapshot may not show a failover that the caller has just made.
    const whole = await (this.#reader === null
      ? this.#cluster.freshSnapshot()
      : this.#cluster.recentSnapshot());
    const snapshot = ofShard(withLeaders(whole, 'replication log'), shard);
    try {
      const view = chooseLog(snapshot, node);
      if (this.#reader?.node !== view.id) this.close();
      this.#reader ??= openNodeReader(view, { cluster: this.#cluster, shard });
      const leads = snapshot.leaders.some(({ id, newest }) => newest && id === view.id);
      return await this.#readFrom(this.#reader, leads);
    } catch (error) {
      const isAway = error instanceof ReplabError && awayErrors.includes(error.code);
      if (!isAway || !follow || node !== null) throw error;
      this.close();
      return null;
    }
  }

  async #readFrom(reader: NodeReader, leads: boolean): Promise<Batch | null> {
    const { node } = reader;
    const { after, shard, follow } = this.#source;
    const facts = { cluster: this.#cluster.name, node, ...(this.#cluster.spec.shards > 1 && { shard }) };
    const start = this.#seen?.read ?? (typeof after === 'object' ? after : await locate(reader, after));
    const repeats = this.#seen === null && this.#source.repeatsFirst === true && start.index > 0;
    const entries = await reader.log(start.index - (repeats ? 1 : 0), readBytes).catch(catchTrimmed);
    // The history is read last: if it has the start and the last entry, the node has not rewound in between.
    const log = await readLogHistory(reader);
    const found = findPosition(log, start);
    const position = formatPosition(start);
    const isReset =
      this.#seen !== null && found !== 'yes' && this.#cluster.incarnation() !== this.#incarnation;
    if (found === 'forked' || isReset) {
      const { yielded = start } = this.#seen ?? {};
      if (samePosition(yielded, start))
        throw new ReplabError('position-discarded', { ...facts, position, common: findCommon(log, start) });
      // The consumer has not seen the discarded entries, so it loses nothing.
      this.#seen = { read: yielded, yielded };
      return null;
    }
    if (found === 'not-yet') {
      if (follow && (this.#seen !== null || (!leads && typeof after === 'object'))) return null;
      const asked = typeof after === 'number' ? `index ${after}` : position;
      throw new ReplabError('position-ahead', { ...facts, position: asked, last: formatPosition(log.last) });
    }
    if ('base' in entries)
      throw new ReplabError('changes-trimmed', { ...facts, position, base: formatPosition(entries.base) });
    const newest = entries.at(-1)?.at ?? (repeats ? null : start);
    if (newest === null || findPosition(log, newest) !== 'yes') return null;
    if (await this.#isOtherLog(reader, start, entries[0]))
      throw new ReplabError('cursor-foreign', { ...facts, position });
    this.#seen ??= { read: start, yielded: start };
    return { node, entries, last: log.last };
  }

  /** If the node has trimmed the entry at `start`, the next entry decides, because its hash is made from that one's. */
  async #isOtherLog(reader: NodeReader, start: Position, next: Entry | undefined): Promise<boolean> {
    const chain = this.#unconfirmed;
    if (chain === null) return false;
    const own = await reader.log(Math.max(0, start.index - 1), 1).catch(catchTrimmed);
    const entry = 'base' in own ? next : own[0];
    if (entry === undefined) return false;
    this.#unconfirmed = null;
    return entry.chain !== (entry.at.index === start.index ? chain : chainOf(chain, entry));
  }
}

const awayErrors: readonly string[] = ['node-down', 'node-silent', 'selector-empty'];

export async function readLogHistory(reader: NodeReader): Promise<LogHistory> {
  const log = await reader.contents();
  if (log === null) throw new ReplabError('node-silent', { node: reader.node });
  const starts = log.starts.map((text) => parsePosition(text)!);
  return {
    epochs: starts.map(({ epoch, index }) => ({ epoch, firstIndex: index })),
    last: parsePosition(log.last)!,
  };
}

async function locate(reader: NodeReader, after: number | 'end'): Promise<Position> {
  const { epochs, last } = await readLogHistory(reader);
  return after === 'end' ? last : { epoch: epochAt(epochs, after), index: after };
}

/** A log of an older epoch says nothing against a position: its node may still rewind and get it. */
function findPosition({ epochs, last }: LogHistory, at: Position): ReturnType<typeof containsAt> {
  const found = containsAt(epochs, last, at);
  return found === 'forked' && compareEpochs(last.epoch, at.epoch) < 0 ? 'not-yet' : found;
}

/** The last position of a discarded position's epoch that the log has; null if it has none before it. */
function findCommon({ epochs }: LogHistory, { epoch, index }: Position): string | null {
  const i = epochs.findIndex((start) => sameEpoch(start.epoch, epoch));
  const next = i < 0 ? undefined : epochs[i + 1];
  return next === undefined || next.firstIndex > index
    ? null
    : formatPosition({ epoch, index: next.firstIndex - 1 });
}
