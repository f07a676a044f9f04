/**
 * Checks all claims that fit a history, and builds the report that `replab check` and `replab report` show. Each claim
 * gets a verdict, and the history gets one from them all:
 *
 *     lost-writes     valid       promised by the cluster's settings
 *     linearizable    violated    not promised, so it does not count    the history is `valid`
 *
 * A *load* is a run of many clients. Only its history records the settings from which promises follow.
 */
import { type Checker, type CutShort, type Figures, type Finding, deadline, timeIsUp } from './checker.ts';
import { checkers } from './checkers.ts';
import { judgeHistory, reasonNotApplicable } from './judge.ts';
import { drawLanes } from './witness/lanes.ts';
import { partsOf, type Parts } from './parts.ts';
import type { Promised } from './promises/promise.ts';
import { promisesOf } from './promises/promises.ts';
import { initialValueShown } from './values/provenance.ts';
import { kinds, subjectOf, type SubjectKind, type Subject } from './subject.ts';
import { labelOf, nounFor } from './words.ts';
import { addWriteOutcomes, excuseLaterLoss } from './losses/write-outcomes.ts';
import { HistoryMistake } from '../history/mistake.ts';
import type { SkippedLines } from '../history/skipped.ts';
import type { Header, History, Operation, OperationOutcome, WriteOutcomes } from '../history/operation.ts';
import type { Value } from '../history/value.ts';
import { writeElle } from '../history/write-elle.ts';
import { readVisibility, type ReplicaVisibility } from '../history/replica-facts.ts';

export interface CheckRequest {
  /** The name of the history in the report. */
  readonly file: string;
  readonly kind: SubjectKind | null;
  readonly initial: Value | undefined;
  /** Null: the claims that the header of the history names, or else all that fit it. */
  readonly claims: readonly string[] | null;
  /** The time limit for each claim. */
  readonly budgetMs: number;
  /** Shrinking a violation to few operations may take the rest of the budget, and not just as long as its verdict. */
  readonly shrink?: boolean;
  /** Also return the history in the format of Elle. */
  readonly exported: boolean;
  /** Absent unless the history belongs to a running cluster with a single leader. */
  readonly writeOutcomes?: WriteOutcomes | undefined;
}

export interface CheckedClaim {
  readonly name: string;
  readonly claim: string;
  /** The keys that were checked together, if not all keys are of one kind; null: all keys. */
  readonly keys: readonly string[] | null;
  readonly verdict: Finding['verdict'];
  /** Whether the claim was promised to the load; null if the user named the claim, or if the history does not say. */
  readonly promise: Promised | null;
  /** The reason for the verdict `unknown`; null for other verdicts. */
  readonly reason: string | null;
  /** The number of observations that could have shown a violation; null unless the verdict is `valid`. */
  readonly seen: number | null;
  /** The noun for these observations. */
  readonly of: string;
  readonly figures: Figures | null;
  /** Each acknowledged write that is gone; null unless the claim is about these, and violated. */
  readonly lost: readonly ListedWrite[] | null;
  readonly witness: {
    readonly anomaly: string | null;
    readonly why: readonly string[];
    readonly lanes: readonly string[];
    /** The number of operations in `lanes`. They are the last ones. */
    readonly drawn: number;
    readonly cutShort: CutShort | null;
    readonly operations: readonly {
      readonly line: number;
      readonly process: number;
      readonly text: string;
      readonly outcome: OperationOutcome;
    }[];
  } | null;
  readonly ms: number;
}

/** `endMs` is the time of the acknowledgement, on the clock of the history. */
interface ListedWrite extends Pick<Operation, 'line' | 'key' | 'session' | 'node' | 'endMs'> {
  readonly value: Value;
  readonly at: string | null;
}

export interface CheckReport {
  readonly file: string;
  /** Null if the keys are of several kinds. */
  readonly model: SubjectKind | null;
  readonly transactions: boolean;
  /** The values were `[key value]` tuples of jepsen.independent. */
  readonly keyed: boolean;
  /** The last line is incomplete, because the process that wrote it was killed. */
  readonly torn: boolean;
  /** The lines that are no operations of clients, by kind. */
  readonly skipped: readonly SkippedLines[];
  /** As the load measured it; empty in other histories. */
  readonly visibleAt: readonly ReplicaVisibility[];
  readonly operations: Readonly<Record<OperationOutcome, number>>;
  readonly keys: number;
  /** Keys that fit no kind, such as one that was both written and counted. They are not checked. */
  readonly unjudged: Parts['unjudged'];
  /**
   * The value, as JSON, that the first reads returned and no operation wrote. It may be the right value for
   * `--initial`. Null: there is none.
   */
  readonly heldAtFirst: string | null;
  readonly verdict: Finding['verdict'];
  readonly claims: readonly CheckedClaim[];
}

/**
 * Checks claims about a history, and throws HistoryMistake if it is malformed. The verdict of the whole history:
 *
 * - An undecided claim counts only if the user named it. The history is then not `valid`.
 * - A claim that was not promised to a load does not count, unless none was. A violation then gives `unknown`.
 */
export function checkHistory(
  history: History,
  request: CheckRequest,
  now: () => number,
  progress: (line: string) => void,
): { readonly report: CheckReport; readonly exported: string | null } {
  requireKnownNames(history.header, request);
  const kind = request.kind ?? kinds.find((name) => name === history.header.model);
  const options = {
    ...(kind === undefined ? {} : { kind }),
    ...(request.initial === undefined ? {} : { initial: request.initial }),
  };
  const exported = request.exported ? exportOf(subjectOf(history, options)) : null;
  const { parts, unjudged } = partsOf(history, options);
  const subjects = parts.map(({ subject }) => subject);

  const claims = checkClaims(history, request, parts, now, progress);
  const verdict = verdictOf(claims, request.claims !== null);
  const isIncomplete =
    lacksInitialValues(history, request) || unjudged.length > 0 || spansParts(request.claims ?? [], parts);

  const outcomes = { ok: 0, fail: 0, info: 0 };
  for (const { outcome } of history.operations) outcomes[outcome] += 1;
  const held = subjects.map(initialValueShown).find((value) => value !== undefined);
  const report = {
    file: request.file,
    model: subjects.length === 1 ? subjects[0]!.kind : null,
    transactions: subjects.some(({ transactional }) => transactional),
    keyed: history.keyed,
    visibleAt: readVisibility(history.happened ?? []),
    torn: history.torn ?? false,
    skipped: history.skipped ?? [],
    operations: outcomes,
    keys: unjudged.length + countKeys(subjects),
    unjudged,
    heldAtFirst: held === undefined ? null : JSON.stringify(held),
    verdict: verdict === 'valid' && isIncomplete ? ('unknown' as const) : verdict,
    claims,
  };
  return { report, exported };
}

/** Checks each wanted claim on each part of the history, which has the keys of one kind. */
function checkClaims(
  history: History,
  request: CheckRequest,
  parts: Parts['parts'],
  now: () => number,
  progress: (line: string) => void,
): readonly CheckedClaim[] {
  const { header } = history;
  const { writeOutcomes } = request;
  const isWanted = (checker: Checker, subject: Subject): boolean => {
    if (request.claims !== null) return request.claims.includes(checker.name);
    return reasonNotApplicable(checker, subject) === null && (header.claims?.includes(checker.name) ?? true);
  };
  const promisedBy = request.claims === null ? promisesOf(history) : null;
  const lacksInitial = lacksInitialValues(history, request);

  const claims: CheckedClaim[] = [];
  for (const checker of addWriteOutcomes(checkers, history, writeOutcomes)) {
    for (const { subject, keys } of parts.filter((part) => isWanted(checker, part.subject))) {
      progress(`checking ${checker.name}`);
      const promise = excuseLaterLoss(checker, promisedBy?.(checker.name) ?? null, history, writeOutcomes);
      // The counter of the user's own program may be behind until the end, as in Maelstrom.
      const isEventual =
        header.setup?.mode === 'custom' && subject.kind === 'counter' && request.claims === null;
      const judged = promise?.inTheEnd === true || isEventual ? withOnlyFinalReads(subject) : subject;
      const onViolated = (): void => {
        if (!lacksInitial)
          progress(`${checker.name} does not hold; looking for the fewest operations that show it`);
      };

      const claim = { ...claimOf(checker, promise, judged, request, now, onViolated), keys };
      if (claim.verdict === 'violated' && lacksInitial) claims.push({ ...claim, ...olderDataClaim });
      else if (claim.verdict === 'valid' && history.lacksOutcome === true)
        claims.push({ ...claim, ...tornClaim });
      else claims.push(claim);
    }
  }
  return claims;
}

/** Whether the keys had values before the history that it does not record, and that its operations may depend on. */
function lacksInitialValues({ header, operations }: History, request: CheckRequest): boolean {
  return header.hadData === true && request.initial === undefined && mayUseOlderData(operations);
}

function countKeys(subjects: readonly Subject[]): number {
  const keys = new Set<string>();
  for (const { steps } of subjects)
    for (const ofOperation of steps) for (const { key } of ofOperation) keys.add(key);
  return keys.size;
}

const olderDataClaim = {
  verdict: 'unknown',
  witness: null,
  lost: null,
  reason: 'the history lacks the values that --init and --setup gave to its keys',
} as const;

/** False only if the history has nothing but writes, deletes, and reads of values that it had written before. */
function mayUseOlderData(operations: readonly Operation[]): boolean {
  const firstWrites = new Map(
    operations
      .filter(({ f, outcome }) => f === 'write' && outcome !== 'fail')
      .toReversed()
      .map(({ key, input, start }) => [JSON.stringify([key, input]), start]),
  );
  return operations.some(({ f, key, output, end }) => {
    if (f !== 'read') return f !== 'write' && f !== 'delete';
    const writtenAt = firstWrites.get(JSON.stringify([key, output])) ?? Infinity;
    return output !== null && writtenAt > end;
  });
}

const tornClaim = {
  verdict: 'unknown',
  seen: null,
  reason: 'the incomplete last line could violate it; it holds for a copy of the file without that line',
} as const;

/** A name that is not known would leave a claim unchecked, or check the keys as another type. */
function requireKnownNames({ model, claims }: Header, request: CheckRequest): void {
  if (request.kind === null && model !== undefined && !kinds.some((kind) => kind === model)) {
    throw new HistoryMistake(1, `model is ${model}; expected one of ${kinds.join(', ')}`);
  }
  const names: readonly string[] = checkers.map(({ name }) => name);
  const other = request.claims === null ? claims?.find((name) => !names.includes(name)) : undefined;
  if (other !== undefined)
    throw new HistoryMistake(1, `claims has ${other}; expected some of ${names.join(', ')}`);
}

/** Claims that are true for all keys together if they are true for each key. */
const ofEachKey: readonly string[] = [
  'linearizable',
  'read-your-writes',
  'monotonic-reads',
  'lost-writes',
  'lost-updates',
  'convergence',
  'staleness',
];

/** True if one of these claims is about the order between keys that were checked separately. */
function spansParts(claims: readonly string[], parts: Parts['parts']): boolean {
  return parts.length > 1 && claims.some((name) => !ofEachKey.includes(name));
}

function exportOf({ kind, operations }: Subject): string {
  return writeElle(operations, kind === 'list' ? 'list-append' : 'rw-register');
}

function withOnlyFinalReads(subject: Subject): Subject {
  const isRead = ({ id }: Operation): boolean => subject.steps[id]!.every(({ kind }) => kind === 'read');
  return {
    ...subject,
    operations: subject.operations.filter((operation) => operation.final || !isRead(operation)),
  };
}

/** Claims that were not promised cannot change the exit code, so each gets little time. */
const allowedMs = 1000;
const tookLong = 'not promised, and not decided within one second; --as gives this claim more time';

function claimOf(
  checker: Checker,
  promise: Promised | null,
  subject: Subject,
  { budgetMs, shrink = false }: CheckRequest,
  now: () => number,
  onViolated: () => void,
): Omit<CheckedClaim, 'keys'> {
  const begun = now();
  const isAllowed = promise?.state === 'allowed';
  const finding = judgeHistory(
    checker,
    subject,
    deadline(now, isAllowed ? Math.min(budgetMs, allowedMs) : budgetMs),
    () => {
      onViolated();
      // The witness gets as much time as the verdict took.
      const end = begun + 2 * (now() - begun);
      return () => !shrink && now() > end;
    },
  );
  const reason = finding.verdict === 'unknown' ? finding.reason : null;
  const seen = finding.verdict === 'valid' ? finding.seen : null;
  const of = (finding.verdict === 'valid' ? finding.of : undefined) ?? checker.minimum.of;
  return {
    name: checker.name,
    claim: checker.claim,
    verdict: finding.verdict,
    promise,
    reason: isAllowed && reason === timeIsUp ? tookLong : reason,
    seen,
    of: nounFor(seen ?? 0, of),
    figures: finding.figures ?? null,
    lost: finding.verdict === 'violated' ? (finding.lost?.map(listWrite) ?? null) : null,
    witness: finding.verdict === 'violated' ? witnessOf(finding.witness) : null,
    ms: Math.round(now() - begun),
  };
}

function listWrite({ line, key, input, session, node, at, endMs }: Operation): ListedWrite {
  return { line, key, value: input, session, node, at: at ?? null, endMs };
}

/**
 * The most operations in a drawing, because more are hard to read. The last ones are drawn, because they show the
 * violation.
 */
const drawnMax = 12;

function witnessOf({
  anomaly,
  why,
  operations,
  cutShort,
}: Extract<Finding, { verdict: 'violated' }>['witness']): CheckedClaim['witness'] {
  return {
    anomaly,
    why,
    lanes: drawLanes(operations.slice(-drawnMax)),
    drawn: Math.min(drawnMax, operations.length),
    cutShort: cutShort ?? null,
    operations: operations.map((operation: Operation) => ({
      line: operation.line,
      process: operation.process,
      text: labelOf(operation),
      outcome: operation.outcome,
    })),
  };
}

function verdictOf(claims: readonly CheckedClaim[], byName: boolean): Finding['verdict'] {
  const standings = isUnpromised(claims) ? claims.map(({ verdict }) => verdict) : claims.map(standingOf);
  // If nothing was promised, a violation breaks no promise, but it does not prove that the history is valid either.
  if (standings.includes('violated')) return isUnpromised(claims) ? 'unknown' : 'violated';
  if (standings.includes('doubtful') || (byName && standings.includes('unknown'))) return 'unknown';
  return standings.includes('valid') ? 'valid' : 'unknown';
}

/** True if more time might have decided the claim. */
export function ranOutOfTime({ reason }: CheckedClaim): boolean {
  return reason === timeIsUp || reason === tookLong;
}

/** True if the cluster promised none of the checked claims. */
export function isUnpromised(claims: readonly CheckedClaim[]): boolean {
  return claims.length > 0 && claims.every(({ promise }) => promise?.state === 'allowed');
}

/**
 * The effect of a claim on the exit code. `allowed`: none, because it was not promised. `doubtful`: it is violated, and
 * may have been promised.
 */
export function standingOf({ verdict, promise }: CheckedClaim): Finding['verdict'] | 'allowed' | 'doubtful' {
  if (promise === null || promise.state === 'promised' || verdict === 'unknown') return verdict;
  if (promise.state === 'allowed') return 'allowed';
  return verdict === 'violated' ? 'doubtful' : verdict;
}
