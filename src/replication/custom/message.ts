import type { MessageNotes } from '../messages/message-notes.ts';
import type { Message } from '../protocol.ts';

/** A message from one program to another. It travels as the line that the sender printed, so no number loses digits. */
export interface CustomMessage extends Message {
  readonly class: 'custom';
  readonly line: string;
  readonly type: string;
  /** The first fields of the body, for people. */
  readonly brief: string;
  /** On the clock of the supervisor, in which all adapters run. */
  readonly sentMs: number;
}

export const customNotes: MessageNotes = {
  take(message) {
    const { type, brief } = message as CustomMessage;
    return [type, brief];
  },
  explain: (_class, note) => ({ text: note.join(' ').trim() }),
};
