import { manualHistory } from '../../cluster/state/state-dir.ts';
import type { RecordedMessage } from '../../cluster/recording/recording.ts';
import { joinWithAnd, beginSentence } from '../../lib/text.ts';
import { describeEvent } from '../../model/event-sentences/describe-event.ts';
import type { ClusterEvent } from '../../model/event.ts';
import { precedes } from '../../verify/history/operation.ts';
import { isSiblings } from '../../verify/history/value.ts';
import type { PageResult, TimeRange, Tone } from './page/page-data.ts';
import { printAmount, printCount } from './page/wording.ts';
import { sayTimestamp } from './conflicts.ts';
import { noLeader } from '../../replication/status/observer.ts';
import type { Downtime } from './downtime.ts';
import type { TellingMessage } from './message-labels.ts';
import { isDuring, nameReads, type TimedOperation } from './operations.ts';
import {
  namePerson,
  sayDeed,
  sayKey,
  sayAtNode,
  sayRead,
  sayElapsed,
  sayValue,
  sayWrite,
} from './plain-words.ts';
import type { NamedRange, NodeSpan, SplitBrain } from './spans.ts';
import { sayStaleRead } from './stale-reads.ts';
import { showsWrite, staleNames, type StaleRead } from '../../verify/checkers/staleness/stale-reads.ts';

export interface LossStep {
  readonly atMs: number;
  readonly more: number;
}

/** All that a result can speak of. */
export interface RunEvidence {
  readonly operations: readonly TimedOperation[];
  /** The indexes of the histories in which every lost write is known. */
  readonly settled: ReadonlySet<number>;
  readonly telling: readonly (readonly [RecordedMessage, TellingMessage])[];
  readonly hasLeaders: boolean;
  readonly splitBrains: readonly SplitBrain[];
  readonly outages: readonly Downtime[];
  readonly divergences: readonly NamedRange[];
  readonly silences: readonly NodeSpan[];
  /** The findings of `status` with `quotedKind`, each from its snapshot until the next. */
  readonly warnings: readonly NamedRange[];
  /** The findings of checkers, each at the time of its last operation. */
  readonly violations: readonly {
    readonly atMs: number;
    readonly text: string;
    readonly isPromised: boolean;
  }[];
  /** The moments at which the supervisor counted more lost writes. It also knows those of other clients. */
  readonly countedLosses: readonly LossStep[];
  /** The same for a mode that has only a lower bound, in the notes of its status. */
  readonly notedLosses: readonly LossStep[];
  readonly firedTraps: readonly ClusterEvent[];
  /** The committed changes of all clients that failovers have dropped. */
  readonly drops?: readonly { readonly atMs: number; readonly count: number; readonly isExact: boolean }[];
}

/** A sentence without its capital letter and full stop; null if there is nothing to say. */
type News = readonly [tone: Tone, text: string] | null;

const tonesWorstFirst: readonly Tone[] = ['bad', 'warn', 'good', 'plain'];
/** A further sentence has to fit into this, so that a slide has two lines at most. */
const maxLetters = 230;

/** The first of the results with the worst tone. */
export function chooseWorstResult(results: readonly PageResult[]): PageResult | undefined {
  return tonesWorstFirst.flatMap((tone) => results.filter((one) => one.tone === tone))[0];
}

/** Says what happened in a time, the worst news first. */
export function tellResult(whole: RunEvidence, range: TimeRange): PageResult {
  const news = listNews(narrowEvidence(whole, range), whole)
    .filter((one) => one !== null)
    .map(([tone, text]) => ({ tone, text: `${beginSentence(text)}.` }));
  let text = '';
  for (const sentence of new Set(news.map((one) => one.text))) {
    // A shorter sentence must not take the place of worse news.
    if (text !== '' && text.length + sentence.length > maxLetters) break;
    text = `${text} ${sentence}`.trim();
  }
  return { text, tone: chooseWorstResult(news)!.tone };
}

function listNews(part: RunEvidence, whole: RunEvidence): readonly News[] {
  const [loss, stale] = [tellLosses(part, whole), tellStaleReads(part)];
  const isNoticed = (findWorstStale(part.operations)?.kind ?? 'plain') !== 'plain';
  const warning = tellWarning(part);
  const worst = [
    loss,
    tellViolation(part, true),
    tellDivergence(part),
    isNoticed ? stale : null,
    tellOutages(part),
    warning,
  ];
  // Refusals and stale reads are side effects then, and would hide the loss.
  if (loss !== null) {
    const cause = countUnmarkedLosses(part) > 0 ? tellOverwritten(part) : null;
    return [...worst, cause, tellRestartedLeader(part)];
  }
  const failures = tellFailures(part);
  const hadTrouble = part.outages.length > 0 || failures !== null;
  const staleMs = part.operations.find((one) => one.stale !== null)?.fromMs ?? -Infinity;
  const isRepairFirst = part.telling.some(
    ([{ sentMs }, { news }]) => news?.topic === 'read repair' && sentMs < staleMs,
  );
  const findings = [
    ...worst,
    tellDoubts(part) ?? (hadTrouble || warning !== null ? tellSafety(part) : null),
    failures ?? tellRestartedLeader(part) ?? tellSplitBrains(part),
    tellSilence(part),
    failures === null ? tellFiredTraps(part) : null,
    tellMessages(part, 'overtaking', 'warn'),
    tellConflict(part) ?? tellOverwritten(part),
    isRepairFirst ? tellMessages(part, 'read repair', 'good') : null,
    tellMessages(part, 'waiting', 'plain') ?? stale ?? tellViolation(part, false),
    tellMessages(part, 'hint', 'plain'),
    ...(['read repair', 'hinted handoff', 'anti-entropy'] as const).map((topic) =>
      tellMessages(part, topic, 'good'),
    ),
  ];
  return findings.some((one) => one !== null) ? findings : [tellTraffic(part), tellSafety(part)];
}

function narrowEvidence(whole: RunEvidence, { fromMs, toMs }: TimeRange): RunEvidence {
  const has = (ms: number): boolean => ms >= fromMs && ms <= toMs;
  const overlaps = (one: TimeRange): boolean => one.toMs > fromMs && one.fromMs < toMs;
  return {
    ...whole,
    operations: whole.operations.filter((one) => has(one.fromMs) && !one.operation.final),
    telling: whole.telling.filter(([{ arrivedMs, sentMs }]) => has(arrivedMs ?? sentMs)),
    splitBrains: whole.splitBrains.filter(overlaps),
    outages: whole.outages.filter(overlaps),
    divergences: whole.divergences.filter(overlaps),
    silences: whole.silences.filter(overlaps),
    warnings: whole.warnings.filter(overlaps),
    violations: whole.violations.filter(({ atMs }) => has(atMs)),
    drops: (whole.drops ?? []).filter(({ atMs }) => has(atMs)),
    firedTraps: whole.firedTraps.filter(({ tMs }) => has(tMs)),
    countedLosses: whole.countedLosses.filter(({ atMs }) => has(atMs)),
    notedLosses: whole.notedLosses.filter(({ atMs }) => has(atMs)),
  };
}

/** The operations of a user's program are not recorded, so only the trap tells of the one that it hit. */
function tellFiredTraps({ firedTraps: [first, ...more] }: RunEvidence): News {
  if (first === undefined) return null;
  return ['warn', `${describeEvent(first)}${more.length === 0 ? '' : `, and ${more.length} more fired`}`];
}

function isTyped({ historyName }: TimedOperation): boolean {
  return historyName === manualHistory;
}

function isConfirmed({ kind, operation }: TimedOperation): boolean {
  return kind === 'write' && operation.outcome === 'ok';
}

/** The confirmed writes of the same key at other nodes. */
function listRivals(
  { operations }: RunEvidence,
  { history, operation }: TimedOperation,
): readonly TimedOperation[] {
  return operations.filter((one) => {
    const { key, node } = one.operation;
    return isConfirmed(one) && one.history === history && key === operation.key && node !== operation.node;
  });
}

/** How many more lost writes the status has noted than the operations show. */
export function countUnmarkedLosses({ notedLosses, operations }: RunEvidence): number {
  const noted = notedLosses.reduce((sum, { more }) => sum + more, 0);
  return Math.max(0, noted - operations.filter(({ loss }) => loss !== null).length);
}

function tellLosses(part: RunEvidence, whole: RunEvidence): News {
  const lost = part.operations.filter(({ loss }) => loss !== null);
  const areLost = (amount: number): string => `${amount === 1 ? 'is' : 'are'} lost`;
  // A write and the note on its loss can be in different scenes, so a part has no more unmarked losses than the whole.
  const unmarked = Math.min(countUnmarkedLosses(part), countUnmarkedLosses(whole));
  const total = lost.length + unmarked;
  if (unmarked > 0 && !lost.some(isTyped))
    return ['bad', `the cluster reported that at least ${printCount(total, 'write')} ${areLost(total)}`];
  if (lost.length === 0) {
    const counted = part.countedLosses.reduce((sum, { more }) => sum + more, 0);
    if (whole.operations.some(({ loss }) => loss !== null)) return null;
    const dropped = tellDrops(part);
    if (dropped !== null || counted === 0) return dropped;
    return ['bad', `the cluster reported that ${printCount(counted, 'confirmed write')} ${areLost(counted)}`];
  }
  const first = lost.find(isTyped);
  if (first !== undefined) {
    const split = saySplitLoss(part, first, lost);
    if (split !== null) return ['bad', split];
    const more = total - 1;
    return [
      'bad',
      sayLoss(first) + (more === 0 ? '' : `. ${printCount(more, 'more write')} ${areLost(more)}`),
    ];
  }
  const confirmed = part.operations.filter(isConfirmed);
  const atLeast = confirmed.every(({ history }) => part.settled.has(history)) ? '' : 'at least ';
  const share = `${printAmount(lost.length)} of ${printCount(confirmed.length, 'confirmed write')}`;
  return ['bad', `${atLeast}${share} ${areLost(lost.length)}`];
}

function tellDrops({ drops = [] }: RunEvidence): News {
  const total = drops.reduce((sum, { count }) => sum + count, 0);
  const atLeast = drops.every(({ isExact }) => isExact) ? '' : 'at least ';
  const who = drops.filter(({ count }) => count > 0).length > 1 ? 'failovers' : 'a failover';
  return total === 0 ? null : ['bad', `${who} dropped ${atLeast}${printCount(total, 'committed change')}`];
}

function sayLoss({ operation, conflict, loss }: TimedOperation): string {
  const write = sayWrite(operation);
  if (conflict?.isDiscarded === true) {
    const { rival, timestamp, rivalTimestamp, resolution } = conflict;
    const winner = rival === null ? 'another write' : sayWrite(rival);
    if (timestamp === null || rivalTimestamp === null || rivalTimestamp <= timestamp)
      return `${write} was confirmed, but discarded in a conflict with ${winner}: ${resolution}`;
    const order = rival !== null && precedes(rival, operation) ? 'came first, yet has' : 'has';
    const times = `${sayTimestamp(rivalTimestamp, timestamp)} against ${sayTimestamp(timestamp, rivalTimestamp)}`;
    return `${write} was confirmed, but discarded: ${winner} ${order} the later timestamp (${times})`;
  }
  return `${write} was confirmed, but is lost: ${loss}`;
}

/** Null unless another leader confirmed a write of the same key during the split brain in which `first` was made. */
function saySplitLoss(
  part: RunEvidence,
  first: TimedOperation,
  lost: readonly TimedOperation[],
): string | null {
  const { operation } = first;
  const split = part.splitBrains.find((one) => isDuring(first, one));
  const rival = split && listRivals(part, first).find((one) => isDuring(one, split))?.operation;
  if (rival === undefined) return null;
  const [person, other] = [operation, rival].map(namePerson);
  const areTwo = person !== null && other !== null && person !== other;
  const told = `two leaders ${areTwo ? `told both ${person} and ${other}` : 'both said'} "ok" for ${sayKey(operation)}`;
  if (lost.length === 1) return `${told}, and ${areTwo ? `${person}'s write` : sayWrite(operation)} is lost`;
  const isOneLoser = areTwo && lost.every((one) => namePerson(one.operation) === person);
  return `${told}, and ${printAmount(lost.length)} ${isOneLoser ? `of ${person}'s` : 'confirmed'} writes are lost`;
}

function tellDoubts({ operations }: RunEvidence): News {
  const doubtful = operations.filter(({ isDoubtful }) => isDoubtful).length;
  if (doubtful === 0) return null;
  return [
    'warn',
    `${printCount(doubtful, 'confirmed write')} may be lost: the recording does not show it, but "replab lost" asks the leader`,
  ];
}

function tellSafety({ operations, settled, outages }: RunEvidence): News {
  const confirmed = operations.filter(isConfirmed);
  const known = confirmed.filter(({ history }) => settled.has(history)).length;
  if (known === 0)
    return outages.length === 0 || confirmed.every(isTyped)
      ? null
      : ['plain', 'the recording does not show whether writes are lost'];
  const which = known < confirmed.length ? 'checked write' : 'confirmed write';
  return ['good', `no ${which} is lost (0 of ${printAmount(known)})`];
}

function tellViolation({ violations }: RunEvidence, isPromised: boolean): News {
  const found = violations.find((one) => one.isPromised === isPromised)?.text.replace(/\.$/, '');
  if (found === undefined) return null;
  return isPromised ? ['bad', `the cluster broke a promise. ${found}`] : ['warn', found];
}

function findLongest<T extends TimeRange>(ranges: readonly T[]): T | undefined {
  return ranges.toSorted((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs))[0];
}

function tellDivergence({ divergences }: RunEvidence): News {
  const longest = findLongest(divergences);
  return longest === undefined ? null : ['bad', `${longest.text}: the data differed at the same position`];
}

function tellSilence({ silences }: RunEvidence): News {
  const longest = findLongest(silences);
  if (longest === undefined) return null;
  return [
    'warn',
    `${longest.node} kept running, but did not answer for ${sayElapsed(longest.toMs - longest.fromMs)}`,
  ];
}

function tellWarning({ warnings }: RunEvidence): News {
  const last = warnings.at(-1);
  return last === undefined ? null : ['warn', `the cluster reported that ${last.text}`];
}

/** A downtime that never ended is worse news than a longer one that did. */
function tellOutages({ outages }: RunEvidence): News {
  const worst = findLongest(outages.filter(({ recovery }) => recovery === 'never')) ?? findLongest(outages);
  if (worst === undefined) return null;
  const { shard, causes, next, recovery, fromMs, toMs } = worst;
  const who = shard === null ? 'the cluster' : `shard ${shard}`;
  const time = `${recovery === 'recovered' ? '' : 'at least '}${sayElapsed(toMs - fromMs)}`;
  const downtime =
    causes.join() === noLeader
      ? `${who} had no leader for ${time}`
      : `${who} could acknowledge no write for ${time} (${causes.join(', then ')})`;
  if (recovery === 'never') return ['bad', `${downtime}, and never recovered`];

  const until = next === null ? '' : `, until ${next} took over`;
  const among = outages.length > 1 ? ` (the longest of ${outages.length} such times)` : '';
  return ['warn', `${downtime}${until}${among}`];
}

/** The diagram warns of two leaders, also if that lasts only until the old one has heard of the new one. */
function tellRestartedLeader({ splitBrains }: RunEvidence): News {
  const [only, another] = splitBrains;
  if (only?.restarted === undefined || another !== undefined) return null;
  const elapsed = sayElapsed(only.toMs - only.fromMs);
  return ['warn', `after its restart, ${only.restarted} kept its old role of leader for ${elapsed}`];
}

/** A moment with two leaders is news only if a client could have met it. */
function tellSplitBrains({ splitBrains, operations }: RunEvidence): News {
  const longest = findLongest(
    splitBrains.filter(
      (range) => range.toMs - range.fromMs > 100 || operations.some((one) => isDuring(one, range)),
    ),
  );
  if (longest === undefined) return null;
  return [
    'warn',
    `more than one node had the role of leader for ${sayElapsed(longest.toMs - longest.fromMs)}`,
  ];
}

function findWorstStale(operations: readonly TimedOperation[]): StaleRead | undefined {
  const all = operations.filter(({ stale }) => stale !== null);
  const pool = all.some(isTyped) ? all.filter(isTyped) : all;
  const [worst] = Object.keys(staleNames).flatMap(
    (kind) => pool.find(({ stale }) => stale!.kind === kind)?.stale ?? [],
  );
  return worst;
}

function tellStaleReads({ operations }: RunEvidence): News {
  const worst = findWorstStale(operations);
  if (worst === undefined) return null;
  const all = operations.filter(({ stale }) => stale !== null);
  const told = `${staleNames[worst.kind]}: ${sayStaleRead(worst)}`;
  if (all.every(isTyped)) return ['bad', told + sayOwnReads(operations, worst)];
  const tone = worst.kind === 'plain' ? 'warn' : 'bad';
  const [loads, affected] = [operations, all].map(
    (list) => new Set(list.filter((one) => !isTyped(one)).map(({ history }) => history)).size,
  );
  // A lab compares settings with one load for each, and their sum would say nothing.
  if (loads! > 1) return [tone, `${told}. The check found stale reads in ${affected} of ${loads} loads`];
  const reads = operations.filter(({ kind, operation }) => kind === 'read' && operation.outcome === 'ok');
  const share = `${printAmount(all.length)} of ${printCount(reads.length, 'read')}`;
  return [tone, `${told}. The check found ${share} stale`];
}

/** Empty unless the author of the missed write saw it in each later read. */
function sayOwnReads(operations: readonly TimedOperation[], { missed, read }: StaleRead): string {
  const { history } = operations.find(({ operation }) => operation === read)!;
  const own = operations
    .filter((one) => one.history === history && one.kind === 'read')
    .map(({ operation }) => operation)
    .filter((one) => one.session === missed.session && one.key === missed.key && precedes(missed, one));
  const person = namePerson(missed);
  if (person === null || own.length < 2 || !own.every((one) => showsWrite(one, missed))) return '';
  return `. ${person} saw the write in all ${own.length} reads`;
}

function tellFailures(part: RunEvidence): News {
  const failed = part.operations.filter(({ operation }) => operation.outcome !== 'ok');
  if (failed.length === 0) return null;
  const first = failed.find(({ kind }) => kind === 'write') ?? failed[0]!;
  if (failed.length > 3 || !isTyped(first))
    return [
      'warn',
      `${printAmount(failed.length)} of ${printCount(part.operations.length, 'operation')} got no "ok"`,
    ];
  const { operation, kind } = first;
  const what = kind === 'read' ? sayRead(operation) : sayWrite(operation);
  const rival = kind === 'read' ? undefined : listRivals(part, first).findLast(({ loss }) => loss === null);
  const end =
    operation.outcome === 'fail'
      ? `was refused${kind === 'write' ? sayAtNode(operation) : ''}`
      : 'got no "ok", so its outcome is unknown';
  const other = rival === undefined ? null : namePerson(rival.operation);
  return [
    'warn',
    `${what} ${end}${other === null || other === namePerson(operation) ? '' : `; ${other} was told "ok"`}`,
  ];
}

function tellConflict({ operations }: RunEvidence): News {
  const write = operations.find(
    ({ conflict }) => conflict && operations.some((one) => one.operation === conflict.rival),
  );
  if (write !== undefined) {
    const { rival, resolution } = write.conflict!;
    return ['plain', `${sayWrite(write.operation)} was in conflict with ${sayWrite(rival!)}: ${resolution}`];
  }
  const shown = operations.filter((one) => isTyped(one) && isSiblings(one.operation.output));
  const last = shown.findLast(({ kind }) => kind === 'read') ?? shown.at(-1);
  if (last === undefined) return null;
  const { kind, operation } = last;
  const deed = kind === 'read' ? `${sayRead(operation)} returned` : `${sayWrite(operation)} left`;
  return ['plain', `${deed} concurrent values of ${sayKey(operation)}: ${sayValue(operation.output)}`];
}

/** People who wrote a key at different nodes without reading it, of whose values a read then showed one. */
function tellOverwritten({ operations, hasLeaders }: RunEvidence): News {
  const byKey = Map.groupBy(
    operations.filter(isTyped),
    ({ history, operation }) => `${history} ${operation.key}`,
  );
  for (const own of byKey.values()) {
    const at = own.findIndex(({ kind }) => kind === 'read');
    const read = own[at];
    if (read === undefined || read.isStale || typeof read.operation.output !== 'string') continue;
    const writes = own
      .slice(0, at)
      .filter(isConfirmed)
      .map(({ operation }) => operation);
    const people = [...new Set(writes.flatMap((one) => namePerson(one) ?? []))];
    const shown = writes.filter((one) => showsWrite(read.operation, one));
    if (people.length < 2 || shown.length !== 1 || writes.every(({ node }) => node === shown[0]!.node))
      continue;
    const who = people.length > 4 ? `${people.length} people` : joinWithAnd(people);
    const then = `${sayRead(read.operation)} then returned only ${sayValue(read.operation.output)}`;
    const text = `${who} were each told "ok" for ${sayKey(read.operation)}; ${then}`;
    // Leaders put such writes in order, or report a conflict.
    return hasLeaders ? ['plain', text] : ['bad', `overwritten: ${text}`];
  }
  return null;
}

function tellMessages(
  { telling }: RunEvidence,
  topic: NonNullable<TellingMessage['news']>['topic'],
  tone: Tone,
): News {
  const [first, ...others] = new Set(
    telling.flatMap(([, { news }]) => (news?.topic === topic ? news.text : [])),
  );
  if (first === undefined) return null;
  return [tone, others.length === 0 ? first : `${first} (and ${others.length} more)`];
}

/** For a time in which every operation succeeded. */
function tellTraffic({ operations }: RunEvidence): News {
  if (operations.length === 0)
    return ['plain', "the picture shows only replab's own reads and writes, and has none in this time"];
  if (operations.length <= 2)
    return ['plain', operations.map(({ operation }) => sayDeed(operation)).join('; ')];
  const writes = operations.filter(isConfirmed).length;
  const done = [
    ...(writes > 0 ? [`confirmed ${printCount(writes, 'write')}`] : []),
    ...(writes < operations.length
      ? [`answered ${printCount(operations.length - writes, nameReads(operations))}`]
      : []),
  ];
  const last = operations.at(-1)!;
  const end = isTyped(last) ? `; in the end ${sayDeed(last.operation)}` : '';
  return ['plain', `the cluster ${done.join(' and ')}${end}`];
}
