/**
 * Summarises each message of this mode for the recording of a run. A node stores only a *note*, a short list of values. A
 * command that reads the recording later turns the note into text, and into the writes that the message carries or confirms.
 *
 * Example: an append with one put has the note `[[1, 1, 5, 5, 'x', '1']]`, and the text `1@n1/5: x = 1`. Its ack has the
 * note `[1, 1, 5]`, and the text `has 1@n1/5`.
 */
import type { Entry } from '../log/entry.ts';
import type { MessageClass } from '../messages/message-class.ts';
import {
  describeCarried,
  describeLogEnd,
  fewWrites,
  type CarriedWrite,
  type MessageMeaning,
  type MessageNote,
  type MessageNotes,
  type WriteMark,
} from '../messages/message-notes.ts';
import { formatEpoch, sameEpoch, type Position } from '../log/position.ts';
import type { Message } from '../protocol.ts';
import { asKeyChange } from '../store/rows.ts';
import type { SingleLeaderMessage } from './message.ts';

/** Consecutive entries of one epoch. A run of one entry may have its key and value. */
type Run = [epoch: number, disk: number, first: number, last: number, key?: string, value?: string | null];
type PositionNote = readonly [epoch: number, disk: number, index: number];

/**
 * A *mark* pairs a write with the acks that confirm it: an ack confirms the marks of its sequence up to its index. Two
 * epochs may have different entries at one index, so each epoch is a sequence. The sequence's number is negative, so
 * that it cannot collide with those that multi-leader mode uses for its leaders.
 */
export function markInLog(epoch: number, index: number): WriteMark {
  return [-1 - epoch, index];
}

export const singleLeaderNotes: MessageNotes = { take: takeNote, explain: explainNote };

function takeNote(given: Message): MessageNote {
  const message = given as SingleLeaderMessage;
  switch (message.class) {
    case 'append':
      return listRuns(message.entries);
    case 'ack':
      return notePosition(message.received);
    case 'heartbeat':
    case 'subscribe':
    case 'poll':
      return notePosition(message.last);
    case 'polled':
      return [message.wouldVote ? 'would vote' : 'would not vote'];
    case 'ask-vote':
    case 'vote':
      return [`for epoch ${formatEpoch(message.ballot)}`];
    case 'reject':
      return [message.reason];
    case 'snapshot':
      return [message.chunk === null ? 'probe' : `chunk ${message.seq + 1}`];
    case 'snapshot-ack':
      return [`chunks received: ${message.next}`];
    default:
      return [];
  }
}

function explainNote(messageClass: MessageClass, note: MessageNote): MessageMeaning {
  if (messageClass === 'append') {
    const runs = note as readonly Run[];
    const [lastEpoch = 0] = runs.at(-1) ?? [];
    const writes = runs.flatMap((run) => listWrites(run, lastEpoch));
    return { text: writes.length === 0 ? 'no entries' : describeCarried(writes), writes };
  }

  // Any other note is a finished text, or a position.
  if (typeof note[0] !== 'number') return { text: (note[0] as string | undefined) ?? '' };
  const [number, disk, index] = note as PositionNote;
  if (messageClass !== 'ack') return { text: describeLogEnd({ epoch: { number, disk }, index }) };
  const at = index === 0 ? 'no entries' : `${formatEpoch({ number, disk })}/${index}`;
  return { text: `has ${at}`, confirms: [markInLog(number, index)] };
}

function notePosition({ epoch, index }: Position): PositionNote {
  return [epoch.number, epoch.disk, index];
}

/** A few entries get a run each, with key and value. More entries get one run for each epoch. */
function listRuns(entries: readonly Entry[]): readonly Run[] {
  if (entries.length <= fewWrites)
    return entries.map(({ at, body }): Run => [
      at.epoch.number,
      at.epoch.disk,
      at.index,
      at.index,
      ...noteKey(body),
    ]);

  const runs: Run[] = [];
  let first = entries[0]!.at;
  for (let i = 0; i < entries.length; i += 1) {
    const { at } = entries[i]!;
    const next = entries[i + 1]?.at;
    if (next !== undefined && sameEpoch(next.epoch, at.epoch)) continue;
    runs.push([at.epoch.number, at.epoch.disk, first.index, at.index]);
    first = next ?? at;
  }
  return runs;
}

/** Empty unless the entry shows a write of one key. */
function noteKey(body: Entry['body']): [key?: string, value?: string | null] {
  if (body.kind === 'operation' && body.op.kind === 'put') return [body.op.key, body.op.value];
  if ((body.kind !== 'rows' && body.kind !== 'changes') || body.changes.length !== 1) return [];
  const change = asKeyChange(body.changes[0]!);
  return change === null ? [] : [change.key, change.new];
}

/** All writes of a message are marked with its `lastEpoch`, because the ack names only the last entry's epoch. */
function listWrites(
  [number, disk, first, last, key, value]: Run,
  lastEpoch: number,
): readonly CarriedWrite[] {
  const epoch = formatEpoch({ number, disk });
  const writes: CarriedWrite[] = [];
  for (let index = first; index <= last; index += 1)
    writes.push({ at: `${epoch}/${index}`, mark: markInLog(lastEpoch, index), key, value });
  return writes;
}
