/**
 * Describes the messages of multi-leader replication for diagrams, in two steps. While the cluster runs, `takeNote` reduces
 * a message to a compact array for the recording. Later, `explainNote` turns that note into a label:
 *
 *     message                       note                                          label
 *     changes (between leaders)     [number of changes, ChangeNote[]]             the write, or "3 changes"
 *     append (within a region)      [number of entries, ChangeNote[], epoch]      the write, or "3 entries"
 *     have                          the sender's version vector                   "has 1@n1/7"
 *     prepare, prepared             [the key or the verdict, id]                  the key or the verdict
 */
import { count } from '../../lib/text.ts';
import type { MessageClass } from '../messages/message-class.ts';
import {
  describeCarried,
  fewWrites,
  type CarriedWrite,
  type MessageMeaning,
  type MessageNote,
  type MessageNotes,
  type WriteMark,
} from '../messages/message-notes.ts';
import type { NodeId } from '../node-id.ts';
import { formatPosition } from '../log/position.ts';
import type { Message } from '../protocol.ts';
import { markInLog, singleLeaderNotes } from '../single-leader/message-notes.ts';
import { positionOfDot } from '../causality/version-vector.ts';
import { changesIn, type Change } from './data/change.ts';
import { isForLeader } from './message.ts';

/** `index` is that of the change's entry in the region's log, or 0 in a message between leaders. */
type ChangeNote = readonly [
  actor: number,
  counter: number,
  index: number,
  key?: string,
  value?: string | null,
];

/** Clients know a write by its origin and counter, so the entries within a region are noted in that way too. */
export const multiLeaderNotes: MessageNotes = { take: takeNote, explain: explainNote };

function takeNote(message: Message, from: NodeId): MessageNote {
  const { entries } = message;
  if (entries !== undefined) {
    const writesInMessage = entries.reduce((sum, entry) => sum + Math.max(1, changesIn(entry).length), 0);
    const changes = entries.flatMap((entry) =>
      changesIn(entry).map((change) => noteChange(change, entry.at.index, writesInMessage)),
    );
    return [entries.length, changes, entries.at(-1)?.at.epoch.number ?? 0];
  }
  if (!isForLeader(message)) return singleLeaderNotes.take(message, from);
  switch (message.class) {
    case 'changes':
      return [
        message.changes.length,
        message.changes.map((change) => noteChange(change, 0, message.changes.length)),
      ];
    case 'have':
      return message.have;
    case 'state':
      return [`part ${message.part + 1} of ${message.parts}`];
    case 'prepare':
      return [message.keys[0] ?? '', message.id];
    case 'prepared':
      return [message.agrees ? 'agrees' : 'sees a conflict', message.id];
    default:
      return [];
  }
}

function explainNote(messageClass: MessageClass, note: MessageNote): MessageMeaning {
  if (messageClass === 'append' || messageClass === 'changes') {
    const [size, changes, epoch = 0] = note as readonly [number, readonly ChangeNote[], number?];
    const writes = changes.map((change) => explainChange(change, epoch));
    const several = count(size, messageClass === 'append' ? 'entry' : 'change');
    return { text: size === 1 && writes.length === 1 ? describeCarried(writes) : several, writes };
  }
  if (messageClass === 'have') {
    const confirms = note as readonly WriteMark[];
    const positions = confirms.map(([actor, counter]) => formatPosition(positionOfDot({ actor, counter })));
    return { text: `has ${positions.join(', ') || 'no changes'}`, confirms };
  }
  if (messageClass !== 'prepare' && messageClass !== 'prepared')
    return singleLeaderNotes.explain(messageClass, note);
  const [text, id] = note as readonly [string, string];
  return messageClass === 'prepare' ? { text, id, serves: { key: text, isForward: false } } : { text, id };
}

/** A message with many writes is labelled only with their number, so its notes need no keys and values. */
function noteChange({ key, version }: Change, index: number, writesInMessage: number): ChangeNote {
  const { actor, counter, value, type } = version;
  if (writesInMessage > fewWrites) return [actor, counter, index];
  // The value of a counter or a collection has an inner form that no client has written.
  if (type !== undefined) return [actor, counter, index, key];
  return [actor, counter, index, key, value];
}

function explainChange([actor, counter, index, key, value]: ChangeNote, epoch: number): CarriedWrite {
  const mark: WriteMark = index === 0 ? [actor, counter] : markInLog(epoch, index);
  return { at: formatPosition(positionOfDot({ actor, counter })), mark, key, value };
}
