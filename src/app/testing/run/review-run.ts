/** After the user's command has ended: collects the findings from its stores, and writes the files of `--accept` and `--report`. */
import { basename, resolve } from 'node:path';
import {
  hasErrorCode,
  summarizeError,
  toReplabError,
  type ReplabError,
} from '../../../cluster/control/errors/errors.ts';
import { plain } from '../../../lib/style.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import { hasReaderFailed, readerFailure } from '../../../model/commit.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { isNamed } from '../../commands/clusters/check-option.ts';
import { isSignalExit } from '../../commands/shared/program/user-program.ts';
import type { AcceptedResults } from '../accepted/accepted.ts';
import { listSecondStore, titleStore } from '../stores/store-names.ts';
import { acceptReads, type ReviewedReads } from './accept-reads.ts';
import { describeFindings, hasSpoiledTrap, judgeForPage, type Findings, type Summaries } from './findings.ts';
import { judgeReadReport } from './read-verdict.ts';
import { findFailedChecks } from './run-checks.ts';
import { explainUncheckedReads, type ReadCheckState } from './start-check.ts';
import { summarizeRun, type ProgramSummary } from './summary.ts';
import type { StartedRun, WatchedRun } from './watch-run.ts';

interface ReviewedRun extends WatchedRun {
  readonly readCheck: ReadCheckState;
  /** Null unless `readCheck` is on. */
  readonly known: AcceptedResults | null;
}

export interface Review extends Findings {
  /** The last of `pages`, which are the files of `--report` that were written. */
  readonly report: string | null;
  readonly pages: readonly string[];
  /** Sentences about the parts that are missing, and those of `failedChecks`. */
  readonly problems: readonly string[];
  /** The error of `--report` or `--accept`. */
  readonly unwritten: ReplabError | null;
}

/** A part that fails must not hide the exit code of the program, which may even have taken its cluster down. */
export async function reviewRun(
  run: StartedRun,
  { before, readCheck, known, ended, hasCalledReplab }: ReviewedRun,
): Promise<Review> {
  const { context, program, options, started } = run;
  const { exit, timedOut } = ended;
  const problems: string[] = [];
  const addProblem = (what: string, thrown: unknown): ReplabError => {
    context.signal.throwIfAborted();
    const error = toReplabError(thrown);
    problems.push(
      `${what} ${hasErrorCode(error, 'no-such-cluster') ? 'Another command took the cluster down.' : summarizeError(error)}`,
    );
    return error;
  };
  const summaries = await summarizeStores(run, before, addProblem);
  let unwritten: ReplabError | null = null;
  const stopCheck = async (accepted: AcceptedResults): Promise<ReviewedReads | null> => {
    const reads = await started
      .use(async (cluster) => hideInJson(await cluster.request('reads-stop', {}), started.hidePasswords))
      .catch((error: unknown) => void addProblem('replab cannot say which reads were stale.', error));
    if (reads === undefined) return null;
    try {
      return acceptReads(
        reads,
        accepted,
        exit === 0,
        options.accept && !timedOut && !isSignalExit(exit) && !hasReaderFailed(reads.unread),
      );
    } catch (error) {
      unwritten = addProblem(`replab did not write ${accepted.path}.`, error);
      return acceptReads(reads, accepted, exit === 0, false);
    }
  };
  const staleReads = known === null ? undefined : await stopCheck(known);
  const ofStores = [summaries.summary, ...(summaries.second ? [summaries.second.summary] : [])];
  const passed = { summaries: ofStores, hasCalledReplab, crash: ended.server?.crash ?? null };
  const usesReplicas = (summaries.summary?.connections.openedToReplicas ?? 0) > 0;
  const unchecked = usesReplicas ? explainUncheckedReads(readCheck) : null;
  const found: Findings = {
    ...summaries,
    ...(staleReads !== undefined && { staleReads }),
    readVerdict:
      staleReads === undefined ? null : judgeReadReport(staleReads, isNamed(options, 'stale-reads')),
    notTried: unchecked === null ? [] : [unchecked],
    failedChecks: exit === 0 ? findFailedChecks(program.stores, options, passed) : [],
  };
  if (hasSpoiledTrap(found)) problems.push(`The run is not decided, because ${readerFailure}.`);
  problems.push(...found.failedChecks.map(({ sentence }) => sentence));

  const pages: string[] = [];
  for (const file of options.report) {
    try {
      const lines = [...describeFindings(found, plain, true), ...problems];
      await started.writePage(file, {
        title: `${basename(program.command[0]!)} on ${started.title}`,
        verdict: judgeForPage(ended, found),
        ...(lines.length > 0 && { summary: lines.join('\n') }),
      });
      pages.push(resolve(file));
    } catch (error) {
      unwritten = addProblem(`replab did not write ${file}.`, error);
    }
  }
  return { ...found, problems, report: pages.at(-1) ?? null, pages, unwritten };
}

async function summarizeStores(
  { program, started }: StartedRun,
  before: readonly Snapshot[],
  addProblem: (what: string, thrown: unknown) => void,
): Promise<Summaries> {
  const summarize = (storeIndex: number, where: string): Promise<ProgramSummary | null> =>
    started
      .use((cluster) => summarizeRun(cluster, before[storeIndex]!), storeIndex)
      .catch((error: unknown) => {
        addProblem(`replab cannot say what the program went through${where}.`, error);
        return null;
      });
  const summary = await summarize(0, '');
  const { second } = listSecondStore(program.stores, started);
  if (second === undefined) return { summary };
  return { summary, second: { ...second, summary: await summarize(1, ` on ${titleStore(second.store)}`) } };
}
