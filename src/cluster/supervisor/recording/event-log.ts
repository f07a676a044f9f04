import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { isStoredEvent, type ClusterEvent, type StoredEvent } from '../../../model/event.ts';
import type { EventFields, EventName, Exact } from '../../../replication/events/event.ts';
import { roundRecordingTime } from '../../../node/process/recording/recording-clock.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { tryOr } from '../../../lib/try-or.ts';
import { appendLine } from '../../os/append-line.ts';

export interface EventLog {
  /** The number of the newest event; 0 before the first. */
  readonly last: number;
  /** Returns the number of the new event. */
  append<Name extends EventName, const Fields extends EventFields[Name]>(
    node: NodeId | null,
    name: Name,
    fields: Exact<Name, Fields>,
  ): number;
  /** The events with a number above `seq`, the oldest first. */
  after(seq: number): readonly StoredEvent[];
  /** Calls `listener` for each new event. The returned function ends that. */
  subscribe(listener: (event: ClusterEvent) => void): () => void;
  close(): void;
}

/** The number of events that stay in memory. Older ones are read from the file. */
const maxHeld = 20_000;

/**
 * The event log of a cluster: a file with one event as JSON on each line. The numbers continue after the last event in
 * the file, so they never repeat. An incomplete last line, which a crash can leave, is ignored. Each event is written
 * to the file synchronously, before the listeners get it: events are few, and after a crash the log is complete.
 *
 * `nowMs` is the time since `up`. Only the file also has the recording time, which continues over restarts, as `axisMs`.
 */
export function openEventLog(path: string, nowMs: () => number, recordingMs = nowMs): EventLog {
  let held = readEvents(path);
  let last = held.at(-1)?.seq ?? 0;
  const file = openSync(path, 'a', 0o600);
  if (endsInsideLine(path)) writeSync(file, '\n');
  const listeners = new Set<(event: ClusterEvent) => void>();
  held = held.slice(-maxHeld);

  return {
    get last() {
      return last;
    },
    append(node, name, fields) {
      last += 1;
      const event = { seq: last, tMs: Math.round(nowMs()), node, name, fields } as ClusterEvent;
      try {
        appendLine(file, JSON.stringify({ ...event, axisMs: roundRecordingTime(recordingMs()) }));
      } catch {
        // A full disk must not end the cluster: the event is in memory, and the next line may fit again.
      }
      held.push(event);
      if (held.length > 2 * maxHeld) held = held.slice(-maxHeld);
      for (const listener of listeners) listener(event);
      return event.seq;
    },
    after(seq) {
      const first = held[0]?.seq ?? last + 1;
      const older =
        seq + 1 < first ? readEvents(path).filter((event) => event.seq > seq && event.seq < first) : [];
      return [...older, ...held.filter((event) => event.seq > seq)];
    },
    subscribe(listener) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    close: () => closeSync(file),
  };
}

/** The recording time of the last event; 0 if there is none. */
export function readLastRecordingMs(path: string): number {
  return readLines(path).at(-1)?.axisMs ?? 0;
}

function readEvents(path: string): StoredEvent[] {
  return readLines(path).map(({ seq, tMs, node, name, fields }) => ({ seq, tMs, node, name, fields }));
}

function readLines(path: string): (StoredEvent & { readonly axisMs?: number })[] {
  const lines = readOrEmpty(path).split('\n');
  return lines.flatMap((line) => parse(line) ?? []);
}

/** Null if the line is not a complete event, for example after a crash. */
function parse(line: string): StoredEvent | null {
  if (!line.endsWith('}')) return null;
  const event = tryOr((): unknown => JSON.parse(line), null);
  return isStoredEvent(event) ? event : null;
}

function endsInsideLine(path: string): boolean {
  const text = readOrEmpty(path);
  return text !== '' && !text.endsWith('\n');
}

function readOrEmpty(path: string): string {
  return tryOr(() => readFileSync(path, 'utf8'), '');
}
