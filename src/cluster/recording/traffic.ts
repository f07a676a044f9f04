/**
 * The recorded traffic of a cluster in the form that screens animate: when each message between nodes left and arrived, which
 * writes it carries, and when nodes responded to clients. Unlike `readMessages`, it needs no histories and judges no outcomes.
 */
import type { Batch } from '../../node/process/recording/batch-journal.ts';
import type { LossRecord, NodeJournalRecord } from '../../node/process/recording/records.ts';
import { findBoundary } from '../../lib/sorted.ts';
import type { MessageClass } from '../../replication/messages/message-class.ts';
import {
  shortenForNote,
  type CarriedWrite,
  type MessageMeaning,
  type MessageNotes,
} from '../../replication/messages/message-notes.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { matchMessages } from './match-messages.ts';

/** What the nodes of a cluster have sent to each other and to clients. Both lists begin with the oldest. */
export interface NodeTraffic {
  readonly messages: readonly PassingMessage[];
  readonly answers: readonly NodeAnswer[];
}

export interface PassingMessage extends Pick<MessageMeaning, 'text' | 'gist' | 'confirms' | 'serves'> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly class: MessageClass;
  readonly shard: number;
  readonly sentMs: number;
  /** Null: no arrival is recorded. */
  readonly arrivedMs: number | null;
  /** Without an arrival: the time from which it was no longer on its way, because it was dropped or its connection ended. */
  readonly goneMs: number | null;
  /** A fault or a full queue has dropped it. */
  readonly isDropped: boolean;
  /** The number of writes that it carries. `writes` has the last few of them. */
  readonly count: number;
  readonly writes: readonly CarriedWrite[];
  /** The positions of all its writes, in modes with a log. */
  readonly runs?: readonly WriteRun[];
}

/** Writes whose positions follow each other: `1@n1/5` to `1@n1/7`. */
export type WriteRun = readonly [epoch: string, first: number, last: number];

/** A node's response to a client's request about a key. */
export interface NodeAnswer {
  readonly node: NodeId;
  readonly atMs: number;
  /** Shortened by `shortenForNote`. */
  readonly key: string;
  readonly isRead: boolean;
  /** The code of a refusal. */
  readonly refusal: string | null;
}

export type NodeJournals = ReadonlyMap<NodeId, readonly Batch<NodeJournalRecord>[]>;

const maxWrites = 32;

export function listTraffic(
  journals: NodeJournals,
  losses: readonly LossRecord[],
  notes: MessageNotes | undefined,
): NodeTraffic {
  const processStartsUs = new Map<NodeId, readonly number[]>();
  for (const [node, batches] of journals) {
    const startsUs = batches.filter(({ kind }) => kind === 'begin').map(({ fromUs }) => fromUs);
    processStartsUs.set(node, startsUs);
  }

  const messages = matchMessages(journals, losses).flatMap((message): readonly PassingMessage[] => {
    const { from, to, shard, note, sentUs, arrivedUs, end, brokenUs } = message;
    if (note === null || end === 'replaced') return [];
    const { text, gist, confirms, serves, writes, bundled } = notes?.explain(message.class, note) ?? {
      text: '',
    };
    const allWrites = writes ?? bundled?.flatMap((part) => part.writes ?? []) ?? [];
    // The queues of a node end with its process.
    const restartUs = processStartsUs.get(from)!.find((us) => us > sentUs) ?? Infinity;
    const goneUs = end === 'dropped' ? sentUs : Math.min(brokenUs ?? Infinity, restartUs);
    const passing: PassingMessage = {
      from,
      to,
      class: message.class,
      shard,
      sentMs: sentUs / 1000,
      arrivedMs: arrivedUs === null ? null : arrivedUs / 1000,
      goneMs: arrivedUs !== null || goneUs === Infinity ? null : goneUs / 1000,
      isDropped: arrivedUs === null && end === 'dropped',
      text,
      ...(gist && { gist }),
      ...(confirms && { confirms }),
      ...(serves && { serves }),
      count: allWrites.length,
      writes: allWrites.slice(-maxWrites),
      ...(allWrites[0]?.mark && { runs: listRuns(allWrites) }),
    };
    return [passing];
  });
  return { messages, answers: listNodeAnswers(journals) };
}

export function listRuns(writes: readonly CarriedWrite[]): readonly WriteRun[] {
  const runs: { readonly epoch: string; readonly first: number; last: number }[] = [];
  for (const { at } of writes) {
    const [epoch = '', digits] = at.split('/');
    const index = Number(digits);
    const run = runs.at(-1);
    if (run?.epoch === epoch && run.last + 1 === index) run.last = index;
    else runs.push({ epoch, first: index, last: index });
  }
  return runs.map(({ epoch, first, last }) => [epoch, first, last]);
}

export function listNodeAnswers(journals: NodeJournals): readonly NodeAnswer[] {
  const answers: NodeAnswer[] = [];
  for (const [node, batches] of journals) {
    for (const batch of batches) {
      for (const record of batch.read()) {
        if (record[0] !== 'answered') continue;
        const [, atUs, key, isRead, refusal] = record;
        answers.push({ node, atMs: atUs / 1000, key, isRead: isRead === 1, refusal });
      }
    }
  }
  return answers.toSorted((a, b) => a.atMs - b.atMs);
}

/** An operation as its client has recorded it. */
interface TimedRequest {
  readonly key: string;
  readonly isRead: boolean;
  readonly startMs: number;
  readonly endMs: number;
}

/** The responses that fit an operation. There are several if its client tried several nodes, or others used the key. */
export function listAnswersTo(
  { key, isRead, startMs, endMs }: TimedRequest,
  answers: readonly NodeAnswer[],
): readonly NodeAnswer[] {
  const noted = shortenForNote(key);
  return answers
    .slice(
      findBoundary(answers, ({ atMs }) => atMs < startMs),
      findBoundary(answers, ({ atMs }) => atMs <= endMs),
    )
    .filter((response) => response.key === noted && response.isRead === isRead);
}

/** When `node` answered an operation. Null if that is not recorded, or if several responses fit. */
export function findAnswerMs(
  request: TimedRequest,
  node: NodeId | null,
  answers: readonly NodeAnswer[],
): number | null {
  const [only, another] = listAnswersTo(request, answers).filter((response) => response.node === node);
  return only === undefined || another !== undefined ? null : only.atMs;
}

/** Whether a message has left its sender, and has neither arrived nor vanished. */
export function isUnderWay(message: PassingMessage, atMs: number): boolean {
  return message.sentMs <= atMs && findEndMs(message) > atMs;
}

/** When a message has arrived or vanished; Infinity if it has done neither. */
export function findEndMs({ arrivedMs, goneMs }: PassingMessage): number {
  return arrivedMs ?? goneMs ?? Infinity;
}

/** Whether a screen animates the message: it carries writes, or is from a user's own nodes and may carry some. */
export function isFollowed({ count, class: name }: PassingMessage): boolean {
  return count > 0 || name === 'custom';
}
