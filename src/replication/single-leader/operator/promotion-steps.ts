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
/** The longest time for which the leader holds writes back. Clients wait longer than this. */
const holdMs = 2000;
/** Once the next leader has the writes that the old one took, they get this long to meet their acknowledgement rule. */
const settleMs = 500;
/** The pause between two polls, while the leader holds writes back and while it does not. */
const pauseMs = { held: 2, catchingUp: 50 };
const maxTries = 5;
const maxFirstTries = 40;

export function* promotionSteps(givenPlan: PromotionPlan): PromotionSteps {
  const plan = shareEpoch(givenPlan);
  let result: Promoted | 'again' = 'again';
  for (let tries = 1; result === 'again'; tries += 1) {
    if (tries > 1) yield* pauseSteps(pauseMs.catchingUp);
    const seen = yield* pollNodes();
    const own = findAnswer(seen, plan.node);
    if (own === null) return { type: 'silent' };
    const leader = currentLeader(seen.answered);
    const refusal = isFirst(seen, own)
      ? null
      : (refuseNewcomers(plan, seen.answered) ?? refuseMinority(plan, seen.answered));
    // Force also gives new voters to a leader that has lost its majority.
    if (leader?.id === plan.node && (refusal === null || !plan.force))
      return { type: 'led-already', epoch: own.status.epoch };
    if (plan.force) return yield* beginLeadership(plan, plan.draw(plan.node, seen.answered), null, seen);
    // The first leader needs the disks of all nodes, and a node that has just started may be slow to answer.
    if (refusal !== null && plan.settings !== undefined && tries < maxFirstTries) continue;
    if (refusal !== null) return refusal;
    if (leader === null && plan.needsHandover === true) return { type: 'no-leader' };
    if (leader === null) result = yield* takeOver(plan, seen, own, tries < maxTries);
    else if (tries <= maxTries) result = yield* switchOver(plan, seen, leader, own);
    else return { type: 'not-reached', ...gapOf(leader, own) };
  }
  return result;
}

/** No acknowledgement has waited for a node that is empty or joining, so its promotion could lose all writes. */
export function refuseNewcomers(
  { settings }: Pick<PromotionPlan, 'settings'>,
  answered: readonly AnsweredNode[],
): Promoted | null {
  const hasData = ({ id, status }: AnsweredNode): boolean =>
    status.received.index > 0 && fullMembersOf(status.membership).includes(id);
  if (settings !== undefined || answered.some(hasData)) return null;
  const absent = (answered[0]?.status.membership.members ?? []).filter((member) =>
    answered.every(({ id, status }) => id !== member && status.membership.members.includes(member)),
  );
  return absent.length === 0 ? null : { type: 'no-data', absent };
}

/** An attempt without enough votes would only depose the leader, so it is refused before anything changes. */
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
 * Several tries share one epoch, because no node has led under it yet. A new one is needed if a node has promised a
 * higher one.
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
 * For a promotion while no leader answers. A silent leader may still acknowledge entries that a follower received after
 * that follower answered. So the other followers first promise to take nothing more from that leader. After that, it is
 * certain which log goes furthest. `mayRepeat` is false in the last try: a node that cannot promise, for example
 * because its disk is full, cannot take entries either.
 */
function* takeOver(
  plan: PromotionPlan,
  seen: NodeAnswers,
  own: AnsweredNode,
  mayRepeat: boolean,
): OperatorSteps<Promoted | 'again'> {
  const ahead = aheadOf(own, seen.answered);
  if (ahead !== null) return { type: 'behind', ahead, own };
  const epoch = plan.draw(plan.node, seen.answered);
  const others = seen.answered.filter(({ id, status }) => id !== plan.node && status.role === 'follower');
  if (others.length > 0 && seen.answered.some(({ status }) => status.received.index > 0)) {
    const nodes = others.map(({ id }) => id);
    yield* sendCommand(nodes, { kind: 'promise', epoch, at: null });
    const now = yield* pollNodes();
    const ownNow = findAnswer(now, plan.node);
    if (ownNow === null) return { type: 'silent' };
    const aheadNow = aheadOf(ownNow, now.answered);
    if (aheadNow !== null) return { type: 'behind', ahead: aheadNow, own: ownNow };
    const hasNotPromised = ({ id, status }: AnsweredNode): boolean =>
      id !== plan.node && status.role === 'follower' && compareEpochs(status.epoch, epoch) < 0;
    const oneLeader = currentLeader(now.answered) !== null;
    if (mayRepeat && (oneLeader || now.answered.some(hasNotPromised))) return 'again';
  }
  return yield* beginLeadership(plan, epoch, null, isFirst(seen, own) ? seen : null);
}

/** True if the cluster certainly has no log yet, and so no voters. */
function isFirst(seen: NodeAnswers, own: AnsweredNode): boolean {
  return own.status.membership.members.every((id) => findAnswer(seen, id)?.status.received.index === 0);
}

/**
 * For a promotion while the leader answers: it hands over. No write that it acknowledged is lost, and it acknowledges
 * none afterwards.
 */
function* switchOver(
  plan: PromotionPlan,
  first: NodeAnswers,
  leader: AnsweredNode,
  own: AnsweredNode,
): OperatorSteps<Promoted | 'again'> {
  const reached = yield* catchUp(plan, first, leader, own);
  if (reached !== 'near') return reached;
  const epoch = plan.draw(plan.node, first.answered);
  const [held] = yield* sendCommand([leader.id], { kind: 'hold-writes', forMs: holdMs });
  if (held?.type !== 'ok') return 'again';
  const missed = yield* awaitRest(plan, leader, own, held.at);
  if (missed === null) {
    const [promised] = yield* sendCommand([leader.id], { kind: 'promise', epoch, at: held.at });
    if (promised?.type === 'ok') return yield* beginLeadership(plan, epoch, leader.id);
  }
  yield* sendCommand([leader.id], { kind: 'hold-writes', forMs: 0 });
  return missed ?? 'again';
}

/**
 * The node catches up while the leader still takes writes, so that a node that is far behind, or cut off, does not
 * stop them.
 */
function* catchUp(
  plan: PromotionPlan,
  first: NodeAnswers,
  leader: AnsweredNode,
  own: AnsweredNode,
): OperatorSteps<Promoted | 'near'> {
  const goal = leader.status.received;
  let gap = gapOf(leader, own);
  let minGap = { missing: countMissing(gap), atMs: first.nowMs };
  let [current, node] = [leader, own];
  while (!hasDurably(node.status, goal) || !isNear(node.status, current.status)) {
    if (plan.isCancelled()) return { type: 'cancelled' };
    plan.onWaiting(leader.id, countMissing(gap));
    yield* pauseSteps(pauseMs.catchingUp);
    const seen = yield* pollNodes();
    const [leaderNow, nodeNow] = [findAnswer(seen, leader.id), findAnswer(seen, plan.node)];
    if (nodeNow === null) return { type: 'silent' };
    if (leaderNow === null) return { type: 'leader-lost', ...gap };
    [current, node] = [leaderNow, nodeNow];
    gap = gapOf(current, node);
    const missing = countMissing(gap);
    // Suspicion alone proves nothing: the leader needs a moment to reach a node that has just started.
    const isCutOff =
      current.status.suspects.includes(plan.node) && plan.reaches?.(leader.id, plan.node) === false;
    if (missing < minGap.missing) minGap = { missing, atMs: seen.nowMs };
    else if (seen.nowMs - minGap.atMs > stalledMs || isCutOff) return { type: 'not-reached', ...gap };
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
  own: AnsweredNode,
  end: Position,
): OperatorSteps<Promoted | null> {
  let sinceMs: number | null = null;
  let receivedMs: number | null = null;
  for (let node = own; ; yield* pauseSteps(pauseMs.held)) {
    const seen = yield* pollNodes();
    sinceMs ??= seen.nowMs;
    const current = findAnswer(seen, leader.id);
    const nodeNow = findAnswer(seen, plan.node);
    if (nodeNow === null) return { type: 'silent' };
    node = nodeNow;
    const gap = { leader: leader.id, has: node.status.durable, leaderHas: end };
    if (hasDurably(node.status, end)) {
      receivedMs ??= seen.nowMs;
      const isSettled = current === null || current.status.pending === 0;
      if (isSettled || seen.nowMs - receivedMs > settleMs) return null;
    } else if (current === null) return { type: 'leader-lost', ...gap };
    else if (seen.nowMs - sinceMs > holdMs / 2) return { type: 'not-reached', ...gap };
    if (plan.isCancelled()) return { type: 'cancelled' };
  }
}

/** With `imposedVoters` there is no election: the disks of these nodes become the voters. */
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

/** The node died or refused instead of taking over. The old leader still has every entry, so it is promoted again. */
function* restoreLeader(
  plan: PromotionPlan,
  outcome: Outcome | null,
  from: NodeId | null,
): OperatorSteps<Promoted> {
  const seen = yield* pollNodes();
  const leader = currentLeader(seen.answered);
  // An election may have had the same result first.
  if (leader?.id === plan.node) return { type: 'promoted', epoch: leader.status.epoch, from };
  const before = from === null ? null : findAnswer(seen, from);
  if (leader !== null || before === null || aheadOf(before, seen.answered) !== null)
    return { type: 'not-taken', outcome, leader: leader?.id ?? null };
  const epoch = plan.draw(before.id, seen.answered);
  const [again] = yield* sendCommand([before.id], { kind: 'promote', epoch });
  return { type: 'not-taken', outcome, leader: again?.type === 'ok' ? before.id : null };
}

function hasDurably({ epochs, durable }: SingleLeaderStatus, position: Position): boolean {
  return containsAt(epochs, durable, position) === 'yes';
}

function isNear(own: SingleLeaderStatus, leader: SingleLeaderStatus): boolean {
  const entries = leader.received.index - own.durable.index;
  return entries <= near.entries && leader.logBytes - own.logBytes <= near.bytes;
}

function countMissing({ has, leaderHas }: Gap): number {
  return leaderHas.index - has.index;
}

function gapOf(leader: AnsweredNode, own: AnsweredNode): Gap {
  return { leader: leader.id, has: own.status.durable, leaderHas: leader.status.received };
}
