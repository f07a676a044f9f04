import { connectivityOf } from '../../../faults/connectivity.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { majorityOf } from '../../../replication/quorum.ts';
import { faultTrouble, troubleIn, type Trouble } from '../trouble.ts';

/** Why automatic failover has not given a shard a leader yet; null if it is the user's turn to promote a node. */
export function findElectionTrouble(snapshot: Snapshot): Trouble | null {
  const finding = snapshot.health.shards[0]?.findings.find(({ text }) => text.startsWith('no leader: '));
  const next = finding?.next ?? null;
  if (finding === undefined || next === null || (next.startsWith('promote ') && !next.endsWith('--force')))
    return null;
  const cut = next === 'wait leader' && snapshot.options['failover'] === 'quorum' ? findCuts(snapshot) : null;
  const text = finding.text
    .replace('no leader: ', '')
    .replace(/^[a-z](?!\d)/, (first) => first.toUpperCase());
  return cut ?? troubleIn({ ...finding, text }, snapshot);
}

/** The cuts between nodes, if they leave no node that reaches a majority. */
function findCuts(snapshot: Snapshot): Trouble | null {
  const wires = connectivityOf(snapshot);
  const ids = snapshot.nodes.flatMap(({ id, role }) => (role === null ? [] : [id]));
  const cuts = ids.map((a) => ids.map((b) => (a === b ? [] : [...wires.cutBy(a, b), ...wires.cutBy(b, a)])));
  const needed = majorityOf(snapshot.nodes.length);
  if (cuts.some((ofNode) => ofNode.filter((faults) => faults.length === 0).length >= needed)) return null;
  const cutting = new Set(cuts.flat(2));
  const trouble = faultTrouble(
    snapshot.faults.filter(({ id }) => cutting.has(id)),
    snapshot,
  );
  return trouble === null ? null : { ...trouble, because: `No node reaches a majority: ${trouble.because}` };
}
