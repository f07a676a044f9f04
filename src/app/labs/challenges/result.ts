import { quantilesOf, type Quantiles } from '../../../cluster/load/quantiles.ts';
import { countMismatches, wasServed } from '../../../cluster/load/report.ts';
import type { Challenge } from '../../../verify/challenges/challenge.ts';
import type { ChallengeRun } from '../../../verify/challenges/demand.ts';
import { judgeDemands, type JudgedDemand } from '../../../verify/challenges/verdict.ts';
import { subjectOf, type SubjectKind } from '../../../verify/checkers/subject.ts';
import type { Operation } from '../../../verify/history/operation.ts';
import { describeFailure, hasErrorReply, hasTimedOut, wasAnswered } from './answers.ts';
import type { Mistake, Played } from './play.ts';

export interface ChallengeFigures {
  /** `mismatched`: each `cas` that found another value. It is no refusal. */
  readonly operations: Readonly<Record<'all' | 'ok' | 'mismatched' | 'refused' | 'unknown', number>>;
  /** When the random requests began, after the scenarios. It is a time of the history. */
  readonly beganMs: number;
  /** How long the clients have worked. A mistake of the program ends the run early. */
  readonly lastedMs: number;
  /** Requests that the rate asked for, but that never began, because all clients were waiting for answers. */
  readonly notBegun: number;
  /** Messages that nodes sent to nodes and services, up to the final reads; null if a program has crashed. */
  readonly messages: number | null;
  readonly messagesPerOperation: number | null;
  /** From a request to its successful reply. */
  readonly latencyMs: Quantiles;
  /** For a set: from the acknowledgement of an element to the last read that missed it. */
  readonly visibleMs: Quantiles | null;
}

export interface ChallengeResult {
  readonly verdict: 'passed' | 'failed' | 'not-decided';
  /** The demand that decides a verdict other than `passed`. */
  readonly decisive: JudgedDemand | null;
  /** The demands up to the first that is broken. */
  readonly demands: readonly JudgedDemand[];
  /** The commands of the faults that were in force during the operations of `decisive`, or between them. */
  readonly meanwhile: readonly string[];
  /** The summaries of the scenarios that have begun. */
  readonly scenarios: readonly string[];
  /** The node that has crashed or broken the protocol. */
  readonly culprit: string | null;
  /** Null if the load did not start. */
  readonly figures: ChallengeFigures | null;
}

const protocol = 'protocol';

export function failForMistake(
  { node, clause, cause = '' }: Mistake,
  figures: ChallengeFigures | null = null,
): ChallengeResult {
  const sentence = `The program of ${node} does not work: ${clause}. ${cause}`.trimEnd();
  const decisive = { name: protocol, verdict: 'violated', sentence, operations: [] } as const;
  return {
    verdict: 'failed',
    decisive,
    demands: [decisive],
    meanwhile: [],
    scenarios: [],
    culprit: node,
    figures,
  };
}

export function judgePlayed(challenge: Challenge, played: Played): ChallengeResult {
  const figures = measure(challenge, played);
  const { scenarios } = played;
  if (played.mistake !== null) return { ...failForMistake(played.mistake, figures), scenarios };
  const doubt =
    played.faultError ?? (played.load.limit && 'the history reached its largest size before the time limit.');
  // After a fault that has not ended as planned, a right program may break any promise.
  const judged =
    doubt === null
      ? judgeRun(challenge, played).map((one) => pointToHints(challenge, one))
      : listDoubt(doubt);
  const demands = [{ name: protocol, verdict: 'valid', sentence: null, operations: [] } as const, ...judged];
  const broken = demands.find(({ verdict }) => verdict === 'violated');
  const decisive = broken ?? demands.find(({ verdict }) => verdict === 'unknown') ?? null;
  const verdict = decisive === null ? 'passed' : broken === undefined ? 'not-decided' : 'failed';
  // An element that never spreads has no such time.
  const visibleMs = verdict === 'passed' ? figures.visibleMs : null;
  const moments = (decisive?.operations ?? []).flatMap(({ startMs, endMs }) => [startMs!, endMs ?? startMs!]);
  const lines = [...played.faults, ...played.scriptedFaults]
    .filter(({ fromMs, toMs }) => moments.some((ms) => ms > fromMs) && moments.some((ms) => ms < toMs))
    .map(({ line }) => line);
  const meanwhile = [...new Set(lines)];
  return {
    verdict,
    decisive,
    demands,
    meanwhile,
    scenarios,
    culprit: null,
    figures: { ...figures, visibleMs },
  };
}

function judgeRun({ demands }: Challenge, played: Played): readonly JudgedDemand[] {
  const { load, scenarioEnding } = played;
  const { broken, doubt = null } = scenarioEnding;
  if (broken === undefined)
    return [
      ...listDoubt(load.doubt ?? doubt),
      ...judgeDemands(demands, describeRun(played), readProcessorMs),
    ];
  // On an overloaded machine, nodes that differ may only need more time.
  return broken.name === 'convergence' && load.doubt !== null ? listDoubt(load.doubt) : [broken];
}

function pointToHints({ name }: Challenge, demand: JudgedDemand): JudgedDemand {
  const { hints, sentence } = demand;
  if (hints === undefined) return demand;
  const named = hints.length === 1 ? `Hint ${hints[0]}` : `Hints ${hints.join(' and ')}`;
  const pointer = `${named} of \`replab challenge ${name}\` ${hints.length === 1 ? 'is' : 'are'} about this.`;
  return { ...demand, sentence: `${sentence} ${pointer}` };
}

function listDoubt(doubt: string | null): readonly JudgedDemand[] {
  if (doubt === null) return [];
  const sentence = `The run is incomplete: ${doubt.replace(/\.$/, '')}.`;
  return [{ name: 'whole-run', verdict: 'unknown', sentence, operations: [] }];
}

/** The searches get processor time, so that a busy machine does not change the verdict. */
function readProcessorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function describeRun(played: Played): ChallengeRun {
  const { history, timed, scripted, afterHeal, faults, scriptedFaults, messages, serviceRequests } = played;
  // The verdict draws the operations, so its sentence names no lines of a file.
  const operations = history.operations.map((one): Operation => ({ ...one, isDrawn: true }));
  const byLine = new Map(operations.map((one) => [one.line, one]));
  const records = new Map([...timed, ...scripted, ...afterHeal].map((one) => [one.operation.line, one]));
  const { model, nodes = [] } = history.header;
  return {
    nodes,
    operations,
    timed: timed.map(({ operation }) => byLine.get(operation.line)!),
    scripted: scripted.map(({ operation }) => byLine.get(operation.line)!),
    afterHeal: afterHeal.map(({ operation }) => byLine.get(operation.line)!),
    subject:
      model === undefined ? null : subjectOf({ ...history, operations }, { kind: model as SubjectKind }),
    faults,
    scriptedFaults,
    messages,
    serviceRequests,
    wasAnswered: ({ line }) => wasAnswered(records.get(line)!),
    wasServed: ({ line }) => wasServed(records.get(line)!),
    hasErrorReply: ({ line }) => hasErrorReply(records.get(line)!),
    hasTimedOut: ({ line }) => hasTimedOut(records.get(line)!),
    describeError: ({ line }) => describeFailure(records.get(line)!),
  };
}

function measure({ workload }: Challenge, { load, timed, messages, beganMs }: Played): ChallengeFigures {
  const { ops: all, ok, refused, unknown, visibleMs } = load;
  const mismatched = countMismatches(load);
  const latencies = timed.flatMap(({ operation: { outcome, startMs, endMs } }) =>
    outcome === 'ok' ? endMs! - startMs! : [],
  );
  return {
    operations: { all, ok, mismatched, refused: refused - mismatched, unknown },
    beganMs: Math.round(beganMs),
    lastedMs: load.tookMs,
    notBegun: load.notBegun,
    messages,
    messagesPerOperation: all === 0 || messages === null ? null : Math.round((messages / all) * 10) / 10,
    latencyMs: quantilesOf(latencies),
    visibleMs: workload.model === 'set' ? visibleMs : null,
  };
}
