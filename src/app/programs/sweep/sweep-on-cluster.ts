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
import { replaceUserFile } from '../../../cluster/control/user-file.ts';
import { advise } from '../../../lib/advice.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { plain } from '../../../lib/style.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import type { AcceptedResults } from '../accepted.ts';
import type { ProgramCluster, ProgramHost, ProgramResult } from '../host.ts';
import { openSweepAccepted, SweepAcceptor } from './acceptance.ts';
import { formatAgain } from '../again-line.ts';
import { SweepJob } from './job.ts';
import { createComparer, createVerifier } from './judges.ts';
import type { SweepOptions } from './options.ts';
import { addRunDoubts, concludeSweep, findCleanFailure, isNewFinding, SweepResult } from './result.ts';
import type { WatchedRun } from './runner.ts';
import { listSweepFields } from './sweep-json.ts';
import { formatSweepJunit } from './sweep-junit.ts';
import { describeSweep, headSweep, type SweepReport } from './sweep-text.ts';
import { Sweeper } from './sweeper.ts';

interface StartedSweep {
  readonly host: ProgramHost;
  readonly command: readonly string[];
  readonly options: SweepOptions;
  /** One for each job. */
  readonly clusters: readonly ProgramCluster[];
  readonly result: SweepResult;
}

export async function sweepOnNewCluster(
  host: ProgramHost,
  command: readonly string[],
  options: SweepOptions,
): Promise<ProgramResult> {
  const names = Array.from({ length: options.jobs }, (_, at) =>
    at === 0 ? host.cluster : `${host.cluster}-${at + 1}`,
  );
  const taken = names.find((name) => readRecord(clusterDir(host.root, name)).type === 'record');
  if (taken !== undefined)
    throw usageError(
      'sweep',
      `The cluster ${taken} exists, and a sweep would erase its data. Leave out -c, or give a new name.`,
    );
  // This also removes an old result, which a CI server would show if the cluster does not start.
  if (options.junit !== null) replaceUserFile('sweep', options.junit, '');
  const accepted = await openSweepAccepted(host, command, options);
  const clusters: ProgramCluster[] = [];
  try {
    const start = async (name: string): Promise<void> => void clusters.push(await host.start(name));
    // A set-up may build the program, so two must not run at once.
    if (options.setup === null) await awaitAll(names.map(start));
    else for (const name of names) await start(name);
    clusters.sort((a, b) => names.indexOf(a.name) - names.indexOf(b.name));
    return await sweepAndReport({ host, command, options, clusters, result: new SweepResult() }, accepted);
  } finally {
    await awaitAll(clusters.map((one) => one.end()));
  }
}

async function sweepAndReport(sweep: StartedSweep, accepted: AcceptedResults): Promise<ProgramResult> {
  const { host, command, options, clusters, result } = sweep;
  const { seed, strict, junit, report: file } = options;
  const hide = (text: string): string => clusters.reduce((rest, one) => one.hidePasswords(rest), text);
  const acceptor = new SweepAcceptor(accepted, hide);
  const beganMs = performance.now();
  const interrupted = await sweepUntilSignal(sweep, acceptor);
  const tookMs = Math.round(performance.now() - beganMs);
  const main = clusters.find(({ name }) => name === result.evidenceAt) ?? clusters[0]!;
  const cluster = main.name;
  const unwritten: ExitCode[] = [];
  let acceptance = acceptor.review(result, options);
  if (options.accept && new Set(result.runs.map(({ target }) => target)).size === result.plan?.targets.length)
    unwritten.push(await writeOrWarn(sweep, () => (acceptance = acceptor.save(result, acceptance))));
  else if (options.accept)
    result.warnings.push('--accept has changed nothing, because the sweep is not complete.');
  addRunDoubts(result, strict);
  const again: SweepReport['again'] = (target) => formatAgain(host, command, target, result.orderVaries);
  const title = `${basename(command[0]!)} on ${main.title}`;
  const report: SweepReport = Object.assign(result, { title, seed, strict, tookMs, acceptance, again });
  host.logLine(cluster);
  const forFiles = hideInReport(report, hide, (target) =>
    formatAgain(host, command, target, result.orderVaries, hide),
  );
  if (junit !== null)
    unwritten.push(
      await writeOrWarn(sweep, () => replaceUserFile('sweep', junit, formatSweepJunit(forFiles))),
    );
  if (file !== null) {
    const summary = describeSweep(forFiles, plain, 100).replaceAll(/^/gm, '  ');
    unwritten.push(
      await writeOrWarn(sweep, () =>
        main.writePage(file, { title: `sweep of ${title}`, verdict: headSweep(report), summary }),
      ),
    );
  }
  const page = file !== null && unwritten.at(-1) === exitCodes.ok ? resolve(file) : null;
  const hasEvidence = result.runs.some(isNewFinding) || findCleanFailure(result) !== undefined;
  const leftUp = options['leave-up'] && hasEvidence && (await main.release());
  if (leftUp) report.warnings.push(`The cluster ${cluster} is still up, with the data of the last run.`);
  const json = {
    schema: 'replab.sweep/1',
    cluster,
    command,
    ...listSweepFields(report),
    leftUp,
    report: page,
  };
  return {
    kind: 'document',
    json,
    text: (style, columns) => describeSweep(report, style, columns, page),
    exit:
      interrupted ??
      [exitCodes[concludeSweep(result)], ...unwritten].find((code) => code !== exitCodes.ok) ??
      exitCodes.ok,
    ...(leftUp && { next: ['env', 'down'].map((name) => advise(name, cluster)) }),
  };
}

/** A sweep can take minutes, so a signal or an error ends it with the runs that it has. Returns the exit code of a signal. */
async function sweepUntilSignal(sweep: StartedSweep, acceptor: SweepAcceptor): Promise<ExitCode | null> {
  const { host, options, result } = sweep;
  const stop = new AbortController();
  const signal = AbortSignal.any([host.signal, stop.signal]);
  let interrupted: ExitCode | null = null;
  const giveBack = host.takeSignals((name) => {
    interrupted ??= name === 'SIGINT' ? exitCodes.interrupted : exitCodes.terminated;
    stop.abort();
  });
  if (options.verify !== null && options.ignore.length > 0)
    result.warnings.push('--ignore has no effect, because --verify judges the data.');
  try {
    await withJobs(sweep, signal, (jobs) =>
      new Sweeper(
        { jobs, options, progress: host.progress, markAccepted: (run) => acceptor.mark(run) },
        result,
      ).sweep(),
    );
  } catch (error) {
    host.signal.throwIfAborted();
    if (signal.aborted) result.doubts.add('A signal interrupted the sweep.');
    else if (hasErrorCode(error, 'supervisor-gone', 'stopping'))
      result.doubts.add('The cluster went down during the sweep.');
    else if (error instanceof ReplabError && result.runs.length > 0)
      result.doubts.add(`The sweep ended early. ${summarizeError(error)}`);
    else throw error;
  } finally {
    giveBack();
  }
  return interrupted;
}

/** Keeps a connection to each cluster open while `work` runs. */
function withJobs(
  sweep: StartedSweep,
  signal: AbortSignal,
  work: (jobs: readonly SweepJob[]) => Promise<void>,
  jobs: readonly SweepJob[] = [],
): Promise<void> {
  const { command, options, clusters, result } = sweep;
  const started = clusters[jobs.length];
  if (started === undefined) return work(jobs);
  const noteRun = ({ unread, program }: WatchedRun): void => {
    result.programRuns.count += 1;
    result.programRuns.tookMs += program.tookMs;
    for (const { reason } of unread) result.doubts.add(`replab may have missed commits, because ${reason}.`);
  };
  return started.use(async (cluster) => {
    const variables = { ...(await started.buildEnv(cluster)), REPLAB_JOB: String(jobs.length + 1) };
    const setting = { variables, dir: cluster.dir, signal };
    const { verify, ignore, timeout } = options;
    const judge =
      verify === null
        ? await createComparer(cluster, signal, ignore)
        : createVerifier(verify, setting, timeout);
    await withJobs(sweep, signal, work, [
      ...jobs,
      new SweepJob({ cluster, command, options, setting, judge, noteRun }),
    ]);
  }, signal);
}

/** A file that fails must not hide the findings, so it becomes a warning. Returns the exit code of that failure. */
async function writeOrWarn({ host, result }: StartedSweep, write: () => unknown): Promise<ExitCode> {
  try {
    await write();
    return exitCodes.ok;
  } catch (thrown) {
    host.signal.throwIfAborted();
    const error = toReplabError(thrown);
    result.warnings.push(`replab did not write all files. ${summarizeError(error)}`);
    return exitCodeOf(error);
  }
}

/** This comes before the texts are cut and folded, because a part of a URL no longer shows where its password is. */
function hideInReport(
  report: SweepReport,
  hide: (text: string) => string,
  again: SweepReport['again'],
): SweepReport {
  const copy = <T>(value: T): T => hideInJson(value, hide);
  const targets = new Map(report.runs.map(({ target }) => [target, copy(target)]));
  const runs = report.runs.map((run) => ({ ...copy(run), target: targets.get(run.target)! }));
  return Object.assign(copy(report), { runs, doubts: new Set(Array.from(report.doubts, hide)), again });
}
