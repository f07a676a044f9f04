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
import { replaceUserFile } from '../../../cluster/control/user-file.ts';
import { plain } from '../../../lib/style.ts';
import type { ProgramCluster, ProgramHost, ProgramResult } from '../host.ts';
import type { SweepOptions } from './options.ts';
import { formatAgain } from './again-line.ts';
import { createComparer, createVerifier } from './judges.ts';
import { concludeSweep, findCleanFailure, isFinding, type SweepResult } from './result.ts';
import { formatSweepJunit } from './sweep-junit.ts';
import { describeSweep, headSweep, type SweepReport } from './sweep-text.ts';
import { Sweeper } from './sweeper.ts';

export async function sweepOnNewCluster(
  host: ProgramHost,
  command: readonly string[],
  options: SweepOptions,
): Promise<ProgramResult> {
  const { cluster } = host;
  checkSweep(host, cluster, options);
  const started = await host.start(cluster);
  try {
    const beganMs = performance.now();
    const { result, interrupted } = await sweepUntilSignal(host, started, command, options);
    const report: SweepReport = {
      ...result,
      title: `${basename(command[0]!)} on ${started.title}`,
      seed: options.seed,
      tookMs: Math.round(performance.now() - beganMs),
      again: (target) => formatAgain(host, command, target, result.orderVaries),
    };
    host.logLine(cluster);
    const unwritten = await writeFiles(host, started, report, options);
    const page = options.report !== null && unwritten === exitCodes.ok ? resolve(options.report) : null;
    const hasEvidence = result.runs.some(isFinding) || findCleanFailure(result) !== undefined;
    const leftUp = options['leave-up'] && hasEvidence && (await started.release());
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
    await started.end();
  }
}

function checkSweep({ root }: ProgramHost, cluster: string, { junit }: SweepOptions): void {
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
  outer: ProgramHost,
  started: ProgramCluster,
  command: readonly string[],
  options: SweepOptions,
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
  const host = { ...outer, signal };
  let interrupted: ExitCode | null = null;
  const giveBack = outer.takeSignals((name) => {
    interrupted ??= name === 'SIGINT' ? exitCodes.interrupted : exitCodes.terminated;
    stop.abort();
  });
  const { verify, ignore, timeout } = options;
  if (verify !== null && ignore.length > 0)
    result.warnings.push('--ignore has no effect, because --verify judges the data.');
  try {
    await started.use(async (cluster) => {
      const setting = { variables: await started.buildEnv(cluster), dir: cluster.dir, signal };
      const judge =
        verify === null
          ? await createComparer(cluster, signal, ignore)
          : createVerifier(verify, setting, timeout);
      await new Sweeper({ host, cluster, command, options, setting, judge }, result).sweep();
    }, signal);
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
async function writeFiles(
  host: ProgramHost,
  started: ProgramCluster,
  report: SweepReport,
  options: SweepOptions,
): Promise<ExitCode> {
  try {
    if (options.junit !== null) replaceUserFile('sweep', options.junit, formatSweepJunit(report));
    if (options.report !== null)
      await started.writePage(options.report, {
        title: `sweep of ${report.title}`,
        verdict: headSweep(report),
        summary: describeSweep(report, plain, 100).replaceAll(/^/gm, '  '),
      });
    return exitCodes.ok;
  } catch (thrown) {
    host.signal.throwIfAborted();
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
