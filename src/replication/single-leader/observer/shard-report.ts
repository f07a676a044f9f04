/**
 * Builds the health report of one shard from one round of probes: who leads, how far each replica lags, whether their data
 * agree, and the *findings*, which are sentences for `status` with the command that helps.
 *
 * Example: n1 leads with 12 entries, and n2 has 9. The report has the finding `n2 is 3 entries behind`, its `contents` are
 * `behind`, and the selector `@lagging` stands for n2.
 */
import { count } from '../../../lib/text.ts';
import {
  differAt,
  noDifference,
  type Agreement,
  type ReportedFinding,
  type SeenNode,
  type ShardReport,
  type NodeDifference,
  type HealthNote,
} from '../../status/observer.ts';
import type { ComparedData, DigestSample } from '../../status/comparisons.ts';
import { compareNodes, type NodeId } from '../../node-id.ts';
import { epochView } from '../../log/position-view.ts';
import {
  compareEpochs,
  containsAt,
  formatEpoch,
  formatPosition,
  sameEpoch,
  samePosition,
} from '../../log/position.ts';
import { describeJoin, listJoinTroubles, viewJoin, type JoinView } from './join-view.ts';
import { findShortfall, isCaughtUp, lagOf, type LeaderHistory } from './lag.ts';
import { furthestOf, lastLeaderOf, type AnsweredNode } from '../operator/promotion.ts';
import { judgeLeadership, whyNotServing } from './leadership-findings.ts';
import { replicaView, unknownLag, type LogReplicaReport } from './replica-view.ts';
import type { Halt, SingleLeaderStatus } from '../status.ts';
import type { LagView, LeaderView } from './view.ts';
import { findOutdatedLog } from './outdated.ts';
import { encodeAdvice, type EncodedAdvice } from '../../../lib/advice.ts';
import { degradedSync, describeDivergence, describeKeptOut, forkedLog } from './wording.ts';

/** The state of one shard, as the answers of its replicas show it. `leader` is the newest one that answered. */
export interface SeenShard {
  readonly shard: number;
  /** The number of shards of the cluster. */
  readonly shards: number;
  readonly nodes: readonly SeenNode<SingleLeaderStatus>[];
  readonly answered: readonly AnsweredReplica[];
  /** The nodes that do not answer now, with their last answers. */
  readonly silent: readonly AnsweredNode[];
  /** The last answer of each disk, also of one that was wiped. */
  readonly lastAnswers: readonly AnsweredNode[];
  readonly leader: AnsweredReplica | null;
  readonly history: LeaderHistory;
  readonly nowMs: number;
}

interface AnsweredReplica extends AnsweredNode {
  /** The node has checked that its store contains the data that its digest describes. */
  readonly isAudited: boolean;
}

/** The settings according to the newest leader's log or, without a leader, to the furthest log. */
export function settingsOf({ leader, answered }: SeenShard): Readonly<Record<string, string>> {
  const source = leader ?? furthestOf(answered);
  return source === null || source.status.settingsAt === 0 ? {} : source.status.settings;
}

/**
 * The leaders of a shard, the newest first. The others have a lower epoch, and have not heard of the newest leader yet.
 */
export function leadersOf({ shard, answered, leader: newest }: SeenShard): readonly LeaderView[] {
  return answered
    .filter(({ status }) => status.role === 'leader')
    .toSorted((a, b) => compareEpochs(b.status.epoch, a.status.epoch))
    .map(({ id, status }) => ({
      id,
      shard,
      epoch: epochView(status.epoch),
      newest: newest !== null && sameEpoch(status.epoch, newest.status.epoch),
    }));
}

export function reportShard(seen: SeenShard, { compared, hasDiverged }: ComparedData): ShardReport {
  const { answered, leader, nodes } = seen;
  const lags = new Map(answered.map(({ id, status }) => [id, lagFor(status, seen)]));
  const contents = hasDiverged ? 'diverged' : contentsOf(seen);
  const leaders = leadersOf(seen);
  const followers = idsOf(answered.filter(({ status }) => status.role === 'follower'));
  const ids = nodes.map(({ id }) => id).toSorted(compareNodes);
  const leaderFirst = leader === null ? ids : [leader.id, ...ids.filter((id) => id !== leader.id)];
  const minority = Math.floor((ids.length - 1) / 2);
  return {
    summary: `${leadsText(leader)}, ${followersText(ids.length, contents === 'behind')}`,
    findings: findingsOf(seen, { contents, compared }, lags),
    missing: missingIn(seen),
    contents,
    compared,
    ...differenceIn(answered),
    fingerprint: answered
      .map(({ id, status: { digest } }) => `${id} ${formatPosition(digest.at)} ${digest.value}`)
      .join(),
    writers: leader === null ? [] : [leader.id],
    writes: leader?.status.received.index ?? null,
    lastWriter: leader === null ? lastLeaderOf(answered) : null,
    roles: {
      leader: leaders.filter(({ newest }) => newest).map(({ id }) => id),
      'leader.old': leaders.filter(({ newest }) => !newest).map(({ id }) => id),
      followers,
      follower: followers,
      lagging: idsOf(answered.filter(({ id }) => (lags.get(id)?.entries ?? 0) > 0)),
      // A majority is counted among all members, whether they run or not.
      minority: leaderFirst.slice(0, minority),
      majority: leaderFirst.slice(minority),
    },
    replicas: Object.fromEntries(
      answered.map((replica) => [replica.id, viewReplica(replica, lags.get(replica.id)!, seen)]),
    ),
  };
}

function viewReplica(replica: AnsweredReplica, lag: LagView, seen: SeenShard): LogReplicaReport {
  const { status, isAudited } = replica;
  const shortfall = seen.leader === null ? findShortfall(replica, seen.lastAnswers) : null;
  return replicaView(
    status,
    lag,
    { behind: behindOf(status, seen), shortfall, isAudited },
    joinOf(status, seen),
  );
}

function idsOf(answered: readonly AnsweredNode[]): readonly NodeId[] {
  return answered.map(({ id }) => id).toSorted(compareNodes);
}

function joinOf(status: SingleLeaderStatus, { leader, answered }: SeenShard): JoinView {
  return viewJoin(status, (leader ?? furthestOf(answered)!).status);
}

function lagFor(status: SingleLeaderStatus, { leader, history, nowMs }: SeenShard): LagView {
  return leader === null ? unknownLag : lagOf(status, leader.status, history, nowMs);
}

/** The number of entries that the replica lacks. Without a leader, it is compared with the furthest log. */
function behindOf(status: SingleLeaderStatus, { leader, answered, nowMs }: SeenShard): number | null {
  const reference = leader ?? furthestOf(answered);
  return reference === null ? null : lagOf(status, reference.status, [], nowMs).entries;
}

function leadsText(leader: AnsweredReplica | null): string {
  return leader === null ? 'no leader' : `${leader.id} leads epoch ${formatEpoch(leader.status.epoch)}`;
}

/**
 * The followers' part of the summary, which is shown when nothing is wrong. `isBehind`: their contents differ from the
 * leader's. Under load that happens without any lag, because the nodes answer at different moments.
 */
export function followersText(nodes: number, isBehind: boolean): string {
  if (nodes === 1) return 'alone';
  return isBehind ? 'followers keep up with new writes' : 'all followers are up to date';
}

function findingsOf(
  seen: SeenShard,
  { contents, compared }: { readonly contents: Agreement; readonly compared: ComparedData['compared'] },
  lags: ReadonlyMap<NodeId, LagView>,
): readonly ReportedFinding[] {
  const outdated = findOutdatedLog(seen);
  const found = [...judgeLeadership(seen, compared), ...outdated];
  const add = (
    level: ReportedFinding['level'],
    node: NodeId | null,
    note: HealthNote,
    next: EncodedAdvice | null = null,
  ) => void found.push({ level, node, ...note, next });
  const { answered, leader } = seen;

  // In a split brain, a lagging or forked node catches up only once fencing is on, so that is the advice for it too.
  const fencingAdvice =
    found.find(({ kind, level }) => kind === 'needs-fencing' && level === 'bad')?.next ?? null;
  if (contents === 'diverged') add('bad', null, describeDivergence(compared));

  // Each node gets at most one finding, the most serious one.
  for (const { id, status } of answered) {
    const join = describeJoin(joinOf(status, seen), lags.get(id)!.entries);
    const trouble = join === null ? troubleOf(status, lags.get(id)!, leader) : { text: join };
    if (status.halt !== null)
      found.push({
        level: 'caution',
        node: id,
        text: status.stopped!,
        next: chooseHaltRemedy(id, status.halt),
        isHalt: true,
      });
    else if (status.openTransactions > 0)
      add(
        'caution',
        id,
        { text: `has ${count(status.openTransactions, 'open transaction')}` },
        encodeAdvice('sql', ['COMMIT']),
      );
    else if (status.keptOut)
      add(
        'caution',
        id,
        describeKeptOut(id, lags.get(id)!.forked),
        encodeAdvice('set', [lags.get(id)!.forked === false ? 'rejoin=discard' : 'rejoin=keep']),
      );
    else if (trouble !== null) add('caution', id, trouble, fencingAdvice);
  }
  if (leader !== null && outdated.length === 0) add('good', null, { text: leadsText(leader) });
  return found;
}

/** An entry that cannot be applied can be skipped, and a node with another page size must leave. Otherwise it needs a new disk. */
function chooseHaltRemedy(id: NodeId, { cause }: Halt): EncodedAdvice {
  if (cause === 'misfit') return encodeAdvice('skip', [id]);
  return cause === 'page-size'
    ? encodeAdvice('node', ['rm', id])
    : encodeAdvice('kill', [id], { wipe: true });
}

/** As a clause without the node's name: `is 3 entries behind`. */
function troubleOf(
  { rewinding, degraded }: SingleLeaderStatus,
  { forked, entries }: LagView,
  leader: AnsweredReplica | null,
): HealthNote | null {
  if (rewinding) return { text: 'waits for the leader, to compare logs' };
  if (forked === true) return forkedLog;
  if (degraded) return degradedSync;
  if (leader === null || entries === null || entries === 0) return null;
  return { text: `is ${count(entries, 'entry')} behind`, topic: 'behind' };
}

/** What the shard still waits for before it is ready. Null if every follower has caught up, or has halted and reports why. */
function missingIn({ nodes, answered, leader }: SeenShard): string | null {
  const silent = nodes.filter(({ id }) => !answered.some((replica) => replica.id === id)).map(({ id }) => id);
  if (silent.length > 0) return `waiting for an answer of ${silent.join(', ')}`;
  if (leader === null) return 'waiting for a leader';
  // Waiting ends neither a split brain nor a refusal to rejoin.
  if (answered.some(({ status }) => status.rival !== null || status.keptOut)) return null;
  if (whyNotServing(leader.status) !== null) return `waiting for a majority to follow ${leader.id}`;
  const behind = answered.filter(
    ({ status }) =>
      status.stopped === null &&
      (!isCaughtUp(status, leader.status) || listJoinTroubles(viewJoin(status, leader.status)).length > 0),
  );
  return behind.length === 0 ? null : `waiting for ${behind.map(({ id }) => id).join(', ')} to catch up`;
}

/**
 * Compares the contents of the replicas by their digests (hashes of all data). Different digests after the same entries
 * are `diverged`. A log that went on without the leader's entries is `forked`, even if it has the same length: its node
 * does not catch up, but has to discard entries. Other differences in position are `behind`.
 */
function contentsOf({ answered, leader, nodes }: SeenShard): Agreement {
  const statuses = answered.map(({ status }) => status);
  const audited = answered.filter((replica) => replica.isAudited).map(({ status }) => status);
  const diverged = audited.some((a, i) =>
    audited.slice(i + 1).some((b) => atSamePosition(a, b) && haveOtherContents(a, b)),
  );
  if (diverged) return 'diverged';
  const reference = (leader ?? furthestOf(answered))?.status;
  const isForked = ({ received }: SingleLeaderStatus): boolean =>
    reference !== undefined && containsAt(reference.epochs, reference.received, received) === 'forked';
  if (statuses.some(isForked)) return 'forked';
  if (audited.length < nodes.length || audited.length === 0) return 'unknown';
  return statuses.every((status) => atSamePosition(status, statuses[0]!)) ? 'equal' : 'behind';
}

/**
 * The digests of a replica with their positions and chain hashes, the newest first, for comparing it with other nodes. The
 * current digest is among them only if the replica has applied its whole log, because the status has no other chain hash.
 */
export function listSamples({
  digest: current,
  chain,
  received,
  pastDigests,
}: SingleLeaderStatus): readonly DigestSample[] {
  // An empty node, such as one that still copies a snapshot, has nothing to compare.
  if (current.at.index === 0) return [];
  const newest = samePosition(current.at, received) ? [{ digest: current, chain }] : [];
  return [...newest, ...pastDigests.filter(({ digest }) => digest.at.index <= current.at.index)]
    .map((sample) => ({
      point: `${formatPosition(sample.digest.at)} ${sample.chain}`,
      at: sample.digest.at.index,
      value: `${sample.digest.value} ${sample.digest.definitions}`,
    }))
    .toSorted((a, b) => b.at - a.at);
}

function haveOtherContents({ digest: a }: SingleLeaderStatus, { digest: b }: SingleLeaderStatus): boolean {
  return a.value !== b.value || a.definitions !== b.definitions;
}

/** The first difference between the replicas, as a clause: `n2 is at 1@n1/9, n1 at 1@n1/12`. */
function differenceIn(answered: readonly AnsweredReplica[]): NodeDifference {
  const [first, ...others] = answered;
  if (first === undefined) return noDifference;
  // Until a node has checked its store against its digest, the digest only says what the data should be.
  const unaudited = answered.find(({ isAudited }) => !isAudited);
  if (unaudited !== undefined) return differAt(unaudited.id, 'has yet to check its data');
  const at = formatPosition(first.status.digest.at);
  for (const { id, status } of others) {
    const here = formatPosition(status.digest.at);
    if (here !== at) return differAt(id, `is at ${here}, ${first.id} at ${at}`);
    if (haveOtherContents(status, first.status))
      return differAt(id, `differs from ${first.id} at ${at}: diverged`);
  }
  return noDifference;
}

/**
 * Whether two replicas made their digests after the same entries. `chain` is a hash of the whole log, so it is compared
 * only if both digests are from the end of the log.
 */
function atSamePosition(a: SingleLeaderStatus, b: SingleLeaderStatus): boolean {
  if (!samePosition(a.digest.at, b.digest.at)) return false;
  const bothAtEnd = [a, b].every(({ digest, received }) => samePosition(digest.at, received));
  return !bothAtEnd || a.chain === b.chain;
}
