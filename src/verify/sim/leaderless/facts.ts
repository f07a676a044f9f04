import type { LeaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { DiskMirrors } from './disks.ts';
import type { KnownVersions } from './known-versions.ts';
import type { Layouts } from './layouts.ts';
import type { TriedWrites } from './tries.ts';

/** The facts about a run that the simulator knows, and no replica does. */
export interface LeaderlessFacts {
  /** As at the start. The operator changes no setting that a rule takes from here. */
  readonly settings: LeaderlessSettings;
  /** Every layout of the ring so far. */
  readonly layouts: Layouts;
  /** The contents of all disks. */
  readonly disks: DiskMirrors;
  /** Every version of every key, also those that were replaced. */
  readonly known: KnownVersions;
  /** Every write that a client has sent. */
  readonly tries: TriedWrites;
}
