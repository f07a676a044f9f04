/**
 * The procedures of `switchover` and `failover`, as generators that yield steps (poll the nodes, send a command, kill, wait).
 * A real cluster and the simulator both carry them out. An *heir* is a follower that can lead; an *epoch* is a leader's term.
 *
 * Example: the leader n1 has 12 entries, n2 has 10, and n3 has 11. A failover makes n2 promise to take no more from n1, and
 * promotes n3: entry 12 is lost. A switchover lets n3 catch up first. Each `refuse…` returns a refusal, or null to go on.
 */
import type { NodeId } from '../../node-id.ts';
import { compareEpochs } from '../../log/position.ts';
import { findElectorate, findVoters } from './electorate.ts';
import {
  findAnswer,
  pollNodes,
  pauseSteps,
  sendCommand,
  type NodeAnswers,
  type OperatorSteps,
  type Promoted,
  type PromotionPlan,
  type PromotionSteps,
} from './promotion-plan.ts';
import { beginLeadership, promotionSteps, refuseMinority, refuseNewcomers } from './promotion-steps.ts';
import { aheadOf, currentLeader, lastLeaderOf, successorOf, type AnsweredNode } from './promotion.ts';

/** A promotion in which the steps may choose the node. */
export interface ReplacementPlan extends Omit<PromotionPlan, 'node' | 'force'> {
  /** Null: the follower with the longest log. */
  readonly node: NodeId | null;
  readonly killsOld?: boolean;
  onChosen?(node: NodeId, old: NodeId | null): void;
}

/** Under load a follower is often a moment behind another one. It gets this long to show that it keeps up. */
const keepUpMs = 1000;
const pollMs = 20;
const maxTries = 5;

/** The leader hands over without losing a write. It is never replaced by force. */
export function* switchoverSteps(plan: ReplacementPlan): PromotionSteps {
  const seen = yield* pollNodes();
  const old = currentLeader(seen.answered)?.id;
  if (old === undefined) return { type: 'no-leader' };
  const heirs = findHeirs(plan, seen.answered, old);
  const reached = heirs.filter(({ id }) => plan.reaches?.(old, id) ?? true);
  const node = plan.node ?? chooseConnected(plan, seen.answered, reached.length > 0 ? reached : heirs)?.id;
  if (node === undefined) return { type: 'no-follower' };
  plan.onChosen?.(node, old);
  return yield* promotionSteps({ ...plan, node, force: false, needsHandover: true });
}

/** Replaces the leader as if it had died. This loses the entries that it has not sent, and none that an heir has. */
export function* failoverSteps(given: ReplacementPlan): PromotionSteps {
  const seen = yield* pollNodes();
  const leader = currentLeader(seen.answered);
  const lastLeader = leader?.id ?? lastLeaderOf(seen.answered);
  if (leader !== null && given.node === leader.id) return { type: 'led-already', epoch: leader.status.epoch };
  const withoutData = refuseNewcomers(given, seen.answered);
  if (withoutData !== null) return withoutData;

  // Choose the next leader among the heirs. `old` is no heir, because it still leads or will be killed. A former leader
  // that has stepped down and stays alive is one.
  const toKill = given.killsOld === true && lastLeader !== given.node ? lastLeader : null;
  const old = leader?.id ?? toKill;
  const heirs = findHeirs(given, seen.answered, old);
  const node = given.node ?? chooseConnected(given, seen.answered, heirs)?.id;
  if (node === undefined) return { type: 'no-follower' };
  const plan = { ...given, node, force: false };
  plan.onChosen?.(node, lastLeader);
  const refusal = (yield* refuseLaggard(node, seen, heirs)) ?? refuseMinority(plan, seen.answered, toKill);
  if (refusal !== null) return refusal;

  // In two cases the old leader hands over, and is not killed: if no other node has the data, and if the chosen node
  // needs its vote. The old leader votes only for a node that has its whole log.
  const withoutOld = seen.answered.filter(({ id }) => id !== old);
  const needsOldVote = refuseMinority(plan, seen.answered, old) !== null;
  if (needsOldVote || refuseNewcomers(plan, withoutOld) !== null) return yield* promotionSteps(plan);

  if (toKill !== null) yield { do: 'kill', node: toKill };
  const result = yield* promoteFurthest(plan, old);
  // If a follower with a longer log has won in place of the node that the user named, it hands over to that node.
  // An epoch names its leader by the id of that node's disk.
  const hasOtherWon = result.type === 'promoted' && result.epoch.disk !== findAnswer(seen, node)?.status.disk;
  return hasOtherWon && given.node !== null ? yield* promotionSteps(plan) : result;
}

/** The followers that can lead. If some of them can get a majority, the others are left out. */
export function findHeirs(
  { reaches }: Pick<PromotionPlan, 'reaches'>,
  answered: readonly AnsweredNode[],
  old: NodeId | null,
): readonly AnsweredNode[] {
  const electorate = findElectorate(answered);
  const followers = electorate.present.filter(
    ({ id, status }) =>
      id !== old && status.role === 'follower' && status.stopped === null && !status.keptOut,
  );
  const electable = followers.filter(
    ({ id }) => findVoters(electorate, id, reaches).length >= electorate.needed,
  );
  return electable.length > 0 ? electable : followers;
}

/** An heir with the longest log. If several have it, one that reaches the most other nodes. */
function chooseConnected(
  { reaches }: ReplacementPlan,
  answered: readonly AnsweredNode[],
  heirs: readonly AnsweredNode[],
): AnsweredNode | null {
  const electorate = findElectorate(answered);
  const longest = heirs.filter((heir) => aheadOf(heir, heirs) === null);
  const reached = longest.map(({ id }) => findVoters(electorate, id, reaches).length);
  return successorOf(longest.filter((_, i) => reached[i] === Math.max(...reached)));
}

/** Waits up to `keepUpMs` until the node has all entries that the heirs had at the first poll. Null: it has them. */
function* refuseLaggard(
  node: NodeId,
  first: NodeAnswers,
  heirs: readonly AnsweredNode[],
): OperatorSteps<Promoted | null> {
  for (let seen = first; ; seen = yield* pollNodes()) {
    const own = findAnswer(seen, node);
    if (own === null) return { type: 'silent' };
    const ahead = aheadOf(own, heirs);
    if (ahead === null) return null;
    if (seen.nowMs - first.nowMs > keepUpMs) return { type: 'behind', ahead, own };
    yield* pauseSteps(pollMs);
  }
}

/**
 * The old leader may still send entries. So the other followers first promise to take no more, which fixes the ends of
 * their logs. If one of them is ahead by then, the next try promotes it instead. The result is `silent` if the chosen node
 * stops answering, and `behind` if another one is still ahead in the last try.
 */
function* promoteFurthest(plan: PromotionPlan, old: NodeId | null): PromotionSteps {
  let { node } = plan;
  let seen = yield* pollNodes();
  for (let tries = 1; findAnswer(seen, node) !== null; tries += 1) {
    const chosen = node;
    const epoch = plan.draw(chosen, seen.answered);
    const mustPromise = ({ id, status }: AnsweredNode): boolean =>
      id !== chosen && id !== old && status.role === 'follower' && compareEpochs(status.epoch, epoch) < 0;
    const others = seen.answered.filter(mustPromise).map(({ id }) => id);
    if (others.length > 0) yield* sendCommand(others, { kind: 'promise', epoch, at: null });

    seen = yield* pollNodes();
    const own = findAnswer(seen, chosen);
    if (own === null) break;
    // An election may have ended meanwhile, and its winner may have taken writes. So the winner must hand over.
    const winner = currentLeader(seen.answered);
    if (winner !== null && winner.id !== old) return yield* promotionSteps({ ...plan, node });

    const ahead = aheadOf(own, findHeirs(plan, seen.answered, old));
    const isLastTry = tries >= maxTries;
    const haveAllPromised = !seen.answered.some(mustPromise);
    if (ahead === null && (haveAllPromised || isLastTry))
      return yield* beginLeadership({ ...plan, node }, epoch, null);
    if (ahead !== null && isLastTry) return { type: 'behind', ahead, own };
    node = ahead?.id ?? chosen;
  }
  return { type: 'silent' };
}
