/**
 * Builds the health report of a single-leader cluster of real database servers from one round of probes: who leads, how far
 * each server lags, whether their data agree, and the *findings*, which are sentences for `status` with the command that helps.
 *
 * Each server is measured against a *reference*: the newest leader, or else the furthest log. For example, if the leader
 * has 120 transactions and n2 has applied 117 of them, the finding is `n2 is 3 transactions behind`. A server's log ends at
 * an offset on a *branch* (one leadership), and the *lineage* says where the branches fork.
 */
import { countGtids, formatGtidSet, parseGtidSet, subtractGtids } from '../../log/gtid-set.ts';
import { compareNodes, type NodeId } from '../../node-id.ts';
import {
  differAt,
  listDown,
  noDifference,
  quotedKind,
  type Agreement,
  type ReportedFinding,
  type SeenNode,
  type ShardReport,
  type NodeDifference,
  type HealthNote,
} from '../../status/observer.ts';
import {
  preferNotDiverged,
  type ComparedData,
  type Comparisons,
  type DigestSample,
  type RoundSamples,
} from '../../status/comparisons.ts';
import { epochView, positionView } from '../../log/position-view.ts';
import { zeroPosition } from '../../log/position.ts';
import type { ModeOptions } from '../../protocol.ts';
import { describeJoin } from '../observer/join-view.ts';
import { unknownLag, type LogReplicaReport } from '../observer/replica-view.ts';
import { followersText } from '../observer/shard-report.ts';
import type { LagView, LeaderView, ShortfallView } from '../observer/view.ts';
import { findCommonOffset, type Lineage } from './lineage.ts';
import {
  endOfServer,
  findErrant,
  judgeServer,
  listHeirs,
  positionOfServer,
  sortByLog,
  type AnsweredServer,
} from './servers.ts';
import type { ServerStatus } from './status.ts';
import type { LogPoint } from '../../log/log-point.ts';
import { majorityOf } from '../../quorum.ts';
import { findOutdated } from '../observer/outdated.ts';
import { encodeAdvice, type EncodedAdvice } from '../../../lib/advice.ts';
import { electionFinding, noLeaderFinding, shortfallFinding } from '../observer/leadership-findings.ts';
import { listSlotFindings } from '../../status/inactive-slots.ts';
import { formatDistance } from '../../status/distance.ts';
import {
  degradedSync,
  describeDivergence,
  describeKeptOut,
  forkedLog,
  goneLog,
} from '../observer/wording.ts';

/** An end of the leader's log, and the time at which it was first seen. */
export interface LogSample {
  readonly atMs: number;
  readonly end: LogPoint;
}

export interface SeenServers {
  readonly nodes: readonly SeenNode[];
  readonly answered: readonly AnsweredServer[];
  /** The nodes that do not answer now, with their last answers. */
  readonly silent: readonly AnsweredServer[];
  /** The last answer of each disk, also of one that was wiped. */
  readonly lastAnswers: readonly AnsweredServer[];
  /** The newest first. */
  readonly leading: readonly AnsweredServer[];
  /** The leader that the supervisor has chosen; null if the servers choose. */
  readonly chosen: NodeId | null;
  readonly lineage: Lineage;
  readonly unit: string;
  readonly options: ModeOptions;
  readonly samples: readonly LogSample[];
  readonly nowMs: number;
}

type Views = ReadonlyMap<NodeId, LogReplicaReport>;

export function reportServers(
  seen: SeenServers,
  comparisons: Comparisons,
): {
  readonly shard: Omit<ShardReport, 'lastWriter'>;
  readonly leaders: readonly LeaderView[];
} {
  const { nodes, answered, leading } = seen;
  const views: Views = new Map(answered.map((server) => [server.id, viewServer(server, seen)]));
  const leaders = leading.map(({ id }, i) => ({
    id,
    shard: 0,
    epoch: views.get(id)!.epoch,
    newest: i === 0,
  }));
  const newest = leaders.slice(0, 1).map(({ id }) => id);
  const leads = leaders.length === 0 ? 'no leader' : `${newest[0]} leads epoch ${leaders[0]!.epoch.text}`;
  const ids = nodes.map(({ id }) => id).toSorted(compareNodes);
  const followers = ids.filter((id) => views.get(id)?.role === 'follower');
  const leaderFirst = [...new Set([...newest, ...ids])];
  const minority = Math.floor((ids.length - 1) / 2);
  const { compared, hasDiverged } = comparisons.compare(
    nodes,
    newest[0] ?? null,
    sampleServers(views),
    seen.nowMs,
  );
  const contents = hasDiverged ? 'diverged' : judgeContents(views, nodes.length);
  const outdated = findOutdatedServer(seen);
  const shard = {
    summary: `${leads}, ${followersText(ids.length, contents === 'behind')}`,
    findings: [
      ...(leaders.length === 0 ? judgeVacancy(seen, compared) : findRivals(seen, leaders)),
      ...outdated,
      ...(contents === 'diverged'
        ? [finding('bad', null, describeDivergence(compared), encodeAdvice('diff'))]
        : []),
      ...answered.flatMap((server) => findTrouble(server, views.get(server.id)!, seen) ?? []),
      ...listSlotFindings(answered),
      ...(leaders.length === 0 || outdated.length > 0 ? [] : [finding('good', null, leads)]),
    ],
    missing: findMissing(seen, views),
    contents,
    compared,
    ...describeDifference(views),
    fingerprint: [...views].map(([id, { digest }]) => `${id} ${digest?.value}`).join(),
    writers: newest,
    // Offsets in bytes say nothing about the number of writes.
    writes: seen.unit === 'byte' ? null : (leading[0]?.status.received ?? null),
    roles: {
      leader: newest,
      'leader.old': leaders.slice(1).map(({ id }) => id),
      followers,
      follower: followers,
      lagging: leaders.length === 0 ? [] : ids.filter((id) => (views.get(id)?.behind ?? 0) > 0),
      minority: leaderFirst.slice(0, minority),
      majority: leaderFirst.slice(minority),
    },
    replicas: Object.fromEntries(views),
  };
  return { shard, leaders };
}

/** A server's status in the form that snapshots have for built-in nodes. Fields that servers lack get neutral values. */
function viewServer(server: AnsweredServer, seen: SeenServers): LogReplicaReport {
  const { id, status } = server;
  const { lineage, options, leading } = seen;
  const at = (offset: number) => positionOfServer(lineage, status, offset);
  const { lag, behind } = measureLag(server, seen);
  const received = positionView(at(status.received));
  const applied = positionView(at(status.applied));
  const keptOut = (lag.forked === true || isLogGone(status, leading)) && options['rejoin'] === 'refuse';
  const gtids = leading.length === 0 ? null : findErrant(leading[0]!.status, status);
  const errant = gtids === null ? status.errant : formatGtidSet(gtids);
  const isOldLeader = status.leads && id !== leading[0]?.id;
  const heardSource = status.hearsSource ? status.source : null;
  const from = status.source ?? leading[0]?.id ?? id;
  const troubles = {
    'kept-out': keptOut,
    copying: status.copy !== null,
    forked: lag.forked,
    degraded: status.degraded,
  };
  return {
    role: status.leads ? 'leader' : 'follower',
    behind,
    member: 'full',
    copy: status.copy && { ...status.copy, phase: 'copying', from, at: received.text },
    troubles: Object.entries(troubles).flatMap(([word, holds]) => (holds === true ? [word] : [])),
    epoch: epochView(at(0).epoch),
    leader: status.leads ? id : heardSource,
    base: positionView(zeroPosition),
    received,
    durable: applied,
    applied,
    committed: applied,
    lag,
    shortfall: leading.length === 0 ? findShortfall(status, seen) : null,
    digest: status.digest === null ? null : { kind: 'rows', at: applied.text, value: status.digest },
    keys: status.keys < 0 ? null : status.keys,
    suspects: status.suspects,
    stopped: status.stopped,
    pending: status.pending,
    candidate: false,
    established: status.leads,
    lease: null,
    rival:
      isOldLeader && options['fencing'] === 'off'
        ? epochView(positionOfServer(lineage, leading[0]!.status, 0).epoch).text
        : null,
    keptOut,
    hasSubset: false,
    skippable: null,
    openTransactions: 0,
    rewinding: false,
    degraded: status.degraded,
    ...(status.losesAtKill === true && { losesAtKill: true }),
    ...(errant !== undefined && { errant }),
    ...(status.isApplyPaused === true && { isApplyPaused: true }),
    ...(status.leads && status.syncRule !== undefined && { syncRule: status.syncRule }),
    ...(status.leads && status.refusal !== undefined && { refusal: status.refusal }),
  };
}

/** The offsets up to which a server has received and applied the log of `reference`; null if the logs are unrelated. */
function findSharedPart(
  status: ServerStatus,
  reference: ServerStatus,
  lineage: Lineage,
): { readonly common: number; readonly applied: number } | null {
  const end = endOfServer(status);
  const referenceEnd = endOfServer(reference);
  if (end === null || referenceEnd === null) return null;
  const commonByBranch = findCommonOffset(lineage, end, referenceEnd);
  if (commonByBranch === null) return null;

  // With GTIDs, an offset is a count of transactions. An errant transaction, which only this server has, raises the
  // count too, and would hide a missing one. So the sets of GTIDs decide, and `applied` leaves errant transactions out.
  const lacked = subtractGtids(parseGtidSet(reference.gtids?.all), parseGtidSet(status.gtids?.all));
  const common = Math.min(commonByBranch, reference.received - countGtids(lacked));
  const errantCount = common < commonByBranch ? status.received - common : 0;
  const applied = Math.min(common, status.applied - errantCount);
  return { common, applied };
}

/** While no leader answers: how much the server is known to lack, by the last answer of every disk. */
function findShortfall(status: ServerStatus, { lastAnswers, lineage }: SeenServers): ShortfallView | null {
  const [furthest] = sortByLog(lastAnswers, lineage);
  const part = furthest === undefined ? null : findSharedPart(status, furthest.status, lineage);
  if (furthest === undefined || part === null) return null;
  const atLeast = furthest.status.received - part.common;
  return atLeast > 0 ? { node: furthest.id, atLeast } : null;
}

/** Without a leader, `behind` compares the server with the furthest log. */
function measureLag(
  { status }: AnsweredServer,
  { lineage, leading, answered, unit, samples, nowMs }: SeenServers,
): { readonly lag: LagView; readonly behind: number | null } {
  const reference = (leading[0] ?? sortByLog(answered, lineage)[0]!).status;
  const part = findSharedPart(status, reference, lineage);
  if (part === null) return { lag: unknownLag, behind: null };
  const { common, applied } = part;
  const behind = reference === status ? 0 : reference.received - applied;
  if (leading.length === 0) return { lag: unknownLag, behind };

  // The lag in time is the age of the first sample of the leader's log that goes beyond the offset.
  const sinceMs = (offset: number): number => {
    const first = reference === status ? undefined : samples.find((sample) => sample.end.offset > offset);
    return first === undefined ? 0 : Math.max(1, Math.round(nowMs - first.atMs));
  };
  const lacks = reference.received - common;
  const lag = {
    entries: unit === 'byte' && lacks > 0 ? null : lacks,
    bytes: unit === 'byte' || lacks === 0 ? lacks : null,
    receivedMs: sinceMs(common),
    appliedMs: sinceMs(applied),
    forked: judgeServer(lineage, reference, status) === 'forked',
  };
  return { lag, behind };
}

/**
 * Whether the servers have the same data, by their digests. A server's log also grows without writes, so equal digests
 * mean `equal` even at different offsets, as long as no server is behind.
 */
function judgeContents(views: Views, nodes: number): Agreement {
  const all = [...views.values()];
  const digests = all.filter(({ errant }) => errant === undefined).flatMap(({ digest }) => digest ?? []);
  if (digests.some((a) => digests.some((b) => a.at === b.at && a.value !== b.value))) return 'diverged';
  if (all.some(({ lag }) => lag.forked === true)) return 'forked';
  if (all.length < nodes || all.length === 0) return 'unknown';
  if (all.some(({ behind }) => (behind ?? 0) > 0)) return 'behind';
  return describeDifference(views) === noDifference ? 'equal' : 'unknown';
}

/**
 * The digest of each server, for the comparisons that last beyond this round. Logs also grow without writes, so servers
 * that lack nothing and have equal digests share one sample, whatever their offsets.
 */
function sampleServers(views: Views): RoundSamples {
  const samples = new Map<NodeId, readonly DigestSample[]>();
  const leaderFirst = [...views].toSorted(([, a], [, b]) => Number(b.established) - Number(a.established));
  let sharedSample: DigestSample | undefined;
  for (const [id, { digest, applied, behind, lag, errant }] of leaderFirst) {
    if (digest === null || errant !== undefined) continue;
    const sample = { point: digest.at, at: applied.index, value: digest.value };
    const lacksNothing = (behind ?? 0) <= 0 && lag.forked !== true;
    if (lacksNothing) sharedSample ??= sample;
    samples.set(id, [lacksNothing && sample.value === sharedSample!.value ? sharedSample! : sample]);
  }
  return samples;
}

function describeDifference(views: Views): NodeDifference {
  const [first, ...others] = [...views];
  if (first === undefined) return noDifference;
  const [firstId, { applied, digest, behind }] = first;
  for (const [id, view] of others) {
    if ((view.behind ?? 0) > 0 || (behind ?? 0) > 0 || view.lag.forked === true)
      return differAt(id, `is at ${view.applied.text}, ${firstId} at ${applied.text}`);
    if (view.digest === null || digest === null)
      return differAt(digest === null ? firstId : id, 'has yet to check its data');
    if (view.digest.value !== digest.value) return differAt(id, `differs from ${firstId} at ${applied.text}`);
  }
  return noDifference;
}

function findRivals(seen: SeenServers, leaders: readonly LeaderView[]): readonly ReportedFinding[] {
  const [newest, ...old] = leaders.map(({ id, epoch }) => `${id} (${epoch.text})`);
  if (old.length === 0) return [];
  const several = { topic: 'several-leaders', brief: `${leaders.length} leaders` } as const;
  const names = `${several.brief}: ${old.join(', ')}`;
  if (seen.options['fencing'] !== 'off')
    return [
      finding('bad', null, {
        text: `${names} ${old.length === 1 ? 'has' : 'have'} not stepped down for ${newest}`,
        ...several,
      }),
    ];
  const text = `${names} and ${newest}, a split brain with fencing off`;
  return [
    {
      ...finding('bad', null, { text, ...several }, encodeAdvice('set', ['fencing=on'])),
      kind: 'needs-fencing',
    },
  ];
}

/** The finding if the reference is known to be outdated, because another server has reached a later epoch or has replaced it. */
function findOutdatedServer({
  leading,
  answered,
  silent,
  lineage,
  nodes,
  chosen,
}: SeenServers): readonly ReportedFinding[] {
  const reference = leading[0] ?? sortByLog(answered, lineage)[0];
  if (reference === undefined || reference.id === chosen) return [];
  const toEnd = ({ id, status }: AnsweredServer) => ({
    id,
    epoch: positionOfServer(lineage, status, 0).epoch,
  });
  // A later epoch does not prove that the reference was replaced, because an unrelated branch gets one too: that of a
  // restarted Redis master, or of a server outside the cluster. So an unrelated log counts only if the supervisor has
  // chosen its node to lead, or if that node follows a node of the cluster other than the reference.
  const mayShowSuccessor = ({ id, status }: AnsweredServer): boolean => {
    if (id === chosen) return true;
    if (!status.leads && status.source !== null && status.source !== reference.id) return true;
    return judgeServer(lineage, status, reference.status) !== 'unrelated';
  };
  const others = [...answered, ...silent].filter(mayShowSuccessor);
  const found = findOutdated(
    { ...toEnd(reference), leads: reference.status.leads },
    others.map(toEnd),
    nodes,
  );

  // The supervisor may have chosen a new leader that went down before any probe showed its epoch.
  const successor = nodes.find(
    ({ id, state }) => id === chosen && (state === 'killed' || state === 'stopped'),
  );
  if (found.length > 0 || !reference.status.leads || successor === undefined) return found;
  const note = {
    text: `still leads, but ${successor.id} has replaced it`,
    brief: `${reference.id} still leads`,
  };
  return [{ ...finding('bad', reference.id, note, encodeAdvice('start', [successor.id])), kind: 'outdated' }];
}

/** The findings while no server leads. */
function judgeVacancy(seen: SeenServers, compared: ComparedData['compared']): readonly ReportedFinding[] {
  const successors = listHeirs(seen.answered, seen.lineage);
  const [successor] = preferNotDiverged(successors, compared);
  if (successor === undefined) return [describeVacancy(seen, null)];

  // A diverged server may have a longer log than the successor. `promote` then needs `--force`.
  const force =
    successor !== successors[0] &&
    judgeServer(seen.lineage, successor.status, successors[0]!.status) !== 'yes';
  const vacancy = describeVacancy(seen, encodeAdvice('promote', [successor.id], { force }));
  const shortfall = findShortfall(successor.status, seen);
  if (shortfall === null) return [vacancy];
  const others = seen.answered
    .filter((server) => server !== successor)
    .map(({ status }) => findShortfall(status, seen));
  return [vacancy, shortfallFinding(successor.id, shortfall, others, seen.unit)];
}

/** `promote` is null if no follower can lead. */
function describeVacancy(
  { nodes, answered, options }: SeenServers,
  promote: EncodedAdvice | null,
): ReportedFinding {
  const down = listDown(nodes);
  const start = down.length === 0 ? null : encodeAdvice('start', [down]);
  const { failover } = options;
  if (failover === undefined || promote === null) return noLeaderFinding(start);
  if (failover === 'manual') return noLeaderFinding(promote);
  const needed = failover === 'naive' ? 1 : majorityOf(nodes.length);
  if (answered.length >= needed)
    return electionFinding(
      'election-runs',
      'the followers wait for a failover',
      encodeAdvice('wait', ['leader']),
    );
  const reason = `a failover needs ${needed} nodes, and ${answered.length} of ${nodes.length} answer`;
  return electionFinding('too-few-voters', reason, start);
}

/** The most serious finding about one server; null if it is healthy. */
function findTrouble(
  { id, status }: AnsweredServer,
  view: LogReplicaReport,
  { unit, leading, answered }: SeenServers,
): ReportedFinding | null {
  const caution = (note: HealthNote | string, next: EncodedAdvice | null = null) =>
    finding('caution', id, note, next);
  const { stopped, needsSkip, manualFix } = status;
  if (stopped !== null && needsSkip === undefined)
    return { ...caution(stopped, encodeAdvice('kill', [id], { wipe: true })), isHalt: true };
  if (stopped !== null)
    return {
      ...caution(stopped, needsSkip === true ? encodeAdvice('skip', [id]) : null),
      isHalt: true,
      manualFix,
    };

  const withGtids = (note: HealthNote): HealthNote =>
    view.errant === undefined
      ? note
      : { brief: `${id} ${note.text}`, ...note, text: `${note.text}: ${view.errant}` };
  if (view.keptOut)
    return caution(withGtids(describeKeptOut(id, view.lag.forked)), encodeAdvice('set', ['rejoin=discard']));
  if (view.copy !== null) return caution(describeJoin(view, null)!);
  const hasErrantOwnWrite = view.errant !== undefined && (status.gtids?.followerWrites ?? 0) > 0;
  if (status.errant !== undefined || hasErrantOwnWrite)
    return caution(withGtids({ ...forkedLog, text: 'took a write as a follower' }));
  if (view.lag.forked === true) return caution(withGtids(forkedLog));
  if (isLogGone(status, leading)) return { ...caution(goneLog), kind: quotedKind };
  if (status.degraded) return caution(degradedSync);
  if (status.foreignSource !== undefined) {
    const text = `is a follower of ${status.foreignSource}, which is outside the cluster`;
    return { ...caution({ text, brief: `${id} follows an outside server` }), kind: quotedKind };
  }

  // The rest concerns a follower's link to its leader.
  if (leading.length === 0 || status.leads) return null;
  if ((view.behind ?? 0) > 0)
    return caution({ text: `is ${formatDistance(view.behind!, unit)} behind`, topic: 'behind' });
  // An attached server may hide its source, or know the leader by another address.
  if (status.hearsSource && status.source === null)
    return view.behind === null ? caution('follows a server that replab cannot identify') : null;
  const leader = leading[0]!.id;
  const relay = answered.find((server) => server.id === status.source && !server.status.leads);
  if (!status.hearsSource) return caution(`does not hear ${relay?.id ?? leader}`);
  return hearsLeader({ id, status }, leader, answered) ? null : caution(`does not hear ${leader}`);
}

function isLogGone({ logGoneAt }: ServerStatus, [leader]: SeenServers['leading']): boolean {
  return leader !== undefined && logGoneAt === leader.id;
}

/** A cascading follower hears the leader through other followers. Such a chain can also be a circle. */
function hearsLeader(
  { id, status }: AnsweredServer,
  leader: NodeId,
  servers: readonly AnsweredServer[],
): boolean {
  if (!status.hearsSource) return false;
  if (status.source === null || status.source === leader) return true;
  const others = servers.filter((server) => server.id !== id);
  const relay = others.find((server) => server.id === status.source);
  return relay !== undefined && hearsLeader(relay, leader, others);
}

function findMissing({ nodes, answered, leading }: SeenServers, views: Views): string | null {
  const silent = nodes.filter(({ id }) => !views.has(id)).map(({ id }) => id);
  if (silent.length > 0) return `waiting for an answer of ${silent.join(', ')}`;
  if (leading.length === 0) return 'waiting for a leader';
  // Waiting ends neither a split brain nor a refusal to rejoin.
  if ([...views.values()].some(({ rival, keptOut }) => rival !== null || keptOut)) return null;
  const lagging = answered.filter(
    ({ id, status }) =>
      id !== leading[0]!.id &&
      status.stopped === null &&
      (!status.hearsSource || views.get(id)!.behind !== 0),
  );
  return lagging.length === 0 ? null : `waiting for ${lagging.map(({ id }) => id).join(', ')} to catch up`;
}

function finding(
  level: ReportedFinding['level'],
  node: NodeId | null,
  note: HealthNote | string,
  next: EncodedAdvice | null = null,
): ReportedFinding {
  return { level, node, ...(typeof note === 'string' ? { text: note } : note), next };
}
