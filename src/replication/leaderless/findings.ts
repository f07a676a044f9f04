/**
 * Explains in the status of a leaderless cluster why it refuses operations. If each key is on n1, n2 and n3, w and r are 2,
 * and n1 suspects both others to be down, the finding is "n1 refuses reads and writes: 1 of 3 replicas can be reached, and w
 * and r are 2".
 */
import { someOf } from '../../lib/text.ts';
import { quorumOf, isRegional, unmetIn } from '../requests/levels.ts';
import type { NodeId } from '../node-id.ts';
import { describeObstacle, type WriteObstacle } from '../status/mode-page.ts';
import type { HealthNote, ReportedFinding } from '../status/observer.ts';
import { versionPartitions } from '../store/versions-core.ts';
import { listSuspected } from './agreement.ts';
import type { Ring } from './ring.ts';
import { quorumsOverlap, type LeaderlessSettings } from './settings.ts';
import type { LeaderlessStatus } from './status.ts';
import { encodeAdvice } from '../../lib/advice.ts';

export interface AnsweredReplica {
  readonly id: NodeId;
  readonly status: LeaderlessStatus;
}

/** The settings of a cluster, and the placement of its keys on nodes. */
export interface PlacedCluster {
  readonly ring: Ring;
  readonly settings: LeaderlessSettings;
}

/** Reads, writes or both. `what` and `why` are parts of a finding's text. */
interface Operations {
  readonly what: string;
  readonly level: string;
  readonly isSloppy: boolean;
  readonly why: string;
}

/** Finds the nodes that refuse operations because too few replicas are left, keys that move, and suspected nodes. */
export function listFindings(
  answered: readonly AnsweredReplica[],
  cluster: PlacedCluster,
): readonly ReportedFinding[] {
  const found = listOperations(cluster.settings).flatMap((operations) =>
    findRefusals(answered, operations, cluster),
  );
  return [...found, ...listMoves(cluster.ring), ...listSuspected(answered)];
}

/** The node that joins or leaves the cluster, if there is one. */
function listMoves({ layout: { nodes, change } }: Ring): readonly ReportedFinding[] {
  if (change === null) return [];
  const joining = change.to.find((node) => !nodes.includes(node));
  const leaving = nodes.find((node) => !change.to.includes(node));
  const text = `${joining === undefined ? 'gives its keys to' : 'gets its keys from'} the other nodes (${change.phase})`;
  return [{ level: 'caution', node: joining ?? leaving!, text, next: encodeAdvice('wait', ['moved']) }];
}

/** Notes that read and write quorums need not overlap. The user has chosen them, so the note is no warning. */
export function listOverlapNotes(settings: LeaderlessSettings): readonly HealthNote[] {
  if (quorumsOverlap(settings)) return [];
  const isLocal = settings.writeLevel === 'local-quorum' && settings.readLevel === 'local-quorum';
  const text = isLocal
    ? 'quorums are local, so a read can miss an acknowledged write from another region'
    : 'w + r is not larger than n, so a read can miss an acknowledged write';
  return [{ text, isRoutine: true }];
}

/** A level for people: its number, unless regions matter. */
export function showLevel(level: string, count: number): string {
  return isRegional(level) ? level : String(count);
}

/** One entry for reads and writes together if they have the same quorum, and otherwise one for each. */
function listOperations({
  w,
  r,
  writeLevel,
  readLevel,
  sloppy,
  sloppyReads,
}: LeaderlessSettings): readonly Operations[] {
  const write = showLevel(writeLevel, w);
  const read = showLevel(readLevel, r);
  if (write === read && sloppy === sloppyReads)
    return [{ what: 'reads and writes', level: write, isSloppy: sloppy, why: `w and r are ${write}` }];
  return [
    { what: 'writes', level: write, isSloppy: sloppy, why: `w is ${write}` },
    { what: 'reads', level: read, isSloppy: sloppyReads, why: `r is ${read}` },
  ];
}

function findRefusals(
  answered: readonly AnsweredReplica[],
  operations: Operations,
  cluster: PlacedCluster,
): ReportedFinding[] {
  const { n } = cluster.settings;
  const nodeCount = cluster.ring.layout.nodes.length;
  const refusing = answered
    .map((node) => ({ id: node.id, minReachable: countMinReachable(node, operations, cluster) }))
    .filter(({ minReachable }) => minReachable < Infinity)
    .toSorted((a, b) => a.minReachable - b.minReachable);
  if (refusing.length === 0) return [];

  const max = refusing.at(-1)!.minReachable;
  const names = refusing.length >= nodeCount ? 'every node' : someOf(refusing.map(({ id }) => id));
  const verb = refusing.length > 1 && refusing.length < nodeCount ? 'refuse' : 'refuses';
  const reach = `${max === refusing[0]!.minReachable ? '' : 'at most '}${max} of ${n} replicas can be reached`;
  const brief = `${names} ${verb} ${operations.what}${n === nodeCount ? '' : ' of some keys'}`;
  const text = `${brief}: ${reach}, and ${operations.why}`;
  const refusesAllWrites =
    operations.what !== 'reads' && refusing.length === answered.length && n === nodeCount;
  return [
    {
      level: refusing.length === answered.length ? 'bad' : 'caution',
      node: null,
      text,
      topic: 'refusal',
      brief,
      next: null,
      ...(refusesAllWrites && { outage: noWriteQuorum }),
    },
  ];
}

const noWriteQuorum = 'no write quorum';

/** The obstacle of a node that reaches only `reachable` nodes, itself included. It holds before the node suspects any. */
export function describeMissedQuorum(w: number, reachable: number): WriteObstacle {
  const cause = `they need a quorum of ${w} nodes, and ${reachable} can be reached`;
  return describeObstacle(noWriteQuorum, 'blocked', cause);
}

/** Among the keys that a node refuses, the lowest number of replicas that it can reach. Infinity if it refuses none. */
function countMinReachable(
  { id, status: { suspects } }: AnsweredReplica,
  { level, isSloppy }: Operations,
  { ring, settings }: PlacedCluster,
): number {
  if (suspects.length === 0) return Infinity;
  const { regionOf } = ring;
  let minReachable = Infinity;
  for (let partition = 0; partition < versionPartitions; partition += 1) {
    const { readers, standIns: fallbacks } = ring.place(partition);

    // In a sloppy quorum, each unsuspected fallback node can take the place of one suspected replica.
    const freeFallbacks = isSloppy ? fallbacks.filter((node) => !suspects.includes(node)) : [];
    const takeFallback = (replica: NodeId): boolean => {
      const at = freeFallbacks.findIndex(
        (node) => settings.perRegion === null || regionOf(node) === regionOf(replica),
      );
      if (at < 0) return false;
      freeFallbacks.splice(at, 1);
      return true;
    };

    const quorum = quorumOf(level, readers, regionOf, regionOf(id));
    const unmet = unmetIn(quorum, (replica) => !suspects.includes(replica) || takeFallback(replica));
    if (unmet.length === 0) continue;
    const reachable = readers.filter((replica) => !suspects.includes(replica));
    minReachable = Math.min(minReachable, reachable.length);
  }
  return minReachable;
}
