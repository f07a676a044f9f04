import type { Paged } from '../../lib/paged.ts';
import type { ColumnValue } from '../../replication/log/entry.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { Op, Outcome, Request, Result } from '../../replication/requests/request.ts';
import type { Revision } from '../../replication/causality/revisions.ts';
import type { LogPoint } from '../../replication/log/log-point.ts';
import type { TableDefinition, TableShape } from '../../replication/sql/tables.ts';
import type { Endpoint } from '../state/attachment.ts';
import type { DataChoice, StoredData } from '../../model/dataset.ts';
import type { ReadTable, ScanRequest } from './drivers/table-scan.ts';

/** Connects and logs in. Rejects if that fails or `signal` aborts; no operation was sent then. It writes nothing. */
export type OpenDriver = (endpoint: Endpoint, signal: AbortSignal) => Promise<Driver>;

/**
 * One connection of a client to a real engine. It translates operations, and knows nothing about sessions or epochs.
 * The caller makes one call at a time. `run` rejects only if the connection breaks; the other methods also with an
 * error of the server. A broken connection gives the socket's error, or one with a message of `connectionEndings`.
 */
export interface Driver {
  /**
   * Keys are in the table `replab_kv(key, value)`, or are the engine's own keys. `scan` is in the order of the bytes. An
   * error of the server is an outcome; a follower that does not forward writes refuses them with `not-leader`.
   */
  run(op: Op, context: DriverContext): Promise<DriverOutcome>;
  /** The server's role and log position. A later read sees at least `point`, which is null without data. */
  locate(): Promise<{ readonly leads: boolean; readonly point: LogPoint | null }>;
  /**
   * All data of the users, from one moment if the engine can do that. An attached server may limit them to a `scope`. Rows
   * and keys go into a `PagePacker` as they arrive. A part that breaks off is `unread`, or the call rejects. `readTable`
   * gives the rows of each SQL table; the default reads all.
   */
  readContents?(isAttached?: boolean, readTable?: ReadTable): Promise<EngineContents>;
  /** Visits the tables of `readContents` without reading their definitions. It may leave out some, or visit them again. */
  scanTables?(request: ScanRequest): Promise<void>;
  /** A server that keeps revisions has this in place of `readContents`. */
  readonly ownCopy?: OwnCopyReader;
  /** Like `readContents`, but in the form in which `sweep` compares runs. Only an engine with traps needs it. */
  readStoredData?(only?: DataChoice, readTable?: ReadTable): Promise<StoredData>;
  /** The decoded log, the oldest record first; a sentence if the engine cannot show it. */
  readLog(range: LogRange): Promise<readonly EngineLogRecord[] | string>;
  /** Creates replab's table in a cluster that replab did not start. Only `attach --write` leads to this. */
  createKeyTable?(): Promise<void>;
  /** False once the connection has ended. */
  isOpen(): boolean;
  /** Ends the connection with RST, so that the proxy drops the bytes that it holds. A running call rejects. */
  close(): void;
}

/** Reads the server's own copy of the data. It asks no other server, and so it repairs nothing. */
export interface OwnCopyReader {
  /** The keys that begin with `prefix`, also deleted ones. Their revisions lack `replaces`, which costs more to read. */
  readParts(prefix: string): Promise<readonly CopyPart[]>;
  /** The revisions of a key, with `replaces`. */
  readKey(key: string): Promise<readonly Revision[]>;
}

/** Keys that are placed together. Only servers that have a part of this name must agree on them. */
export interface CopyPart {
  readonly name: string;
  /** Its keys describe the data, as the list of databases does. They must be equal, but they do not count as keys. */
  readonly isCatalog: boolean;
  readonly keys: Map<string, readonly Revision[]>;
}

export interface DriverContext extends Pick<Request, 'client' | 'level' | 'replicas' | 'context'> {
  /** The options in force, such as `sync` and `write-timeout`. */
  readonly options: ModeOptions;
  readonly members: readonly NodeId[];
  /** The read may show the server's own state, whatever `read-level` is. */
  readonly isLocal: boolean;
  /** The deadline of an SQL statement, as `performance.now()`. Closing the connection would not cancel it. */
  readonly sqlEndMs?: number;
}

export type DriverOutcome =
  | {
      readonly type: 'ok';
      readonly result: Result;
      /**
       * A log that contains this point contains the write, or all that the read has seen. It may be later than they are.
       * Absent if the server has no log.
       */
      readonly point?: LogPoint;
      /** An offset on the branch of `point`. A log that ends there, or earlier, lacks the write. */
      readonly floor?: number | undefined;
      /** The number of servers that are known to have a write. */
      readonly copies: number;
      /** See `Request.context`. */
      readonly context?: string;
    }
  | Extract<Outcome, { readonly type: 'refused' }>
  | (Omit<Extract<Outcome, { readonly type: 'unknown' }>, 'at'> & { readonly point?: LogPoint });

export interface EngineContents {
  readonly point: LogPoint | null;
  /** Values that are not text, such as a list of Redis, come in a form that is equal for equal values. */
  readonly pairs: Paged<readonly [key: string, value: string]>;
  /** The tables besides replab's own. */
  readonly tables: readonly (TableShape & { readonly rows: Paged<readonly ColumnValue[]> })[];
  /** Other things that all nodes must have, such as `database app`, or an index with a hash of its definition. */
  readonly objects?: readonly string[];
  readonly definitions?: readonly TableDefinition[];
  readonly unread?: readonly UnreadPart[];
  /** Servers that differ in this may print equal views differently. */
  readonly dialect?: string;
  /** The only part of the server that was read, such as `the database app`. */
  readonly scope?: string;
}

/** Data that replab could not read. They are neither equal nor different. */
export interface UnreadPart {
  readonly name: string;
  /** The server's error message, if it has refused the read. */
  readonly reason: string;
  /** The key that must be left out of the comparison, or a test for several. */
  readonly keys?: string | ((key: string) => boolean);
  /** The table whose rows must be left out. */
  readonly table?: string;
  /** All tables and objects whose names begin with this must be left out. */
  readonly prefix?: string;
}

export interface LogRange {
  /** The records after this offset; null: the newest ones. */
  readonly after: number | null;
  readonly limit: number;
}

export interface EngineLogRecord {
  readonly offset: number;
  /** The position as the engine writes it, such as `0/3000148`. */
  readonly native: string;
  /** The engine's name for the type of the record. */
  readonly kind: string;
  readonly text: string;
}
