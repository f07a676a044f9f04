/**
 * Declares the fields that this mode adds to a snapshot of the cluster: the JSON shape of each, which `expect` checks, and
 * its column in `status` and `watch`. For example, the field `lag` is the column BEHIND, with cells such as
 * `3 entries, 1.2s`.
 */
import { formatDuration, shortDuration } from '../../../lib/duration.ts';
import { objectShape, scalar, type ValueShape } from '../../../lib/shape.ts';
import { count } from '../../../lib/text.ts';
import type { Cell, ModeFields, ShownReplica, ReplicaField, ScreenColumn } from '../../status/observer.ts';
import { failoverKinds, isAutomatic } from '../failover-options.ts';
import { formatCopied, memberStates } from './join-view.ts';
import { unknownLag, type LogReplicaReport } from './replica-view.ts';
import type { LagView } from './view.ts';
import { briefSettings, recountFailovers } from './wording.ts';
import { createLeaderPage } from './page.ts';
import { createLeaderPicture } from './picture.ts';

const [text, number, flag] = [scalar('string'), scalar('number'), scalar('boolean')];
export const epochFields = { number, node: text, disk: number, text };
const position = objectShape({ ...epochFields, index: number });

const receivedMeans = 'the last entry in the log of the node; in brackets if the node does not answer now';

export const singleLeaderFields: ModeFields = {
  briefOptions: briefSettings,
  recount: recountFailovers,
  page: createLeaderPage('entries'),
  picture: createLeaderPicture('entry'),
  cluster: {
    failovers: objectShape({
      count: number,
      unnecessary: number,
      list: objectShape({
        shard: number,
        from: text,
        to: text,
        epoch: text,
        by: scalar('string', failoverKinds.filter(isAutomatic)),
        detectionMs: number,
        choiceMs: number,
        reconfigurationMs: number,
        unnecessary: flag,
      }),
    }),
    votesNeeded: number,
    leaders: objectShape({ id: text, shard: number, epoch: objectShape(epochFields), newest: flag }),
    lost: objectShape({
      acknowledged: number,
      perhaps: number,
      complete: flag,
      unseen: text,
      former: text,
      atRisk: objectShape({ node: text, shard: number, entries: number }),
      unreadable: objectShape({ disk: text, shard: number, first: text, count: number, acknowledged: flag }),
      timedOut: objectShape({ shard: number, first: text, count: number }),
      upTo: text,
      atMost: text,
    }),
  },
  replica: [
    field('epoch', objectShape(epochFields), {
      title: 'EPOCH',
      cell: ({ epoch: at }) => at.text,
    }),
    field('leader', text, { cell: ({ leader }) => leader ?? '-' }),
    {
      ...positionField('received', 'RECEIVED'),
      screen: [{ ...indexColumn('received'), means: receivedMeans }],
      lasts: true,
    },
    field('base', position),
    positionField('durable'),
    { ...positionField('applied', 'APPLIED'), screen: [{ ...indexColumn('applied'), isExtra: true }] },
    positionField('committed'),
    {
      ...field(
        'lag',
        objectShape({ entries: number, bytes: number, receivedMs: number, appliedMs: number, forked: flag }),
        { title: 'BEHIND', cell: behindCell },
      ),
      screen: [
        {
          title: 'behind',
          means: 'how many entries of the leader the node lacks',
          width: 6,
          right: true,
          cell: onReplica(briefBehind),
        },
        {
          title: 'for',
          means: 'how long the node has been behind',
          width: 5,
          right: true,
          cell: onReplica(behindFor),
        },
      ],
      unknown: unknownLag,
    },
    field('shortfall', objectShape({ node: text, atLeast: number })),
    field('digest', objectShape({ kind: scalar('string', ['rows', 'pages']), at: text, value: text }), {
      cell: ({ digest }) => digest?.value ?? '?',
    }),
    field('candidate', flag),
    field('established', flag),
    field('lease', flag),
    field('rival', text),
    field('keptOut', flag),
    field('hasSubset', flag),
    field('skippable', position),
    field('openTransactions', number),
    field('member', scalar('string', memberStates)),
    field(
      'copy',
      objectShape({
        phase: scalar('string', ['copying', 'catching-up']),
        from: text,
        at: text,
        bytes: number,
        totalBytes: number,
      }),
    ),
    field('rewinding', flag),
    field('degraded', flag),
  ],
};

type CellOf = (replica: LogReplicaReport) => Cell;

function field(
  name: keyof LogReplicaReport,
  shape: ValueShape,
  shown: { readonly title?: string; readonly cell?: CellOf } = {},
): ReplicaField {
  const { cell, ...heading } = shown;
  return { name, shape, ...heading, ...(cell && { cell: onReplica(cell) }) };
}

/** Tables ask for a cell only if the replica answered. */
function onReplica(cell: CellOf): (replica: ShownReplica) => Cell {
  return (replica) => cell(replica as unknown as LogReplicaReport);
}

type PositionName = 'received' | 'durable' | 'applied' | 'committed';

function positionField(name: PositionName, title?: string): ReplicaField {
  return field(name, position, { ...(title && { title }), cell: (replica) => replica[name].text });
}

/** `1310`, or `1@n1/1310` if the position belongs to another epoch than the replica. */
function indexColumn(name: PositionName): ScreenColumn {
  const cell: ScreenColumn['cell'] = (replica, leader) => {
    const { epoch, lag, [name]: shown } = replica as unknown as LogReplicaReport;
    const isOfEpoch = (at: typeof shown): boolean => epoch.number === at.number && epoch.disk === at.disk;
    if (!isOfEpoch(shown) && shown.index > 0) return shown.text;

    // A follower is probed a moment after the leader, so it can seem to be ahead. It is shown at the leader's end at most.
    const leaderEnd = (leader as unknown as LogReplicaReport | undefined)?.received;
    const sharesLog = leaderEnd && lag.forked === false && isOfEpoch(leaderEnd);
    return String(sharesLog ? Math.min(shown.index, leaderEnd.index) : shown.index);
  };
  return { title: name, right: true, cell };
}

/**
 * The number of entries that the replica lacks. While no node leads, it is in brackets, and compares the replica with
 * the furthest log that is known: `(3+)`.
 */
function briefBehind({ lag, role, behind, shortfall, copy }: LogReplicaReport): Cell {
  if (copy?.phase === 'copying') return { text: `has ${formatCopied(copy)}`, paint: 'caution' };
  if (lag.forked === true) return { text: 'forked', paint: 'bad' };
  if (role === 'leader' && lag.entries === 0) return { text: '-', paint: 'dim' };
  if (lag.entries === null) {
    if (shortfall) return { text: `(${shortfall.atLeast}+)`, paint: 'caution' };
    if (behind === null) return { text: '?', paint: 'dim' };
    return { text: `(${behind})`, paint: behind > 0 ? 'caution' : 'dim' };
  }
  if (lag.entries > 0) return { text: String(lag.entries), paint: 'caution' };
  return (lag.appliedMs ?? 0) > 0 ? { text: 'apply', paint: 'caution' } : '0';
}

/** How long the replica has been behind: in receiving entries, or in applying them if it has them all. */
function behindFor({ copy, lag: { entries, appliedMs, receivedMs } }: LogReplicaReport): Cell {
  const ms = (entries === 0 ? appliedMs : receivedMs) ?? 0;
  // A node that copies a snapshot lacks entries that are older than the node itself, so the time would mislead.
  return ms === 0 || copy?.phase === 'copying'
    ? { text: '-', paint: 'dim' }
    : { text: shortDuration(ms), paint: 'caution' };
}

/** The long form of `briefBehind`, for tables. */
function behindCell({ lag, role, shortfall, copy }: LogReplicaReport): Cell {
  if (copy?.phase === 'copying') return { text: `${formatCopied(copy)} copied`, paint: 'caution' };
  if (role === 'leader' && lag.entries === 0) return '-';
  if (lag.forked === true) return { text: 'forked', paint: 'bad' };
  if (shortfall) return { text: `at least ${count(shortfall.atLeast, 'entry')}`, paint: 'caution' };
  if (lag.entries === null) return '?';
  if (lag.entries === 0 && (lag.appliedMs ?? 0) === 0) return { text: 'no', paint: 'good' };
  return { text: lagText(lag), paint: 'caution' };
}

function lagText({ entries, receivedMs, appliedMs }: LagView): string {
  const ms = entries === 0 ? appliedMs : receivedMs;
  const what = entries === null || entries === 0 ? 'applying' : count(entries, 'entry');
  return ms === null ? what : `${what}, ${formatDuration(ms)}`;
}
