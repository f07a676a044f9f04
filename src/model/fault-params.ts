/**
 * What a fault does, as data. `replab disk n2 slow 20ms` is `{ kind: 'disk', node: 'n2', trouble: 'slow', slowMs: 20 }`.
 * A snapshot has these parameters for each fault in force, so scripts can read them, and no field may be renamed.
 */
import type { Lane, MessageClass } from '../replication/messages/message-class.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { TrapDelay, TrapEffect, TrapManner } from './commit.ts';
import type { LinkEndpoint } from './link-endpoint.ts';
import type { MeasuredName } from './measured-latency.ts';

/** The parameters of faults on links. The proxy applies them. */
export type FlowFaultParams =
  | ({
      readonly kind: 'partition';
      readonly groups: readonly (readonly LinkEndpoint[])[];
      /** The word that the user typed instead of groups: `ring`, `bridge:n3`. */
      readonly preset?: string;
    } & CutOptions)
  | ({
      readonly kind: 'cut';
      readonly from: readonly LinkEndpoint[];
      readonly to: readonly LinkEndpoint[];
    } & CutOptions)
  | ({ readonly kind: 'isolate'; readonly node: NodeId } & CutOptions)
  | ({
      readonly kind: 'link';
      readonly from: readonly LinkEndpoint[];
      readonly to: readonly LinkEndpoint[];
      readonly both: boolean;
      readonly lanes: readonly Lane[];
      readonly classes: readonly MessageClass[];
    } & Omit<LinkConditions, 'only'>)
  | {
      readonly kind: 'lag';
      readonly target: '@followers' | '@all' | readonly NodeId[];
      /** Null: a pause. */
      readonly delayMs: number | null;
      /** The links that it delays now. They are no part of its text. */
      readonly links?: readonly LateLink[];
    };

interface LateLink extends Pick<LinkConditions, 'delayMs' | 'only'> {
  readonly from: readonly LinkEndpoint[];
  readonly to: NodeId;
}

interface CutOptions {
  /** Reset connections instead of holding their bytes. */
  readonly reset?: true;
}

/** The parameters of faults on nodes. The node itself applies them. */
export type NodeFaultParams =
  | {
      readonly kind: 'skew';
      readonly node: NodeId;
      readonly offsetMs: number;
      readonly driftPercent: number;
      readonly monotonicDriftPercent: number;
    }
  | { readonly kind: 'limit'; readonly node: NodeId; readonly perS: number }
  | DiskParams;

type DiskParams = { readonly kind: 'disk'; readonly node: NodeId } & (
  | { readonly trouble: 'slow'; readonly slowMs: number }
  | { readonly trouble: 'full' | 'lose-unsynced' }
);

export interface TrapParams extends TrapManner {
  readonly kind: 'trap';
  readonly effect: TrapEffect;
  /** It fires at this one of the matching commits, counted from 1. */
  readonly nth: number;
  /** A pattern for `matchCommit`. Null: every commit matches. */
  readonly match: string | null;
  readonly delay?: TrapDelay;
}

export type FaultParams = FlowFaultParams | NodeFaultParams | TrapParams;

/** The delay, bandwidth, loss and so on that a fault gives to a flow. */
export interface LinkConditions {
  /** In one direction. */
  readonly delayMs: number;
  /** The delay of each frame or chunk is `delayMs` plus or minus a random part of this. */
  readonly jitterMs: number;
  /** Each frame gets a delay of its own from this distribution, so frames overtake each other. */
  readonly latency?: { readonly name: MeasuredName; readonly scale: number };
  readonly bytesPerSecond: number | null;
  /**
   * The probabilities for each frame. In a stream that does not use our protocol, `loss` applies to each TCP segment,
   * and delays the stream instead of losing bytes.
   */
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** Applies only to frames of these classes; null: to all bytes. */
  readonly only: readonly MessageClass[] | null;
}
