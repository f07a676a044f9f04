/** Writes the HTML page of `--report`. Unless its `head` has timelines, it shows the recording of each of the clusters in `names`. */
import { clusterDir } from '../../../cluster/state/state-dir.ts';
import { awaitAll } from '../../../lib/await-all.ts';
import { hideInJson } from '../../../lib/url-password.ts';
import type { Context } from '../../cli/command.ts';
import type { ProgramCommand } from '../../commands/shared/program-commands.ts';
import type { PageRun } from '../../report/page/page-data.ts';

export async function writePage(
  context: Context,
  command: ProgramCommand,
  names: readonly string[],
  file: string,
  head: Partial<PageRun>,
  hide: (text: string) => string,
): Promise<void> {
  const { writeReportFile } = await import('../../commands/shared/report-file.ts');
  context.progress('writing the page');
  const run = head.timelines === undefined ? await readRecordedRun(context, names) : emptyRun;
  await writeReportFile(command, file, [hideInJson({ ...run, ...head }, hide)], null, context.signal);
}

const emptyRun: PageRun = { title: '', verdict: null, facts: [], again: [], timelines: [], story: [] };

async function readRecordedRun(context: Context, names: readonly string[]): Promise<PageRun> {
  const { describeRecordedRun } = await import('../../commands/shared/report-page.ts');
  const recorded = await awaitAll(
    names.map((cluster) =>
      describeRecordedRun(
        { ...context, progress() {} },
        { dir: clusterDir(context.root, cluster), load: null },
      ),
    ),
  );
  const timelines = recorded.flatMap(({ run }) => run.timelines);
  // A suite resets before each test, and the page would open on the empty time before the first one.
  return { ...recorded[0]!.run, timelines: timelines.map((one) => ({ ...one, scenes: [] })) };
}
