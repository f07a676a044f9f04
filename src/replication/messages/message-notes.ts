/**
 * How the recording of a run says what each message between nodes was about, without storing the whole message. The sender
 * stores a *note*, a few values that its mode picks. A command that reads the recording has the mode turn that into a meaning.
 *
 * For example, the meaning of an append may have the text `1@n1/5: x = 1`, and list that write. The meaning of the ack
 * confirms it. So a report can show all the messages that belong to one client's write.
 */
import type { MessageClass } from './message-class.ts';
import { formatPosition, parsePosition, zeroPosition, type Position } from '../log/position.ts';
import type { NodeId } from '../node-id.ts';
import type { Message } from '../protocol.ts';

/**
 * A few values of a message, for JSON. Only the mode that took them knows their meaning. The recording shortens each text
 * as `shortenForNote` does.
 */
export type MessageNote = readonly unknown[];

/** Tells the recording what the messages of a mode are about. */
export interface MessageNotes {
  /** Runs for every message that a node sends, so it only picks values. */
  take(message: Message, from: NodeId): MessageNote;
  /** Runs when a command reads the recording. */
  explain(messageClass: MessageClass, note: MessageNote): MessageMeaning;
}

export interface MessageMeaning {
  /** The contents in a few words. */
  readonly text: string;
  readonly gist?: MessageGist;
  readonly writes?: readonly CarriedWrite[];
  /** It acknowledges the writes that came the other way, up to these marks. */
  readonly confirms?: readonly WriteMark[];
  /** Messages with the same id belong to the same operations, as a question and its answers do. */
  readonly id?: string;
  /** The sender asks about this key for a client that waits. `isForward`: the receiver takes the operation over. */
  readonly serves?: { readonly key: string; readonly isForward: boolean };
  /** The messages that it bundles. It belongs to the operations of all of them. */
  readonly bundled?: readonly MessageMeaning[];
}

/**
 * The purpose of a message that is no ordinary copy of a write, for its label in a report. `what` is a text such as
 * `x = 1`, and `home` is the replica that a hint is meant for.
 */
export type MessageGist =
  | { readonly kind: 'answer'; readonly values: readonly string[]; readonly isDeleted?: boolean }
  | { readonly kind: 'hint'; readonly what: string; readonly home: string }
  | { readonly kind: 'read repair' | 'hinted handoff' | 'anti-entropy'; readonly what: string };

/** The place of a write in a numbered sequence, such as the entries of one epoch. An ack confirms all writes up to its mark. */
export type WriteMark = readonly [sequence: number, index: number];

export interface CarriedWrite {
  /** The position that the client of the write gets, such as `1@n1/5`. */
  readonly at: string;
  readonly mark?: WriteMark;
  /** Key and value identify a write whose client got no answer. Both are shortened by `shortenForNote`. */
  readonly key?: string | undefined;
  readonly value?: string | null | undefined;
}

/** A note has the keys and values of a message only if the message has at most this many writes. */
export const fewWrites = 4;
export const maxNoteCharacters = 64;

export function shortenForNote<T extends string | null>(text: T): T | string {
  if (text === null || text.length <= maxNoteCharacters) return text;
  // Half of an emoji is no character.
  return `${text.slice(0, maxNoteCharacters).replace(/[\uD800-\uDBFF]$/, '')}…`;
}

/** `x = 1`, or `delete x`. */
export function describeKeyWrite(key: string, value: string | null | undefined): string {
  if (value === undefined) return key;
  return value === null ? `delete ${key}` : `${key} = ${value}`;
}

export function describeLogEnd(end: Position): string {
  return end.index === 0 ? 'empty log' : `log ends at ${formatPosition(end)}`;
}

/** The inverse of `describeLogEnd`; null for any other text. */
export function parseLogEnd(text: string): Position | null {
  return text === 'empty log' ? zeroPosition : parsePosition(text.replace('log ends at ', ''));
}

/** `1@n1/5: x = 1`, or `1@n1/5 to 1@n1/7`. */
export function describeCarried(writes: readonly CarriedWrite[]): string {
  const [first] = writes;
  if (first === undefined) return '';
  if (writes.length > 1) return `${first.at} to ${writes.at(-1)!.at}`;
  return first.key === undefined ? first.at : `${first.at}: ${describeKeyWrite(first.key, first.value)}`;
}
