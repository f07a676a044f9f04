/**
 * The types of a promotion, in which an operator makes a node the leader. A promotion is a generator that does no I/O: it
 * yields a step, and its caller carries the step out and passes the result to `next`. The supervisor does that in real time
 * and the simulator in virtual time, so the simulator tests the same code that clusters run.
 *
 * For example, `yield* pollNodes()` yields `{ do: 'look' }`, and returns the status of each node that has answered.
 */
import type { NodeId } from '../../node-id.ts';
import type { Epoch, Position } from '../../log/position.ts';
import type { ModeOptions, OperatorCommand } from '../../protocol.ts';
import type { Outcome } from '../../requests/request.ts';
import type { Reaches } from './electorate.ts';
import type { AnsweredNode } from './promotion.ts';

export type PromotionStep =
  /** Ask every node for its status, leaders first. The result is `NodeAnswers`. */
  | { readonly do: 'look' }
  /** Send the same command to some nodes. The result has one `Outcome` for each node, or null if it did not answer. */
  | { readonly do: 'command'; readonly nodes: readonly NodeId[]; readonly command: OperatorCommand }
  | { readonly do: 'kill'; readonly node: NodeId }
  | { readonly do: 'wait'; readonly ms: number };

export interface NodeAnswers {
  readonly answered: readonly AnsweredNode[];
  readonly nowMs: number;
}

export type StepResult = NodeAnswers | readonly (Outcome | null)[] | null;
export type OperatorSteps<T> = Generator<PromotionStep, T, StepResult>;
export type PromotionSteps = OperatorSteps<Promoted>;

export interface PromotionPlan {
  readonly node: NodeId;
  /** Promote at once, whatever entries the node lacks and whichever node leads. */
  readonly force: boolean;
  /** Refuse unless a leader hands over. */
  readonly needsHandover?: boolean;
  /** The settings of a new cluster. */
  readonly settings?: ModeOptions;
  /** The cuts in the network, if the operator knows them. */
  readonly reaches?: Reaches;
  /** Issues a new epoch for the node's disk, above all epochs in `answered`, and records it before any node hears of it. */
  draw(node: NodeId, answered: readonly AnsweredNode[]): Epoch;
  /** True when nothing waits for the result any more. */
  isCancelled(): boolean;
  /** Called while the node still lacks `missing` entries of the leader's log. */
  onWaiting(leader: NodeId, missing: number): void;
}

/** How far the node's log was behind the leader's. */
export interface Gap {
  readonly leader: NodeId;
  readonly has: Position;
  readonly leaderHas: Position;
}

/** The result of a promotion: its success, or the reason why it was refused or has failed. */
export type Promoted =
  /** `from` is the leader that handed over, or null if none did. */
  | { readonly type: 'promoted'; readonly epoch: Epoch; readonly from: NodeId | null }
  | { readonly type: 'led-already'; readonly epoch: Epoch }
  | { readonly type: 'silent' }
  /** No leader can hand over, or no follower can take over. */
  | { readonly type: 'no-leader' | 'no-follower' }
  /** Under quorum failover, the node could get only the votes of `voters`. */
  | { readonly type: 'no-majority'; readonly voters: readonly NodeId[]; readonly needed: number }
  /** Only new or empty nodes answer, and the `absent` ones have the data. */
  | { readonly type: 'no-data'; readonly absent: readonly NodeId[] }
  /** Another node has entries that this one lacks, and no leader could send them. */
  | { readonly type: 'behind'; readonly ahead: AnsweredNode; readonly own: AnsweredNode }
  /** The leader remains the leader, because this node did not receive the entries that it lacked, or is cut off from it. */
  | ({ readonly type: 'not-reached'; readonly isCutOff?: true } & Gap)
  /** The leader stopped answering while it handed over. */
  | ({ readonly type: 'leader-lost' } & Gap)
  /** The leader had stepped down, and the node did not take over. `leader` is the node that leads again, or null. */
  | { readonly type: 'not-taken'; readonly outcome: Outcome | null; readonly leader: NodeId | null }
  | { readonly type: 'cancelled' };

export function* pollNodes(): OperatorSteps<NodeAnswers> {
  return (yield { do: 'look' }) as NodeAnswers;
}

export function* sendCommand(
  nodes: readonly NodeId[],
  what: OperatorCommand,
): OperatorSteps<readonly (Outcome | null)[]> {
  return (yield { do: 'command', nodes, command: what }) as readonly (Outcome | null)[];
}

export function* pauseSteps(ms: number): OperatorSteps<void> {
  yield { do: 'wait', ms };
}

export function findAnswer({ answered }: NodeAnswers, node: NodeId): AnsweredNode | null {
  return answered.find(({ id }) => id === node) ?? null;
}
