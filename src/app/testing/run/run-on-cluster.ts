/**
 * `replab run` starts a cluster, runs the user's command once, reviews what happened, and chooses the exit code. For example,
 * tests that pass with `--lag 1s` still exit with 1 if one of their reads on a replica missed an earlier write.
 */
import { exitCodeOf } from '../../../cluster/control/errors/errors.ts';
import { exitCodes } from '../../../cluster/control/errors/exit-codes.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { fold } from '../../../lib/fold.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import type { Style } from '../../../lib/style.ts';
import { isSignalExit } from '../../commands/shared/program/user-program.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import { ProgramCluster } from '../stores/program-cluster.ts';
import { adviseOnLeftUp, describeLeftUp } from '../stores/store-names.ts';
import { describeFindings, describeServer, findFailure, judgeEnd } from './findings.ts';
import { reviewRun, type Review } from './review-run.ts';
import type { AcceptedResults } from '../accepted/accepted.ts';
import { openAcceptedReads } from './accept-reads.ts';
import { describeAcceptedFile } from './read-report-text.ts';
import { decideReadCheck, startCheck, type CheckedCluster } from './start-check.ts';
import { runUntilEnd, type Ended, type RunOptions, type StartedRun } from './watch-run.ts';

/** Success, and a command that the shell cannot execute or find. */
const exitsWithoutDenial = [0, 126, 127];

/** `predicted` is the cluster that the options describe; null if only the start can tell. */
export async function runOnNewCluster(
  context: Context,
  program: TestedProgram,
  options: RunOptions,
  predicted: CheckedCluster | null,
): Promise<DocumentResult> {
  const openKnown = (): Promise<AcceptedResults> => openAcceptedReads(context, program, options);
  // A start takes seconds, so mistakes in the options and in the accepted results are refused before it.
  const opened = predicted && decideReadCheck(predicted, options) === 'on' ? await openKnown() : null;
  const started = await ProgramCluster.start(context, 'run', program, options, { name: program.clusterName });
  const run = { context, program, options, started };
  try {
    const readCheck = await started.use((main) => startCheck(context, main, options));
    const known = readCheck === 'on' ? (opened ?? (await openKnown())) : null;
    const watched = await runUntilEnd(run);
    const { ended } = watched;
    context.logLine(program.clusterName);
    const mayBeDenied = !exitsWithoutDenial.includes(ended.exit) && !isSignalExit(ended.exit);
    if (mayBeDenied || ended.server?.crash) program.guard.explainClosedPorts();

    const review = await reviewRun(run, { ...watched, readCheck, known });
    return await concludeRun(run, ended, review);
  } finally {
    await started.end();
  }
}

async function concludeRun(
  { program, options, started }: StartedRun,
  ended: Ended,
  review: Review,
): Promise<DocumentResult> {
  const { unwritten, pages: _, failedChecks, readVerdict, ...fields } = review;
  const isUnconnected =
    review.summary !== null && failedChecks.some(({ check }) => check === 'unused-cluster');
  if (isUnconnected) program.guard.explainClosedPorts();

  const checked = findFailure(review)?.exit ?? exitCodes.ok;
  const exit = unwritten === null || checked === exitCodes.violated ? checked : exitCodeOf(unwritten);
  const leftUp =
    (ended.exit !== 0 || checked === exitCodes.violated) && options['leave-up'] && (await started.release());
  // --quiet must not hide the cause of an exit code, a cluster that is still up, or a check that proved nothing.
  const isNotable =
    ended.timedOut ||
    Boolean(ended.server?.crash) ||
    exit !== exitCodes.ok ||
    leftUp ||
    describeAcceptedFile(review.staleReads?.acceptedFile).length > 0 ||
    readVerdict?.tone === 'caution';
  const json = {
    schema: 'replab.run/1',
    cluster: program.clusterName,
    command: program.command,
    ...ended,
    commandExit: ended.exit,
    ...fields,
    ...(readVerdict && { readVerdict: readVerdict.text }),
    ...(isUnconnected && { isUnconnected }),
    leftUp,
    ...(started.init && { init: started.init }),
  };
  return {
    kind: 'document',
    json,
    text: () => '',
    // The command's own failure keeps its exit code, whatever the checks have found.
    ...(ended.exit !== 0 || exit === exitCodes.ok ? { programExit: ended.exit } : { exit }),
    closing(style, isQuiet) {
      const { text, tone } = judgeEnd(ended);
      const heading = `replab: ${program.command[0]} ${style[tone](text)} after ${formatDuration(ended.tookMs)}, on ${started.title}`;
      if (isQuiet && !isNotable) return ended.exit === 0 ? '' : heading;
      return [heading, ...describeEnd(started, { ...ended, ...review, leftUp }, style)].join('\n');
    },
    ...(leftUp && { next: adviseOnLeftUp(started, ['status', 'env']) }),
  };
}

function describeEnd(
  started: ProgramCluster,
  run: Ended & Review & { readonly leftUp: boolean },
  style: Style,
): readonly string[] {
  return [
    ...describeFindings(run, style),
    ...describeServer(run, style),
    ...run.problems.flatMap((problem) => fold(problem, 80)).map((line) => style.caution(line)),
    ...run.pages.map((page) => `The page of the run is ${page}.`),
    ...(run.leftUp ? [style.caution(`${describeLeftUp(started)}.`)] : []),
  ];
}
