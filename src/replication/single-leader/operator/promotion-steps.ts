/**
 * The procedure of `promote`, as a generator that yields steps: poll the nodes, send a command, wait. To promote n2:
 *
 * - If the leader n1 answers, it hands over, and no acknowledged write is lost (`switchOver`). n2 catches up, n1 holds new
 *   writes back, n2 gets the rest, n1 steps down, and n2 leads. If a fault cuts the link between the two, nothing changes.
 * - If no leader answers, n2 leads unless another node has entries that it lacks (`takeOver`).
 * - With `force`, n2 leads at once, and the entries that it lacks are lost.
 *
 * A part returns `again` if the cluster has changed under it. The procedure then starts over with a new poll.
 */
import type { NodeId } from '../../node-id.ts';
import { compareEpochs, containsAt, type Epoch, type Position } from '../../log/position.ts';
import { fullMembersOf } from '../membership.ts';
import { findElectorate, findVoters } from './electorate.ts';
import { aheadOf, currentLeader, type AnsweredNode } from './promotion.ts';
import type { SingleLeaderStatus } from '../status.ts';
import {
  findAnswer,
  pollNodes,
  pauseSteps,
  sendCommand,
  type Gap,
  type NodeAnswers,
  type OperatorSteps,
  type Promoted,
  type PromotionPlan,
  type PromotionSteps,
} from './promotion-plan.ts';
import type { Outcome } from '../../requests/request.ts';

/** The leader holds new writes back only once the node lacks no more than this: as much as one stream has in flight. */
const near = { entries: 1024, bytes: 1024 * 1024 };
/** A node that has caught up no further for this long will not get the rest. */
const stalledMs = 3000;
/** The leader holds writes back at most this long, less than clients wait. The node gets half of it to catch up. */
const holdMs = 2000;
/** Once the next leader has the writes that the old one took, they get this long to meet their acknowledgement rule. */
const settleMs = 500;
/** The pause between two polls, while the leader holds writes back and while it does not. */
const pauseMs = { held: 2, catchingUp: 50 };
const maxTries = 5;
/** The tries for the first promotion of a new cluster, whose nodes may still be starting. */
const maxFirstTries = 40;

export function* promotionSteps(givenPlan: PromotionPlan): PromotionSteps {
  const plan = shareEpoch(givenPlan);
  let result: Promoted | 'again' = 'again';
  for (let tries = 1; result === 'again'; tries += 1) {
    if (tries > 1) yield* pauseSteps(pauseMs.catchingUp);
    const seen = yield* pollNodes();
    // The status of the node to promote.
    const own = findAnswer(seen, plan.node);
    if (own === null) return { type: 'silent' };
    const leader = currentLeader(seen.answered);
    const refusal = isNewCluster(seen, own)
      ? null
      : (refuseNewcomers(plan, seen.answered) ?? refuseMinority(plan, seen.answered));

    // A node that already leads is promoted again only by force, which gives it new voters if it has lost its majority.
    const needsNewVoters = plan.force && refusal !== null;
    if (leader?.id === plan.node && !needsNewVoters) return { type: 'led-already', epoch: own.status.epoch };
    if (plan.force) return yield* beginLeadership(plan, plan.draw(plan.node, seen.answered), null, seen);

    // The first leader needs the disks of all nodes, and a node that has just started may be slow to answer.
    const isFirstPromotion = plan.settings !== undefined;
    if (refusal !== null && isFirstPromotion && tries < maxFirstTries) continue;
    if (refusal !== null) return refusal;

    if (leader === null && plan.needsHandover === true) return { type: 'no-leader' };
    if (leader === null) result = yield* takeOver(plan, seen, own, tries < maxTries);
    else if (plan.reaches?.(leader.id, plan.node) === false)
      return { type: 'not-reached', ...gapOf(leader, own), isCutOff: true };
    else if (tries <= maxTries) result = yield* switchOver(plan, seen, leader, own);
    else return { type: 'not-reached', ...gapOf(leader, own) };
  }
  return result;
}

/** Refuses if only empty or joining nodes answer. No acknowledgement has waited for them, so all writes could be lost. */
export function refuseNewcomers(
  { settings }: Pick<PromotionPlan, 'settings'>,
  answered: readonly AnsweredNode[],
): Promoted | null {
  const hasData = ({ id, status }: AnsweredNode): boolean =>
    status.received.index > 0 && fullMembersOf(status.membership).includes(id);
  if (settings !== undefined || answered.some(hasData)) return null;

  const members = answered[0]?.status.membership.members ?? [];
  const isAbsentMember = (member: NodeId): boolean =>
    answered.every(({ id, status }) => id !== member && status.membership.members.includes(member));
  const absent = members.filter(isAbsentMember);
  return absent.length === 0 ? null : { type: 'no-data', absent };
}

/**
 * Under quorum failover, counts the voting disks that answer and that no fault cuts off from the node. An attempt without a
 * majority would only depose the leader, so it is refused before anything changes.
 */
export function refuseMinority(
  { node, reaches }: PromotionPlan,
  answered: readonly AnsweredNode[],
  absent: NodeId | null = null,
): Promoted | null {
  const electorate = findElectorate(answered);
  const voters = findVoters(electorate, node, reaches).filter((id) => id !== absent);
  return voters.length < electorate.needed
    ? { type: 'no-majority', voters, needed: electorate.needed }
    : null;
}

/**
 * Returns a plan whose `draw` gives all tries the same epoch, which is safe because no node has led under it yet. It
 * draws a new epoch only if a node has voted for a higher one, or if another node than `plan.node` is to lead.
 */
function shareEpoch(plan: PromotionPlan): PromotionPlan {
  let drawn: Epoch | null = null;
  return {
    ...plan,
    draw(node, answered) {
      const last = drawn;
      const isFree = last !== null && answered.every(({ status }) => compareEpochs(status.voted, last) <= 0);
      if (node !== plan.node || !isFree) drawn = plan.draw(node, answered);
      return drawn!;
    },
  };
}

/**
 * Promotes the node while no leader answers. A silent leader may be alive, and get more writes acknowledged after the
 * poll. So the other followers first promise to take nothing more from it. Only then is it certain which log is ahead.
 *
 * In the last try (`mayRepeat` is false), it goes on even if a promise is missing: a node that cannot store a promise,
 * for example because its disk is full, cannot store entries either.
 */
function* takeOver(
  plan: PromotionPlan,
  poll: NodeAnswers,
  target: AnsweredNode,
  mayRepeat: boolean,
): OperatorSteps<Promoted | 'again'> {
  const ahead = aheadOf(target, poll.answered);
  if (ahead !== null) return { type: 'behind', ahead, own: target };

  const epoch = plan.draw(plan.node, poll.answered);
  const isOtherFollower = ({ id, status }: AnsweredNode): boolean =>
    id !== plan.node && status.role === 'follower';
  const others = poll.answered.filter(isOtherFollower).map(({ id }) => id);
  const hasEntries = poll.answered.some(({ status }) => status.received.index > 0);
  if (others.length > 0 && hasEntries) {
    yield* sendCommand(others, { kind: 'promise', epoch, at: null });

    const now = yield* pollNodes();
    const targetNow = findAnswer(now, plan.node);
    if (targetNow === null) return { type: 'silent' };
    const aheadNow = aheadOf(targetNow, now.answered);
    if (aheadNow !== null) return { type: 'behind', ahead: aheadNow, own: targetNow };

    const hasLeader = currentLeader(now.answered) !== null;
    const followers = now.answered.filter(isOtherFollower);
    const haveAllPromised = followers.every(({ status }) => compareEpochs(status.epoch, epoch) >= 0);
    if (mayRepeat && (hasLeader || !haveAllPromised)) return 'again';
  }
  return yield* beginLeadership(plan, epoch, null, isNewCluster(poll, target) ? poll : null);
}

/** True if the cluster certainly has no log yet, and so no voters. */
function isNewCluster(poll: NodeAnswers, target: AnsweredNode): boolean {
  return target.status.membership.members.every((id) => findAnswer(poll, id)?.status.received.index === 0);
}

/**
 * For a promotion while the leader answers: it hands over. No write that it acknowledged is lost, and it acknowledges
 * none afterwards.
 */
function* switchOver(
  plan: PromotionPlan,
  first: NodeAnswers,
  leader: AnsweredNode,
  target: AnsweredNode,
): OperatorSteps<Promoted | 'again'> {
  const reached = yield* catchUp(plan, first, leader, target);
  if (reached !== 'near') return reached;

  const epoch = plan.draw(plan.node, first.answered);
  const [held] = yield* sendCommand([leader.id], { kind: 'hold-writes', forMs: holdMs });
  if (held?.type !== 'ok') return 'again';

  // Once the node has the whole log, the leader promises to follow the new epoch, which ends its own.
  const failure = yield* awaitRest(plan, leader, held.at);
  if (failure === null) {
    const [promised] = yield* sendCommand([leader.id], { kind: 'promise', epoch, at: held.at });
    if (promised?.type === 'ok') return yield* beginLeadership(plan, epoch, leader.id);
  }

  // The handover has failed, so the leader runs the writes that have waited.
  yield* sendCommand([leader.id], { kind: 'hold-writes', forMs: 0 });
  return failure ?? 'again';
}

/**
 * The node catches up while the leader still takes writes, so that a node that is far behind, or stalled, does not
 * stop them.
 */
function* catchUp(
  plan: PromotionPlan,
  first: NodeAnswers,
  leader: AnsweredNode,
  target: AnsweredNode,
): OperatorSteps<Promoted | 'near'> {
  const goal = leader.status.received;
  let gap = gapOf(leader, target);
  let minGap = { missing: countMissing(gap), atMs: first.nowMs };
  let leaderNow: AnsweredNode | null = leader;
  let targetNow: AnsweredNode | null = target;
  while (!hasDurably(targetNow.status, goal) || !isNear(targetNow.status, leaderNow.status)) {
    if (plan.isCancelled()) return { type: 'cancelled' };
    plan.onWaiting(leader.id, countMissing(gap));
    yield* pauseSteps(pauseMs.catchingUp);

    const poll = yield* pollNodes();
    leaderNow = findAnswer(poll, leader.id);
    targetNow = findAnswer(poll, plan.node);
    if (targetNow === null) return { type: 'silent' };
    if (leaderNow === null) return { type: 'leader-lost', ...gap };

    gap = gapOf(leaderNow, targetNow);
    const missing = countMissing(gap);
    if (missing < minGap.missing) minGap = { missing, atMs: poll.nowMs };
    else if (poll.nowMs - minGap.atMs > stalledMs) return { type: 'not-reached', ...gap };
  }
  return 'near';
}

/**
 * Waits until the node has the leader's log up to `end`, and until the writes in it are answered if that is possible.
 * Null means success. The leader may have died by then: it took no write after `end`.
 */
function* awaitRest(
  plan: PromotionPlan,
  leader: AnsweredNode,
  end: Position,
): OperatorSteps<Promoted | null> {
  let startedMs: number | null = null;
  let receivedMs: number | null = null;
  for (;;) {
    const poll = yield* pollNodes();
    startedMs ??= poll.nowMs;
    const leaderNow = findAnswer(poll, leader.id);
    const target = findAnswer(poll, plan.node);
    if (target === null) return { type: 'silent' };

    if (hasDurably(target.status, end)) {
      receivedMs ??= poll.nowMs;
      const isSettled = leaderNow === null || leaderNow.status.pending === 0;
      if (isSettled || poll.nowMs - receivedMs > settleMs) return null;
    } else {
      const gap = { leader: leader.id, has: target.status.durable, leaderHas: end };
      if (leaderNow === null) return { type: 'leader-lost', ...gap };
      if (poll.nowMs - startedMs > holdMs / 2) return { type: 'not-reached', ...gap };
    }

    if (plan.isCancelled()) return { type: 'cancelled' };
    yield* pauseSteps(pauseMs.held);
  }
}

/**
 * Tells the node to lead `epoch`. `from` is the leader that has handed over, if any. With `imposedVoters` there is no
 * election: the disks of these nodes become the voters.
 */
export function* beginLeadership(
  plan: PromotionPlan,
  epoch: Epoch,
  from: NodeId | null,
  imposedVoters: NodeAnswers | null = null,
): OperatorSteps<Promoted> {
  const { node, settings } = plan;
  const imposed =
    imposedVoters === null ? {} : { imposedVoters: imposedVoters.answered.map(({ status }) => status.disk) };
  const promote = {
    kind: 'promote',
    epoch,
    ...imposed,
    ...(settings === undefined ? {} : { settings }),
  } as const;
  const [outcome] = yield* sendCommand([node], promote);
  if (outcome?.type === 'ok') return { type: 'promoted', epoch, from };
  return yield* restoreLeader(plan, outcome ?? null, from);
}

/** The node died or refused instead of taking over. The old leader still has every entry, so it leads again, in a new epoch. */
function* restoreLeader(
  plan: PromotionPlan,
  outcome: Outcome | null,
  from: NodeId | null,
): OperatorSteps<Promoted> {
  const poll = yield* pollNodes();
  const leader = currentLeader(poll.answered);
  // An election may have had the same result first.
  if (leader?.id === plan.node) return { type: 'promoted', epoch: leader.status.epoch, from };

  const oldLeader = from === null ? null : findAnswer(poll, from);
  if (leader !== null || oldLeader === null || aheadOf(oldLeader, poll.answered) !== null)
    return { type: 'not-taken', outcome, leader: leader?.id ?? null };
  const epoch = plan.draw(oldLeader.id, poll.answered);
  const [again] = yield* sendCommand([oldLeader.id], { kind: 'promote', epoch });
  return { type: 'not-taken', outcome, leader: again?.type === 'ok' ? oldLeader.id : null };
}

function hasDurably({ epochs, durable }: SingleLeaderStatus, position: Position): boolean {
  return containsAt(epochs, durable, position) === 'yes';
}

function isNear(target: SingleLeaderStatus, leader: SingleLeaderStatus): boolean {
  const entries = leader.received.index - target.durable.index;
  return entries <= near.entries && leader.logBytes - target.logBytes <= near.bytes;
}

function countMissing({ has, leaderHas }: Gap): number {
  return leaderHas.index - has.index;
}

function gapOf(leader: AnsweredNode, target: AnsweredNode): Gap {
  return { leader: leader.id, has: target.status.durable, leaderHas: leader.status.received };
}
