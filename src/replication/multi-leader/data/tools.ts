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

/** A state is a whole document. Several states stand for their merge. */
export interface TextCodec {
  show(states: readonly string[]): string;
  /** `id` must differ from those of all other edits. Null: the edit is beyond the end of the text. */
  edit(states: readonly string[], edit: TextEdit, id: number): string | null;
}

/** `Boot.tools` of this mode. The host loads them, so that other modes and the command line need not. */
export interface ConflictTools {
  readonly text: TextCodec;
  readonly handler: ConflictHandler | null;
}
