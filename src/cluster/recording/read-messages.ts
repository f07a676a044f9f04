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
import { formatAxisTime, readBytesOrNull, splitLines } from './files.ts';
import { OperationLinker } from './link-operations.ts';
import { findBoundary } from '../../lib/sorted.ts';
import { matchMessages, type MatchedMessage } from './match-messages.ts';
import type { RecordedMessage, Recording } from './recording.ts';
import { parseBatch, type Batch } from '../../node/process/recording/batch-journal.ts';
import { listNodeAnswers, listTraffic } from './traffic.ts';

interface Batches<R> {
  readonly batches: readonly Batch<R>[];
  /** The time from which the journal is complete; 0 unless old files were deleted. */
  readonly keptFromUs: number;
  readonly isDamaged: boolean;
}

type Known = Pick<Recording, 'spec' | 'events' | 'histories' | 'endMs'>;

/**
 * Checks the journals of messages, and adds to `gaps`. The first call of `readMessages` parses and links all messages.
 */
export function openMessages(
  journals: ReadonlyMap<string, readonly JournalFile[]>,
  known: Known,
  gaps: string[],
): Pick<Recording, 'endMs' | 'readMessages' | 'readAnswers' | 'readTraffic'> {
  const faults = readBatches<FaultsRecord>(journals.get(proxyJournals.faults) ?? []);
  const losses = readBatches<LossRecord>(journals.get(proxyJournals.losses) ?? []);
  const ids = [...new Set([...known.spec.nodes, ...journals.keys()])].filter(isNodeName);
  const nodes = new Map(ids.map((id) => [id, readBatches<NodeJournalRecord>(journals.get(id) ?? [])]));
  const all = [faults, losses, ...nodes.values()];
  const keptFromUs = Math.max(...all.map((one) => one.keptFromUs));
  const endMs = Math.max(known.endMs, ...all.map(({ batches }) => (batches.at(-1)?.toUs ?? 0) / 1000));
  const blind = mapValues(nodes, ({ batches }, id) =>
    findBlindTimes(
      batches,
      known.events.filter(({ node }) => node === id || node === null),
    ),
  );
  if (keptFromUs > 0)
    gaps.push(
      `Messages begin at ${formatAxisTime(keptFromUs / 1000)}, because older ones were deleted to save space.`,
    );
  if (faults.isDamaged || losses.isDamaged)
    gaps.push('Some messages may have a wrong fate, because the record of the faults on links is damaged.');
  gaps.push(...describeBlind(nodes, blind, keptFromUs, known.events));

  const ofNodes = mapValues(nodes, ({ batches }) => batches);
  const readLosses = (): readonly LossRecord[] => losses.batches.flatMap((batch) => batch.read());
  const readAll = (): readonly RecordedMessage[] => {
    const outcomeJudge = new OutcomeJudge({
      events: known.events,
      faults: faults.batches.flatMap((batch) => batch.read()),
      blind,
      beginningsUs: mapValues(nodes, ({ batches }) =>
        batches.flatMap((one) => (one.kind === 'begin' ? [one.fromUs] : [])),
      ),
      endUs: endMs * 1000,
    });
    const matched = matchMessages(ofNodes, readLosses());
    return explainMessages(
      matched.filter(({ sentUs, end }) => sentUs >= keptFromUs && end !== 'replaced'),
      outcomeJudge,
      known,
    );
  };
  let messages: readonly RecordedMessage[] | null = null;
  return {
    endMs,
    readAnswers: () => listNodeAnswers(ofNodes),
    readTraffic: () => listTraffic(ofNodes, readLosses(), findMode(known.spec.mode)?.notes),
    readMessages(fromMs, toMs) {
      messages ??= readAll();
      return messages
        .slice(
          0,
          findBoundary(messages, ({ sentMs }) => sentMs <= toMs),
        )
        .filter(
          ({ sentMs, arrivedMs, outcome }) => (arrivedMs ?? (outcome === 'held' ? endMs : sentMs)) >= fromMs,
        );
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
  { spec, histories, events }: Known,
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
    // Such messages would show losses in every healthy run.
    if (arrivedUs === null && message.end === null && operations.length === 0 && isAbsent(to, sentUs / 1000))
      continue;
    for (const us of againUs === null ? [arrivedUs] : [arrivedUs, ...againUs]) {
      const [arrivedMs, outcome] = [us === null ? null : us / 1000, outcomeJudge.judge(message, us)];
      messages.push({
        from,
        to,
        class: message.class,
        sentMs: sentUs / 1000,
        arrivedMs,
        outcome,
        text,
        gist: meaning.gist,
        operations,
      });
    }
  }
  return messages;
}

/** Times without a recording that have their own sentence are left out. */
function describeBlind(
  nodes: ReadonlyMap<NodeId, Batches<unknown>>,
  blind: ReadonlyMap<NodeId, readonly BlindTime[]>,
  keptFromUs: number,
  events: readonly ClusterEvent[],
): readonly string[] {
  const offUs = events.flatMap(({ name, fields, tMs }) =>
    name === 'up' && fields.recorded === false ? [tMs * 1000] : [],
  );
  return [...nodes].flatMap(([id, { isDamaged }]) => {
    const holes = blind
      .get(id)!
      .filter(({ isFailure, toUs }) => isFailure && toUs > keptFromUs)
      .filter(({ fromUs, toUs }) => !offUs.some((us) => us >= fromUs && us <= toUs));
    const [first, last] = [holes[0], holes.at(-1)];
    if (first === undefined || last === undefined)
      return isDamaged ? [`Some records of ${id} are missing, because a file is damaged.`] : [];
    const until = last.toUs === Infinity ? 'the end' : formatAxisTime(last.toUs / 1000);
    const why = isDamaged ? 'a file is damaged' : 'the disk was nearly full, or a file is gone';
    return [
      `Records of the messages of ${id} are missing between ${formatAxisTime(first.fromUs / 1000)} and ${until}, because ${why}.`,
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
    // A file that cannot be read leaves a hole between the batches, and the reader reports that.
    for (const line of splitLines(readBytesOrNull(path) ?? Buffer.alloc(0))) {
      const batch = parseBatch<R>(line);
      if (batch === null) isDamaged = true;
      else batches.push(batch);
    }
  }
  const isRotated = (files[0]?.number ?? 1) > 1;
  return { batches, keptFromUs: isRotated ? (batches[0]?.toUs ?? 0) : 0, isDamaged };
}
