/** The faults that can happen in every mode. */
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

/** These faults change or slow down the whole rest of a run, so a seed has each of them a quarter as often as others. */
export const rareKinds: readonly ChaosKind[] = [
  'wipe',
  'disk-stays-full',
  'disk-slow',
  'skew',
  'limit',
  'lose-unsynced',
  'restore',
];
