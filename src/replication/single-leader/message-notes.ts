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
import { formatEpoch, sameEpoch, type Epoch, type Position } from '../log/position.ts';
import type { Message } from '../protocol.ts';
import { asKeyChange } from '../store/rows.ts';
import type { SingleLeaderMessage } from './message.ts';

/** Consecutive entries of one epoch. A run of one entry may have its key and value. */
type Run = [epoch: number, disk: number, first: number, last: number, key?: string, value?: string | null];
type PositionNote = readonly [epoch: number, disk: number, index: number];

/**
 * A position in the log, for an append or an acknowledgement that ends in that epoch. Another epoch may have another entry
 * at the same index, so each epoch is a sequence. They are negative, which leaves the other numbers to other modes.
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
    const writes = runs.flatMap((run) => listWrites(run, runs.at(-1)![0]));
    return { text: writes.length === 0 ? 'no entries' : describeCarried(writes), writes };
  }
  if (typeof note[0] !== 'number') return { text: (note[0] as string | undefined) ?? '' };
  const [number, disk, index] = note as PositionNote;
  if (messageClass !== 'ack') return { text: describeLogEnd({ epoch: { number, disk }, index }) };
  const at = index === 0 ? 'no entries' : `${formatEpoch({ number, disk })}/${index}`;
  return { text: `has ${at}`, confirms: [markInLog(number, index)] };
}

function notePosition({ epoch, index }: Position): PositionNote {
  return [epoch.number, epoch.disk, index];
}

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
  let current: Epoch | null = null;
  for (const { at } of entries) {
    if (current !== null && sameEpoch(at.epoch, current)) runs.at(-1)![3] = at.index;
    else runs.push([at.epoch.number, at.epoch.disk, at.index, at.index]);
    current = at.epoch;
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
