import { someOf } from '../../lib/text.ts';
import { quorumOf, isRegional, unmetIn } from '../requests/levels.ts';
import type { NodeId } from '../node-id.ts';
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

export interface PlacedCluster {
  readonly ring: Ring;
  readonly settings: LeaderlessSettings;
}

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
  const { nodes, change } = cluster.ring.layout;
  if (change !== null) {
    const joining = change.to.find((node) => !nodes.includes(node));
    const node = joining ?? nodes.find((one) => !change.to.includes(one))!;
    const text = `${joining === undefined ? 'gives its keys to' : 'gets its keys from'} the other nodes (${change.phase})`;
    found.push({ level: 'caution', node, text, next: encodeAdvice('wait', ['moved']) });
  }
  return [...found, ...listSuspected(answered)];
}

/** The user has chosen these quorums, so the note is no warning. */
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

function listOperations({
  w,
  r,
  writeLevel,
  readLevel,
  sloppy,
  sloppyReads,
}: LeaderlessSettings): readonly Operations[] {
  const [write, read] = [showLevel(writeLevel, w), showLevel(readLevel, r)];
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
  const { length: all } = cluster.ring.layout.nodes;
  const refusing = answered
    .map((one) => ({ id: one.id, fewest: countFewestHomes(one, operations, cluster) }))
    .filter(({ fewest }) => fewest < Infinity)
    .toSorted((a, b) => a.fewest - b.fewest);
  if (refusing.length === 0) return [];
  const max = refusing.at(-1)!.fewest;
  const names = refusing.length >= all ? 'every node' : someOf(refusing.map(({ id }) => id));
  const verb = refusing.length > 1 && refusing.length < all ? 'refuse' : 'refuses';
  const reach = `${max === refusing[0]!.fewest ? '' : 'at most '}${max} of ${n} replicas can be reached`;
  const brief = `${names} ${verb} ${operations.what}${n === all ? '' : ' of some keys'}`;
  const text = `${brief}: ${reach}, and ${operations.why}`;
  return [
    {
      level: refusing.length === answered.length ? 'bad' : 'caution',
      node: null,
      text,
      topic: 'refusal',
      brief,
      next: null,
    },
  ];
}

/** The fewest unsuspected homes of a key that this node refuses; Infinity if it refuses none. */
function countFewestHomes(
  { id, status: { suspects } }: AnsweredReplica,
  { level, isSloppy }: Operations,
  { ring, settings }: PlacedCluster,
): number {
  if (suspects.length === 0) return Infinity;
  const { regionOf } = ring;
  let fewest = Infinity;
  for (let partition = 0; partition < versionPartitions; partition += 1) {
    const { readers, standIns } = ring.place(partition);
    const free = isSloppy ? standIns.filter((node) => !suspects.includes(node)) : [];
    const takeStandIn = (home: NodeId): boolean => {
      const at = free.findIndex((node) => settings.perRegion === null || regionOf(node) === regionOf(home));
      return at >= 0 && free.splice(at, 1).length > 0;
    };
    const unmet = unmetIn(
      quorumOf(level, readers, regionOf, regionOf(id)),
      (home) => !suspects.includes(home) || takeStandIn(home),
    );
    if (unmet.length > 0)
      fewest = Math.min(fewest, readers.filter((home) => !suspects.includes(home)).length);
  }
  return fewest;
}
