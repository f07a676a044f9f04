/** `run` and `sweep` both start a cluster that exists only for a program of the user. */
import { randomBytes } from 'node:crypto';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { describeLimit } from '../../../cluster/control/errors/facts.ts';
import { clusterDir } from '../../../cluster/control/state-dir.ts';
import { waitable } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import type { PageRun } from '../../page/page-data.ts';
import type { Context } from '../command.ts';
import { labNames, ownLabs } from '../shared/lab-names.ts';
import { asksForBaseline, startCluster, type StartedCluster } from './start-cluster.ts';
import type { StartValues } from './up-options.ts';
import { refuseProgramInLab, requireUserProgram } from '../../programs/user-program.ts';

export interface ProgramValues extends StartValues {
  readonly 'leave-up': boolean;
  readonly report: string | null;
  readonly timeout: number | null;
}

type ProgramCommand = 'run' | 'sweep';

/** Finds mistakes before the cluster starts, which takes seconds. */
export async function checkProgram(
  context: Context,
  command: ProgramCommand,
  program: string,
  options: ProgramValues,
): Promise<void> {
  refuseProgramInLab(context, command, `\`${command}\``);
  if (options.report !== null)
    (await import('../status/report-file.ts')).requireReportFile(command, options.report, null);
  // The set-up may build the program.
  if (options.setup !== null && program.includes('/')) return;
  try {
    requireUserProgram(program);
  } catch (error) {
    if (labNames(ownLabs()).includes(program))
      throw usageError(
        command,
        `${program} is a lab, and no program. Did you mean \`replab lab run ${program}\`?`,
      );
    throw error;
  }
}

/** REPLAB_CLUSTER names a cluster that exists, such as that of an outer `run`. Only `-c` names the new one. */
export function nameNewCluster({ typedCluster }: Context, command: ProgramCommand): string {
  return typedCluster ?? `${command}-${randomBytes(3).toString('hex')}`;
}

/** The user's files and set-up can hang too. Without them, a start has its own limits. */
export async function startInTime(
  context: Context,
  name: string,
  options: ProgramValues,
): Promise<StartedCluster> {
  const { timeout } = options;
  if (timeout === null || !asksForBaseline(options)) return await startCluster(context, name, options, true);
  const late = new AbortController();
  const error = new ReplabError('timeout', { what: 'The set-up', ...describeLimit(timeout) });
  const timer = setTimeout(() => late.abort(error), waitable(timeout));
  try {
    return await startCluster(
      { ...context, signal: AbortSignal.any([context.signal, late.signal]) },
      name,
      options,
    );
  } catch (thrown) {
    throw late.signal.aborted ? error : thrown;
  } finally {
    clearTimeout(timer);
  }
}

export async function writePage(
  context: Context,
  command: ProgramCommand,
  file: string,
  head: Partial<PageRun>,
): Promise<void> {
  const { describeRecordedRun } = await import('../status/report-page.ts');
  const { writeReportFile } = await import('../status/report-file.ts');
  context.progress('writing the page');
  const found = { dir: clusterDir(context.root, context.cluster!), load: null };
  const { run } = await describeRecordedRun({ ...context, progress() {} }, found);
  // A suite resets before each test, and the page would open on the empty time before the first one.
  const timelines = run.timelines.map((one) => ({ ...one, scenes: [] }));
  await writeReportFile(command, file, [{ ...run, ...head, timelines }], null);
}

export function countStartedNodes({ spec, kind }: StartedCluster): string {
  return count(spec.nodes.length, `${kind.engine.database?.title ?? 'built-in'} node`);
}
