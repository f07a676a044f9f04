import {
  accessSync,
  constants,
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import packageJson from '../../../package.json' with { type: 'json' };
import { readCommandLog } from '../../cluster/control/command-log.ts';
import { ReplabError, usageError, userFileError } from '../../cluster/control/errors.ts';
import { hasRecording } from '../../cluster/recording/read-recording.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { PageRun, TimeRange, Timeline } from '../page/page-data.ts';
import { renderPage } from '../page/write-page.ts';
import { listFacts } from '../report/facts.ts';
import type { CheckRecorded } from '../report/judge-histories.ts';
import { addLabPage, labPageFile, parseLabPage } from '../report/lab-page.ts';
import { writeRepeatScript } from '../report/script.ts';
import { buildTimeline } from '../report/timeline.ts';
import { checkInThread } from './check-thread.ts';
import type { Context } from './command.ts';
import { openRun, type FoundRun, type OpenRun } from './runs.ts';

type Working = Pick<Context, 'progress' | 'signal'>;

/** The most operations in a diagram, and as many messages. A lab's page is handed out, so it has to stay small. */
const mostDrawn = { lab: 6000, other: 100_000 };
/** The time for each claim. */
const budgetMs = 3000;

/** The recording of a run, and those of the other clusters that a lab has started. */
export function listRunClusters({ dir, load }: FoundRun): readonly OpenRun[] {
  const others = join(dir, 'clusters');
  const names = existsSync(others) ? readdirSync(others).toSorted() : [];
  return [dir, ...names.map((name) => join(others, name))]
    .filter((one) => hasRecording(one))
    .map((one) => openRun({ dir: one, load }));
}

/** `name` is fit for a file. `clusters` must not be empty. */
export async function describeRecordedRun(
  context: Working,
  clusters: readonly OpenRun[],
  range: TimeRange,
): Promise<{ readonly run: PageRun; readonly name: string }> {
  const { dir, load, recording, fromMs, toMs } = clusters[0]!;
  const labFile = join(dir, labPageFile);
  const lab = existsSync(labFile) ? parseLabPage(readFileSync(labFile, 'utf8')) : null;
  const isWholeLab = lab !== null && range.fromMs === 0 && range.toMs === Infinity;
  const timelines = await buildTimelines(context, clusters, range, isWholeLab ? 'lab' : 'other');
  const { spec, originMs, version } = recording;
  if (lab !== null) return { run: addLabPage(lab, timelines, originMs), name: basename(resolve(dir)) };
  const log = readCommandLog(dir);
  const commands = log.commands.filter(({ beganMs }) => beganMs <= originMs + Math.min(toMs, range.toMs));
  const plan = recording.histories.find((one) => one.name === load)?.history.header as
    | { readonly load?: { readonly seed: number; readonly workload: string } }
    | undefined;
  const run = {
    title: load === null ? `Cluster ${spec.name}` : `Load ${load} on ${spec.name}`,
    verdict: null,
    facts: listFacts({
      began: new Date(originMs + fromMs).toISOString().replace(/T(.*)\..*/, ' $1 UTC'),
      lasted: formatDuration(toMs - fromMs),
      workload: plan?.load?.workload ?? null,
      seed: plan?.load?.seed ?? null,
      version,
    }),
    again: writeRepeatScript(commands, log.isComplete),
    timelines,
    story: [],
  };
  return { run, name: load === null ? spec.name : `${spec.name}-${load}` };
}

export async function buildTimelines(
  context: Working,
  clusters: readonly OpenRun[],
  range: TimeRange,
  kind: keyof typeof mostDrawn,
): Promise<readonly Timeline[]> {
  const check: CheckRecorded = async ({ name, text }) => {
    const request = { format: null, kind: null, initial: undefined, claims: null, exported: false };
    try {
      return (await checkInThread(context, { ...request, file: name, text, budgetMs })).report;
    } catch (error) {
      if (!(error instanceof ReplabError && error.code === 'bad-history')) throw error;
      return `${String(error.facts['detail'])}.`;
    }
  };
  const timelines: Timeline[] = [];
  for (const { recording, load, ...own } of clusters) {
    const [fromMs, toMs] = [Math.max(own.fromMs, range.fromMs), Math.min(own.toMs, range.toMs)];
    if (fromMs < toMs)
      timelines.push(await buildTimeline({ recording, load, fromMs, toMs, check, most: mostDrawn[kind] }));
  }
  return timelines;
}

/** Throws before the work, and not after it, if the file cannot be written. It leaves an existing file as it is. */
export function requireWritable(command: string, file: string): void {
  if (existsSync(file) && statSync(file).isDirectory())
    throw usageError(command, `${file} is a folder. Name a file, such as ${join(file, 'run.html')}.`);
  try {
    accessSync(existsSync(file) ? file : dirname(file), constants.W_OK);
  } catch (error) {
    throw userFileError(command, file, error);
  }
}

/** Returns the size of the page in bytes. */
export async function writePageFile(
  command: string,
  file: string,
  runs: readonly PageRun[],
): Promise<number> {
  const title = runs.length === 1 ? runs[0]!.title : `${runs.length} runs`;
  const page = await renderPage({ title, version: packageJson.version, runs });
  try {
    writeFileSync(file, page);
  } catch (error) {
    throw userFileError(command, file, error);
  }
  return Buffer.byteLength(page);
}
