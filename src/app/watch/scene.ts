import type { ClusterDiff } from '../../cluster/client/diff-cluster.ts';
import type { ClusterEvent } from '../../model/event.ts';
import type { Snapshot } from '../../model/snapshot.ts';
import type { Connectivity } from '../../faults/connectivity.ts';
import type { ReplayedRun } from '../report/replayed-run.ts';
import type { Observation } from './observe/observation.ts';
import type { TimelineMark } from './event-marks.ts';
import type { Glyphs } from './glyphs.ts';
import type { ScreenHistory } from './history.ts';
import type { LineEditor } from './keys/line-editor.ts';
import type { PlaybackState } from './replay/playback.ts';
import type { ViewState } from './view-state.ts';
import type { ClientKind } from '../../cluster/client/client-rules.ts';
import type { PictureMoment } from './slow-motion.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

/** The differences between the contents of the nodes, from the last time they were read. */
export type DiffView =
  | { readonly kind: 'none' }
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'read'; readonly diff: ClusterDiff };

/** The state of the cluster, as far as the screen knows it. */
export interface SeenCluster {
  /** The snapshot of the first shard, which the views show. */
  readonly snapshot: Snapshot;
  /** The snapshots of the other shards. */
  readonly others: readonly Snapshot[];
  /** The snapshot of all shards. */
  readonly whole: Snapshot;
  readonly history: ScreenHistory;
  readonly wires: Connectivity;
  /** Oldest first. */
  readonly events: readonly ClusterEvent[];
  readonly diff: DiffView;
  /** The last poll of clients and values, and the one before the newest command. Absent until the first poll. */
  readonly observed?: { readonly now: Observation; readonly before: Observation | undefined };
  /** The time since that poll, in which messages have moved on. */
  readonly pollAgeMs?: number;
  /** A frame of the slow motion that leads to the last poll. */
  readonly moment?: PictureMoment | undefined;
  /** Why the last command or change does not play in slow motion. */
  readonly omission?: string | undefined;
  /** The time since `up` in this frame. It is later than that of the snapshot if no newer one has arrived. */
  readonly nowMs: number;
  /** For how long the supervisor has not answered; null while it does. */
  readonly silentMs: number | null;
  /** Absent if the cluster is live. */
  readonly replay?: ReplayView;
}

export interface ReplayView {
  readonly run: ReplayedRun;
  readonly marks: readonly TimelineMark[];
  readonly playback: PlaybackState;
}

/** The input of a frame. The same scene always gives the same frame. */
export interface Scene extends SeenCluster {
  readonly kind: ClientKind;
  readonly state: ViewState;
  /** The line at the prompt, while the user types a command or a filter. */
  readonly typed: Pick<LineEditor, 'text' | 'cursor' | 'candidates'>;
  readonly glyphs: Glyphs;
  readonly ascii: boolean;
  /** The beginning of a command line where the user types it: `replab`, `npx replab`. */
  readonly called: string;
  /** True if there is no room for tables. Then one line for each node replaces every view. */
  readonly small: boolean;
}
