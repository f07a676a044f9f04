import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import type { Context, StreamResult } from '../cli/command.ts';
import type { ReplayedRun } from '../report/replayed-run.ts';

/** The initial settings of a screen. */
export interface ScreenOptions {
  readonly view: string;
  /** The shortest time between two frames. */
  readonly everyMs: number;
  /** The output has only ASCII characters. */
  readonly ascii: boolean;
  /** The output has lines, even on a terminal. */
  readonly plain: boolean;
  /** The command shows one frame, and ends. */
  readonly once: boolean;
  /** The user named the cluster, so the command lines that the screen suggests must name it too. */
  readonly named: boolean;
}

/** A live view: a screen if there is a terminal, else the stream. */
export interface WatchedCluster {
  readonly kind: 'screen';
  /** The code that shows the view closes this connection. */
  readonly cluster: ClusterConnection;
  readonly options: ScreenOptions;
  /** Runs the command line of a key. */
  readonly invoke: Context['invoke'];
  /** The screen shows the last line of this file; null if there is none. */
  readonly captionFile: string | null;
  stream(): StreamResult;
}

/** A recorded run: a screen that plays it if there is a terminal, else the stream. */
export interface WatchedRun {
  readonly kind: 'replay';
  readonly run: ReplayedRun;
  /** The time of the first frame. */
  readonly startMs: number;
  /** False: the replay begins paused. */
  readonly plays: boolean;
  readonly options: Omit<ScreenOptions, 'named'>;
  stream(): StreamResult;
}
