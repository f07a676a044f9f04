import { usageError } from '../../../cluster/control/errors/errors.ts';
import type { Context, StreamItem } from '../../cli/command.ts';
import type { WatchedRun } from '../watched.ts';
import { countUntil, prepareReplay, type ReplayedRun } from '../../report/replayed-run.ts';
import { findRun, openRun } from '../../commands/shared/find-run.ts';
import { pushed } from '../../commands/shared/streams.ts';
import { snapshotItem, watchLines, type Watched } from './watch-lines.ts';
import { loadClientKind } from '../../../modes/modes.ts';
import { restoreEvent } from '../../../model/event.ts';

/** Times are shown with two decimals, so a time that the user copies can be this far from the true one. */
const roundingMs = 10;

/** `atMs`: the value of `--at`. */
export async function openReplay(
  context: Context,
  given: string,
  atMs: number | null,
  options: WatchedRun['options'],
): Promise<WatchedRun> {
  context.progress('reading the recording');
  const { recording, fromMs, toMs } = openRun(findRun(context, given));
  const run = prepareReplay(await loadClientKind(recording.spec), recording, fromMs, toMs);
  const startMs = atMs === null ? (options.once ? run.toMs : findStart(run)) : placeTime(run, atMs);
  return {
    kind: 'replay',
    run,
    startMs,
    plays: atMs === null && !options.once,
    options,
    stream() {
      if (run.gaps.length > 0) context.announce(run.gaps.join('\n'));
      const items = options.once
        ? pushed<StreamItem>(async (push) =>
            push(snapshotItem(run.snapshots[countUntil(run.snapshots, startMs) - 1]!)),
          )
        : watchLines(listFrom(run, startMs, atMs === null ? fromMs : startMs));
      return { kind: 'stream', items, paced: true };
    },
  };
}

/** Before the cluster is ready, a screen has only question marks. */
function findStart({ events, fromMs, toMs }: ReplayedRun): number {
  return Math.min(toMs, Math.max(fromMs, events.find(({ name }) => name === 'ready')?.tMs ?? 0));
}

function placeTime({ fromMs, toMs }: ReplayedRun, atMs: number): number {
  if (atMs >= fromMs - roundingMs && atMs <= toMs + roundingMs) return Math.max(fromMs, Math.min(toMs, atMs));
  const [at, from, to] = [atMs, fromMs, toMs].map((ms) => `${(ms / 1000).toFixed(2)}s`);
  throw usageError('watch', `--at is ${at}, but this run is recorded from ${from} to ${to}.`);
}

/** The snapshot that is valid at `startMs` and the later ones, and the events from `eventsFromMs` on, by time. */
function listFrom(
  { snapshots, events, toMs }: ReplayedRun,
  startMs: number,
  eventsFromMs: number,
): Watched[] {
  const timeOf = (one: Watched): number => ('event' in one ? one.event : one.snapshot).tMs;
  return [
    ...events
      .filter(({ tMs }) => tMs >= eventsFromMs && tMs <= toMs)
      .map((event) => ({ event: restoreEvent(event) })),
    ...snapshots
      .slice(countUntil(snapshots, startMs) - 1, countUntil(snapshots, toMs))
      .map((snapshot) => ({ snapshot })),
  ].toSorted((a, b) => timeOf(a) - timeOf(b));
}
