import type { NodeId } from '../../../replication/node-id.ts';
import type { Endpoint } from '../../state/attachment.ts';
import type { KeyValueClient } from '../../client/key-value.ts';

/**
 * Reads the files of an engine's own tools: dumps, schemas and scripts. replab does not hand such a file to the engine's
 * client program, because that would run the shell commands in it. It passes over a file twice, to check it and to
 * load it, and keeps only a few statements in memory.
 */
export interface DumpReader<D extends Dump = Dump> {
  /** Matches the start of a file whose bytes need not be UTF-8, because it names its encoding or has binary values. */
  readonly binaryStart?: RegExp;
  /** Gives the script of an archive to `write`, and returns the program that has printed it. Null if the file is no archive. */
  unpack?(file: DumpText, write: (bytes: Buffer) => void, signal: AbortSignal): Promise<string | null>;
  /** Yields each statement that it has checked. Throws DumpError. */
  check(text: DumpText, setting: DumpSetting): Generator<DumpStatement, D>;
  /**
   * Loads the files on one connection. It stops at the first error, and throws DumpError if the server has refused a
   * statement. It must take a file from `dumps` only when it begins that file, because errors name the last one taken.
   */
  load(dumps: Iterable<D>, target: DumpTarget): Promise<void>;
}

/** A file, with one character for each byte. */
export interface DumpText {
  readonly length: number;
  /** `to` may lie past the end. */
  read(from: number, to: number): string;
}

export interface DumpRange {
  readonly file: DumpText;
  readonly at: number;
  readonly end: number;
}

export interface DumpSetting {
  /** The settings of `--config`, of which some change how a server reads a string. */
  readonly config: Readonly<Record<string, string>>;
  /** The file is a migration that its tool runs as one transaction. */
  readonly asTransaction: boolean;
  /** Before the file, the connection gets back its role, its default schema and its checks, as Flyway does it. */
  readonly resetsSession?: boolean | undefined;
}

/**
 * What the check has learned about a file. `sql --file` prefers to send a file as one ordinary *request*, as
 * `replab sql` sends its text. If the file does not fit one, the reader's `load` sends it on a connection of its own.
 */
export interface Dump {
  /** Reads the file again. */
  listStatements(): Iterable<DumpStatement>;
  /** The file begins with a BEGIN, which a request does not count among its statements. */
  readonly isWrapped: boolean;
  /** False if one request would refuse a statement or change its meaning, so that the file needs a session of its own. */
  readonly fitsRequest: boolean;
  /** What `DumpSetting.config` is for a next file on the same connection. */
  readonly configAfter?: DumpSetting['config'];
  /** The index of a comment that only the end of the file closes. */
  readonly openCommentAt?: number | undefined;
  /** The line with which a dump of this tool ends, if the file lacks it. */
  readonly missingEnd?: string | undefined;
  /** The file may draw values from sequences, which a refused request does not give back. */
  readonly drawsValues?: boolean;
  /** Whether `load` may succeed although a request was refused. `state` is the SQLSTATE, or empty. */
  mayLoadAfter(state: string, detail: string): boolean;
}

export interface DumpStatement {
  /** Its index in the text of the file. */
  readonly at: number;
  readonly text: string;
  /** The place of a statement that is too long for the memory. `text` is then only its start. */
  readonly whole?: DumpRange | undefined;
  /** It tells the server to start a program. */
  readonly startsProgram?: boolean;
}

export interface DumpAdaptation {
  /** The statement that runs in place of the original; empty for none. */
  readonly text: string;
  readonly warning?: string;
}

export interface DumpTarget {
  readonly node: NodeId;
  /** The other nodes. The loader itself sends them the statements whose effect replication does not copy. */
  readonly others: readonly NodeId[];
  readonly client: KeyValueClient;
  /** The limit for one request of `client`. */
  readonly withinMs: number;
  readonly signal: AbortSignal;
  /** Only for database servers. */
  findEndpoint(node: NodeId): Endpoint;
  /** Reports that the text from this index on is being sent. */
  advance(at: number): void;
  countRows(changed: number): void;
  /** Tells the user, in a sentence, where the result differs from the file. */
  warn(sentence: string): void;
}

export class DumpError extends Error {
  override name = 'DumpError';
  /** An index in the text, and the number of lines from there to the mistake. */
  readonly at: number;
  readonly linesLater: number;

  constructor(at: number, message: string, linesLater = 0) {
    super(message);
    this.at = at;
    this.linesLater = linesLater;
  }
}

/** A statement is too large. The message names the limit. */
export class DumpLimitError extends DumpError {}
