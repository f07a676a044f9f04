/**
 * The findings of `status` about the leadership of a shard: it has no leader, several, or one that cannot take writes. A
 * *finding* is a sentence with a level, and with the command that helps under the cluster's settings.
 *
 * For example, after `kill n1` under manual failover, it is `no leader: writes are refused`, with the advice `promote n2`.
 */
import { count, someOf } from '../../../lib/text.ts';
import { diskOf, type NodeId } from '../../node-id.ts';
import {
  bringBack,
  noLeader,
  listDown,
  type ReportedFinding,
  type SeenNode,
  type HealthFinding,
} from '../../status/observer.ts';
import { compareEpochs, formatEpoch } from '../../log/position.ts';
import { findElectorate } from '../operator/electorate.ts';
import { isAutomatic } from '../failover-options.ts';
import { findShortfall } from './lag.ts';
import type { ShortfallView } from './view.ts';
import { preferNotDiverged, type ComparedData } from '../../status/comparisons.ts';
import { aheadOf, furthestOf, newestLeader, successorOf, type AnsweredNode } from '../operator/promotion.ts';
import { formatDistance } from '../../status/distance.ts';
import { encodeAdvice, type EncodedAdvice } from '../../../lib/advice.ts';

interface SeenLeadership {
  readonly shard: number;
  readonly shards: number;
  readonly nodes: readonly SeenNode[];
  readonly answered: readonly AnsweredNode[];
  /** The nodes that do not answer now, with their last answers. */
  readonly silent: readonly AnsweredNode[];
  /** The last answer of each disk, also of one that was wiped. */
  readonly lastAnswers: readonly AnsweredNode[];
  readonly leader: AnsweredNode | null;
}

/**
 * `compared` says which nodes have diverged. The advice is to promote such a node only if all candidates have diverged.
 */
export function judgeLeadership(
  cluster: SeenLeadership,
  compared: ComparedData['compared'],
): readonly ReportedFinding[] {
  const { leader, answered, lastAnswers } = cluster;
  if (leader !== null)
    return [
      ...findRivals(leader, answered),
      ...findBlockedLeader(cluster, leader),
      ...warnOfCatch(cluster, leader),
    ];

  const eligible = answered.filter(({ status }) => !status.hasSubset && status.halt === null);
  const successor = successorOf(preferNotDiverged(eligible, compared));
  // A diverged node may have a longer log than the successor. `promote` then needs `--force`.
  const promote = successor && promoteLine(cluster, successor, aheadOf(successor, eligible) !== null);
  const vacancy = findLostMajority(cluster) ?? describeVacancy(cluster, successor, promote);
  const shortfall = successor && findShortfall(successor, lastAnswers);
  if (successor === null || shortfall === null) return [vacancy];
  const others = answered
    .filter((other) => other !== successor)
    .map((other) => findShortfall(other, lastAnswers));
  return [vacancy, shortfallFinding(successor.id, shortfall, others, 'entry')];
}

function findBlockedLeader(
  cluster: SeenLeadership,
  { id, status }: AnsweredNode,
): readonly ReportedFinding[] {
  const why = whyNotServing(status);
  if (why === null) return [];
  const next = findLostMajority(cluster)?.next ?? null;
  const [text, brief] = status.established
    ? [`${id} ${why}`, `${id} has no lease and acknowledges no writes`]
    : [`writes are blocked: ${id} ${why}`, 'writes are blocked'];
  return [{ ...badFinding(text, next), brief, topic: 'no-writes', outage: 'no majority' }];
}

/**
 * Warns of what a promotion of `successor` would lose. If all `others` lack as much, the text says "followers lack".
 */
export function shortfallFinding(
  successor: NodeId,
  { node, atLeast }: ShortfallView,
  others: readonly (ShortfallView | null)[],
  unit: string,
): ReportedFinding {
  const amount = `at least ${formatDistance(atLeast, unit)}`;
  const allLack = others.length > 0 && others.every((other) => (other?.atLeast ?? 0) >= atLeast);
  const lack = allLack ? 'followers lack' : `${successor} lacks`;
  return {
    level: 'caution',
    node: null,
    text: `${node} had ${amount} that ${lack}`,
    brief: `${lack} ${amount}`,
    topic: 'writes-at-risk',
    next: null,
  };
}

/** Why a leader cannot serve yet, or any more, as a clause without its name; null if it can. */
export function whyNotServing(leader: {
  readonly lease: boolean | null;
  readonly established: boolean | null;
}): string | null {
  // This comes first, because a new leader has no lease yet either, which is no cause for alarm.
  if (leader.established === false) return 'waits for a majority to confirm its epoch and its members';
  return leader.lease === false ? 'has no lease and acknowledges no writes: no majority answers it' : null;
}

/**
 * With the *safety catch* `catch=shoot`, a leader shuts down any other leader that it hears. Returns the leaders that
 * are down, and will do so when they restart.
 */
function findShooters({ silent, nodes }: SeenLeadership): readonly AnsweredNode[] {
  const down = listDown(nodes);
  return silent.filter(
    ({ id, status }) => down.includes(id) && status.role === 'leader' && status.settings['catch'] === 'shoot',
  );
}

/** The finding if several such leaders are down, so that starting them all would shut them down again. */
function findShootout(cluster: SeenLeadership): ReportedFinding | null {
  const shooters = findShooters(cluster);
  if (shooters.length < 2) return null;
  const { id } = newestLeader(shooters)!;
  const reason = `${joinNames(shooters)} shut each other down when they meet, so start only ${id}`;
  return electionFinding('leaders-shot', reason, encodeAdvice('start', [id]));
}

function warnOfCatch(cluster: SeenLeadership, leader: AnsweredNode): readonly ReportedFinding[] {
  const shooters = findShooters(cluster);
  if (shooters.length === 0 || leader.status.settings['fencing'] !== 'off') return [];
  const text = `without fencing, the safety catch shuts ${leader.id} down when you start ${joinNames(shooters)}`;
  const brief = `the safety catch may shut ${leader.id} down`;
  return [{ level: 'caution', node: null, text, brief, next: fencingLine(leader), kind: 'needs-fencing' }];
}

function fencingLine({ status }: AnsweredNode): EncodedAdvice {
  return encodeAdvice('set', ['fencing=on', ...(status.settings['catch'] === 'off' ? [] : ['catch=off'])]);
}

function joinNames(nodes: readonly { readonly id: string }[]): string {
  const ids = nodes.map(({ id }) => id);
  return ids.length === 2 ? ids.join(' and ') : someOf(ids);
}

/** Says whether the followers will elect a leader by themselves, or the user must act. */
function describeVacancy(
  cluster: SeenLeadership,
  successor: AnsweredNode | null,
  promote: EncodedAdvice | null,
): ReportedFinding {
  const { present, needed } = findElectorate(cluster.answered);
  const eligible = present.filter(({ status }) => {
    // Without quorum failover (`needed` is 0), a node that `rejoin refuse` keeps out does not stand for election.
    const isBarred = needed === 0 && status.keptOut;
    return status.settingsAt > 0 && status.stopped === null && !isBarred;
  });
  if (!isAutomatic(successor?.status.settings['failover']) || eligible.length === 0)
    return findShootout(cluster) ?? noLeaderFinding(promote);

  const standing = eligible.filter(({ status }) => status.candidate).map(({ id }) => id);
  const doing =
    standing.length === 0
      ? 'the followers wait for the election timeout'
      : `${someOf(standing)} ${standing.length === 1 ? 'tries' : 'try'} to take over`;
  return electionFinding('election-runs', doing, encodeAdvice('wait', ['leader']));
}

/** Null unless quorum failover lacks the voters for an election. */
function findLostMajority(cluster: SeenLeadership): ReportedFinding | null {
  const { nodes, answered, silent } = cluster;
  const { present, needed } = findElectorate(answered);
  if (present.length >= needed) return null;
  // An empty disk knows no voters, but a node that is down may know them.
  const { voters } = furthestOf([...answered, ...silent])!.status.membership;
  const withVote = nodes.filter(({ disk }) => voters.includes(disk));
  const needs = `an election needs ${count(needed, 'vote')}`;
  const restart = bringBack(nodes);

  // Enough voting disks exist, so their nodes only have to come back.
  if (withVote.length >= needed) {
    const absent = withVote.filter(({ id }) => !present.some((other) => other.id === id));
    const state = listDown(absent).length === absent.length ? 'down' : 'not available';
    return electionFinding(
      'too-few-voters',
      `${needs}, but ${joinNames(absent)} ${absent.length === 1 ? 'is' : 'are'} ${state}`,
      restart,
    );
  }

  // Too few voting disks exist, which only a forced promotion can overcome.
  const withoutVote = nodes.filter((node) => !withVote.includes(node));
  const areNew = withoutVote.every(({ id, disk }) => disk !== diskOf(id));
  const cause = areNew ? ` ${withoutVote.length === 1 ? 'has a new disk' : 'have new disks'} and` : '';
  return electionFinding(
    'too-few-voters',
    `${needs}, but ${joinNames(withoutVote)}${cause} cannot vote`,
    restart ?? promoteLine(cluster, successorOf(answered)!, true),
  );
}

/** The finding if other nodes than the newest leader still lead. */
function findRivals(leader: AnsweredNode, answered: readonly AnsweredNode[]): readonly ReportedFinding[] {
  const old = answered
    .filter(({ id, status }) => status.role === 'leader' && id !== leader.id)
    .toSorted((a, b) => compareEpochs(b.status.epoch, a.status.epoch));
  if (old.length === 0) return [];
  const several = { topic: 'several-leaders', brief: `${old.length + 1} leaders` } as const;
  const names = `${several.brief}: ${old.map(nameLeader).join(', ')}`;
  const newest = nameLeader(leader);

  // With fencing on either side, an old leader steps down as soon as it hears of the newest one.
  if ([leader, ...old].some(({ status }) => status.settings['fencing'] !== 'off')) {
    const unaware = `${names} ${old.length === 1 ? 'has' : 'have'} not heard of ${newest}`;
    return [{ ...badFinding(unaware, null), ...several }];
  }
  const text = `${names} and ${newest}, a split brain with fencing off`;
  return [{ ...badFinding(text, fencingLine(leader)), ...several, kind: 'needs-fencing' }];
}

function nameLeader({ id, status }: AnsweredNode): string {
  return `${id} (${formatEpoch(status.epoch)})`;
}

function promoteLine({ shard, shards }: SeenLeadership, { id }: AnsweredNode, force = false): EncodedAdvice {
  return encodeAdvice('promote', [id], { shard: shards > 1 && shard, force });
}

function badFinding(text: string, next: EncodedAdvice | null): ReportedFinding {
  return { level: 'bad', node: null, text, next };
}

export function noLeaderFinding(next: EncodedAdvice | null): ReportedFinding {
  const finding = badFinding('no leader: writes are refused', next);
  return { ...finding, topic: 'no-leader', brief: 'no leader', outage: noLeader };
}

const electionKinds = ['election-runs', 'too-few-voters', 'leaders-shot'] as const;

type ElectionFinding = HealthFinding & { readonly kind: (typeof electionKinds)[number] };

export function electionFinding(
  kind: ElectionFinding['kind'],
  reason: string,
  next: EncodedAdvice | null,
): ReportedFinding {
  const finding = noLeaderFinding(next);
  return { ...finding, text: `${finding.text}; ${reason}`, brief: finding.text, kind, reason };
}

/** The finding that says why automatic failover has not chosen a leader yet, with only the reason as its text. */
export function findElectionFinding(findings: readonly HealthFinding[]): ElectionFinding | null {
  const finding = findings.find((candidate): candidate is ElectionFinding =>
    electionKinds.some((kind) => kind === candidate.kind),
  );
  return finding === undefined ? null : { ...finding, text: finding.reason ?? finding.text };
}
