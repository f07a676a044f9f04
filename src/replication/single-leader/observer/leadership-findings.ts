import { count, someOf } from '../../../lib/text.ts';
import { diskOf, type NodeId } from '../../node-id.ts';
import type { ReportedFinding, SeenNode, HealthFinding } from '../../status/observer.ts';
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
  readonly silent: readonly AnsweredNode[];
  readonly lastAnswers: readonly AnsweredNode[];
  readonly leader: AnsweredNode | null;
}

/** The findings if a shard has no leader, several, or one that cannot take writes. The advice fits the settings. */
export function judgeLeadership(
  seen: SeenLeadership,
  compared: ComparedData['compared'],
): readonly ReportedFinding[] {
  const { leader, answered, lastAnswers } = seen;
  if (leader !== null) {
    const why = whyNotServing(leader.status);
    const brief = `${leader.id} ${leader.status.established ? 'has no lease and acknowledges no writes' : 'waits for a majority'}`;
    const idle =
      why === null
        ? []
        : [{ ...badFinding(`${leader.id} ${why}`, findLostMajority(seen)?.next ?? null), brief }];
    return [...findRivals(leader, answered), ...idle, ...warnOfCatch(seen, leader)];
  }

  const able = answered.filter(({ status }) => !status.hasSubset && status.halt === null);
  const heir = successorOf(preferNotDiverged(able, compared));
  // A diverged node may have a longer log than the heir. `promote` then needs `--force`.
  const promote = heir && promoteLine(seen, heir, aheadOf(heir, able) !== null);
  const vacancy = findLostMajority(seen) ?? describeVacancy(seen, heir, promote);
  const shortfall = heir && findShortfall(heir, lastAnswers);
  if (heir === null || shortfall === null) return [vacancy];
  const others = answered.filter((one) => one !== heir).map((one) => findShortfall(one, lastAnswers));
  return [vacancy, shortfallFinding(heir.id, shortfall, others, 'entry')];
}

/** What a promotion of `heir` would lose. If the `others` that answer lack as much, it speaks of them all. */
export function shortfallFinding(
  heir: NodeId,
  { node, atLeast }: ShortfallView,
  others: readonly (ShortfallView | null)[],
  unit: string,
): ReportedFinding {
  const amount = `at least ${formatDistance(atLeast, unit)}`;
  const allLack = others.length > 0 && others.every((other) => (other?.atLeast ?? 0) >= atLeast);
  const lack = allLack ? 'followers lack' : `${heir} lacks`;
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
  // A new leader has no lease either, and that is no cause for alarm.
  if (leader.established === false) return 'waits for a majority to confirm its epoch and its members';
  return leader.lease === false ? 'has no lease and acknowledges no writes: no majority answers it' : null;
}

/** Stopped nodes that will restart as leaders and shut the current leader down. */
function findShooters({ silent, nodes }: SeenLeadership): readonly AnsweredNode[] {
  const down = listDown(nodes);
  return silent.filter(
    ({ id, status }) => down.includes(id) && status.role === 'leader' && status.settings['catch'] === 'shoot',
  );
}

function findShootout(seen: SeenLeadership): ReportedFinding | null {
  const shooters = findShooters(seen);
  if (shooters.length < 2) return null;
  const { id } = newestLeader(shooters)!;
  const reason = `${joinNames(shooters)} shut each other down when they meet, so start only ${id}`;
  return electionFinding('leaders-shot', reason, encodeAdvice('start', [id]));
}

function warnOfCatch(seen: SeenLeadership, leader: AnsweredNode): readonly ReportedFinding[] {
  const shooters = findShooters(seen);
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

function describeVacancy(
  seen: SeenLeadership,
  heir: AnsweredNode | null,
  promote: EncodedAdvice | null,
): ReportedFinding {
  const { present, needed } = findElectorate(seen.answered);
  const able = present.filter(
    ({ status }) => status.settingsAt > 0 && status.stopped === null && (needed > 0 || !status.keptOut),
  );
  if (!isAutomatic(heir?.status.settings['failover']) || able.length === 0)
    return findShootout(seen) ?? noLeaderFinding('writes are refused', promote);
  const standing = able.filter(({ status }) => status.candidate).map(({ id }) => id);
  const doing =
    standing.length === 0
      ? 'the followers wait for the election timeout'
      : `${someOf(standing)} ${standing.length === 1 ? 'tries' : 'try'} to take over`;
  return electionFinding('election-runs', doing, encodeAdvice('wait', ['leader']));
}

/** Null unless quorum failover lacks the voters for an election. */
function findLostMajority(seen: SeenLeadership): ReportedFinding | null {
  const { nodes, answered, silent } = seen;
  const { present, needed } = findElectorate(answered);
  if (present.length >= needed) return null;
  // An empty disk knows no voters, but a node that is down may know them.
  const { voters } = furthestOf([...answered, ...silent])!.status.membership;
  const left = nodes.filter(({ disk }) => voters.includes(disk));
  const needs = `an election needs ${count(needed, 'vote')}`;
  const back = bringBack(nodes);
  if (left.length >= needed) {
    const absent = left.filter(({ id }) => !present.some((one) => one.id === id));
    const state = listDown(absent).length === absent.length ? 'down' : 'not available';
    return electionFinding(
      'too-few-voters',
      `${needs}, but ${joinNames(absent)} ${absent.length === 1 ? 'is' : 'are'} ${state}`,
      back,
    );
  }
  const barred = nodes.filter((node) => !left.includes(node));
  const areNew = barred.every(({ id, disk }) => disk !== diskOf(id));
  const cause = areNew ? ` ${barred.length === 1 ? 'has a new disk' : 'have new disks'} and` : '';
  return electionFinding(
    'too-few-voters',
    `${needs}, but ${joinNames(barred)}${cause} cannot vote`,
    back ?? promoteLine(seen, successorOf(answered)!, true),
  );
}

function listDown(nodes: readonly SeenNode[]): readonly string[] {
  return nodes.filter(({ state }) => state === 'killed' || state === 'stopped').map(({ id }) => id);
}

function bringBack(nodes: readonly SeenNode[]): EncodedAdvice | null {
  const down = listDown(nodes);
  const paused = nodes.filter(({ state }) => state === 'paused').map(({ id }) => id);
  if (down.length > 0) return encodeAdvice('start', [down]);
  return paused.length > 0 ? encodeAdvice('resume', [paused]) : null;
}

function findRivals(leader: AnsweredNode, answered: readonly AnsweredNode[]): readonly ReportedFinding[] {
  const old = answered
    .filter(({ id, status }) => status.role === 'leader' && id !== leader.id)
    .toSorted((a, b) => compareEpochs(b.status.epoch, a.status.epoch));
  if (old.length === 0) return [];
  const several = { topic: 'several-leaders', brief: `${old.length + 1} leaders` } as const;
  const [names, newest] = [`${several.brief}: ${old.map(nameLeader).join(', ')}`, nameLeader(leader)];
  if ([leader, ...old].some(({ status }) => status.settings['fencing'] !== 'off'))
    return [
      {
        ...badFinding(`${names} ${old.length === 1 ? 'has' : 'have'} not heard of ${newest}`, null),
        ...several,
      },
    ];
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

export function noLeaderFinding(reason: string, next: EncodedAdvice | null): ReportedFinding {
  return { ...badFinding(`no leader: ${reason}`, next), topic: 'no-leader', brief: 'no leader' };
}

const electionKinds = ['election-runs', 'too-few-voters', 'leaders-shot'] as const;

type ElectionFinding = HealthFinding & { readonly kind: (typeof electionKinds)[number] };

export function electionFinding(
  kind: ElectionFinding['kind'],
  reason: string,
  next: EncodedAdvice | null,
): ReportedFinding {
  return { ...noLeaderFinding(reason, next), kind, reason };
}

/** The finding that says why automatic failover has not chosen a leader yet, with only the reason as its text. */
export function findElectionFinding(findings: readonly HealthFinding[]): ElectionFinding | null {
  const finding = findings.find((one): one is ElectionFinding =>
    electionKinds.some((kind) => kind === one.kind),
  );
  return finding === undefined ? null : { ...finding, text: finding.reason ?? finding.text };
}
