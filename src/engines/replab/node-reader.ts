import type { NodeView } from '../../model/snapshot.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { LogRecord } from '../../verify/history/operation.ts';
import type { DiscardedEntry } from '../../replication/log/discarded.ts';
import type { Entry } from '../../replication/log/entry.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { parsePosition, type Position } from '../../replication/log/position.ts';
import type { HeldHint, Result } from '../../replication/requests/request.ts';
import type { StatementResult, TablesResult } from '../../replication/sql/tables.ts';
import type { Checkpoint } from '../../replication/store/store.ts';
import type { ClusterLogin } from '../../cluster/client/cluster-connection.ts';
import { explainUnread } from '../../cluster/client/exchange-errors.ts';
import { openReplabConnection, type Told } from './connection.ts';
import { errorOfFailure, isDone, resultAs, type Exchange } from '../../cluster/client/node-connection.ts';

/**
 * Reads the data of one node in one shard, past the proxy. So `diff` and `log` show the real data of the node, even if
 * links are cut. All methods throw ReplabError `node-down` or `node-silent` if the node does not answer.
 */
export interface NodeReader extends Disposable {
  readonly node: NodeId;
  /** Keys in order after `after`, all at one position. */
  page(after: string | null, limit: number): Promise<KeyPage>;
  /**
   * In a mode without a log: keys in order after `after`, including deleted ones, each with the versions that the node
   * stores.
   */
  versions(after: string | null, limit: number): Promise<VersionPage>;
  /** Entries after `index`, at least one if there is one, up to `maxBytes`. Throws `log-trimmed` if they are gone. */
  log(index: number, maxBytes: number): Promise<readonly Entry[]>;
  tables(): Promise<TablesResult & { readonly at: Position }>;
  /** Runs one statement that reads. Null: SQLite refuses it, for example because the table is gone. */
  query(sql: string): Promise<(StatementResult & { readonly at: Position }) | null>;
  checkpoint(): Promise<Checkpoint>;
  /** The oldest hints that the node holds. */
  hints(): Promise<readonly HeldHint[]>;
  discarded(): Promise<readonly DiscardedEntry[]>;
  /** The positions that its log contains; null while no replica runs on the node. */
  contents(): Promise<LogRecord['log']>;
  close(): void;
}

export interface KeyPage {
  readonly at: Position;
  readonly pairs: readonly (readonly [string, string])[];
  readonly more: boolean;
}

export type VersionPage = Extract<Result, { readonly kind: 'version-page' }>;

/** No fault of the proxy affects these requests, so only a paused or overloaded node takes longer. */
const answerMs = 5000;

export interface ReaderOf {
  readonly cluster: ClusterLogin;
  readonly shard: number;
}

/** Throws `node-down` for a node that has no port. */
export function openNodeReader({ id, state, address }: NodeView, { cluster, shard }: ReaderOf): NodeReader {
  const facts = { cluster: cluster.name, node: id, state };
  if (address.direct === null) throw new ReplabError('node-down', facts);
  const connection = openReplabConnection(address.direct, cluster.password);
  const errorOf = (exchange: Exchange): ReplabError => {
    if (exchange.type !== 'answer')
      return new ReplabError(exchange.type === 'silent' ? 'node-silent' : 'node-down', facts);
    const error = errorOfFailure(exchange.outcome, facts);
    const [, base] = /^TRIMMED (\S+)/.exec(String(error.facts['detail'])) ?? [];
    return base === undefined ? error : new ReplabError('log-trimmed', { ...facts, base });
  };
  const told = async <T>(answer: Promise<Told<T>>): Promise<T> => {
    const exchange = await answer;
    if (exchange.type === 'told') return exchange.told;
    throw errorOf(exchange);
  };
  return {
    node: id,
    async page(after, limit) {
      const exchange = await connection.ask({ kind: 'scan', after, limit }, { shard, local: true }, answerMs);
      if (!isDone(exchange)) throw errorOf(exchange);
      const { pairs, more } = resultAs('page', exchange.outcome);
      return { at: exchange.outcome.at, pairs, more };
    },
    async versions(after, limit) {
      const exchange = await connection.ask({ kind: 'scan-versions', after, limit }, { shard }, answerMs);
      if (!isDone(exchange)) throw errorOf(exchange);
      return resultAs('version-page', exchange.outcome);
    },
    async tables() {
      const exchange = await connection.ask({ kind: 'tables' }, { shard, local: true }, answerMs);
      if (!isDone(exchange)) throw errorOf(exchange);
      return { ...resultAs('tables', exchange.outcome), at: exchange.outcome.at };
    },
    async query(sql) {
      const exchange = await connection.ask({ kind: 'query', sql }, { shard, local: true }, answerMs);
      if (isDone(exchange))
        return { ...resultAs('sql', exchange.outcome).statements[0]!, at: exchange.outcome.at };
      const error = errorOf(exchange);
      if (error.code === 'sql-error') return null;
      throw error;
    },
    checkpoint: () => told(connection.checkpoint(shard, answerMs)),
    async hints() {
      const exchange = await connection.ask({ kind: 'hints' }, { shard }, answerMs);
      if (!isDone(exchange)) throw errorOf(exchange);
      return resultAs('hints', exchange.outcome).hints;
    },
    log: (index, maxBytes) => told(connection.log(shard, index, maxBytes, answerMs)),
    discarded: () => told(connection.discarded(shard, answerMs)),
    async contents() {
      const { starts = null, received = null } = await told(connection.who(shard, answerMs));
      return starts === null || received === null ? null : { starts, last: received };
    },
    close: () => connection.close(),
    [Symbol.dispose]: () => connection.close(),
  };
}

/** For `catch`: the position after which the log begins, if the error is `log-trimmed`. Throws any other error again. */
export function catchTrimmed(error: unknown): { readonly base: Position } {
  if (!(error instanceof ReplabError) || error.code !== 'log-trimmed') throw error;
  return { base: parsePosition(String(error.facts['base']))! };
}

const logBytes = 1024 * 1024;

/** A node's entries after `index` up to `last`, in order. There are fewer if its log is shorter. */
export async function readEntries(
  reader: Pick<NodeReader, 'log'>,
  index: number,
  last: number,
): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  for (let after = index; after < last;) {
    const more = await reader.log(after, logBytes);
    if (more.length === 0) break;
    entries.push(...more.filter((entry) => entry.at.index <= last));
    after = more.at(-1)!.at.index;
  }
  return entries;
}

/** Reads the first shard of a node. If the node cannot be read, the result is a text that says why. */
export async function tryReading<T extends object>(
  view: NodeView,
  cluster: ClusterLogin,
  read: (reader: NodeReader) => Promise<T>,
): Promise<T | string> {
  if (view.state !== 'running') return `it is ${view.state}`;
  try {
    using reader = openNodeReader(view, { cluster, shard: 0 });
    return await read(reader);
  } catch (error) {
    if (error instanceof ReplabError && error.code === 'turn-failed')
      return `its store failed: ${error.facts['detail']}`;
    if (error instanceof ReplabError && error.code !== 'internal') return explainUnread(error);
    throw error;
  }
}
