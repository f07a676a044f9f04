import { count, someOf } from '../../../lib/text.ts';
import type { NodeId } from '../../node-id.ts';
import { listDivergedFindings, type ComparedData } from '../../status/comparisons.ts';
import type { ReportedFinding } from '../../status/observer.ts';
import { successorOf } from '../../single-leader/operator/promotion.ts';
import { rowOfPolicy } from '../data/policies.ts';
import { movingHome } from '../homes.ts';
import {
  findBeyondLog,
  findDivergence,
  isActiveRegion,
  type RegionNode,
  type RegionRound,
} from './regions.ts';
import { countLacking } from '../../causality/version-vector.ts';
import { encodeAdvice, type EncodedAdvice } from '../../../lib/advice.ts';

function caution(node: NodeId | null, text: string, next: EncodedAdvice | null = null): ReportedFinding {
  return { level: 'caution', node, text, next };
}

/** The worst first. */
export function listRegionFindings(round: RegionRound, data: ComparedData): readonly ReportedFinding[] {
  const { answered, regions, leaders, settings } = round;
  const found: ReportedFinding[] = [];
  if (leaders.length === 0)
    found.push({ level: 'bad', node: null, text: 'no region has a leader', topic: 'no-leader', next: null });
  found.push(...listDivergedFindings(data, findDivergence(answered)?.difference ?? null));
  for (const { name, nodes, leader, offline } of regions) {
    const successor = successorOf(answered.filter(({ id }) => nodes.includes(id)));
    if (leader === null && successor !== null && nodes.length > 1)
      found.push({
        ...caution(null, `the region ${name} has no leader`, encodeAdvice('promote', [successor.id])),
        topic: 'refusal',
      });
    if (offline)
      found.push({ ...caution(null, `${name} is offline`, encodeAdvice('online', [name])), kind: 'no-path' });
  }
  for (const [prefix, home] of settings.homes) {
    if (home === movingHome)
      found.push(caution(null, `the home of ${prefix} is moving, so its writes wait`, encodeAdvice('home')));
  }
  const open = countOpen(round);
  if (open > 0 && rowOfPolicy(settings.policy).usesHandler === true)
    found.push(
      caution(null, `the handler has not resolved ${count(open, 'key')}`, encodeAdvice('conflicts')),
    );
  return [...found, ...findBrokenPaths(round), ...answered.flatMap((node) => listNodeFindings(node, round))];
}

/** The most keys with several values on one node. */
export function countOpen({ answered }: RegionRound): number {
  return Math.max(0, ...answered.map(({ status }) => status.totals.open));
}

export function findBrokenPaths({ regions }: Pick<RegionRound, 'regions'>): readonly ReportedFinding[] {
  const active = regions.filter(isActiveRegion);
  const broken = active.flatMap((from) =>
    active
      .filter((to) => to !== from && !from.reaches.includes(to.name))
      .map((to) => `from ${from.name} to ${to.name}`),
  );
  if (broken.length === 0) return [];
  const more = broken.length === 1 ? '' : ` (${broken.length} paths are missing)`;
  return [
    {
      ...caution(null, `the topology has no path ${broken[0]}${more}`, encodeAdvice('topology')),
      kind: 'no-path',
    },
  ];
}

function listNodeFindings(node: RegionNode, round: RegionRound): readonly ReportedFinding[] {
  const { id, status } = node;
  const beyond = findBeyondLog(node, round);
  const atRisk = countLacking(status.totals.have, status.cut) - status.salvaging;
  const unheard = status.suspects.filter((other) => round.answered.some((one) => one.id === other));
  const stranded = `has ${count(status.stranded, 'change')} from before a failover whose causes its region lacks: unless another node has these, at least ${count(atRisk, 'change')} ${atRisk === 1 ? 'is' : 'are'} lost`;
  const found: readonly (ReportedFinding | false)[] = [
    beyond.length > 0 && caution(id, `has exceeded its log: ${someOf(beyond)} must merge its whole state`),
    status.role === 'leader' && !round.leaders.includes(node) && caution(id, 'still leads an old epoch'),
    status.stranded > 0 && {
      ...caution(id, stranded),
      topic: 'writes-at-risk',
      brief: `changes of ${id} may be lost`,
    },
    unheard.length > 0 && caution(id, `does not hear ${someOf(unheard)}`),
  ];
  return found.filter((one) => one !== false);
}

/** Why the nodes that answer do not all work together yet; null if they do. */
export function findUnlinked({ regions, answered }: RegionRound): string | null {
  for (const { id, status } of answered) {
    const own = regions.find(({ nodes }) => nodes.includes(id))!;
    if (own.leader === null) return `waiting for a leader of ${own.name}`;
    if (status.leader !== own.leader || status.rewinding || status.applied.index === 0)
      return `waiting for ${id} to follow ${own.leader}`;
    if (id !== own.leader || own.offline) continue;
    const other = regions.find(
      (one) => one !== own && isActiveRegion(one) && !status.linked.includes(one.leader!),
    );
    if (other !== undefined) return `waiting for ${id} to hear ${other.leader}`;
  }
  return null;
}
