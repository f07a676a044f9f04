import type { RecordedHistory } from '../../cluster/recording/recording.ts';
import { findAnswerMs, type NodeAnswer } from '../../cluster/recording/traffic.ts';
import { compareText } from '../../lib/text.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { staleNames, type StaleRead } from '../../verify/checkers/staleness/stale-reads.ts';
import { labelOf } from '../../verify/checkers/words.ts';
import type { Operation } from '../../verify/history/operation.ts';
import { isClientAction } from '../../verify/history/steps.ts';
import { isList } from '../../verify/history/value.ts';
import { finalReadsLane, type PageOperation, type PageResult, type TimeRange } from './page/page-data.ts';
import { clipText } from './page/wording.ts';
import { sayTimestamp, type ConflictPart } from './conflicts.ts';
import { listDeletedKeys, listSteps, sayValue } from './plain-words.ts';
import type { JudgedHistory } from './judge-histories.ts';
import { manualHistory } from '../../cluster/state/state-dir.ts';

/** An operation on the time axis of its recording, with the findings about it. */
export interface TimedOperation extends Pick<PageOperation, 'fromMs' | 'toMs' | 'kind' | 'loss'> {
  readonly operation: Operation;
  /** The index of its history in the recording. */
  readonly history: number;
  readonly historyName: string;
  /** A new leader may lack this write. */
  readonly isDoubtful: boolean;
  readonly isStale: boolean;
  /** Null also if the write that it misses is lost: then the loss is the news. */
  readonly stale: StaleRead | null;
  readonly conflict: ConflictPart | null;
}

export function timeOperations(
  { name, history, beganMs }: RecordedHistory,
  index: number,
  { losses, doubtful, stale, conflicts }: JudgedHistory,
): readonly TimedOperation[] {
  return history.operations.map((operation) => {
    const { startMs, endMs, line } = operation;
    const found = stale?.get(line);
    return {
      operation,
      history: index,
      historyName: name,
      fromMs: beganMs + (startMs ?? 0),
      toMs: endMs === null ? null : beganMs + endMs,
      kind: isRead(operation) ? 'read' : 'write',
      loss: losses.get(line) ?? null,
      isDoubtful: doubtful.has(line),
      isStale: found !== undefined,
      stale: found === undefined || losses.has(found.missed.line) ? null : found,
      conflict: conflicts.get(line) ?? null,
    };
  });
}

export function isDuring({ fromMs, toMs }: TimedOperation, range: TimeRange): boolean {
  return fromMs <= range.toMs && (toMs ?? fromMs) >= range.fromMs;
}

/** When its node answered an operation; null if that is not known. */
export function findAnswerTime(
  { operation, kind, fromMs, toMs }: TimedOperation,
  answers: readonly NodeAnswer[],
): number | null {
  const [key] = listKeys(operation);
  if (key === undefined || toMs === null) return null;
  return findAnswerMs(
    { key, isRead: kind === 'read', startMs: fromMs, endMs: toMs },
    operation.node,
    answers,
  );
}

/** The typed commands whose requests a trap has lost. Their clients know only that no answer came. */
export function findLostRequests(
  operations: readonly TimedOperation[],
  events: readonly ClusterEvent[],
): ReadonlySet<TimedOperation> {
  const unanswered = operations.filter(
    ({ historyName, operation }) => historyName === manualHistory && operation.outcome === 'info',
  );
  return new Set(
    events.flatMap(({ name, node, tMs, fields }) => {
      if (name !== 'trap-fired' || fields.effect !== 'lose-request') return [];
      const armed = events.find((one) => one.name === 'trap' && one.fields.id === fields.id);
      const last = unanswered.findLast((one) => isDuring(one, { fromMs: armed?.tMs ?? 0, toMs: tMs }));
      const isNamed = fields.statement.split(' ').some((word) => word === last?.operation.key);
      return isNamed && last?.operation.node === node ? [last] : [];
    }),
  );
}

/** A transaction that failed has no steps for its reads, so its steps may be empty. */
function isRead(operation: Operation): boolean {
  return listSteps(operation).every(({ kind }) => kind === 'read');
}

/** Requests such as `echo` count as reads, because they change nothing. A sentence must not call them so. */
export function nameReads(operations: readonly TimedOperation[]): 'read' | 'request' {
  return operations.every(({ operation }) => isClientAction(operation.f)) ? 'read' : 'request';
}

const maxClientLanes = 16;
const otherClients = 'other clients';

/** Commands without `--as` share a lane, and so do the final reads of a load. */
function nameClient({ session, process, final }: Operation): string {
  if (final) return finalReadsLane;
  return session === String(process) ? 'client' : session;
}

/**
 * The names of the clients' lanes, and a function that gives the index of an operation's lane among them. If some
 * clients must share a lane, those of the `witnesses` keep their own, because sentences name them.
 */
export function listClientLanes(
  operations: readonly TimedOperation[],
  witnesses: readonly TimedOperation[],
): {
  readonly names: readonly string[];
  findLane(operation: Operation): number;
} {
  const listNames = (own: readonly TimedOperation[]): readonly string[] =>
    [...new Set(own.map(({ operation }) => nameClient(operation)))].toSorted(compareNames);
  const all = listNames(operations);
  const kept = [...new Set([...listNames(witnesses), ...all])].slice(0, maxClientLanes - 1);
  const names = all.length <= maxClientLanes ? all : [...kept.toSorted(compareNames), otherClients];
  const indexes = new Map(names.map((name, i) => [name, i]));
  return { names, findLane: (operation) => indexes.get(nameClient(operation)) ?? names.length - 1 };
}

/** Names without a number come first, because people chose them. Then `u2` comes before `u10`. */
function compareNames(a: string, b: string): number {
  const [first, second] = [a, b].map((name) => Number(/\d+$/.exec(name)?.[0] ?? -1));
  return first! - second! || compareText(a, b);
}

export const outcomeWords = { ok: 'ok', fail: 'refused', info: 'unknown' } as const;
const maxLetters = 200;

export function describeTimed(timed: TimedOperation): Omit<PageOperation, 'lane' | 'node'> {
  const { operation, historyName, fromMs, toMs, kind, loss, isStale } = timed;
  const { outcome, at, line } = operation;
  const details = [
    ...(at === undefined ? [] : [`at ${at} in the log`]),
    ...(isStale ? ['stale: it misses a write that was acknowledged before it began'] : []),
    ...(historyName === manualHistory ? [] : [`line ${line} in the history of ${historyName}`]),
  ];
  return {
    fromMs,
    toMs,
    kind,
    keys: listKeys(operation),
    text: clipText(labelOperation(operation), maxLetters),
    remark: remarkOn(timed),
    outcome: outcomeWords[outcome],
    loss,
    detail: details.join('; '),
  };
}

/** The page adds the outcome of all but an answered read. */
function labelOperation(operation: Operation): string {
  const { f, key, input, output, outcome } = operation;
  if (key !== null && f === 'read')
    return outcome === 'ok' ? `read ${key} → ${sayValue(output)}` : `read ${key}`;
  if (!isClientAction(f)) return outcome === 'ok' ? `${f} → ${sayValue(output)}` : f;
  const deleted = listDeletedKeys(operation);
  if (deleted.length > 0) return `delete ${deleted.join(', ')}`;
  if (key !== null && f === 'write') return `write ${key}=${sayValue(input)}`;
  return labelOf({ ...operation, node: null });
}

function remarkOn({ stale, conflict, isDoubtful, historyName }: TimedOperation): PageResult | null {
  if (isDoubtful && historyName === manualHistory) return { text: 'may be lost', tone: 'plain' };
  // The label stands behind the word `read`.
  if (stale?.kind === 'plain') return { text: 'stale', tone: 'warn' };
  if (stale !== null) return { text: staleNames[stale.kind], tone: 'bad' };
  if (conflict === null || conflict.timestamp === null) return null;
  return { text: `timestamp ${sayTimestamp(conflict.timestamp, conflict.rivalTimestamp)}`, tone: 'plain' };
}

function listKeys({ key, input }: Operation): readonly string[] {
  if (key !== null) return [key];
  const keys = (isList(input) ? input : []).flatMap((step) => (isList(step) ? [step[1]] : []));
  return [...new Set(keys.filter((one) => typeof one === 'string'))];
}
