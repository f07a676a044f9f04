/**
 * The family tree of a database server's logs, which tells whether one log contains a point of another. A *branch* is one
 * leadership, such as a timeline of PostgreSQL, and it forks from its parent at an offset.
 *
 * Example: branch B forked from A at offset 90. A log that ends at (B, 120) contains (A, 90), but not (A, 91): that is
 * `forked`. Without a common ancestor, two logs are `unrelated`, and replab claims nothing about them.
 */
import type { EpochView } from '../../log/position-view.ts';
import { sameEpoch, type Containment, type Position } from '../../log/position.ts';
import type { LogPoint } from '../../log/log-point.ts';
import { noDisk } from '../../node-id.ts';

/** The epoch that the supervisor has given to a branch of a real engine's log. */
export interface BranchView {
  readonly branch: string;
  readonly epoch: EpochView;
  /** The branch from which it forked, and the last offset that both have; null if it is the first, or not known. */
  readonly parent: LogPoint | null;
  /** How much of the logs of earlier leaders the failovers up to this branch are known to have dropped. Absent for 0. */
  readonly lacksAtLeast?: number;
  /**
   * Offsets of this branch may have been used again for other writes, as after a leader lost its last commits in a kill. So
   * a log can contain an offset and still lack its write.
   */
  readonly isRewritten?: true;
}

/** All branches that the supervisor has seen, the oldest first. Snapshots have them as `branches`. */
export type Lineage = readonly BranchView[];

/** The position of a point; null if the lineage does not have its branch yet. */
export function findPosition(lineage: Lineage, { branch, offset }: LogPoint): Position | null {
  const known = lineage.find((view) => view.branch === branch);
  if (known === undefined) return null;
  return { epoch: { number: known.epoch.number, disk: known.epoch.disk }, index: offset };
}

export function findPoint(lineage: Lineage, { epoch, index }: Position): LogPoint | null {
  // A position from before the leader of its epoch was known names no disk, so only the epoch's number can match.
  const known =
    lineage.find((view) => sameEpoch(view.epoch, epoch)) ??
    lineage.find((view) => epoch.disk === noDisk && view.epoch.number === epoch.number);
  return known === undefined ? null : { branch: known.branch, offset: index };
}

/**
 * The branch of one term of a consensus log. Its offsets must count only committed entries. These are never cut, so
 * all terms of one `log` are parts of the same history, and they need no ancestors.
 */
export function nameTermBranch(log: string, term: number): string {
  return `${log}#${term}`;
}

function areTermsOfOneLog(a: LogPoint, b: LogPoint): boolean {
  const log = a.branch.slice(0, a.branch.indexOf('#') + 1);
  return log !== '' && b.branch.startsWith(log);
}

/** The end of a log, and then the last point that it has of each earlier branch, the newest first. */
function listEnds(lineage: Lineage, end: LogPoint): readonly LogPoint[] {
  const ends = [end];
  for (;;) {
    const last = ends.at(-1)!;
    const parent = lineage.find(({ branch }) => branch === last.branch)?.parent ?? null;
    if (parent === null || ends.some(({ branch }) => branch === parent.branch)) return ends;
    ends.push({ branch: parent.branch, offset: Math.min(parent.offset, last.offset) });
  }
}

/** The offset up to which two logs are the same; null if they have no known branch in common. */
export function findCommonOffset(lineage: Lineage, a: LogPoint, b: LogPoint): number | null {
  if (areTermsOfOneLog(a, b)) return Math.min(a.offset, b.offset);
  const others = listEnds(lineage, b);
  for (const end of listEnds(lineage, a)) {
    const other = others.find(({ branch }) => branch === end.branch);
    if (other !== undefined) return Math.min(end.offset, other.offset);
  }
  return null;
}

/**
 * Whether the log that ends at `end` contains `point`. `unrelated`: the two have no known branch in common, as after
 * a restart of a Redis master. The log may or may not have the data then.
 */
export function judgeContainment(
  lineage: Lineage,
  end: LogPoint,
  point: LogPoint,
): Exclude<Containment, 'trimmed'> | 'unrelated' {
  const common = findCommonOffset(lineage, end, point);
  if (common === null) return 'unrelated';
  if (common >= point.offset) return 'yes';
  if (areTermsOfOneLog(end, point)) return 'not-yet';

  // The log is merely behind (`not-yet`) if all of it is a prefix of the log that leads to the point.
  const canFollow = listEnds(lineage, point).some(({ branch }) => branch === end.branch);
  return common === end.offset && canFollow ? 'not-yet' : 'forked';
}
