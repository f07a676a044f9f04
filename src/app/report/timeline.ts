import { requireKind } from '../../engines/engines.ts';
import type { Recording } from '../../cluster/recording/recording.ts';
import { manualHistory } from '../../cluster/state/state-dir.ts';
import { regionNames } from '../../model/regions.ts';
import type { PageEvent, PageResult, TimeRange, Timeline } from './page/page-data.ts';
import { chooseNearest } from './choose-drawn.ts';
import { describeUndecided, listWitnessed, type Witnessed } from './contradictions.ts';
import { describePageEvent, listResetScenes } from './events.ts';
import { gatherEvidence, type TimelineContents } from './evidence.ts';
import { describeFault } from '../../faults/fault-words.ts';
import { countRun, describeSetupLine, listSettings, listTotals, type RunCounts } from './facts.ts';
import { adoptVerdict, judgeRecorded, type CheckRecorded, type JudgedHistory } from './judge-histories.ts';
import {
  describeTimed,
  findLostRequests,
  findAnswerTime,
  listClientLanes,
  nameReads,
  timeOperations,
  type TimedOperation,
} from './operations.ts';
import { plotGauge, plotOperations } from './plots.ts';
import { countUnmarkedLosses, tellResult, type RunEvidence } from './result.ts';
import { listFaultRanges, listNodeSpans, listSilences } from './spans.ts';
import { sortMessages } from './sort-messages.ts';
import { labelOwnMessage } from './message-labels.ts';

export interface TimelineRequest extends TimeRange {
  readonly recording: Recording;
  /** The id of the one load whose operations the timeline shows; null: all histories. */
  readonly load: string | null;
  /** The diagram has at most this many operations, as many messages, and as many events. */
  readonly maxDrawn: number;
  /** The checkers, or the contradictions that a verdict has found in the only history. */
  readonly check: CheckRecorded | readonly Witnessed[];
}

export interface CountedTimeline extends Timeline {
  readonly counts: RunCounts;
  readonly result: PageResult;
  /** Describes a part of the time, such as a scene. */
  readonly tell: (range: TimeRange) => { readonly result: PageResult; readonly setup: string };
}

export const programNote =
  'The key k5 of a load is the key 5 in messages. Messages of a node to itself, or to a service such as lin-kv, are not drawn.';

export async function buildTimeline(request: TimelineRequest): Promise<CountedTimeline> {
  const { recording, load, fromMs, toMs, check } = request;
  const { spec, histories, snapshots } = recording;
  const range = { fromMs, toMs };
  const mode = requireKind(spec).descriptor.fields.page;
  const judged = new Map<number, JudgedHistory>();
  for (const [index, history] of histories.entries()) {
    if (load === null || history.name === load)
      judged.set(
        index,
        typeof check === 'function'
          ? await judgeRecorded(history, recording, mode, check)
          : adoptVerdict(history, check),
      );
  }
  const operations = [...judged]
    .flatMap(([index, findings]) => timeOperations(histories[index]!, index, findings))
    .filter((one) => one.fromMs >= fromMs && one.fromMs <= toMs)
    .toSorted((a, b) => a.fromMs - b.fromMs);
  const messages = recording.readMessages(fromMs, toMs);
  const spans = [...listNodeSpans(recording, mode), ...listSilences(recording)].toSorted(
    (a, b) => a.fromMs - b.fromMs,
  );
  const contents = { judged, operations, messages, spans };
  const evidence = gatherEvidence(recording, mode, contents, range);
  const diagram = listDiagramParts(request, contents, evidence);
  const tell: CountedTimeline['tell'] = (part) => ({
    // A trouble can begin with the last snapshot, at the very end of the recording.
    result: tellResult(evidence, part.toMs < recording.endMs ? part : { ...part, toMs: Infinity }),
    setup: describeSetupLine(recording, operations, part),
  });
  const notes = [...judged].flatMap(([index, one]) => [
    ...one.notes,
    ...describeUndecided(histories[index]!.name, one.claims),
  ]);
  const counts = countRun(operations, [...judged.values()], messages, countUnmarkedLosses(evidence));
  return {
    ...range,
    counts,
    ...diagram,
    ...tell(range),
    tell,
    scenes: diagram.scenes.map((scene) => ({ ...scene, ...tell(scene) })),
    title: spec.name,
    settings: listSettings(recording, range),
    totals: listTotals(counts, nameReads(operations)),
    notes: [
      ...recording.gaps,
      ...notes,
      ...describeEnd(request),
      ...(spec.program === undefined ? [] : [programNote]),
      ...diagram.notes,
    ].map((note) => note.replaceAll('`', '')),
    plots: [
      ...mode.gauges.flatMap((gauge) => plotGauge(gauge, snapshots, range) ?? []),
      ...plotOperations(
        operations.filter(({ operation }) => !operation.final),
        range,
      ),
    ],
  };
}

/** The supervisor also knows of the writes of other clients, so its remarks can name losses that the diagram lacks. */
function describeEnd({ recording, load, toMs }: TimelineRequest): readonly string[] {
  const remarks = recording.snapshots.findLast(({ tMs }) => tMs <= toMs)?.health.notes ?? [];
  const onlyOwn =
    'The page has only the operations of commands such as `put`, `get` and `load`, and not those of other clients.';
  if (load !== null) return [];
  if (remarks.length > 0)
    return [`At the end, the status of the cluster said: ${remarks.join('; ')}. ${onlyOwn}`];
  return recording.histories.length === 0 ? [onlyOwn] : [];
}

function listDiagramParts(request: TimelineRequest, contents: TimelineContents, evidence: RunEvidence) {
  const { recording, fromMs, toMs } = request;
  const events = recording.events.filter(({ tMs }) => tMs >= fromMs && tMs <= toMs);
  const drawn = chooseDrawn(
    request,
    contents,
    events.map((one) => ({ ...describePageEvent(one), node: one.node })),
  );
  const clients = listClientLanes(drawn.operations, drawn.witnesses);
  const nodes = listNodes(recording);
  const nodeLanes = new Map(nodes.map((node, i) => [node, clients.names.length + i]));
  const findNodeLane = (node: string | null): number | null => nodeLanes.get(node ?? '') ?? null;
  const byId = new Map(
    drawn.operations.map(({ history, operation }, i) => [`${history} ${operation.id}`, i]),
  );
  const lostRequests = findLostRequests(drawn.operations, recording.events);
  const telling = new Map(evidence.telling);
  const answers = recording.readAnswers();
  const classes = sortMessages(drawn.messages, contents.operations);
  return {
    notes: drawn.notes,
    lanes: [
      ...clients.names.map((name) => ({ name, kind: 'client' as const })),
      ...nodes.map((name) => ({ name, kind: 'node' as const })),
    ],
    scenes: listResetScenes(events, request),
    states: clip(contents.spans, request).map(({ node, kind, text, ...span }) => ({
      lane: findNodeLane(node)!,
      kind,
      text,
      short: kind === 'leads' && recording.spec.shards === 1 ? 'leader' : text,
      fromMs: span.fromMs,
      toMs: span.toMs,
    })),
    faults: clip(listFaultRanges(recording), request).map((fault) => ({
      ...fault,
      words: describeFault(
        fault.text,
        listMembers(recording, fault.fromMs),
        regionNames(recording.spec.regions),
      ),
    })),
    alarms: clip([...evidence.splitBrains, ...evidence.outages, ...evidence.divergences], request).toSorted(
      (a, b) => a.fromMs - b.fromMs,
    ),
    events: drawn.events.map(({ node, ...event }) => ({ ...event, lane: findNodeLane(node) })),
    operations: drawn.operations.map((one) => ({
      ...describeTimed(one),
      lane: clients.findLane(one.operation),
      node: findNodeLane(one.operation.node),
      ...(answers.length > 0 && { answeredMs: findAnswerTime(one, answers) }),
      ...(lostRequests.size > 0 && { isRequestLost: lostRequests.has(one) }),
    })),
    messageClasses: classes.all,
    messages: drawn.messages.map((one) => ({
      sentMs: one.sentMs,
      arrivedMs: one.arrivedMs,
      fate: one.outcome,
      text: one.text,
      label: telling.get(one)?.label ?? labelOwnMessage(one),
      from: findNodeLane(one.from)!,
      to: findNodeLane(one.to)!,
      class: classes.findClass(one),
      operations: one.operations.flatMap(
        ({ history, operation }) => byId.get(`${history} ${operation}`) ?? [],
      ),
    })),
    contradictions: listContradictions(contents, drawn.operations),
  };
}

function listContradictions(
  { judged }: TimelineContents,
  drawn: readonly TimedOperation[],
): Timeline['contradictions'] {
  const byLine = new Map(drawn.map(({ history, operation }, i) => [`${history} ${operation.line}`, i]));
  const isMarked = (i: number): boolean => {
    const { historyName, isStale, loss } = drawn[i]!;
    return historyName === manualHistory && (isStale || loss !== null);
  };
  return [...judged].flatMap(([history, findings]) =>
    listWitnessed(findings).flatMap(({ lines, isPromised, ...rest }) => {
      const operations = lines.flatMap((line) => byLine.get(`${history} ${line}`) ?? []);
      return operations.length === 0
        ? []
        : { ...rest, operations, isQuiet: !isPromised && operations.some(isMarked) };
    }),
  );
}

/** Also the nodes that were added or removed on the way. */
function listNodes({ spec, events }: Recording): readonly string[] {
  const nodes = new Set([...spec.nodes, ...events.flatMap(({ node }) => node ?? [])]);
  return [...nodes].toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1));
}

function listMembers({ spec, snapshots }: Recording, atMs: number): readonly string[] {
  return snapshots.find(({ tMs }) => tMs >= atMs)?.nodes.map(({ id }) => id) ?? spec.nodes;
}

function clip<T extends TimeRange>(ranges: readonly T[], { fromMs, toMs }: TimeRange): readonly T[] {
  return ranges
    .filter((one) => one.toMs > fromMs && one.fromMs < toMs)
    .map((one) => ({ ...one, fromMs: Math.max(one.fromMs, fromMs), toMs: Math.min(one.toMs, toMs) }));
}

type NodeEvent = Omit<PageEvent, 'lane'> & { readonly node: string | null };

/** If there is too much, keeps the operations of findings, and all that is near to a finding, a fault or an election. */
function chooseDrawn(
  { maxDrawn, fromMs }: TimelineRequest,
  all: TimelineContents,
  events: readonly NodeEvent[],
) {
  const witnesses = new Set(
    [...all.judged].flatMap(([history, findings]) =>
      listWitnessed(findings).flatMap(({ lines }) => lines.map((line) => `${history} ${line}`)),
    ),
  );
  const isWitness = ({ history, operation }: TimedOperation): boolean =>
    witnesses.has(`${history} ${operation.line}`);
  const moments = [
    fromMs,
    ...events.filter(({ kind }) => kind !== 'detail').map(({ atMs }) => atMs),
    ...all.operations
      .filter((one) => one.historyName === manualHistory || isWitness(one))
      .map((one) => one.fromMs),
  ];
  const drawn = {
    operations: chooseNearest(all.operations, maxDrawn, moments, (one) => ({
      atMs: one.fromMs,
      rank: isWitness(one) ? 0 : one.loss === null ? 2 : 1,
    })),
    messages: chooseNearest(all.messages, maxDrawn, moments, ({ sentMs }) => ({ atMs: sentMs, rank: 0 })),
    events: chooseNearest(events, maxDrawn, moments, ({ atMs, kind }) => ({
      atMs,
      rank: kind === 'detail' ? 1 : 0,
    })),
  };
  const shares = (['operations', 'messages', 'events'] as const).flatMap((name) => {
    const total = { ...all, events }[name].length;
    return total > maxDrawn ? [`${maxDrawn} of ${total} ${name}`] : [];
  });
  const note = `The diagram has ${shares.join(' and ')}: those that are nearest to a fault, an election or a finding. The totals and the plots count all. \`replab report\` with --from and --to draws a shorter time completely.`;
  return {
    ...drawn,
    witnesses: drawn.operations.filter(isWitness),
    notes: shares.length === 0 ? [] : [note],
  };
}
