import { basename, resolve } from 'node:path';
import { readRecord } from '../../../cluster/control/cluster-record.ts';
import {
  exitCodeOf,
  hasErrorCode,
  ReplabError,
  summarizeError,
  toReplabError,
  usageError,
} from '../../../cluster/control/errors/errors.ts';
import { exitCodes, type ExitCode } from '../../../cluster/control/errors/exit-codes.ts';
import { clusterDir } from '../../../cluster/control/state-dir.ts';
import { advise } from '../../../lib/advice.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import { builtInEngine } from '../../../model/spec.ts';
import type { Context, DocumentResult } from '../../commands/command.ts';
import { withCluster } from '../../commands/shared/with-cluster.ts';
import { replaceUserFile } from '../../../cluster/control/user-file.ts';
import { plain } from '../../../lib/style.ts';
import {
  checkProgram,
  nameNewCluster,
  countStartedNodes,
  startInTime,
  writePage,
} from '../../commands/clusters/program-cluster.ts';
import { buildProgramEnv } from '../../commands/clusters/program-env.ts';
import { endStarted } from '../../commands/clusters/start-cluster.ts';
import { formatAgain } from './again-line.ts';
import { createComparer, createVerifier } from './judges.ts';
import { chooseNodeCount, sweptEngines, type SweepValues } from '../../commands/clusters/sweep-options.ts';
import { concludeSweep, findCleanFailure, isFinding, type SweepResult } from './result.ts';
import { formatSweepJunit } from './sweep-junit.ts';
import { describeSweep, headSweep, type SweepReport } from './sweep-text.ts';
import { Sweeper } from './sweeper.ts';

export async function sweepOnNewCluster(
  outer: Context,
  command: readonly string[],
  options: SweepValues,
): Promise<DocumentResult> {
  await checkProgram(outer, 'sweep', command[0]!, options);
  const cluster = nameNewCluster(outer, 'sweep');
  const context = { ...outer, cluster };
  checkSweep(context, cluster, options);
  const started = await startInTime(context, cluster, {
    ...options,
    nodes: chooseNodeCount(options),
    isResetOften: true,
  });
  let leftUp = false;
  try {
    const beganMs = performance.now();
    const { result, interrupted } = await sweepUntilSignal(context, command, options);
    const report: SweepReport = {
      ...result,
      title: `${basename(command[0]!)} on ${countStartedNodes(started)}`,
      seed: context.chance.seed,
      tookMs: Math.round(performance.now() - beganMs),
      again: (target) => formatAgain(context, command, target, result.orderVaries),
    };
    context.logLine(cluster);
    const unwritten = await writeFiles(context, report, options);
    const page = options.report !== null && unwritten === exitCodes.ok ? resolve(options.report) : null;
    const hasEvidence = result.runs.some(isFinding) || findCleanFailure(result) !== undefined;
    leftUp = options['leave-up'] && hasEvidence && (await started.release());
    if (leftUp) report.warnings.push(`The cluster ${cluster} is still up, with the data of the last run.`);
    const json = { schema: 'replab.sweep/1', cluster, command, ...listFields(report), leftUp, report: page };
    return {
      kind: 'document',
      json,
      text: (style, columns) =>
        describeSweep(report, style, columns) + (page === null ? '' : `\nThe page of the sweep is ${page}.`),
      exit: interrupted ?? (exitCodes[concludeSweep(result)] || unwritten),
      ...(leftUp && { next: ['env', 'down'].map((name) => advise(name, cluster)) }),
    };
  } finally {
    if (leftUp) started.client.close();
    else await endStarted(context, started);
  }
}

function checkSweep({ root }: Context, cluster: string, { engine, junit }: SweepValues): void {
  if (!sweptEngines.includes(engine ?? builtInEngine))
    throw usageError(
      'sweep',
      `A sweep does not work with --engine ${engine}, because replab cannot find commits in its protocol. It works with the engines ${joinWithAnd(sweptEngines)}.`,
    );
  if (readRecord(clusterDir(root, cluster)).type === 'record')
    throw usageError(
      'sweep',
      `The cluster ${cluster} exists, and a sweep would erase its data. Leave out -c, or give a new name.`,
    );
  // This also removes an old result, which a CI server would show if the cluster does not start.
  if (junit !== null) replaceUserFile('sweep', junit, '');
}

/** A sweep can take minutes, so a signal or an error ends it with the runs that it has. */
async function sweepUntilSignal(
  outer: Context,
  command: readonly string[],
  options: SweepValues,
): Promise<{ readonly result: SweepResult; readonly interrupted: ExitCode | null }> {
  const result: SweepResult = {
    cleanRuns: [],
    plan: null,
    runs: [],
    orderVaries: false,
    leftOut: [],
    doubts: new Set(),
    warnings: [],
  };
  const stop = new AbortController();
  const signal = AbortSignal.any([outer.signal, stop.signal]);
  const context = { ...outer, signal };
  let interrupted: ExitCode | null = null;
  const giveBack = outer.takeSignals((name) => {
    interrupted ??= name === 'SIGINT' ? exitCodes.interrupted : exitCodes.terminated;
    stop.abort();
  });
  const { env, verify, ignore, timeout } = options;
  if (verify !== null && ignore.length > 0)
    result.warnings.push('--ignore has no effect, because --verify judges the data.');
  try {
    await withCluster(context, async (cluster) => {
      const setting = { variables: await buildProgramEnv(context, cluster, env), dir: cluster.dir, signal };
      const judge =
        verify === null
          ? await createComparer(cluster, signal, ignore)
          : createVerifier(verify, setting, timeout);
      await new Sweeper({ context, cluster, command, options, setting, judge }, result).sweep();
    });
  } catch (error) {
    outer.signal.throwIfAborted();
    if (signal.aborted) result.doubts.add('A signal interrupted the sweep.');
    else if (hasErrorCode(error, 'supervisor-gone'))
      result.doubts.add('The cluster went down during the sweep.');
    else if (error instanceof ReplabError && result.runs.length > 0)
      result.doubts.add(`The sweep ended early. ${summarizeError(error)}`);
    else throw error;
  } finally {
    giveBack();
  }
  return { result, interrupted };
}

/** A file that fails must not hide the findings, so it becomes a warning. Returns the exit code of that failure. */
async function writeFiles(context: Context, report: SweepReport, options: SweepValues): Promise<ExitCode> {
  try {
    if (options.junit !== null) replaceUserFile('sweep', options.junit, formatSweepJunit(report));
    if (options.report !== null)
      await writePage(context, 'sweep', options.report, {
        title: `sweep of ${report.title}`,
        verdict: headSweep(report),
        summary: describeSweep(report, plain, 100).replaceAll(/^/gm, '  '),
      });
    return exitCodes.ok;
  } catch (thrown) {
    context.signal.throwIfAborted();
    const error = toReplabError(thrown);
    report.warnings.push(`replab did not write all files. ${summarizeError(error)}`);
    return exitCodeOf(error);
  }
}

function listFields({
  seed,
  tookMs,
  plan,
  cleanRuns,
  runs,
  leftOut,
  doubts,
  warnings,
  again,
}: SweepReport): object {
  return {
    seed,
    tookMs,
    commits: plan?.commits ?? null,
    unsampled: plan?.unsampled ?? null,
    findings: runs.filter(isFinding).length,
    cleanRuns,
    runs: runs.map(({ target, ...run }) => ({
      commit: target.number,
      trap: target.trap.effect,
      ...run,
      again: again(target),
    })),
    leftOut,
    doubts: [...doubts],
    warnings,
  };
}
