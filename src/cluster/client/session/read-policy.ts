/**
 * The option `--read`, which chooses the node for a read. A policy gives all nodes to try, in order: with the followers n2
 * and n3, `follower` gives n2, n3 for one read, and n3, n2 for the next (a round robin). `sticky` always begins at the same
 * node for a user.
 */
import type { ChoiceRng } from '../../../lib/choice-rng.ts';
import { parseDuration } from '../../../lib/duration.ts';
import { hash48 } from '../../../lib/hash.ts';
import type { ClientEndpoint } from '../../../model/link-endpoint.ts';
import type { NodeView, Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import { byDistance, byPreference, nodesToAsk } from '../cluster-view.ts';
import type { ClientRules } from '../client-rules.ts';
import { observedRoles, selectNode } from '../selectors.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';
import type { ClusterConnection } from '../cluster-connection.ts';

export type ReadPolicy =
  | { readonly kind: 'leader' | 'follower' | 'any' | 'nearest' | 'sticky' }
  /** Reads at the leader for `ms` after the session's own last write, and otherwise at a follower. */
  | { readonly kind: 'leader-for'; readonly ms: number }
  /** `keepsLevel`, as for `--at`: the node obeys the setting `read-level`, and may refuse. */
  | { readonly kind: 'node'; readonly selector: string; readonly keepsLevel?: true };

/** The policies in the form that people type. */
export const policyWords = ['leader', 'follower', 'any', 'nearest', 'sticky', 'leader-for:1m'] as const;

export function policyWordsIn({ leaderPer }: ModeDescriptor): readonly string[] {
  return policyWords.filter((word) => leaderPer === 'shard' || !needsLeader(parseReadPolicy(word)));
}

export function parseReadPolicy(text: string): ReadPolicy {
  switch (text) {
    case 'leader':
    case 'follower':
    case 'any':
    case 'nearest':
    case 'sticky':
      return { kind: text };
    default:
  }
  if (!text.startsWith('leader-for')) return { kind: 'node', selector: text };
  const ms = parseDuration(text.slice('leader-for:'.length));
  if (ms === null || !text.startsWith('leader-for:')) {
    throw new ReplabError('usage', { message: `${text} needs a duration, such as leader-for:1m.` });
  }
  return { kind: 'leader-for', ms };
}

/** True if the node that takes writes answers, so there is nothing to choose. */
export function asksLeader({ kind }: ReadPolicy): boolean {
  return kind === 'leader';
}

/** True if the chosen node returns its own data, however stale, and ignores the setting `read-level`. */
export function readsOwnState(policy: ReadPolicy): boolean {
  return policy.kind !== 'node' || (policy.keepsLevel !== true && policy.selector !== '@leader');
}

/** True if the policy depends on the user, or on the last write of this user. */
export function needsUser({ kind }: ReadPolicy): boolean {
  return kind === 'sticky' || kind === 'leader-for';
}

export function defaultPolicy({ leader }: ClientRules): ReadPolicy {
  return { kind: leader !== null ? 'leader' : 'nearest' };
}

function needsLeader({ kind }: ReadPolicy): boolean {
  return kind === 'leader' || kind === 'follower' || kind === 'leader-for';
}

/** Throws `unsupported` for a policy that needs a leader, if the cluster has none. */
export function refusePolicy(policy: ReadPolicy, { name: cluster, spec, kind }: ClusterConnection): void {
  if (!needsLeader(policy) || kind.rules.leader !== null) return;
  const needed =
    kind.rules.regional === undefined ? `a leader, and the mode ${spec.mode} has none` : 'a single leader';
  const detail = `\`--read ${policy.kind}\` needs ${needed}; \`any\`, \`nearest\`, \`sticky\` and nodes work`;
  throw new ReplabError('unsupported', {
    cluster,
    detail,
    advice: 'Use one of these, or leave out `--read`.',
  });
}

/** The facts about a reader that the policies use. */
export interface Reader {
  readonly as: string;
  /** Its index in the round robin. */
  readonly turn: number;
  /** The time since its last write; null if it has not written. */
  readonly sinceWriteMs: number | null;
  readonly endpoint: ClientEndpoint;
  readonly near?: readonly NodeId[] | undefined;
  /** If several nodes take writes, a reader stays with the one that gets its writes. */
  readonly prefersWritable?: boolean;
  readonly rng: ChoiceRng;
}

/** The node or selector that a policy names; null if it names none. */
export function selectorOf(policy: ReadPolicy | null): string | null {
  return policy?.kind === 'node' ? policy.selector : null;
}

/** The nodes to try, in order; `leader` stands for the node that takes writes. */
export interface ReadOrder {
  readonly nodes: readonly (NodeId | 'leader')[];
  /** The node to which `sticky` pins the user; null under other policies. */
  readonly home: NodeId | null;
  /** True if the read took a turn of the round robin. */
  readonly turned: boolean;
}

const atLeader: ReadOrder = order(['leader']);

/** The node that a read goes to first, and the nodes to try next if that one cannot serve the read. */
export function readOrder(policy: ReadPolicy, reader: Reader, snapshot: Snapshot): ReadOrder {
  switch (policy.kind) {
    case 'leader':
      return atLeader;
    case 'follower':
    case 'any':
      return { ...order(inTurn(policy.kind, reader.turn, snapshot)), turned: true };
    case 'nearest':
      return order(sortNearest(reader, snapshot));
    case 'sticky': {
      const nodes = byHash(
        reader.as,
        snapshot.nodes.map(({ id }) => id),
      );
      return { ...order(nodes), home: nodes[0]! };
    }
    case 'leader-for':
      return reader.sinceWriteMs !== null && reader.sinceWriteMs < policy.ms
        ? atLeader
        : readOrder({ kind: 'follower' }, reader, snapshot);
    default:
      return order([selectNode(policy.selector, snapshot, reader)]);
  }
}

function order(nodes: ReadOrder['nodes']): ReadOrder {
  return { nodes, home: null, turned: false };
}

function sortNearest(
  { endpoint, near = [], prefersWritable }: Reader,
  snapshot: Snapshot,
): readonly NodeId[] {
  const writers = prefersWritable ? snapshot.health.shards[0]!.writers : [];
  // The sorts are stable, so the last one ranks highest: `near`, then the distance, then the nodes that take writes.
  return idsOf(nodesToAsk(snapshot), snapshot)
    .toSorted(byPreference(writers))
    .toSorted(byDistance(snapshot, endpoint))
    .toSorted(byPreference(near));
}

/** A round robin over the nodes that answer, or over the followers among them. */
function inTurn(kind: 'follower' | 'any', turn: number, snapshot: Snapshot): readonly NodeId[] {
  const nodes =
    kind === 'any' ? nodesToAsk(snapshot) : snapshot.nodes.filter(({ role }) => role === 'follower');
  const ids = idsOf(nodes, snapshot, kind === 'any' ? 'any' : '@follower.0');
  const first = turn % ids.length;
  return [...ids.slice(first), ...ids.slice(0, first)];
}

/** Avoids nodes that are joining, whose data may be very old. Throws `selector-empty` if there are no nodes. */
function idsOf(nodes: readonly NodeView[], snapshot: Snapshot, selector = 'any'): readonly NodeId[] {
  const joined = nodes.filter(({ troubles }) => troubles?.includes('joining') !== true);
  if (nodes.length > 0) return (joined.length > 0 ? joined : nodes).map(({ id }) => id);
  const { cluster } = snapshot;
  throw new ReplabError('selector-empty', { selector, roles: observedRoles(snapshot), cluster });
}

/** Rendezvous hashing (Thaler, Ravishankar, 1996): when a node dies, only its own users move. */
export function byHash(user: string, nodes: readonly NodeId[]): readonly NodeId[] {
  const weight = (node: NodeId): number => hash48(node, hash48(user));
  return nodes.toSorted((a, b) => weight(b) - weight(a));
}
