import { peekFields } from './event.ts';

/** The state of a node's disk after an event: empty, an older copy, or without commits that were not fsynced. */
export type DiskLoss = 'empty' | 'older' | 'unsynced';

/** Null if the disk still has everything that it had before the event. */
export function diskLossBy(event: {
  readonly name: string;
  readonly fields: Readonly<Record<string, unknown>>;
}): DiskLoss | null {
  if (event.name === 'wiped') return 'empty';
  if (event.name === 'disk-restored') return 'older';
  return Number(peekFields(event, 'killed')?.unsyncedCommits ?? 0) > 0 ? 'unsynced' : null;
}
