import type { LeaderlessSettings } from '../../../replication/leaderless/settings.ts';
import type { KeptDisks } from './disks.ts';
import type { KnownVersions } from './known-versions.ts';
import type { Layouts } from './layouts.ts';
import type { TriedWrites } from './tries.ts';

/** The facts about a run that the simulator knows, and no replica does. */
export interface LeaderlessFacts {
  /** As at the start. The operator changes no setting that a rule takes from here. */
  readonly settings: LeaderlessSettings;
  readonly layouts: Layouts;
  readonly disks: KeptDisks;
  readonly known: KnownVersions;
  readonly tries: TriedWrites;
}
