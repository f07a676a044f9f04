/**
 * Slow motion plays a list of happenings in the order of their recorded times. A message counts at the moment of its
 * arrival, because that is when it changes something. It gets a happening for its departure too only if it is still on
 * its way when something else begins.
 */
import {
  findAnswerMs,
  listAnswersTo,
  findEndMs,
  type NodeAnswer,
  type PassingMessage,
} from '../../../../cluster/recording/traffic.ts';
import { shardCount } from '../../../../model/shard-view.ts';
import { messageClasses } from '../../../../replication/messages/message-class.ts';
import type { CarriedWrite } from '../../../../replication/messages/message-notes.ts';
import { nodeOfDisk, type NodeId } from '../../../../replication/node-id.ts';
import { parsePosition } from '../../../../replication/log/position.ts';
import { shardOf } from '../../../../replication/shard.ts';
import { findSeenPosition, findWritten, isAcknowledgedWrite, listKeysOf } from '../anomalies.ts';
import type { Observation, SeenOperation } from '../observation.ts';
import { justBeforeMs, type ClusterChange, type ClusterTimeline } from './cluster-timeline.ts';
import { listRewinds, type Rewind } from './rewinds.ts';
import { chooseTelling } from './telling-messages.ts';
import { identifyWrite, isUp, isWriteOf, completeWrites, countDistinctWrites } from './under-way.ts';

export type Happening = { readonly atMs: number } & (
  | { readonly kind: 'request'; readonly command: SeenOperation }
  /** A node has turned the command away, and its client has gone on to another node. */
  | { readonly kind: 'try'; readonly command: SeenOperation; readonly answer: NodeAnswer }
  | { readonly kind: 'store'; readonly node: NodeId; readonly write: CarriedWrite; readonly shard: number }
  | { readonly kind: 'answer'; readonly command: SeenOperation }
  | {
      readonly kind: 'leave' | 'arrive' | 'lose';
      readonly message: PassingMessage;
      /** Something else has begun since the message left. */
      readonly isLate?: boolean;
      /** Its writes come from the leader of an older epoch than that of the receiver, which does not store them. */
      readonly isRejected?: boolean;
    }
  | { readonly kind: 'change'; readonly changes: readonly ClusterChange[] }
  /** The election timeout of a follower has expired, and it is a candidate until `untilMs`. */
  | { readonly kind: 'timeout'; readonly node: NodeId; readonly untilMs: number }
  | Rewind
);

type Timeout = Extract<Happening, { readonly kind: 'timeout' }>;

/** What has happened between two observations, the first first. */
export function listHappenings(
  before: Observation,
  now: Observation,
  timeline: ClusterTimeline,
  isLoaded: boolean,
): readonly Happening[] {
  const fromMs = before.traffic!.atMs;
  const { messages: all, answers, atMs: toMs } = now.traffic!;
  const commands = now.operations.filter(
    ({ load, answer }) => !isLoaded && load === null && (answer?.endMs ?? 0) > fromMs,
  );
  const messages = all
    .filter((one) => one.sentMs <= toMs && findEndMs(one) > fromMs)
    .map((one) => (isLoaded ? one : completeWrites(one, now.operations)));
  const ofCommands = commands.flatMap((command) => listOfCommand(command, now, messages, answers));
  const changes = [...Map.groupBy(timeline.changes, ({ atMs }) => atMs)].map(
    ([atMs, together]): Happening => ({ kind: 'change', atMs, changes: together }),
  );
  const breaks = [...ofCommands.filter(({ kind }) => kind === 'request'), ...changes].map(({ atMs }) => atMs);
  const waits = ofCommands.flatMap((one) =>
    one.kind === 'answer' ? [{ fromMs: one.command.startMs, toMs: one.atMs }] : [],
  );
  const told = chooseTelling(messages, {
    fromMs,
    waits,
    start: before.snapshot,
    end: now.snapshot,
    isLoaded,
    kind: now.kind,
  });
  const sorted = [
    ...ofCommands,
    ...changes,
    ...listTimeouts(all),
    ...listRewinds(all),
    ...listOfMessages(told, breaks, timeline, { fromMs, toMs }),
  ]
    .filter(({ atMs }) => atMs > fromMs && atMs <= toMs)
    .toSorted((a, b) => a.atMs - b.atMs);
  // A request that is answered at once, with nothing in between, is one happening.
  return joinBacklogs(dropRetries(sorted, before)).filter((one, i, joined) => {
    const next = joined[i + 1];
    return (
      one.kind !== 'request' ||
      (next?.kind !== 'answer' && next?.kind !== 'try') ||
      next.command !== one.command
    );
  });
}

/** A follower sends its first pre-vote when its timeout expires, and repeats it until it hears a leader or is one. */
export function listTimeouts(messages: readonly PassingMessage[]): readonly Timeout[] {
  const own = messages.filter(({ shard }) => shard === 0);
  const heartbeats = own.filter((one) => one.class === 'heartbeat');
  const candidateUntilMs = new Map<NodeId, number>();
  return own.flatMap(({ from: node, sentMs, class: name }): readonly Timeout[] => {
    if (name !== 'poll' || sentMs < (candidateUntilMs.get(node) ?? 0)) return [];
    const untilMs = heartbeats
      .map((one) => (one.from === node ? one.sentMs : one.to === node ? (one.arrivedMs ?? 0) : 0))
      .reduce((minMs, ms) => (ms > sentMs ? Math.min(minMs, ms) : minMs), Infinity);
    candidateUntilMs.set(node, untilMs);
    return [{ kind: 'timeout', atMs: sentMs - justBeforeMs, node, untilMs }];
  });
}

/** Until the first command takes effect, the nodes retry what has failed in earlier steps. That is left out. */
function dropRetries(all: readonly Happening[], before: Observation): readonly Happening[] {
  const isRetry = (one: Happening): boolean => {
    if (!('message' in one)) return false;
    const { writes, shard, count, class: name } = one.message;
    if (count === 0)
      return !messageClasses[name].payload && !['fetch', 'poll', 'polled', 'ask-vote', 'vote'].includes(name);
    return (
      one.kind !== 'arrive' && before.operations.some((command) => isWriteOf(command, writes.at(-1)!, shard))
    );
  };
  const first = all.findIndex((one) => !isRetry(one));
  return all.slice(Math.max(0, first));
}

/** More messages than these that have waited on one link arrive as one, and so do repeated ones. */
const maxBacklog = 3;

/** Joins the messages of a link that were all on their way when the first arrived, unless a command or a change came between. */
function joinBacklogs(all: readonly Happening[]): readonly Happening[] {
  const backlogs: PassingMessage[][] = [];
  const open = new Map<string, PassingMessage[]>();
  for (const one of all) {
    if (!('message' in one)) open.clear();
    if (one.kind !== 'arrive' || one.message.count === 0) continue;
    const { from, to, shard, sentMs } = one.message;
    const link = `${from} ${to} ${shard}`;
    if (sentMs > (open.get(link)?.[0]!.arrivedMs ?? 0)) open.set(link, backlogs[backlogs.push([]) - 1]!);
    open.get(link)!.push(one.message);
  }
  const long = backlogs.filter(
    (backlog) =>
      backlog.length > maxBacklog ||
      listDistinctWrites(backlog).length < backlog.flatMap(({ writes }) => writes).length,
  );
  const backlogOf = new Map(long.flatMap((backlog) => backlog.map((one) => [one, backlog] as const)));
  return all.flatMap((one): readonly Happening[] => {
    const backlog = one.kind === 'arrive' ? backlogOf.get(one.message) : undefined;
    if (one.kind !== 'arrive' || backlog === undefined) return [one];
    if (one.message !== backlog.at(-1)) return [];
    const [count, writes] = [countDistinctWrites(backlog), listDistinctWrites(backlog)];
    const runs = backlog[0]!.runs && backlog.flatMap((message) => message.runs ?? []);
    return [{ ...one, message: { ...backlog[0]!, count, writes, ...(runs && { runs }) } }];
  });
}

function listDistinctWrites(messages: readonly PassingMessage[]): readonly CarriedWrite[] {
  return [
    ...new Map(
      messages.flatMap(({ writes, shard }) => writes.map((one) => [identifyWrite(one, shard), one])),
    ).values(),
  ];
}

/** The nodes that have refused a command before another node answered it. */
export function listTries(command: SeenOperation, answers: readonly NodeAnswer[]): readonly NodeAnswer[] {
  if (command.answer === null || command.load !== null) return [];
  const refusals = listAnswersTo(timeCommand(command), answers).filter(
    ({ node, refusal }) => refusal !== null && node !== command.answer!.node,
  );
  return [...new Map(refusals.map((one) => [one.node, one])).values()];
}

function timeCommand(command: SeenOperation): Parameters<typeof findAnswerMs>[0] {
  const { f, startMs, answer } = command;
  return { key: listKeysOf(command)[0] ?? '', isRead: f === 'read', startMs, endMs: answer!.endMs };
}

function listOfCommand(
  command: SeenOperation,
  { snapshot }: Observation,
  messages: readonly PassingMessage[],
  answers: readonly NodeAnswer[],
): readonly Happening[] {
  const { startMs, key } = command;
  const { node, endMs } = command.answer!;
  const answerMs = findAnswerMs(timeCommand(command), node, answers) ?? endMs;
  const own: Happening[] = [
    { kind: 'request', atMs: startMs, command },
    ...listTries(command, answers).map((answer): Happening => ({
      kind: 'try',
      atMs: answer.atMs,
      command,
      answer,
    })),
    { kind: 'answer', atMs: answerMs, command },
  ];
  const isOwn = (one: PassingMessage) => (write: CarriedWrite) => isWriteOf(command, write, one.shard);
  const first = messages.find((one) => one.sentMs >= startMs && one.writes.some(isOwn(one)));
  const at =
    first?.writes.find(isOwn(first))?.at ??
    (isAcknowledgedWrite(command) ? findSeenPosition(command) : undefined);
  const position = parsePosition(at ?? '');
  if (position === null) return own;
  const store: Happening = {
    kind: 'store',
    atMs: Math.min(first?.sentMs ?? Infinity, answerMs) - justBeforeMs,
    node: nodeOfDisk(position.epoch.disk),
    write: { at: at!, key: key ?? undefined, value: findWritten(command) },
    shard: first?.shard ?? shardOf(listKeysOf(command)[0] ?? '', shardCount(snapshot)),
  };
  return [...own, store];
}

function listOfMessages(
  messages: readonly PassingMessage[],
  breaks: readonly number[],
  timeline: ClusterTimeline,
  { fromMs, toMs }: { readonly fromMs: number; readonly toMs: number },
): readonly Happening[] {
  const departed = new Set<string>();
  return messages.flatMap((message): readonly Happening[] => {
    const { from, to, shard, sentMs, writes, text, isDropped } = message;
    const arrivedMs = message.arrivedMs !== null && message.arrivedMs <= toMs ? message.arrivedMs : null;
    const isLate = sentMs <= fromMs || breaks.some((ms) => ms > sentMs && ms < (arrivedMs ?? 0));
    const isRejected = arrivedMs !== null && message.class === 'append' && timeline.isOfOldEpoch(message);
    const arrival: readonly Happening[] =
      arrivedMs === null ? [] : [{ kind: 'arrive', atMs: arrivedMs, message, isLate, isRejected }];
    if (arrivedMs !== null && (!isLate || message.count === 0)) return arrival;
    // A sender repeats a message that gets no answer.
    const contents = `${from} ${to} ${writes.length === 0 ? text : identifyWrite(writes.at(-1)!, shard)}`;
    const isRepeated = departed.has(contents) || sentMs <= fromMs;
    departed.add(contents);
    if (isRepeated) return arrival;
    const isLost = isDropped || (arrivedMs === null && !isUp(timeline.compose(sentMs), to));
    return [{ kind: isLost ? 'lose' : 'leave', atMs: sentMs, message }, ...arrival];
  });
}
