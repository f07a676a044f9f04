/**
 * The contract through which clients reach the nodes of an engine, such as the built-in one, PostgreSQL or Redis.
 *
 * There are two ways to a node. `connect` goes through the proxy, so network faults affect a `put`. Methods that only inspect
 * a node, such as `readLog`, bypass the proxy, so `replab log` also works on a node behind a partition.
 */
import type { Endpoint } from '../state/attachment.ts';
import type { ClusterConnection } from './cluster-connection.ts';
import type { ClientTarget } from './cluster-view.ts';
import type { Exchange, NodeConnection } from './node-connection.ts';
import type { NodeView, Snapshot } from '../../model/snapshot.ts';
import type { Epoch, Position } from '../../replication/log/position.ts';
import type { ReplabError } from '../control/errors/errors.ts';
import type { Driver, EngineLogRecord } from '../servers/driver.ts';
import type { LogRecord } from '../../verify/history/operation.ts';
import type { Result } from '../../replication/requests/request.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { Entry } from '../../replication/log/entry.ts';
import type { Checkpoint } from '../../replication/store/store.ts';
import type { Body } from '../../model/message-body.ts';

export interface EngineAccess {
  /** The connection opens with its first operation. */
  connect(cluster: ClusterConnection, target: ClientTarget): NodeConnection;
  /** For a user's own nodes, which speak the JSON protocol of the Maelstrom test bench. */
  openMessenger?(cluster: ClusterConnection, target: ClientTarget): Messenger;
  /** Reads the log of a node. Rejects with `unsupported` if the engine cannot show it. */
  readLog(cluster: ClusterConnection, view: NodeView, asked: AskedLog): Promise<AsyncIterable<LogItem>>;
  /** For nodes whose database is one file. A text says why the node has made no checkpoint. */
  readonly checkpoint?: (cluster: ClusterConnection, view: NodeView) => Promise<Checkpoint | string>;
  /** For nodes that a screen must not poll with reads: the values that replab has observed there. Null: it does not answer. */
  readonly readKnown?: (cluster: ClusterConnection, view: NodeView) => Promise<KnownValues | null>;
  /** The round trips until a new connection has its first response, with those of a login. */
  readonly roundTrips: number;
  /** The epoch in which a node leads. Null: it does not lead, or is silent. An error: it has refused to answer. */
  askLedEpoch(
    cluster: ClusterConnection,
    target: ClientTarget,
    shard: number,
    withinMs: number,
  ): Promise<Epoch | ReplabError | null>;
  /**
   * Reads the keys that begin with `prefix` and are longer, so `''` reads all. They come from the node's own state in
   * every shard. Throws ReplabError if the node does not show them.
   */
  readKeys(
    cluster: ClusterConnection,
    snapshot: Snapshot,
    view: NodeView,
    prefix: string,
  ): Promise<ReadonlyMap<string, string>>;
  /**
   * Reads which positions the log of a node contains. Absent on real engines: there a write's position may lie after the
   * write itself, so a log without the position may still have the write. Checkers then compare values.
   */
  readonly readLogPositions?: (
    cluster: ClusterConnection,
    view: NodeView,
    shard: number,
  ) => Promise<LogRecord['log']>;
  /** For database servers: calls `use` with a direct connection to the server. */
  askDriver?<T>(
    cluster: ClusterConnection,
    view: NodeView,
    use: (driver: Driver) => Promise<T>,
    patience?: Patience,
  ): Promise<T>;
  /** The address and the login of a server. */
  findEndpoint?(cluster: ClusterConnection, target: ClientTarget): Endpoint;
  /** Says how to resume a node whose replication has stopped with an error. Null: it has not. */
  adviseOnHalt?(node: NodeId | null, snapshot: Snapshot): string | null;
  /** The URL for the user's own programs. A password in it no longer counts as secret. */
  revealUrl(cluster: ClusterConnection, target: ClientTarget, how?: { readonly isAdmin: boolean }): ClientUrl;
}

export interface KnownValues {
  /** `printed`: all values that the program says it stores. `answered`: its last responses to clients. */
  readonly source: 'printed' | 'answered';
  /** The node has acknowledged a write since it printed them. */
  readonly isOutdated?: boolean;
  /** The value of a missing key is null. */
  readonly pairs: readonly (readonly [key: string, value: string | null, ageMs: number])[];
}

/** A connection that sends whole requests, where a `NodeConnection` sends operations on keys. */
export interface Messenger {
  /** Never rejects. `as`: the user, who is the same client at every node; without it, the connection is the client. */
  send(body: Body, as: string | undefined, withinMs: number): Promise<MessageExchange>;
  close(): void;
}

/** `code`: the number in the node's `error`. */
export type MessageExchange =
  | { readonly type: 'reply'; readonly body: Body; readonly code?: never }
  | (Exchange & { readonly code?: number });

export interface ClientUrl {
  readonly url: string;
  /** The value that the header `Host` must have. */
  readonly httpHost?: string;
}

/** The time limit and the cancellation of a direct read of a server. */
export interface Patience {
  readonly withinMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Collects the keys for `readKeys` from the pages of a scan. */
export async function scanPrefix(
  prefix: string,
  readPage: (after: string) => Promise<Pick<Extract<Result, { readonly kind: 'page' }>, 'pairs' | 'more'>>,
  found = new Map<string, string>(),
): Promise<ReadonlyMap<string, string>> {
  for (let after = prefix; ;) {
    const { pairs, more } = await readPage(after);
    for (const [key, value] of pairs) if (key.startsWith(prefix)) found.set(key, value);
    const last = pairs.at(-1)?.[0];
    if (!more || last?.startsWith(prefix) !== true) return found;
    after = last;
  }
}

export interface AskedLog {
  readonly shard: number;
  readonly after: number | 'end';
  /** Only so many of the newest items; null: all. */
  readonly limit: number | null;
  readonly follow: boolean;
  readonly signal: AbortSignal;
}

export type LogItem =
  | { readonly kind: 'entry'; readonly entry: Entry }
  | { readonly kind: 'record'; readonly record: EngineLogRecord }
  /** The log begins after `base`, so entries up to there are left out. */
  | { readonly kind: 'trimmed'; readonly base: Position }
  /** The node has discarded entries that it had shown. Those after `index` no longer count. */
  | { readonly kind: 'rewound'; readonly index: number };
