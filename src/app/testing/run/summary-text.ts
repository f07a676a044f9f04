import { formatDuration } from '../../../lib/duration.ts';
import { foldWords } from '../../../lib/fold.ts';
import { count } from '../../../lib/text.ts';
import { countOpened } from '../../../model/address.ts';
import { describeDrops } from '../../../model/drops-text.ts';
import type { Style } from '../../../lib/style.ts';
import type { FaultCount } from './count-faults.ts';
import type { ProgramSummary } from './summary.ts';
import { describeTraps } from './traps-text.ts';

const labelWidth = 15;
const width = 80 - labelWidth;
/** `--json` has all of them. */
const limits = { faults: 12, rows: 8 };
/** A page may be all that remains of a run in CI. */
const onPage = { rows: 30, width: 500 };

/** `addresses` names the ways by which the program should have connected. */
export function describeRun(
  summary: ProgramSummary,
  style: Style,
  isForPage = false,
  addresses = 'the cluster address or REPLICA_URL',
): string {
  const room = isForPage ? onPage : { rows: limits.rows, width };
  const { faults, resets, noWrites, lateWritesMs, dropped, gaps } = summary;
  const drops = describeDrops(dropped ?? [], room.rows, room.width, style);
  const parts = {
    faults: foldList([
      ...listFaults(faults),
      ...(resets > 0 ? [`with ${count(resets, 'reset')} of the data`] : []),
    ]),
    traps: describeTraps(summary, room, style),
    writes: [
      ...((faults.length > 0 && lateWritesMs === 0) || noWrites.times > 0
        ? describeStops(noWrites, style)
        : []),
      ...(lateWritesMs > 0
        ? [style.caution(`depended on a lagging node for ${formatDuration(lateWritesMs)}`)]
        : []),
      ...describeStaleAddress(summary, style),
    ],
    connections: describeConnections(summary, addresses, style),
    dropped:
      dropped === null || drops.length > 0 ? drops : [style.good('no committed change that reached a log')],
    incomplete: gaps.map((gap) => style.caution(gap)),
  };
  return Object.entries(parts)
    .flatMap(([label, lines]) =>
      lines.map((line, i) => style.dim(`  ${i === 0 ? label : ''}`.padEnd(labelWidth)) + line),
    )
    .join('\n');
}

function foldList(items: readonly string[]): readonly string[] {
  return foldWords(
    items.map((item, i) => (i < items.length - 1 ? `${item},` : item)),
    width,
    0,
  );
}

/** A long list names only the kinds. */
function listFaults(faults: readonly FaultCount[]): readonly string[] {
  if (faults.length === 0) return ['none'];
  const groups = Map.groupBy(faults, ({ text }) =>
    faults.length > limits.faults ? text.split(' ')[0]! : text,
  );
  return [...groups].map(([kind, own]) => {
    const times = own.reduce((sum, one) => sum + one.times, 0);
    return `${own.length === 1 ? own[0]!.text : kind}${times === 1 ? '' : ` (${times} times)`}`;
  });
}

function describeStops(
  { totalMs, times, longestMs, causes }: ProgramSummary['noWrites'],
  style: Style,
): readonly string[] {
  if (times === 0) return ['possible in the cluster all the time'];
  const spread = times === 1 ? '' : ` in all (${times} times, at most ${formatDuration(longestMs)})`;
  const head = `not possible for ${formatDuration(totalMs)}${spread}:`;
  const [first, ...more] = causes.map(({ why, ms }) =>
    causes.length === 1 ? why : `${why} ${formatDuration(ms)}`,
  );
  const lines =
    times === 1 ? foldList([`${head} ${first}`, ...more]) : [head, ...foldList([first!, ...more])];
  return lines.map((line) => style.caution(line));
}

/** The time matters even if no connection reached an old leader: one that is down refuses them uncounted. */
function describeStaleAddress(
  { staleAddressMs, connections }: ProgramSummary,
  style: Style,
): readonly string[] {
  if (staleAddressMs === 0) return [];
  const time = formatDuration(staleAddressMs);
  return connections.stayed + connections.sentToOldLeader > 0
    ? [style.caution(`the stale address led to an old leader for ${time}`)]
    : [style.dim(`the cluster address was stale for ${time}`)];
}

function describeConnections(
  { connections, dropped, address, hasNoSingleLeader }: ProgramSummary,
  addresses: string,
  style: Style,
): readonly string[] {
  const { opened, openedToReplicas, stayed, stuck, sentToOldLeader, silenced } = connections;
  const { openedToNodes = 0, readersStayed = 0, readersAtLeader = 0, readersSilenced = 0 } = connections;
  if (countOpened(connections) === 0) return [style.caution(`the program never connected to ${addresses}`)];
  const old = [
    ...(stayed > 0 ? [`${stayed} stayed at an old leader`] : []),
    ...(stuck > 0 ? [`${stuck} even after the address had moved on`] : []),
    ...(sentToOldLeader > 0 ? [`${count(sentToOldLeader, 'new one')} went to an old leader`] : []),
    ...(silenced > 0 ? [`${silenced} went silent at an old leader`] : []),
  ];
  const readers = [
    ...(readersStayed > 0 ? [`${count(readersStayed, 'reader')} stayed at the leader`] : []),
    ...(readersAtLeader > 0 ? [`${count(readersAtLeader, 'reader')} still at the leader`] : []),
    ...(readersSilenced > 0 ? [`${count(readersSilenced, 'reader')} went silent at a dead node`] : []),
  ];
  const none = `none stayed at an old leader${address === 'close' ? ' (--address stale lets them stay)' : ''}`;
  return [
    `${opened} to the cluster address, ${openedToReplicas} to ${hasNoSingleLeader ? 'REPLICA_URL' : 'the followers'}`,
    ...(openedToNodes > 0
      ? [`${openedToNodes} to single nodes or Sentinels, counting replab's commands`]
      : []),
    ...(old.length > 0
      ? foldList(old).map((line) => style.caution(line))
      : dropped === null || opened === 0
        ? []
        : [none]),
    ...(readers.length > 0 ? foldList(readers).map((line) => style.caution(line)) : []),
  ];
}
