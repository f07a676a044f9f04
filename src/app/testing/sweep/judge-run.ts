/** Applies the rules to one run with a trap. Those that read its data come first, because each further run changes them. */
import { count } from '../../../lib/text.ts';
import { joinDatasets } from '../../../model/dataset.ts';
import { shortenStatement } from '../../../model/trap-words.ts';
import { CacheKeys } from './datasets/cache-keys.ts';
import type { SplitValue } from './datasets/split-values.ts';
import type { RunFacts } from './traces/compare-before.ts';
import {
  describeSurplus,
  findErasedSplit,
  isCommitIgnored,
  judgeErasedWrites,
  type ErasedWrite,
} from './traces/erased-writes.ts';
import {
  findExactRepeat,
  findUsualNext,
  hasSwappedWorkers,
  measureExtent,
  type RunExtent,
} from './traces/failure-signs.ts';
import { locateStandIn, type StandIn } from './traces/other-store.ts';
import { listRepeatedSteps, onlyOverwrites } from './traces/repeats.ts';
import { findUseSurplus, type TracedRun, type TrapSite } from './traces/traced-run.ts';
import { describeEnd, type CapturedRun } from '../program/captured-run.ts';
import type { SprungTrap, SweepJob } from './job.ts';
import type { JudgedData } from './judges.ts';
import { nameFailure } from '../program/output.ts';
import type { StoreRef } from '../stores/store-names.ts';
import { countMatches, toLossEffect, type LossEffect, type Target } from './plan.ts';
import { isFinding, pickGravest, type RunJudgement } from './result.ts';
import { pickTraces, type WatchedRun } from './runner.ts';
import { countStartupCommits } from './startup.ts';

/** The run that lost the reply to the same commit. The program saw the same error there, but the write existed. */
export interface LostReply {
  /** See `nameFailure`. Null after exit 0. */
  readonly failure: string | null;
  readonly hasFollowedUp: boolean;
  readonly hasCrashed: boolean;
}

/** The evidence that takes further runs. */
export interface FurtherRuns {
  /** See `RecoveryCheck.judge`. */
  recover(run: WatchedRun, left: JudgedData, isFirstAttempt: boolean): Promise<RunJudgement | null>;
  loseReply(): Promise<LostReply | null>;
  /** A comparison before an erasure has seen data of the program. */
  noteSeen(): void;
}

export async function judgeTrappedRun(
  job: SweepJob,
  target: Target,
  { run, trap, site }: SprungTrap,
  further: FurtherRuns,
): Promise<RunJudgement> {
  const { judge, options } = job.parts;
  const { match, nth } = target.trap;
  const end = describeProgramEnd(run.program);
  const hasSucceeded = run.program.exit === 0;
  if (trap === undefined)
    return { verdict: 'unknown', details: ['the program ended the trap with `heal` or `reset`'] };
  if (trap.fired === null)
    return {
      verdict: hasSucceeded ? 'missed' : 'unknown',
      details: [
        `${end} and had made ${count(trap.passed, 'such commit')}; the trap waited for number ${nth}`,
      ],
    };
  if (run.program.exit === null) return { verdict: 'hung', details: [end] };
  if (site === null) return { verdict: 'unknown', details: ['the run has more commits than replab lists'] };
  // A request that arrives late commits, and its client does not know that, just as after a lost reply.
  const hasArrivedLate = trap.delayEndedBy === 'retry' || trap.delayEndedBy === 'time';
  const effect = hasArrivedLate ? 'lose-reply' : toLossEffect(target.trap.effect);
  const stores = listStoreSites(job, target, run, site, effect);
  const left = await judge.judge(effect, {
    ...run,
    onlyOverwrites: stores.every((store) => onlyOverwrites(store.site)),
    repeatedSteps: stores.flatMap((store) => listRepeatedSteps(store.site)),
  });
  const collectFacts = (store: StandIn & StoreRef): RunFacts => ({
    effect: store.effect,
    hasOtherStore: run.traces.length > 1,
    isStandIn: store.site !== site,
    hasSucceeded,
    ignore: options.ignore,
    cache: listCachePatterns(job),
    start: judge.starts?.[store.storeIndex],
    end: left.ends?.[store.storeIndex],
    randomFields: judge.comparison?.randomFields,
  });
  const erasedByStore = stores.map((store) => judgeErasedWrites(store.site, collectFacts(store)));
  const findSplit = (): SplitValue | undefined =>
    left.findSplit?.() ?? findErasedSplit(site, collectFacts(stores[0]!));
  const split = options.checksSplits ? findSplit() : undefined;
  const erased = erasedByStore.flat();
  if (erased.some(({ verdict }) => verdict !== 'erased' && verdict !== 'differs')) further.noteSeen();
  const signs = listSigns(job, erased, hasSucceeded ? [left.judgement] : []);
  if (hasSucceeded) return { ...allowForSwap(pickGravest([left.judgement, ...signs]), site), split };
  // A test may fail because it has noticed its double write. But a program that stops halfway can also leave more than a
  // clean run, such as a job that it would have deleted. So the data count only if the commit was repeated too.
  const countTrapped = ({ traces }: WatchedRun): number =>
    countMatches(match, traces[target.storeIndex]!.commits);
  const isRepeated =
    left.judgement.hasRepeatedStep === true ||
    job.clean.every((clean) => countTrapped(run) > countTrapped(clean)) ||
    stores.slice(1).some((store) => findUseSurplus(store.site) > 0);
  if (isRepeated && left.judgement.verdict === 'twice') signs.push(left.judgement);
  else
    signs.push(
      ...stores.flatMap((store, at) => judgeRepeat(job, store.site, erasedByStore[at]!, left) ?? []),
    );
  const partial = erased.find(({ verdict }) => verdict === 'partial');
  // A difference in the final data, such as a stale cache, says more than a count of commits.
  const data: JudgedData =
    partial && (partial.places !== undefined || left.judgement.places === undefined)
      ? { ...left, judgement: { verdict: 'differs', details: partial.details.slice(1) } }
      : left;
  const judged = signs.some(isFinding)
    ? signs
    : [...signs, ...(await judgeFailure(job, target, run, site, data, further))];
  const gravest = allowForSwap(pickGravest(judged), site);
  return { ...gravest, details: [end, ...gravest.details], split };
}

function describeProgramEnd(program: CapturedRun): string {
  const { crash } = program;
  return `the program ${describeEnd(program)}${crash === undefined ? '' : ` after a crash (${crash})`}`;
}

/** The site of the trap, and then its stand-in in the other store. */
function listStoreSites(
  job: SweepJob,
  target: Target,
  run: WatchedRun,
  site: TrapSite,
  effect: LossEffect,
): readonly (StandIn & StoreRef)[] {
  const others = run.traces.flatMap((trace, storeIndex) => {
    const standIn =
      storeIndex === target.storeIndex ? null : locateStandIn(trace, pickTraces(job.clean, storeIndex));
    return standIn === null ? [] : { ...standIn, storeIndex };
  });
  return [{ site, effect, storeIndex: target.storeIndex }, ...others];
}

/** The rules may excuse a write to a cache only because a comparison would find its stale value. */
function listCachePatterns({ parts: { judge, options } }: SweepJob): readonly string[] {
  return judge.starts === undefined ? [] : options.cache;
}

/** A failed run has repeated a cumulative commit, and its data do not show that this was harmless. */
function judgeRepeat(
  job: SweepJob,
  site: TrapSite,
  erased: readonly ErasedWrite[],
  left: JudgedData,
): RunJudgement | null {
  const isHarmless =
    erased.length === 0
      ? left.judgement.verdict === 'passed'
      : erased.every(({ verdict }) => verdict === 'equal');
  const repeat = isHarmless ? undefined : findExactRepeat(site);
  if (repeat === undefined || isCommitIgnored(repeat, job.parts.options.ignore)) return null;
  return { verdict: 'repeated', details: [describeSurplus(repeat, true)] };
}

/** The results of the rules that read the trace. `others`: the further results of the run. */
function listSigns(
  { parts: { judge, options } }: SweepJob,
  erased: readonly ErasedWrite[],
  others: readonly RunJudgement[],
): RunJudgement[] {
  const signs = erased.flatMap(({ verdict, ...rest }) =>
    verdict === 'equal' || verdict === 'partial' ? [] : { verdict, ...rest },
  );
  // If the clean run leaves no data, the comparison at the end cannot speak for the program.
  const definite = signs
    .filter(({ verdict }) => verdict !== 'differs')
    .map((sign) => (judge.comparison?.isBlind === true ? { ...sign, needsStrict: false } : sign));
  // A doubt about a random value has places that the accepted entry of a graver result lacks, so it would undo that entry.
  const hasGraver = [...others, ...definite].some((sign) =>
    options.strict ? isFinding(sign) : sign.verdict !== 'passed',
  );
  return hasGraver ? definite : [...signs.filter(({ verdict }) => verdict === 'differs'), ...definite];
}

async function judgeFailure(
  job: SweepJob,
  target: Target,
  run: WatchedRun,
  site: TrapSite,
  left: JudgedData,
  further: FurtherRuns,
): Promise<readonly RunJudgement[]> {
  const isPartial = isHalfway(job, run, site, left);
  const hasOnlyStarted = isPartial && hasOnlyStartupWrites(job, run, left);
  const rerun = isPartial ? await further.recover(run, left, hasOnlyStarted) : null;
  const recovery = rerun?.verdict === 'passed' ? null : rerun;
  if (recovery !== null && isFinding(recovery)) return [recovery];

  // Startup commits are no part of the command's work. But if the trap has broken the startup, or if a worker may have
  // begun a job during it, only a rerun that reaches the data of a clean run shows that they did no harm.
  const needsProof = site.trapped.at < (site.trapped.run.commandAt ?? 0) || job.parts.options.ready !== null;
  const isExcused = hasOnlyStarted && (!needsProof || rerun?.verdict === 'passed');
  const halfway = isPartial && !isExcused;
  const extent = [
    `it made ${run.commits.length} of ${count(job.clean[1]!.commits.length, 'commit')}`,
    ...left.judgement.details.slice(0, 1),
  ];
  const failed: RunJudgement = { verdict: 'failed', details: halfway ? [extent.join('; ')] : [], halfway };

  const mayHaveIgnored = target.trap.effect === 'lose-request' && findUseSurplus(site) < 0;
  const failure = nameFailure(run.program, job.clean[0]!.program);
  const twin = mayHaveIgnored ? await further.loseReply() : null;
  // A server that ends only if the write is absent has gone on after the error, and crashed later.
  const hasCrashedAtError = run.program.crash !== undefined && twin?.hasCrashed !== false;
  const ignored = mayHaveIgnored && !hasCrashedAtError ? findIgnoredError(site, failure, twin) : null;
  return [ignored, recovery, failed].filter((one) => one !== null);
}

/** The run has done neither all of its work nor none, in its stores taken together. */
function isHalfway(job: SweepJob, run: WatchedRun, site: TrapSite, { ends, judgement }: JudgedData): boolean {
  const extents = run.traces.map((trace, storeIndex) => {
    const at = trace === site.trapped.run ? site.trapped.at : (trace.stepsBeforeTrap ?? 0);
    return measureStore(job, storeIndex, trace, at);
  });
  const inAny = (sign: keyof RunExtent): boolean => extents.some((extent) => extent[sign]);
  const isDone =
    extents.every(({ hasAllCommits }) => hasAllCommits) &&
    (ends === undefined ? !inAny('hasMoreCommits') : judgement.verdict === 'passed');
  const isUndone =
    !inAny('hasWritten') ||
    (!inAny('hidesData') &&
      ends !== undefined &&
      job.parts.judge.comparison!.isUntouched(joinDatasets(ends)));
  return !isDone && !isUndone;
}

/** The run has changed nothing since the startup of its server. */
function hasOnlyStartupWrites(job: SweepJob, run: WatchedRun, { ends }: JudgedData): boolean {
  if (!job.hasStartupPhase) return false;
  const extents = run.traces.map((trace, storeIndex) => {
    const steps = trace.steps.slice(trace.commandAt);
    const commits = trace.commits.slice(countStartupCommits(trace));
    // If the trap has fired during the startup or in the other store, all these steps count as later.
    const trapAt = steps.findIndex(({ type }) => type === 'trap');
    return measureStore(job, storeIndex, { ...trace, steps, commits }, Math.max(0, trapAt));
  });
  if (!extents.some(({ hasWritten }) => hasWritten)) return true;

  // The command may have undone its writes, and a library's script counts as a commit even if it changes nothing.
  const before = run.dataAfterStartup;
  if (extents.some(({ hidesData }) => hidesData)) return false;
  if (ends === undefined || before === undefined || !before.every((data) => data !== null)) return false;
  return job.parts.judge.comparison!.isUntouched(joinDatasets(ends), joinDatasets(before));
}

/** `trapAt`: the index of the trap among the steps of `run`. */
function measureStore(job: SweepJob, storeIndex: number, run: TracedRun, trapAt: number): RunExtent {
  const [first, second] = pickTraces(job.clean, storeIndex);
  const cache = new CacheKeys(listCachePatterns(job));
  return measureExtent({ trapped: { run, at: trapAt }, clean: [{ run: first }, { run: second }] }, cache);
}

/** A program cannot tell a lost request from a lost reply. If it fails only after the first, a later check has failed. */
function findIgnoredError(site: TrapSite, failure: string, twin: LostReply | null): RunJudgement | null {
  if (twin?.failure === null && !twin.hasFollowedUp)
    return {
      verdict: 'swallowed',
      details: [
        'the write is absent, but the program went on as if it had worked; with lose-reply, it passes without a retry or an extra read',
      ],
    };
  const read = findUsualNext(site);
  if (read?.kind !== 'read') return null;
  return {
    verdict: 'swallowed',
    details: [
      `the write is absent, and the program went on as in a clean run, with: ${shortenStatement(read.pattern, 60)}`,
    ],
    // The read may look the write up, and a program that fails alike in both runs reports the error itself.
    needsStrict: twin === null || twin.hasFollowedUp || twin.failure === failure,
  };
}

function allowForSwap(judged: RunJudgement, site: TrapSite): RunJudgement {
  if ((judged.verdict !== 'twice' && judged.verdict !== 'absent') || !hasSwappedWorkers(site)) return judged;
  return {
    ...judged,
    verdict: 'differs',
    details: ['the run wrote to another schema or database than the clean runs', ...judged.details],
  };
}
