/**
 * The two ways to merge values that need outside code: the user's conflict handler (`conflict=custom=FILE`), which gets the
 * concurrent values of a key and returns one, and the library Yjs, which merges concurrent edits of a text.
 */
import type { TextEdit } from '../../requests/edit.ts';
import type { NodeId } from '../../node-id.ts';

/** One of the versions that a conflict handler gets. */
export interface HandlerVersion {
  readonly value: string;
  readonly node: NodeId;
  readonly region: string;
  /** The wall clock of that node at the write, in ms. */
  readonly time: number;
}

/** Has a value or an error. `isPostponed`: the handler did not run, so ask again later. */
export interface HandlerAnswer {
  readonly value?: string;
  readonly error?: string;
  readonly isPostponed?: true;
}

export type ConflictHandler = (versions: readonly HandlerVersion[], key: string) => HandlerAnswer;

/** A *state* is a whole Yjs document. A list of states stands for their merge. */
export interface TextCodec {
  /** The text that the user sees. */
  show(states: readonly string[]): string;
  /** The state after an edit; null if the edit is beyond the end of the text. `id` must differ from those of all other edits. */
  edit(states: readonly string[], edit: TextEdit, id: number): string | null;
}

/** A replica gets these in `Boot.tools`. The node process loads them, so that other modes and the command line need not. */
export interface ConflictTools {
  readonly text: TextCodec;
  readonly handler: ConflictHandler | null;
}
