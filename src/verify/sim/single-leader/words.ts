/**
 * Formats single-leader messages, commands and replies for scenarios and failure reports. For example, an append reads
 * `append 1@n1/3 (x=1) after 1@n1/2`.
 */
import type { Entry, Row, RowChange } from '../../../replication/log/entry.ts';
import {
  formatEpoch,
  formatPosition,
  zeroPosition,
  type Position,
} from '../../../replication/log/position.ts';
import type { Message, OperatorCommand } from '../../../replication/protocol.ts';
import type { TraceEvent } from '../../../replication/events/event.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import { changesOf, type KeyValue } from '../../../replication/store/rows.ts';
import type { Append, Reject, SingleLeaderMessage } from '../../../replication/single-leader/message.ts';
import { excerpt, operationWords, SimWords } from '../words.ts';
import type { AnyFields } from '../../../replication/events/field-types.ts';
import { formatPairs } from '../../../lib/text.ts';

const nowhere = formatPosition(zeroPosition);
const theBeginning = 'the beginning';

class SingleLeaderWords extends SimWords {
  override message(message: Message): string {
    return `${message.class} ${fieldWords(message as SingleLeaderMessage)}`;
  }

  /** Heartbeats, and the acknowledgements that only answer heartbeats. */
  override isPulse(message: Message): boolean {
    const known = message as SingleLeaderMessage;
    return known.class === 'heartbeat' || (known.class === 'ack' && known.answersHeartbeat);
  }

  override command(command: OperatorCommand): string {
    if (command.kind === 'promote') return `promote ${formatEpoch(command.epoch)}`;
    if (command.kind === 'promise') return `promise ${formatEpoch(command.epoch)}`;
    if (command.kind === 'hold-writes') return `hold writes for ${command.forMs} ms`;
    if (command.kind === 'members') return `the nodes are ${command.nodes.join(', ')}`;
    if (command.kind !== 'set') return command.kind;
    return `set ${formatPairs(command.settings)}`;
  }

  override outcome(outcome: Outcome): string {
    const words = super.outcome(outcome);
    if (outcome.type === 'ok') return `${words} at ${formatPosition(outcome.at)}, copies ${outcome.copies}`;
    if (outcome.type === 'refused')
      return outcome.leader == null ? words : `${words}, the leader is ${outcome.leader}`;
    return outcome.at === undefined ? words : `${words}, it is at ${formatPosition(outcome.at)}`;
  }

  override trace({ name, fields }: TraceEvent): string {
    const readable = Object.entries(fields).map(([key, value]) => [
      key,
      value === nowhere ? theBeginning : value,
    ]);
    return super.trace({ name, fields: Object.fromEntries(readable) as AnyFields } as TraceEvent);
  }
}

export const singleLeaderWords: SimWords = new SingleLeaderWords();

function fieldWords(message: SingleLeaderMessage): string {
  if (message.class === 'poll') return `its log ends at ${describePosition(message.last)}`;
  if (message.class === 'polled')
    return `${message.wouldVote ? 'yes' : 'no'}, its log ends at ${describePosition(message.last)}`;
  if (message.class === 'ask-vote' || message.class === 'vote') return `for ${formatEpoch(message.ballot)}`;
  const epoch = formatEpoch(message.epoch);
  switch (message.class) {
    case 'heartbeat':
      return `${epoch}, ends at ${describePosition(message.last)}, covered to ${describePosition(message.committed)}`;
    case 'ack':
      return `${epoch}, ${message.stream === null ? 'not subscribed, ' : ''}holds ${describePosition(message.durable)}`;
    case 'subscribe':
      return `${epoch}, from ${describePosition(message.last)} on`;
    case 'snapshot':
      return message.chunk === null
        ? `probe after ${message.seq} chunks`
        : `chunk ${message.seq + 1}, ${message.chunk.bytes} bytes`;
    case 'snapshot-ack':
      return `has ${message.next} chunks${message.gapInRound === null ? '' : ', and misses the next'}`;
    case 'reject':
      return rejectWords(message);
    default:
      return appendWords(message);
  }
}

function rejectWords(message: Reject): string {
  if (message.reason === 'stale-epoch') return `the epoch is ${formatEpoch(message.voted)} now`;
  if (message.reason === 'fork') return `the logs part after ${describePosition(message.fork)}`;
  return message.reason.replaceAll('-', ' ');
}

function appendWords({ entries, previous }: Append): string {
  const after = `after ${describePosition(previous)}`;
  if (entries.length === 0) return `nothing ${after}`;
  const [first, last] = [entries[0]!.at, entries.at(-1)!.at];
  const range = entries.length === 1 ? formatPosition(first) : `${formatPosition(first)}..${last.index}`;
  return `${range} (${entries.slice(0, 4).map(entryWords).join(', ')}${entries.length > 4 ? ', …' : ''}) ${after}`;
}

function entryWords(entry: Entry): string {
  if (entry.body.kind === 'epochStart') return 'epoch start';
  if (entry.body.kind === 'config')
    return `config sync=${(entry.body.config as { readonly sync: string }).sync}`;
  if (entry.body.kind === 'operation') return operationWords(entry.body.op);
  return changesOf(entry.body).map(changeWords).join(' ');
}

function changeWords({ old, new: newRow }: RowChange): string {
  const { key, value } = (newRow ?? old) as Row & KeyValue;
  return newRow === null ? `${key} deleted` : `${key}=${excerpt(value)}`;
}

function describePosition(position: Position): string {
  return position.index === 0 ? theBeginning : formatPosition(position);
}
