import { createHash } from 'node:crypto';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { withoutPassword } from '../../../lib/url-password.ts';

export interface DocumentKey {
  readonly collection: string;
  readonly id: string;
}

export interface StoredText extends DocumentKey {
  readonly text: string;
}

/** The JSON text of a document before and after a write. Null: the document does not exist. */
export interface DocumentSwap extends DocumentKey {
  readonly before: string | null;
  readonly after: string | null;
}

/** A store of JSON documents outside the cluster. All methods throw ReplabError `sink-failed`. */
export interface SinkStore {
  read(key: DocumentKey): Promise<string | null>;
  /** The documents of one collection, or of all, in any order. */
  list(collection: string | null): Promise<readonly StoredText[]>;
  /** Makes all swaps in one atomic step. If a document is not as `before` says, it makes none and returns false. */
  swap(swaps: readonly DocumentSwap[]): Promise<boolean>;
  close(): void;
}

export interface StoreOpening {
  /** The folder for the stores that belong to the cluster's present data. */
  ownFolder(): Promise<string>;
  /** The time that a store has for one answer. */
  readonly withinMs: number;
  /** False: a folder or a table that does not exist is an error. */
  readonly creates: boolean;
}

export function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 20);
}

export function storeFailure(target: string, detail: string): ReplabError {
  return new ReplabError('sink-failed', { target: withoutPassword(target), detail });
}
