import { splitWords } from '../lib/shell-words.ts';
import type { FaultView, Snapshot } from '../model/snapshot.ts';
import { type NodeId, isNodeName } from '../replication/node-id.ts';
import { mergeConditions, type NodeConditions } from './conditions.ts';
import { cut } from './cut.ts';
import { disk } from './disk.ts';
import type {
  ActiveFault,
  CommitFaultKind,
  FaultKind,
  FaultKindName,
  FaultParams,
  Flow,
  FlowFaultKind,
  FlowFaultName,
  NodeFaultKind,
  NodeFaultName,
} from './fault.ts';
import { isolate } from './isolate.ts';
import { lag } from './lag.ts';
import { limit } from './limit.ts';
import { link } from './link.ts';
import { partition } from './partition.ts';
import { dropAll, type FlowShape, type ShapePart } from './shape.ts';
import { skew } from './skew.ts';
import { trap } from './trap.ts';

/** All kinds of faults. Commands, help, docs and the conformance tests use this table. */
export const faultKinds: { readonly [K in FaultKindName]: FaultKind<K> } = {
  partition,
  cut,
  isolate,
  link,
  lag,
  trap,
  skew,
  limit,
  disk,
};

export interface Judgement {
  readonly state: 'pass' | 'hold' | 'reset';
  /** The ids of the faults behind `state`, in the order given; empty when the flow passes. */
  readonly by: readonly string[];
  /** The delay, bandwidth, loss and so on of the flow while it passes. */
  readonly shape: FlowShape;
}

const passes: Judgement = { state: 'pass', by: [], shape: [] };

/**
 * Combines the effects of several faults on one flow. A reset takes precedence over a hold, and the flow passes only if
 * all faults let it pass. `base` is the shape of the flow without faults.
 */
export function judgeFlow(faults: readonly ActiveFault[], flow: Flow, base: FlowShape = []): Judgement {
  const resets: string[] = [];
  const holds: string[] = [];
  const shape: ShapePart[] = [...base];
  for (const { id, params } of faults) {
    const kind = kindOf(params);
    const verdict = kind.on === 'flow' ? kind.verdict(params as never, flow) : 'pass';
    if (verdict === 'reset') resets.push(id);
    else if (verdict === 'hold' && flow.cutsDrop === true) shape.push(dropAll(id));
    else if (verdict === 'hold') holds.push(id);
    else if (verdict !== 'pass') shape.push({ by: id, ...verdict });
  }
  if (resets.length > 0) return { state: 'reset', by: resets, shape };
  if (holds.length > 0) return { state: 'hold', by: holds, shape };
  return shape.length === 0 ? passes : { state: 'pass', by: [], shape };
}

/** Combines the effects of several faults on one node. */
export function conditionsOf(faults: readonly ActiveFault[], node: NodeId): NodeConditions {
  return mergeConditions(
    faults.flatMap(({ id, since, params }) => {
      const kind = kindOf(params);
      if (kind.on !== 'node' || nodeOf(params) !== node) return [];
      return [{ id, conditions: kind.conditions(params as never, since) }];
    }),
  );
}

/** The node that a fault acts on; null for a fault that the proxy applies. */
export function nodeOf(params: FaultParams): NodeId | null {
  return kindOf(params).on === 'node' ? (params as { readonly node: NodeId }).node : null;
}

/** The names of a fault's special counts, which begin at 0. */
export function countsOf(params: FaultParams): readonly string[] {
  return kindOf(params).counts(params as never);
}

/** Parses the words after the command's name. Returns a text with the reason if they are not valid. */
export function parseFault(
  kind: FaultKindName,
  args: readonly string[],
  nodes: readonly NodeId[],
  regions: readonly string[] = [],
): FaultParams | string {
  return faultKinds[kind].parse(args, nodes, regions);
}

/**
 * The fault as the user types it, such as `isolate n3`. Equal faults have equal texts, and a text parses back to its
 * fault.
 */
export function formatFault(params: FaultParams): string {
  return kindOf(params).format(params as never);
}

/** The reverse of `formatFault`, or the reason why `text` is no fault. Events hold a fault only as text. */
export function decodeFault(
  text: string,
  nodes: readonly NodeId[],
  regions: readonly string[] = [],
): FaultParams | string {
  const split = splitWords(text);
  if (split.type !== 'words') return 'It is not a list of words';
  const [kind = '', ...args] = split.words.map((word) => word.text);
  return Object.hasOwn(faultKinds, kind)
    ? parseFault(kind as FaultKindName, args, nodes, regions)
    : 'There is no such kind';
}

/**
 * The parameters of a fault in a snapshot. A recording of 0.5.0 or older has only the fault's text,
 * which is then decoded. Null: that text does not fit the nodes.
 */
export function paramsOf(fault: FaultView, { nodes }: Pick<Snapshot, 'nodes'>): FaultParams | null {
  if (fault.params !== undefined) return fault.params;
  const ids = nodes.map(({ id }) => id);
  const decoded = decodeFault(fault.text, ids, Object.keys(nodes[0]?.address.clientAt ?? {}));
  return typeof decoded === 'string' ? null : decoded;
}

/** The faults in force that the node itself applies: `skew`, `limit` and `disk`. */
export function listFaultsOn(
  node: NodeId,
  snapshot: Pick<Snapshot, 'nodes' | 'faults'>,
): readonly (FaultView & { readonly params: FaultParams })[] {
  return snapshot.faults.flatMap((fault) => {
    const params = paramsOf(fault, snapshot);
    return params !== null && nodeOf(params) === node ? [{ ...fault, params }] : [];
  });
}

/**
 * Decodes the kind of a fault and the nodes that it names; only a partition has several groups of them. It is for past
 * faults: `decodeFault` needs the members that the cluster had at that time.
 */
export function outlineFault(text: string): { readonly kind: string; readonly groups: readonly NodeId[][] } {
  const [[kind = '', ...first] = [], ...others] = text.split('/').map((group) => group.split(/[,:\s]/));
  // `n1` in the pattern of a trap is no node.
  if (kind === 'trap') return { kind, groups: [[]] };
  return { kind, groups: [first, ...others].map((words) => words.filter(isNodeName)) };
}

/** Whether the fault with this text, such as `isolate n3`, lets nothing pass the links that it hits. */
export function breaksLinks(text: string): boolean {
  const name = outlineFault(text).kind;
  return Object.values(faultKinds).some(
    (kind) => kind.kind === name && kind.on === 'flow' && kind.breaksLinks,
  );
}

export interface Added {
  /** All faults in force now. */
  readonly faults: readonly ActiveFault[];
  /** False when an equal fault with the same end was already in force, and none was replaced. */
  readonly changed: boolean;
  /** The requested fault as it is in force. If an equal fault was in force, it keeps its id and its counts. */
  readonly fault: ActiveFault;
  /** The faults of the same kind that it replaced. */
  readonly replaced: readonly ActiveFault[];
}

/**
 * Adds a fault. It replaces the faults that its kind says, or none with `stack`. `fired` has the ids of traps that have fired:
 * they stay, and an equal trap is a new one.
 */
export function addFault(
  active: readonly ActiveFault[],
  added: ActiveFault,
  stack = false,
  fired: readonly string[] = [],
): Added {
  const text = formatFault(added.params);
  const equal = active.find((fault) => formatFault(fault.params) === text && !fired.includes(fault.id));
  const isExtended = equal !== undefined && equal.until !== added.until;
  const fault = equal === undefined ? added : isExtended ? withEnd(equal, added.until) : equal;
  const { kind } = fault.params;
  const replaced = active.filter(
    (other) =>
      !stack &&
      other !== equal &&
      other.params.kind === kind &&
      kindOf(fault.params).replaces(fault.params as never, other.params as never),
  );
  const kept = active
    .filter((other) => !replaced.includes(other))
    .map((other) => (other === equal ? fault : other));
  return {
    faults: equal === undefined ? [...kept, added] : kept,
    changed: equal === undefined || isExtended || replaced.length > 0,
    fault,
    replaced,
  };
}

function withEnd({ id, since, params }: ActiveFault, until: number | undefined): ActiveFault {
  return { id, since, params, ...(until === undefined ? {} : { until }) };
}

/**
 * The row for these parameters. Its functions accept only parameters of the same kind, which types cannot express here.
 */
function kindOf(
  params: FaultParams,
): FlowFaultKind<FlowFaultName> | NodeFaultKind<NodeFaultName> | CommitFaultKind {
  return faultKinds[params.kind];
}
