/**
 * The faults that the simulator can inject in every mode. The less obvious ones:
 * - `refuse`: a partition, cut or isolation that resets connections instead of holding their messages.
 * - `commit-*`: the next commit fails with nothing (`fails`), a part (`torn`) or everything (`unknown`) on disk.
 * - `disk-full`: only the next write fails. `limit`: a node serves only some requests a second.
 * - `lose-unsynced`: a power failure undoes commits. `restore`: a disk goes back to an older copy.
 * - `reset`: the connections of one lane from one node to another are reset.
 */
export const chaosKinds = [
  'partition',
  'cut',
  'isolate',
  'refuse',
  'link',
  'kill',
  'kill-process',
  'pause',
  'commit-fails',
  'commit-torn',
  'commit-unknown',
  'disk-full',
  'disk-stays-full',
  'disk-slow',
  'skew',
  'limit',
  'lose-unsynced',
  'restore',
  'reset',
  'wipe',
] as const;

export type ChaosKind = (typeof chaosKinds)[number];

export function isChaosKind(kind: string): kind is ChaosKind {
  return (chaosKinds as readonly string[]).includes(kind);
}

/** These faults change or slow down the rest of a run, so a seed has each of them a quarter as often as others. */
export const rareKinds: readonly ChaosKind[] = [
  'wipe',
  'disk-stays-full',
  'disk-slow',
  'skew',
  'limit',
  'lose-unsynced',
  'restore',
];
