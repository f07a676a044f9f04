import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { readCommandLog } from '../../../cluster/state/command-log.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { readTextOrNull } from '../../../cluster/recording/files.ts';
import { hasRecording } from '../../../cluster/recording/read-recording.ts';
import { formatDuration } from '../../../lib/duration.ts';
import type { PageRun, TimeRange } from '../../report/page/page-data.ts';
import { describeClusterRun } from '../../report/cluster-run.ts';
import type { CheckRecorded } from '../../report/judge-histories.ts';
import { addLabPage, labPageFile, parseLabPage } from '../../report/lab-page.ts';
import { buildTimeline, type CountedTimeline } from '../../report/timeline.ts';
import { checkInThread } from './check-thread.ts';
import type { Context } from '../../cli/command.ts';
import { openRun, type FoundRun, type OpenRun } from './find-run.ts';

type Working = Pick<Context, 'progress' | 'signal'> & Partial<Pick<Context, 'announce'>>;

/** The most operations in the diagrams of a run, and as many messages. A lab's page is handed out, so it has to stay small. */
const maxDrawn = { lab: 6000, other: 100_000 };
/** The time for each claim. */
const budgetMs = 3000;

/** The recordings of a run, the oldest first. Only a lab can have several, or none. */
function listRunClusters({ dir, load }: FoundRun): readonly OpenRun[] {
  const others = join(dir, 'clusters');
  const names = existsSync(others) ? readdirSync(others) : [];
  return [dir, ...names.map((name) => join(others, name))]
    .filter((one) => hasRecording(one))
    .map((one) => openRun({ dir: one, load }))
    .toSorted((a, b) => a.recording.originMs - b.recording.originMs);
}

interface DescribedRun {
  readonly run: PageRun;
  readonly timelines: readonly CountedTimeline[];
}

export async function describeRecordedRun(context: Working, found: FoundRun): Promise<DescribedRun> {
  return await openRecordedRun(context, found, null).describe();
}

/** `name` is fit for a file, and `describe` does the slow work. Throws `usage` if `range` is given and leaves no time. */
export function openRecordedRun(
  context: Working,
  found: FoundRun,
  range: TimeRange | null,
): { readonly name: string; describe(): Promise<DescribedRun> } {
  const all = listRunClusters(found);
  const clusters = range === null ? all : narrowRuns(all, range);
  const labFile = join(found.dir, labPageFile);
  const lab = parseLabPage(readTextOrNull(labFile) ?? '');
  if (lab === null && existsSync(labFile))
    context.announce?.(`${labFile} is damaged or of another version, so the page lacks the text of the lab.`);

  if (lab !== null)
    return {
      name: basename(resolve(found.dir)),
      async describe() {
        const timelines = await buildTimelines(context, clusters, range === null ? 'lab' : 'other');
        const origins = clusters.map(({ recording }) => recording.originMs);
        return { run: addLabPage(lab, timelines, origins), timelines };
      },
    };

  const first = clusters[0] ?? openRun(found);
  const { name } = first.recording.spec;
  return {
    name: first.load === null ? name : `${name}-${first.load}`,
    async describe() {
      const timelines = await buildTimelines(context, clusters, 'other');
      return { run: describeClusterRun(first, readCommandLog(first.dir), timelines), timelines };
    },
  };
}

function narrowRuns(all: readonly OpenRun[], range: TimeRange): readonly OpenRun[] {
  const narrowed = all
    .map((one) => ({
      ...one,
      fromMs: Math.max(one.fromMs, range.fromMs),
      toMs: Math.min(one.toMs, range.toMs),
    }))
    .filter(({ fromMs, toMs }) => fromMs < toMs);
  if (narrowed.length > 0 || all.length === 0) return narrowed;
  const times = `${formatDuration(all[0]!.fromMs)} to ${formatDuration(all[0]!.toMs)}`;
  throw usageError('report', `--from and --to leave no time: the run lasts from ${times}.`);
}

async function buildTimelines(
  context: Working,
  clusters: readonly OpenRun[],
  kind: keyof typeof maxDrawn,
): Promise<readonly CountedTimeline[]> {
  const check: CheckRecorded = async ({ name, text }) => {
    const request = {
      format: null,
      kind: null,
      initial: undefined,
      claims: null,
      exported: false,
      isDrawn: true,
    } as const;
    try {
      return (await checkInThread(context, { ...request, file: name, bytes: Buffer.from(text), budgetMs }))
        .report;
    } catch (error) {
      if (!(error instanceof ReplabError && ['bad-history', 'over-limit'].includes(error.code))) throw error;
      return `${String(error.facts['detail'])}.`;
    }
  };
  const maxPerCluster = Math.floor(maxDrawn[kind] / clusters.length);
  const timelines: CountedTimeline[] = [];
  for (const one of clusters) timelines.push(await buildTimeline({ ...one, check, maxDrawn: maxPerCluster }));
  return timelines;
}
