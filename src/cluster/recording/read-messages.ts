/**
 * Reads the messages between nodes from the journals of a recording, in three steps for each message: `matchMessages` joins
 * the records of sender and receiver, `OutcomeJudge` decides the outcome, and `OperationLinker` finds the client operations.
 * A result reads like "n1 → n2, `1@n1/5: x = 1`, sent at 3 s, held until 5 s, part of the first put".
 */
import type { ClusterEvent } from '../../model/event.ts';
import type { JournalFile } from '../../node/process/recording/journal.ts';
import {
  proxyJournals,
  type FaultsRecord,
  type LossRecord,
  type NodeJournalRecord,
} from '../../node/process/recording/records.ts';
import { findMode } from '../../replication/modes.ts';
import { isNodeName, type NodeId } from '../../replication/node-id.ts';
import { findBlindTimes, type BlindTime } from './blind-times.ts';
import { createAbsenceCheck, listNewIncarnations } from './cluster-phases.ts';
import { OutcomeJudge } from './outcomes.ts';
import { formatRecordingTime, readBytesOrNull, splitLines } from './files.ts';
import { OperationLinker } from './link-operations.ts';
import { findBoundary } from '../../lib/sorted.ts';
import { matchMessages, type MatchedMessage } from './match-messages.ts';
import type { RecordedMessage, Recording } from './recording.ts';
import { parseBatch, type Batch } from '../../node/process/recording/batch-journal.ts';
import { listNodeAnswers, listTraffic } from './traffic.ts';

interface Batches<R> {
  readonly batches: readonly Batch<R>[];
  /** The time from which the journal is complete; 0 unless old files were deleted. */
  readonly completeFromUs: number;
  readonly isDamaged: boolean;
}

/** The parts of the recording that have been read before. */
type RecordingSoFar = Pick<Recording, 'spec' | 'events' | 'histories' | 'endMs'>;

/**
 * Verifies only the checksums, and adds a sentence to `gaps` for each missing part. The first call of `readMessages` then
 * parses and links all messages, whatever time it asks for, because an acknowledgement depends on the messages before it.
 */
export function openMessages(
  journals: ReadonlyMap<string, readonly JournalFile[]>,
  recording: RecordingSoFar,
  gaps: string[],
): Pick<Recording, 'endMs' | 'readMessages' | 'readAnswers' | 'readTraffic'> {
  const faults = readBatches<FaultsRecord>(journals.get(proxyJournals.faults) ?? []);
  const losses = readBatches<LossRecord>(journals.get(proxyJournals.losses) ?? []);
  const ids = [...new Set([...recording.spec.nodes, ...journals.keys()])].filter(isNodeName);
  const nodes = new Map(ids.map((id) => [id, readBatches<NodeJournalRecord>(journals.get(id) ?? [])]));

  // A full journal deletes its oldest file. Messages are returned only from the time that all journals still cover.
  const all = [faults, losses, ...nodes.values()];
  const completeFromUs = Math.max(...all.map((journal) => journal.completeFromUs));
  const endMs = Math.max(recording.endMs, ...all.map(({ batches }) => (batches.at(-1)?.toUs ?? 0) / 1000));
  const blindTimes = mapValues(nodes, ({ batches }, id) =>
    findBlindTimes(
      batches,
      recording.events.filter(({ node }) => node === id || node === null),
    ),
  );
  if (completeFromUs > 0)
    gaps.push(
      `Messages begin at ${formatRecordingTime(completeFromUs / 1000)}, because older ones were deleted to save space.`,
    );
  if (faults.isDamaged || losses.isDamaged)
    gaps.push('Some messages may have a wrong fate, because the record of the faults on links is damaged.');
  gaps.push(...describeBlind(nodes, blindTimes, completeFromUs, recording.events));

  const ofNodes = mapValues(nodes, ({ batches }) => batches);
  const readLosses = (): readonly LossRecord[] => losses.batches.flatMap((batch) => batch.read());
  const readAll = (): readonly RecordedMessage[] => {
    const outcomeJudge = new OutcomeJudge({
      events: recording.events,
      faults: faults.batches.flatMap((batch) => batch.read()),
      blind: blindTimes,
      beginningsUs: mapValues(nodes, ({ batches }) =>
        batches.flatMap(({ kind, fromUs }) => (kind === 'begin' ? [fromUs] : [])),
      ),
      endUs: endMs * 1000,
    });
    // A heartbeat or acknowledgement that a newer one has `replaced` in the sender's queue has never left the node.
    const matched = matchMessages(ofNodes, readLosses());
    return explainMessages(
      matched.filter(({ sentUs, end }) => sentUs >= completeFromUs && end !== 'replaced'),
      outcomeJudge,
      recording,
    );
  };
  let messages: readonly RecordedMessage[] | null = null;
  return {
    endMs,
    readAnswers: () => listNodeAnswers(ofNodes),
    readTraffic: () => listTraffic(ofNodes, readLosses(), findMode(recording.spec.mode)?.notes),
    readMessages(fromMs, toMs) {
      messages ??= readAll();
      const sentCount = findBoundary(messages, ({ sentMs }) => sentMs <= toMs);
      const findLastMs = ({ sentMs, arrivedMs, outcome }: RecordedMessage): number =>
        arrivedMs ?? (outcome === 'held' ? endMs : sentMs);
      return messages.slice(0, sentCount).filter((message) => findLastMs(message) >= fromMs);
    },
  };
}

/** The faults on the links of the proxy, from each change on. */
export function readProxyFaults(
  journals: ReadonlyMap<string, readonly JournalFile[]>,
): readonly FaultsRecord[] {
  const { batches } = readBatches<FaultsRecord>(journals.get(proxyJournals.faults) ?? []);
  return batches.flatMap((batch) => batch.read());
}

function explainMessages(
  matched: readonly MatchedMessage[],
  outcomeJudge: OutcomeJudge,
  { spec, histories, events }: RecordingSoFar,
): readonly RecordedMessage[] {
  const notes = findMode(spec.mode)?.notes;
  const linker = new OperationLinker(histories, listNewIncarnations(events));
  const isAbsent = createAbsenceCheck(events);
  const messages: RecordedMessage[] = [];
  for (const message of matched) {
    const { from, to, note, shard, sentUs, arrivedUs, againUs } = message;
    const meaning = (note && notes?.explain(message.class, note)) ?? { text: '' };
    const text = spec.shards > 1 && note !== null ? `shard ${shard}: ${meaning.text}` : meaning.text;
    const operations = linker.link(message, meaning);

    // A message that only misses a node while the cluster starts or stops would show a loss in every healthy run.
    const hasVanished = arrivedUs === null && message.end === null;
    if (hasVanished && operations.length === 0 && isAbsent(to, sentUs / 1000)) continue;

    // Each arrival of a duplicate becomes a message of its own.
    for (const us of againUs === null ? [arrivedUs] : [arrivedUs, ...againUs]) {
      messages.push({
        from,
        to,
        class: message.class,
        sentMs: sentUs / 1000,
        arrivedMs: us === null ? null : us / 1000,
        outcome: outcomeJudge.judge(message, us),
        text,
        gist: meaning.gist,
        operations,
      });
    }
  }
  return messages;
}

/** A sentence for each node whose journal has gaps. Deleted files and `--recording off` get their sentences elsewhere. */
function describeBlind(
  nodes: ReadonlyMap<NodeId, Batches<unknown>>,
  blindTimes: ReadonlyMap<NodeId, readonly BlindTime[]>,
  completeFromUs: number,
  events: readonly ClusterEvent[],
): readonly string[] {
  const recordingOffUs = events.flatMap(({ name, fields, tMs }) =>
    name === 'up' && fields.recorded === false ? [tMs * 1000] : [],
  );
  return [...nodes].flatMap(([id, { isDamaged }]) => {
    const holes = blindTimes
      .get(id)!
      .filter(({ isFailure, toUs }) => isFailure && toUs > completeFromUs)
      .filter(({ fromUs, toUs }) => !recordingOffUs.some((us) => us >= fromUs && us <= toUs));
    const first = holes[0];
    const last = holes.at(-1);
    if (first === undefined || last === undefined)
      return isDamaged ? [`Some records of ${id} are missing, because a file is damaged.`] : [];
    const until = last.toUs === Infinity ? 'the end' : formatRecordingTime(last.toUs / 1000);
    const why = isDamaged ? 'a file is damaged' : 'the disk was nearly full, or a file is gone';
    return [
      `Records of the messages of ${id} are missing between ${formatRecordingTime(first.fromUs / 1000)} and ${until}, because ${why}.`,
    ];
  });
}

function mapValues<T, U>(
  map: ReadonlyMap<NodeId, T>,
  change: (value: T, id: NodeId) => U,
): ReadonlyMap<NodeId, U> {
  return new Map([...map].map(([id, value]) => [id, change(value, id)]));
}

/** Checks the lines of a journal, but does not parse their records yet. A torn last line is no damage. */
function readBatches<R>(files: readonly JournalFile[]): Batches<R> {
  const batches: Batch<R>[] = [];
  let isDamaged = false;
  for (const { path } of files) {
    // A file that cannot be read leaves a hole between the batches, which `findBlindTimes` detects.
    for (const line of splitLines(readBytesOrNull(path) ?? Buffer.alloc(0))) {
      const batch = parseBatch<R>(line);
      if (batch === null) isDamaged = true;
      else batches.push(batch);
    }
  }
  const isRotated = (files[0]?.number ?? 1) > 1;
  return { batches, completeFromUs: isRotated ? (batches[0]?.toUs ?? 0) : 0, isDamaged };
}
