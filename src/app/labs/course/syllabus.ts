interface CoursePart {
  readonly title: string;
  /** The last one ends with a task. */
  readonly labs: readonly string[];
}

/**
 * The order of the labs that come with replab. It follows the chapter, except where a lab needs another one first. A lab's
 * number works as its name, so a new lab goes to the end.
 */
export const courseParts: readonly CoursePart[] = [
  {
    title: 'Leaders and followers',
    labs: [
      'leader-follower',
      'why-latency',
      'why-availability',
      'why-read-throughput',
      'sync-async',
      'semi-sync-handover',
      'new-follower',
      'follower-catch-up',
    ],
  },
  {
    title: 'Failover',
    labs: [
      'pause-is-not-death',
      'failover',
      'failover-lost-writes',
      'exercise-why-replicate',
      'failover-outside-world',
      'split-brain',
      'split-brain-both-down',
      'failover-timeout',
    ],
  },
  { title: 'Replication logs', labs: ['log-statement', 'log-wal', 'log-logical', 'log-trigger'] },
  {
    title: 'Replication lag',
    labs: [
      'sync-to-all-stops',
      'eventual-consistency',
      'read-your-writes',
      'monotonic-reads',
      'consistent-prefix',
      'exercise-single-leader',
    ],
  },
  {
    title: 'Several leaders',
    labs: ['multi-datacenter', 'offline-client', 'conflict-detection', 'conflict-avoidance'],
  },
  {
    title: 'Resolving conflicts',
    labs: [
      'convergence-lww',
      'convergence-priority',
      'convergence-merge',
      'convergence-record',
      'exercise-multi-leader',
      'custom-on-write',
      'custom-on-read',
    ],
  },
  { title: 'Topologies', labs: ['topology-circular', 'topology-star', 'topology-all-to-all'] },
  {
    title: 'No leader',
    labs: [
      'write-while-down',
      'read-repair',
      'anti-entropy',
      'quorums',
      'quorum-limits',
      'staleness',
      'exercise-leaderless',
      'sloppy-quorum',
      'hinted-handoff',
      'leaderless-multi-dc',
    ],
  },
  { title: 'Concurrent writes', labs: ['concurrent-lww', 'happens-before', 'version-vectors', 'tombstones'] },
  { title: 'Beyond the chapter', labs: ['consensus', 'clock-skew', 'chaos', 'lost-reply', 'lost-request'] },
  { title: 'Limits of replication', labs: ['mistaken-delete', 'slow-node', 'unique-names'] },
  { title: 'The tasks of the tour', labs: ['try-single-leader', 'try-multi-leader', 'try-leaderless'] },
];

export const courseLabs: readonly string[] = courseParts.flatMap(({ labs }) => labs);

/** The main ideas of the chapter, and a task in each mode, in about an hour. */
export const tourLabs: readonly string[] = [
  'leader-follower',
  'failover-lost-writes',
  'split-brain',
  'read-your-writes',
  'try-single-leader',
  'convergence-lww',
  'try-multi-leader',
  'read-repair',
  'quorums',
  'try-leaderless',
  'happens-before',
];

export function findCoursePart(name: string): string | null {
  return courseParts.find(({ labs }) => labs.includes(name))?.title ?? null;
}
