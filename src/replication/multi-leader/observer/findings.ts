/**
 * Lists the health problems (*findings*) of a multi-leader cluster, for `replab status`. Each region has a leader with its
 * followers, and the leaders send each other their writes (*changes*) along the edges of a topology. The input is a *round*:
 * the status of each node that answered one poll.
 *
 * A finding has a level, a text, and often the command that helps (`next`). If `us` is offline, and the leader of `eu` is
 * down while its follower n2 answers:
 *
 *     caution   the region eu has no leader   next: promote n2
 *     caution   us is offline                 next: online us
 */
import { count, someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import { listDivergedFindings, type ComparedData } from '../../status/comparisons.ts';
import type { ReportedFinding } from '../../status/observer.ts';
import { successorOf } from '../../single-leader/operator/promotion.ts';
import { conflictPolicyOf } from '../data/policies.ts';
import { movingHome } from '../homes.ts';
import {
  findBeyondLog,
  findDivergence,
  isActiveRegion,
  type RegionNode,
  type RegionRound,
} from './regions.ts';
import { noLeaderFinding } from '../../single-leader/observer/leadership-findings.ts';
import { countLacking } from '../../causality/version-vector.ts';
import { encodeAdvice, type EncodedAdvice } from '../../../lib/advice.ts';

function caution(node: NodeId | null, text: string, next: EncodedAdvice | null = null): ReportedFinding {
  return { level: 'caution', node, text, next };
}

/** The cluster's findings, the worst first, and then each node's. `data` tells whether replicas have diverged. */
export function listRegionFindings(round: RegionRound, data: ComparedData): readonly ReportedFinding[] {
  const { answered, regions, leaders, settings } = round;
  const found: ReportedFinding[] = [];
  if (leaders.length === 0)
    found.push({ ...noLeaderFinding(null), text: 'no region has a leader: writes are refused' });
  found.push(...listDivergedFindings(data, findDivergence(answered)?.difference ?? null));

  for (const { name, nodes, leader, offline } of regions) {
    // The best node to promote. The only node of a region needs no advice, because it promotes itself.
    const successor = successorOf(answered.filter(({ id }) => nodes.includes(id)));
    if (leader === null && successor !== null && nodes.length > 1)
      found.push({
        ...caution(null, `the region ${name} has no leader`, encodeAdvice('promote', [successor.id])),
        topic: 'refusal',
      });
    if (offline)
      found.push({ ...caution(null, `${name} is offline`, encodeAdvice('online', [name])), kind: 'no-path' });
  }

  // To avoid conflicts, a key prefix can have a home: the only region that takes its writes.
  for (const [prefix, home] of settings.homes) {
    if (home === movingHome)
      found.push(caution(null, `the home of ${prefix} is moving, so its writes wait`, encodeAdvice('home')));
  }

  // Unresolved conflicts are a problem only if the policy has a handler: the user's function that should merge them.
  const open = countOpen(round);
  if (open > 0 && conflictPolicyOf(settings.policy).usesHandler === true)
    found.push(
      caution(null, `the handler has not resolved ${count(open, 'key')}`, encodeAdvice('conflicts')),
    );

  return [...found, ...findBrokenPaths(round), ...answered.flatMap((node) => listNodeFindings(node, round))];
}

/** The number of keys with an unresolved conflict (several values), on the node that has the most. */
export function countOpen({ answered }: RegionRound): number {
  return Math.max(0, ...answered.map(({ status }) => status.totals.open));
}

/** One finding if the changes of an active region (online, with a leader) cannot reach another active one. */
export function findBrokenPaths({ regions }: Pick<RegionRound, 'regions'>): readonly ReportedFinding[] {
  const active = regions.filter(isActiveRegion);
  const broken: string[] = [];
  for (const from of active)
    for (const to of active)
      if (to !== from && !from.reaches.includes(to.name)) broken.push(`from ${from.name} to ${to.name}`);
  if (broken.length === 0) return [];

  const more = broken.length === 1 ? '' : ` (${broken.length} paths are missing)`;
  const text = `the topology has no path ${broken[0]}${more}`;
  return [{ ...caution(null, text, encodeAdvice('topology')), kind: 'no-path' }];
}

function listNodeFindings(node: RegionNode, round: RegionRound): readonly ReportedFinding[] {
  const { id, status } = node;
  const found: ReportedFinding[] = [];

  // The other leaders that lack changes which this leader has already trimmed from its log.
  const tooFarBehind = findBeyondLog(node, round);
  if (tooFarBehind.length > 0)
    found.push(caution(id, `has exceeded its log: ${someOf(tooFarBehind)} must merge its whole state`));

  const isDeposedLeader = status.role === 'leader' && !round.leaders.includes(node);
  if (isDeposedLeader) found.push(caution(id, 'still leads an old epoch'));

  if (status.stranded > 0) found.push(describeStranded(node));

  // The nodes that it suspects to be down, although they have answered the poll.
  const unheard = status.suspects.filter((suspect) => round.answered.some((other) => other.id === suspect));
  if (unheard.length > 0) found.push(caution(id, `does not hear ${someOf(unheard)}`));
  return found;
}

/**
 * After a failover, the old leader cuts the unreplicated changes off its log, and resends them to the new one (`salvaging`).
 * A change is *stranded* if it cannot be resent, because the region lacks an earlier change that it depends on (a cause).
 */
function describeStranded({ id, status }: RegionNode): ReportedFinding {
  // Both are version vectors: `have` of the applied changes, and `cut` of the cut ones with their causes.
  const atRisk = countLacking(status.totals.have, status.cut) - status.salvaging;
  const problem = `has ${count(status.stranded, 'change')} from before a failover whose causes its region lacks`;
  const loss = `at least ${count(atRisk, 'change')} ${atRisk === 1 ? 'is' : 'are'} lost`;
  const text = `${problem}: unless another node has these, ${loss}`;
  return { ...caution(id, text), topic: 'writes-at-risk', brief: `changes of ${id} may be lost` };
}

/** Why the cluster is not ready. Null if each node follows its region's leader, and the online leaders hear each other. */
export function findUnlinked({ regions, answered }: RegionRound): string | null {
  for (const { id, status } of answered) {
    const own = regions.find(({ nodes }) => nodes.includes(id))!;
    if (own.leader === null) return `waiting for a leader of ${own.name}`;

    const isFollowing = status.leader === own.leader && !status.rewinding && status.applied.index !== 0;
    if (!isFollowing) return `waiting for ${id} to follow ${own.leader}`;

    if (id !== own.leader || own.offline) continue;
    const unheard = regions.find(
      (region) => region !== own && isActiveRegion(region) && !status.linked.includes(region.leader!),
    );
    if (unheard !== undefined) return `waiting for ${id} to hear ${unheard.leader}`;
  }
  return null;
}
