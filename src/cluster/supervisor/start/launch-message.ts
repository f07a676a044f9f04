import type { ClusterSpec } from '../../../model/spec.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { Facts } from '../../control/message.ts';
import type { Attachment } from '../../state/attachment.ts';
import type { ClusterStart } from '../cluster.ts';

/**
 * The message of `up` to the supervisor that it starts, over the IPC channel. If the channel closes before the cluster
 * is ready, the cluster ends.
 */
export interface ToSupervisor extends ClusterStart {
  readonly type: 'start';
  /** Null: the specification of the kept data. */
  readonly spec: ClusterSpec | null;
  readonly attached?: Attachment | undefined;
  readonly settings?: ModeOptions | undefined;
  /** The cluster is bound to the process of `up`: it also ends when the channel closes later. */
  readonly bound: boolean;
}

export type FromSupervisor =
  | { readonly type: 'progress'; readonly line: string }
  | {
      readonly type: 'listening';
      readonly spec: ClusterSpec;
      readonly socket: string;
      readonly token: string;
      /** The cluster had data before this start, and this start has migrated them. */
      readonly kept: boolean;
      readonly migrated: boolean;
      /** The number of leftover processes of a dead supervisor that this start has ended. */
      readonly reaped: number;
      /** The number of the event `up`. */
      readonly event: number;
    }
  | { readonly type: 'failed'; readonly code: string; readonly facts: Facts };

/** After this message, a bound cluster outlives its launcher. */
export const releaseMessage = 'release';
