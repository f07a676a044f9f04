/** What replab has found in a run, such as a stale read: which finding decides the verdict, and how each is described. */
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import type { Style } from '../../../lib/style.ts';
import { capitalize } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import { hasReaderFailed, readerFailure } from '../../../model/commit.ts';
import type { PageRun } from '../../report/page/page-data.ts';
import { excerptOutput } from '../program/output.ts';
import { titleStore, type SecondStore } from '../stores/store-names.ts';
import type { ReviewedReads } from './accept-reads.ts';
import { describeReads } from './read-report-text.ts';
import type { ReadVerdict } from './read-verdict.ts';
import type { FailedCheck } from './run-checks.ts';
import { describeRun } from './summary-text.ts';
import type { ProgramSummary } from './summary.ts';
import type { Ended } from './watch-run.ts';

export interface Findings {
  readonly summary: ProgramSummary | null;
  /** Only with `--with`. */
  readonly second?: SecondStore & { readonly summary: ProgramSummary | null };
  /** Only if reads were checked. Null if the cluster could not give it. */
  readonly staleReads?: ReviewedReads | null;
  /** Null unless reads were checked. */
  readonly readVerdict: ReadVerdict | null;
  /** The checks that would suit this program, but have not run, each with its reason. */
  readonly notTried: readonly string[];
  /** Empty if the command has failed. Stale reads are not among them. */
  readonly failedChecks: readonly FailedCheck[];
}

export type Summaries = Pick<Findings, 'summary' | 'second'>;

/** The finding that decides the exit code and the heading of the page, if the command has passed. */
export function findFailure(findings: Findings): Pick<FailedCheck, 'exit' | 'text'> | undefined {
  // A failed reader of the proxy may have hidden a commit, or caused any other finding.
  if (hasSpoiledTrap(findings) || hasReaderFailed(findings.staleReads?.unread ?? []))
    return { exit: exitCodes.inconclusive, text: `not decided: ${readerFailure}` };
  const results = [...(findings.readVerdict ? [findings.readVerdict] : []), ...findings.failedChecks];
  return (
    results.find(({ exit }) => exit === exitCodes.violated) ??
    results.find(({ exit }) => exit === exitCodes.inconclusive)
  );
}

export function hasSpoiledTrap({ summary, second }: Summaries): boolean {
  return summary?.isUndecided === true || second?.summary?.isUndecided === true;
}

export function judgeForPage(ended: Ended, findings: Findings): PageRun['verdict'] {
  const end = judgeEnd(ended);
  const failure = findFailure(findings);
  const text = (failure ?? findings.readVerdict)?.text;
  if (text === undefined) return end;
  if (ended.exit !== 0) return { ...end, text: `${end.text}; ${text}` };
  if (failure?.exit === exitCodes.violated) return { text, tone: 'bad' };
  return { text, tone: failure === undefined && findings.readVerdict?.tone === 'good' ? 'good' : 'warn' };
}

export function describeFindings(
  { summary, second, staleReads, readVerdict, notTried }: Findings,
  style: Style,
  isForPage = false,
): readonly string[] {
  return [
    ...(summary === null ? [] : [describeRun(summary, style, isForPage)]),
    ...notTried.map((line) => style.dim(`  not tried    ${line}`)),
    ...(second?.summary
      ? [
          `${titleStore(second.store)}:`,
          describeRun(second.summary, style, isForPage, 'REDIS_URL or REDIS_REPLICA_URL'),
        ]
      : []),
    ...(readVerdict ? [`replab: ${style[readVerdict.tone](readVerdict.text)}`] : []),
    ...(staleReads ? describeReads(staleReads, summary?.faults.length !== 0, style) : []),
  ];
}

export function judgeEnd({ timedOut, exit }: Ended): {
  readonly text: string;
  readonly tone: 'good' | 'bad';
} {
  return {
    text: timedOut ? 'reached --timeout' : `ended with exit ${exit}`,
    tone: exit === 0 ? 'good' : 'bad',
  };
}

export function describeServer(
  { exit, server, summary, failedChecks }: Ended & Findings,
  style: Style,
): readonly string[] {
  if (server === undefined || (exit === 0 && server.crash === null)) return [];
  const lines = excerptOutput(server, 10);
  const hasOwnSentence = failedChecks.some(({ check }) => check === 'server-crash');
  const isUnconnected = server.crash !== null && summary !== null && countOpened(summary.connections) === 0;
  return [
    ...(isUnconnected
      ? [style.caution('The server made no connection to the cluster. Map its variables with `env`.')]
      : []),
    ...(server.crash === null || hasOwnSentence ? [] : [style.caution(`${capitalize(server.crash)}.`)]),
    ...(lines.length === 0 ? [] : ['The server printed:', ...lines.map((line) => style.dim(line))]),
  ];
}
