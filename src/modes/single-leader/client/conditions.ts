import { count, someOf } from '../../../lib/text.ts';
import { type SingleLeaderNode, type SingleLeaderSnapshot, withLeaders } from './view.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { PositionView } from '../../../replication/log/position-view.ts';
import { whyNotServing } from '../../../replication/single-leader/observer/leadership-findings.ts';
import { describeKeptOut } from '../../../replication/single-leader/observer/wording.ts';
import { describeJoin } from '../../../replication/single-leader/observer/join-view.ts';
import {
  chosen,
  unmetIfOutdated,
  firstMissing,
  inEveryShard,
  type Condition,
  type ConditionDefinition,
  type UnmetReason,
  unmet,
  type Unmet,
} from '../../../cluster/client/condition.ts';
import { advise } from '../../../lib/advice.ts';

/** The conditions that `wait` knows only for clusters with a leader. */
export const leaderConditions = {
  'caught-up': {
    summary:
      'every node has all entries that the leader had when the wait began; nodes that are down do not count',
    create: (nodes) => inEveryShard(() => caughtUp(nodes)),
    describe: () => 'caught up',
  },
  leader: {
    summary:
      'every shard has a leader, with its majority if it needs one; or the node that you name leads a shard',
    create: leader,
    describe: (snapshot) =>
      someOf(
        withLeaders(snapshot, 'leader').leaders.flatMap(({ id, epoch, newest }) =>
          newest ? [`${id} leads epoch ${epoch.text}`] : [],
        ),
      ),
    remedy: ({ cluster, node, shard }) =>
      node === null ? null : advise('promote', cluster, [node], { shard: shard ?? false }),
  },
  'no-leader': {
    summary: 'no responding node is a leader',
    create: () => noLeader,
    remedy: ({ cluster }) => advise('kill', cluster, ['@leader']),
  },
  transactions: {
    summary: 'every transaction of `sql --hold` has committed or failed',
    create: (nodes) =>
      ofLeaders((snapshot) =>
        firstMissing(chosen(snapshot.nodes, nodes), ({ openTransactions: open }) => {
          if (open === null) return 'does not answer';
          return open === 0 ? null : `has ${count(open, 'open transaction')}`;
        }),
      ),
    describe: () => 'no transaction is open',
  },
} as const satisfies Record<string, ConditionDefinition>;

/**
 * The mark is the leader's last position when the wait began (or when that leader was first seen), so that the wait can
 * end while writes go on. A log contains the mark if it is at least as long and is no fork of the leader's log.
 */
function caughtUp(nodes: readonly NodeId[]): Condition {
  let mark: { readonly epoch: string; readonly last: PositionView } | null = null;
  return ofLeaders((snapshot) => {
    const newest = snapshot.leaders.find((one) => one.newest);
    const last = snapshot.nodes.find(({ id }) => id === newest?.id)?.received ?? null;
    if (newest === undefined || last === null) return unmet(null, 'there is no leader to catch up with');
    if (mark?.epoch !== newest.epoch.text) mark = { epoch: newest.epoch.text, last };
    const { last: from } = mark;
    return (
      unmetIfOutdated(snapshot) ??
      firstMissing(chosen(snapshot.nodes, nodes), (node) => behindMark(node, from))
    );
  });
}

function behindMark(node: SingleLeaderNode, mark: PositionView): UnmetReason {
  if (node.applied === null) return node.state === 'running' ? 'does not answer' : `is ${node.state}`;
  if (node.lag.forked === null) return "has a log that replab cannot compare with the leader's";
  if (node.stopped !== null) return node.stopped;
  if (node.keptOut === true) return describeKeptOut(node.id, node.lag.forked).text;
  const joins = describeJoin({ member: node.member!, copy: node.copy }, node.behind);
  if (joins !== null) return joins;
  if (node.rewinding === true) return 'waits for the leader, to compare logs';
  if (node.lag.forked && node.rival !== null) return 'still leads an old epoch, because fencing is off';
  if (node.lag.forked) return 'has entries that the leader lacks';
  return node.applied.index >= mark.index
    ? null
    : `was at ${node.applied.text}, and the leader at ${mark.text}`;
}

function leader(nodes: readonly NodeId[]): Condition {
  const oneLeads = ofLeaders((snapshot) => {
    const leading = snapshot.leaders.filter(({ newest }) => newest);
    if (leading.length === 0) return unmet(null, 'there is no leader');
    const meant = leading.find(({ id }) => nodes.length === 0 || nodes.includes(id));
    if (meant === undefined) return unmetBy(leading, `leads, and not ${nodes.join(' or ')}`);
    const why = whyNotServing(snapshot.nodes.find(({ id }) => id === meant.id)!.replicas[meant.shard]!);
    return why === null ? unmetIfOutdated(snapshot, [meant.id]) : unmet(meant.id, why);
  });
  return nodes.length === 0 ? inEveryShard(() => oneLeads) : oneLeads;
}

const noLeader = ofLeaders(({ leaders }) => (leaders.length === 0 ? null : unmetBy(leaders, 'leads')));

function unmetBy(nodes: readonly { readonly id: NodeId }[], clause: string): Unmet {
  return { node: nodes[0]!.id, text: `${nodes.map(({ id }) => id).join(' and ')} ${clause}` };
}

function ofLeaders(judge: (snapshot: SingleLeaderSnapshot) => Unmet | null): Condition {
  return (snapshot) => {
    const advice = `Wait until the nodes have the same data: \`replab wait -c ${snapshot.cluster} converged\`.`;
    return judge(withLeaders(snapshot, 'single leader that the other nodes follow', advice));
  };
}
