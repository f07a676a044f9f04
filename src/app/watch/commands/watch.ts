import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { parseDuration } from '../../../lib/duration.ts';
import { type Option, type StreamItem, type StreamResult, defineCommand } from '../../cli/command.ts';
import { withCompletion, span, flag, oneOf, text, UsageError, parsedOption } from '../../cli/params.ts';
import { runSummary, runWords } from '../../commands/shared/find-run.ts';
import { files } from '../../cli/completes.ts';
import { pushed } from '../../commands/shared/streams.ts';
import { snapshotItem, watchLines, type Watched } from './watch-lines.ts';
import type { WatchedCluster } from '../watched.ts';
import { show } from './show.ts';
import { openReplay } from './watch-replay.ts';
import { openClusterOf } from '../../commands/shared/with-cluster.ts';
import { viewNames } from '../../text/view-names.ts';

const atOption: Option<number | null> = parsedOption(
  'TIME',
  'with --replay: start at this point in the run, such as 3.5s',
  (given) => {
    // The screen and `events` show times with a plus.
    const ms = parseDuration(given.replace(/^\+/, ''));
    if (ms === null) throw new UsageError('a time of the run, such as 3.5s or 2m');
    // A time with two decimals is probably copied from there, so it includes all that is shown with this time.
    return /\.\d\ds$/.test(given) ? ms + 4.99 : ms;
  },
);

export const watchCommand = defineCommand({
  name: 'watch',
  summary: 'monitor the cluster and inject faults in a live terminal dashboard',
  notes: [
    '`?` lists the key bindings, and `q` quits, leaving the cluster running. A key that changes something also shows the equivalent command. `l` starts a load, `x` kills the selected node, and `w` and `v` write and read on it: see `replab help watching`.',
    'If there is no terminal, or with `--plain`, the command prints lines: each event, and the state of the cluster when it changes. With `--json` it prints a snapshot per line when something changes.',
    '`--replay` plays a recorded run in the same views, and changes no cluster. Space pauses, `b` reverses, `-` and `+` set the speed, and `n` goes to the next event. Long idle periods are skipped. Node data is not recorded, so the `keys` view lists client operations.',
    'In plain or JSON output, a replay prints its lines or snapshots without waiting. With `--once` it shows the time of `--at`, or else the end.',
  ],
  args: {},
  options: {
    view: oneOf('VIEW', `the first view: ${viewNames.join(', ')}`, viewNames, 'map'),
    every: span('the minimum interval between updates', 250),
    once: flag('show the current state once, and exit'),
    plain: flag('print plain lines instead of the dashboard'),
    ascii: flag('use only ASCII characters'),
    replay: withCompletion(runWords, text('RUN', `play a recorded run: ${runSummary}`)),
    at: atOption,
    caption: withCompletion(
      files,
      text('FILE', 'on the live screen, show the last line of this file, to which a script adds its steps'),
    ),
  },
  examples: [
    { run: 'replab watch', does: 'open the dashboard; `q` quits' },
    { run: 'replab watch --once --view links', does: 'print the links once' },
    { run: 'replab watch --json', does: 'print a snapshot per line when something changes' },
    { run: 'replab watch --replay c1', does: 'replay the recording of cluster c1' },
    { run: 'replab watch --replay c1 --once --view events', does: 'print the last frame of that replay' },
  ],
  endless: ({ options }) => !options.once,
  unwindMs: 1000,
  async run(context, { options: { every, replay, at, caption, ...options } }) {
    if (replay !== null)
      return show(await openReplay(context, replay, at, { everyMs: every, ...options }), context);
    if (at !== null)
      throw usageError('watch', '--at names a time of a recorded run, so it needs --replay RUN.');
    const cluster = await openClusterOf(context);
    const watched: WatchedCluster = {
      kind: 'screen',
      cluster,
      invoke: context.invoke,
      captionFile: caption,
      options: { everyMs: every, named: context.cluster !== null, ...options },
      stream: () => (options.once ? onceStream(cluster) : stream(cluster, every)),
    };
    return show(watched, context);
  },
});

function onceStream(cluster: ClusterConnection): StreamResult {
  const items = pushed<StreamItem>(async (push) => {
    push(snapshotItem(await cluster.freshSnapshot().finally(() => cluster.close())));
  });
  return { kind: 'stream', items };
}

function stream(cluster: ClusterConnection, everyMs: number): StreamResult {
  const seen = pushed<Watched>((push) => follow(cluster, everyMs, push).finally(() => cluster.close()));
  return { kind: 'stream', items: watchLines(seen) };
}

/** Pushes new events and snapshots until the cluster ends. */
async function follow(
  cluster: ClusterConnection,
  everyMs: number,
  push: (seen: Watched) => void,
): Promise<void> {
  const { events: after } = await cluster.recentSnapshot();
  await Promise.all([
    cluster.request('events', { after, follow: true }, { onItem: (event) => push({ event }) }),
    cluster.request('watch', { everyMs }, { onItem: (snapshot) => push({ snapshot }) }),
  ]);
}
