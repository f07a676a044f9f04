import { connectivityOf } from '../../../faults/connectivity.ts';
import { someOf, beginSentence } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { findElectionFinding } from '../../../replication/single-leader/observer/leadership-findings.ts';
import { isDown } from '../../../cluster/client/cluster-view.ts';
import { faultTrouble, troubleIn, troubleOf, type Trouble } from '../../../cluster/client/trouble.ts';
import { withLeaders } from './view.ts';
import { advise, formatAdvice, type Advice } from '../../../lib/advice.ts';
import type { ErrorFacts } from '../../../cluster/control/errors/facts.ts';

/** Why automatic failover has not given a shard a leader yet; null if it is the user's turn to promote a node. */
export function findElectionTrouble(snapshot: Snapshot): Trouble | null {
  const finding = findElectionFinding(snapshot.health.shards[0]?.findings ?? []);
  if (finding === null || finding.next === null) return null;
  const cut = finding.kind === 'election-runs' ? findCuts(snapshot) : null;
  const text = beginSentence(finding.text);
  return cut ?? troubleIn({ ...finding, text }, snapshot);
}

/** The cuts between nodes, if they leave no node that reaches a majority. */
function findCuts(snapshot: Snapshot): Trouble | null {
  const wires = connectivityOf(snapshot);
  const { nodes, votesNeeded: needed } = withLeaders(snapshot, 'elections');
  const ids = nodes.flatMap(({ id, member }) => (member === 'full' ? [id] : []));
  const cuts = ids.map((a) => ids.map((b) => (a === b ? [] : [...wires.cutBy(a, b), ...wires.cutBy(b, a)])));
  if (cuts.some((ofNode) => ofNode.filter((faults) => faults.length === 0).length >= needed)) return null;
  const cutting = new Set(cuts.flat(2));
  const trouble = faultTrouble(
    snapshot.faults.filter(({ id }) => cutting.has(id)),
    snapshot,
  );
  return trouble === null ? null : { ...trouble, because: `No node reaches a majority: ${trouble.because}` };
}

/** Why a promotion lacks votes, or a node to promote. `node` is the candidate, if there was one. */
export function findVoterTrouble(
  snapshot: Snapshot,
  node: string | null,
): (Trouble & { readonly countsVotes?: boolean }) | null {
  const kind = findElectionFinding(snapshot.health.shards[0]?.findings ?? [])?.kind;
  const election = kind === 'election-runs' ? findCuts(snapshot) : findElectionTrouble(snapshot);
  if (election !== null) return { ...election, countsVotes: kind === 'too-few-voters' };
  const others = snapshot.nodes.filter(({ id }) => id !== node);
  const down = others.filter(isDown).map(({ id }) => id);
  if (down.length > 1)
    return {
      because: `${someOf(down)} are down`,
      remedy: advise('start', snapshot.cluster, [down]),
    };
  const [trouble] = others.flatMap(({ id }) => troubleOf(id, snapshot, node ?? id) ?? []);
  if (trouble !== undefined || node === null) return trouble ?? null;
  return {
    because: 'A new disk votes once it has caught up',
    remedy: advise('wait', snapshot.cluster, ['caught-up']),
  };
}

/** The reason why `node` reaches too few nodes to stay the leader under quorum failover; null if it reaches enough. */
export function findMissingMajority(snapshot: Snapshot, node: string): Trouble | null {
  const wires = connectivityOf(snapshot);
  const { nodes, votesNeeded } = withLeaders(snapshot, 'elections');
  const absent = nodes.filter(
    ({ id, state }) => id !== node && (state !== 'running' || !wires.reaches(id, node)),
  );
  return nodes.length - absent.length >= votesNeeded ? null : findVoterTrouble(snapshot, node);
}

/** The advice for users who may expect a follower to take over. `status` gives the same. `flags` name the shard. */
export function offerFailover(
  snapshot: Snapshot,
  candidate: string,
  flags: Advice['flags'],
): ErrorFacts<'alternative'> {
  const { cluster, options, nodes } = withLeaders(snapshot, 'failover');
  const mayLead = nodes.some(
    ({ id, member, keptOut }) => id === candidate && member === 'full' && keptOut !== true,
  );
  if (options['failover'] !== 'manual' || !mayLead) return {};
  const line = formatAdvice(advise('promote', cluster, [candidate], flags));
  return {
    alternative: `Failover is manual, so no follower takes over until you run \`${line}\`, which loses writes that only the old leader has.`,
  };
}
