/**
 * The acknowledgement rule: which followers must have a write before the leader tells its client `ok` (the setting `sync`).
 * The rule *covers* an index once enough followers have the log up to it. Raft calls the highest one the commit index.
 *
 * Example: the leader n1 has 12 entries, n2 has 10, and n3 has 7. Then `none` covers 12, `1` and `majority` cover 10, and
 * `all` and `n3` cover 7. `all` and `majority` count the configured members, also dead ones.
 */
import { unreachable } from '../../lib/assert.ts';
import type { NodeId } from '../node-id.ts';
import { majorityOf } from '../quorum.ts';
import type { SingleLeaderSettings, SyncRule } from './settings.ts';

/** The facts that the rule depends on. All indexes are of the leader's own log, so that they can be compared. */
export interface AckFacts {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  /** For each follower, the highest index that it has at the level of the setting `ack`. Absent if nothing is known. */
  readonly held: ReadonlyMap<NodeId, number>;
  /** The leader's own last committed index. No rule covers more. */
  readonly durable: number;
  /** The first index of the leader's epoch. `majority` covers nothing until a majority has this entry (Raft 5.4.2). */
  readonly epochFirst: number;
  /** The index of the entry with the settings in force. A follower that `sync` names counts only once it has that. */
  readonly configIndex: number;
}

/**
 * The highest index that the acknowledgement rule covers, or 0: every write up to it may be acknowledged. One number
 * is enough, because a rule that covers an index also covers all lower ones.
 */
export function coveredIndex(settings: SingleLeaderSettings, facts: AckFacts): number {
  return Math.min(facts.durable, heldByRule(settings, facts));
}

/** The followers that must have a write before it is acknowledged: how many, and which one must be among them. */
export interface Copies {
  readonly count: number;
  /** If the named node itself leads, any one follower counts until the settings change. */
  readonly node: NodeId | null;
}

export function copiesRequired(sync: SyncRule, members: number): Copies {
  switch (sync.kind) {
    case 'none':
      return { count: 0, node: null };
    case 'count':
      return { count: sync.count, node: null };
    case 'all':
      return { count: members - 1, node: null };
    case 'majority':
      return { count: majorityOf(members) - 1, node: null };
    case 'node':
      return { count: Math.min(1, members - 1), node: sync.node };
    default:
      return unreachable(sync);
  }
}

/** The least number of disks that have a write when it is acknowledged, including the leader's. */
export function minCopies(
  { sync, onSyncLost }: Pick<SingleLeaderSettings, 'sync' | 'onSyncLost'>,
  members: number,
): number {
  return onSyncLost === 'degrade' ? 1 : 1 + copiesRequired(sync, members).count;
}

function heldByRule({ sync }: SingleLeaderSettings, facts: AckFacts): number {
  const { count, node } = copiesRequired(sync, facts.members.length);
  if (node !== null && node !== facts.self) {
    const index = facts.held.get(node) ?? 0;
    return index >= facts.configIndex ? index : 0;
  }
  const index = nthHighest(facts, count);
  return sync.kind === 'majority' && index < facts.epochFirst ? 0 : index;
}

/** The highest index that at least `n` followers have; the leader's own if `n` is 0. */
function nthHighest(facts: AckFacts, n: number): number {
  if (n === 0) return facts.durable;
  const followers = facts.members.filter((member) => member !== facts.self);
  const indexes = followers.map((follower) => facts.held.get(follower) ?? 0).toSorted((a, b) => b - a);
  return indexes[n - 1] ?? 0;
}
