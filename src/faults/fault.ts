import type {
  FaultParams,
  FlowFaultParams,
  LinkConditions,
  NodeFaultParams,
  TrapParams,
} from '../model/fault-params.ts';
import type { LinkId } from '../model/link-endpoint.ts';
import type { NodeId } from '../replication/node-id.ts';
import type { Conditions } from './conditions.ts';

/**
 * One direction of a link. `forward` carries what the dialling side sends, and `back` what the dialled side sends.
 * Built-in nodes send only on connections that they dialled. So between them, `back` carries only TCP's own answers.
 */
export interface Flow extends LinkId {
  readonly direction: 'forward' | 'back';
  /** The link is between nodes of a real engine, which send on both flows. */
  readonly isStream?: boolean;
  /** A cut drops its frames, and does not hold them back. */
  readonly cutsDrop?: boolean;
}

/**
 * The effect of one fault on a flow.
 *
 * - `hold`: bytes wait, and arrive after the heal, as on IP networks.
 * - `reset`: connections are reset, and new ones refused.
 * - `LinkConditions`: bytes pass, but late, slowly, or with losses.
 */
export type FlowVerdict = 'pass' | 'hold' | 'reset' | LinkConditions;

export type { FaultParams };

export type FaultKindName = FaultParams['kind'];
export type FlowFaultName = FlowFaultParams['kind'];
export type NodeFaultName = NodeFaultParams['kind'];
export type ParamsOf<K extends FaultKindName> = Extract<FaultParams, { kind: K }>;

/** A fault in force. Ids are `f1`, `f2` and so on, and are never used again in the same cluster. */
export interface ActiveFault {
  readonly id: string;
  /** When it began, in ms of this machine's wall clock, which no `skew` changes. */
  readonly since: number;
  /** When it ends by itself, on the same clock; never when left out. */
  readonly until?: number;
  readonly params: FaultParams;
}

/** The part that all kinds of faults have. All functions are pure. */
interface FaultDefinition<P extends FaultParams> {
  readonly kind: P['kind'];
  /** One line for help and docs. */
  readonly summary: string;
  /** An example for help. It must parse, and contain nothing that a shell would change. */
  readonly usage: string;
  /** Parses the words after the command's name. Returns a text with the reason if they are not valid. */
  parse(args: readonly string[], nodes: readonly NodeId[], regions: readonly string[]): P | string;
  /** The fault as the user types it. Its words, split as a shell does, parse back to the same parameters. */
  format(params: P): string;
  /** Whether a new fault `added` replaces `other`, a fault of the same kind that is in force. */
  replaces(added: P, other: P): boolean;
  /** The names of its special counts, besides what it holds or slows. Names end with their unit, such as `waitMs`. */
  counts(params: P): readonly string[];
}

/** The special counts of faults on links: of chunks (`stalled`), of connections (`reset`), else of frames. */
export type FlowCount = 'lost' | 'duplicated' | 'reordered' | 'stalled' | 'reset';

/** A kind of fault on links. The proxy and the simulator apply the same verdict. */
export interface FlowFaultKind<K extends FlowFaultName> extends FaultDefinition<ParamsOf<K>> {
  readonly on: 'flow';
  /** True: nothing passes the links that it hits, as in a partition. False: traffic passes, but late or with losses. */
  readonly breaksLinks: boolean;
  counts(params: ParamsOf<K>): readonly FlowCount[];
  verdict(params: ParamsOf<K>, flow: Flow): FlowVerdict;
}

/** A kind of fault on nodes. The node process and the simulated node apply the same conditions. */
export interface NodeFaultKind<K extends NodeFaultName> extends FaultDefinition<ParamsOf<K>> {
  readonly on: 'node';
  /** The conditions that it changes. */
  conditions(params: ParamsOf<K>, since: number): Partial<Conditions>;
}

/** A kind of fault on one commit of a client. Only the proxy applies it: the simulator runs no programs of users. */
export interface CommitFaultKind extends FaultDefinition<TrapParams> {
  readonly on: 'commit';
}

export type FaultKind<K extends FaultKindName> = K extends FlowFaultName
  ? FlowFaultKind<K>
  : K extends NodeFaultName
    ? NodeFaultKind<K>
    : CommitFaultKind;
