/**
 * Declares what a leaderless cluster adds to a snapshot of its status, and how tables, pictures and reports show that. For
 * example, a replica's field `suspects: ['n2']` becomes the cell "n2" in the column SUSPECTS.
 */
import { objectShape, scalar } from '../../lib/shape.ts';
import type { Cell, ModeFields, ShownReplica } from '../status/observer.ts';
import { noRepairCounts } from '../status/repair-counts.ts';
import type { LeaderlessReplicaReport } from './observer.ts';
import { createGauge } from '../status/mode-page.ts';
import type { ReplicaSketch } from '../status/mode-picture.ts';
import type { ModeOptions } from '../protocol.ts';
import { describeMissedQuorum } from './findings.ts';
import { leaderlessSettings } from './settings.ts';
import type { Staleness } from './stale-replicas.ts';

const hintTotals = ['held', 'delivered', 'expired'];
const repairTotals = [...Object.keys(noRepairCounts), 'rounds'];

/** `fill(['a', 'b'], 0)` is `{ a: 0, b: 0 }`. */
function fill<T>(names: readonly string[], value: T): Readonly<Record<string, T>> {
  return Object.fromEntries(names.map((name) => [name, value]));
}

export const missingWritesGauge = createGauge('Writes that each node lacks, at least', 'writes', [
  'missingAtLeast',
]);

export const leaderlessFields: ModeFields = {
  page: {
    gauges: [
      missingWritesGauge,
      createGauge('Hints that each node holds', 'hints', ['hints', 'held']),
      createGauge('Repairs of each node since its start', 'repairs', ['repairs']),
    ],
    // Why a node that reaches only the peers `reached` cannot take all writes; null if it can.
    findWriteObstacle({ options, members, measureRoundTrip, ...situation }) {
      const { n, w, sloppy, writeTimeoutMs } = leaderlessSettings(options, members);
      const reached = situation.reached.filter((id) => measureRoundTrip(id) < writeTimeoutMs);
      const unreachable = members.length - 1 - reached.length;
      if (reached.length + 1 < w) return describeMissedQuorum(w, reached.length + 1);
      // In the worst case, all unreachable nodes are replicas of the same key.
      return sloppy || n - unreachable >= w ? null : { why: 'some keys may lack a quorum' };
    },
  },
  picture: {
    measureShareOfKeys: (options, nodes) =>
      Math.min(1, leaderlessSettings(options as ModeOptions, nodes).n / nodes.length),
    sketch(replica) {
      const { hints, repairs, antiEntropy, written } = reportOf(replica);
      return {
        ...sketchStaleness(replica),
        ...(written !== undefined && { have: { [String(replica['id'])]: written } }),
        hints: hints.homes,
        expiredHints: hints.expired,
        repairs: { received: repairs, copied: antiEntropy.keysCopied },
        notes: [],
      };
    },
  },
  cluster: {
    layout: objectShape({
      number: scalar('number'),
      nodes: scalar('string'),
      regions: { kind: 'record', of: scalar('string') },
      change: objectShape({ to: scalar('string'), phase: scalar('string') }),
    }),
    hints: objectShape(fill(hintTotals, scalar('number'))),
  },
  replica: [
    {
      name: 'suspects',
      shape: scalar('string'),
      title: 'SUSPECTS',
      means: 'nodes that this node has not heard for some time, so it does not wait for them',
      cell: (replica) => {
        const { suspects } = reportOf(replica);
        return suspects.length === 0 ? '-' : { text: suspects.join(' '), paint: 'caution' };
      },
    },
    {
      name: 'differsFrom',
      shape: scalar('string'),
      title: 'DIFFERS FROM',
      means: 'nodes that have other versions of a key that both keep',
      cell: (replica) => {
        const { differsFrom } = reportOf(replica);
        return differsFrom.length === 0 ? '-' : { text: differsFrom.join(' '), paint: 'caution' };
      },
    },
    { name: 'isStale', shape: scalar('boolean') },
    { name: 'missingAtLeast', shape: scalar('number') },
    {
      name: 'repairs',
      shape: scalar('number'),
      title: 'REPAIRS',
      means:
        'how often a read or anti-entropy has brought this node versions that it lacked, since the node started',
      cell: (replica) => String(reportOf(replica).repairs),
    },
    {
      name: 'hints',
      shape: objectShape({
        ...fill(hintTotals, scalar('number')),
        // The number of hints for each node that has missed writes.
        homes: { kind: 'record', of: scalar('number') },
      }),
      unknown: fill([...hintTotals, 'homes'], null),
      screen: [
        {
          title: 'HINTS',
          means: 'writes for replicas that have missed them: held/delivered/expired',
          cell: showHintCounts,
        },
      ],
      title: 'HINTS',
      means: 'writes that this node holds for replicas that have missed them',
      cell: (replica) => {
        const { held } = reportOf(replica).hints;
        return held === 0 ? '-' : { text: String(held), paint: 'caution' };
      },
    },
    { name: 'tombstones', shape: scalar('number'), cell: (replica) => String(reportOf(replica).tombstones) },
    { name: 'written', shape: scalar('number') },
    { name: 'leftover', shape: scalar('number') },
    {
      name: 'antiEntropy',
      shape: objectShape(fill(repairTotals, scalar('number'))),
      unknown: fill(repairTotals, null),
    },
  ],
};

export function sketchStaleness({ isStale, missingAtLeast = 0 }: Staleness): Pick<ReplicaSketch, 'lag'> {
  return isStale === true ? { lag: { amount: missingAtLeast, isLowerBound: true } } : {};
}

function showHintCounts(replica: ShownReplica): Cell {
  const { held, delivered, expired } = reportOf(replica).hints;
  if (held + delivered + expired === 0) return '-';
  return { text: `${held}/${delivered}/${expired}`, paint: held + expired > 0 ? 'caution' : 'dim' };
}

/** Tables ask for a cell only if the replica answered. */
function reportOf(replica: ShownReplica): LeaderlessReplicaReport {
  return replica as unknown as LeaderlessReplicaReport;
}
