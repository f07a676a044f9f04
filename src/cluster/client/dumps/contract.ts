import type { NodeId } from '../../../replication/node-id.ts';
import type { Endpoint } from '../../control/attachment.ts';
import type { KeyValueClient } from '../key-value.ts';

/**
 * Reads the files of an engine's own tools: dumps, schemas and scripts. replab does not hand such a file to the engine's
 * client program, because that would run the shell commands in it.
 */
export interface DumpReader {
  /** Matches the start of a file whose bytes need not be UTF-8, because it names its encoding or has binary values. */
  readonly binaryStart?: RegExp;
  /** Turns an archive into its script; null if the bytes are no archive. */
  unpack?(bytes: Buffer, signal: AbortSignal): Promise<DumpScript | null>;
  /** `text` has one character for each byte. Throws DumpError. */
  read(text: string): Dump;
}

export interface DumpScript {
  readonly bytes: Buffer;
  /** The program that has printed it, with which a user finds the line of an error. */
  readonly program: string;
}

export interface Dump {
  readonly statements: readonly DumpStatement[];
  /** The statements that a request runs and numbers: all but a BEGIN and a COMMIT around the file. */
  readonly inner: readonly DumpStatement[];
  /** `never`: it needs a session of its own. `perhaps`: a tool has written it, and `load` may mend what a request refuses. */
  readonly fitsRequest: 'yes' | 'perhaps' | 'never';
  /** The first statement that tells the server to start a program. */
  readonly startsProgram?: DumpStatement | undefined;
  /** Stops at the first error, and throws DumpError if the server has refused a statement. */
  load(target: DumpTarget): Promise<void>;
}

export interface DumpStatement {
  /** Its index in the text of the file. */
  readonly at: number;
  readonly text: string;
}

export interface DumpTarget {
  readonly node: NodeId;
  /** The nodes that must get from the loader what replication does not copy. */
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
