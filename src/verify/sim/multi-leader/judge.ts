/**
 * Checks the invariants of multi-leader replication after every turn: replies, the routes of changes between regions,
 * and that replicas with the same changes have the same values. `EntryRules` checks the log entries.
 *
 * Example: clients only increment the key `sum`. If +5 and +2 were acknowledged and the outcome of -3 is unknown, its
 * final value must be between 4 and 7.
 */
import { nodeOfActor } from '../../../replication/causality/actor.ts';
import { parseContext } from '../../../replication/causality/context.ts';
import { conflictPolicyOf } from '../../../replication/multi-leader/data/policies.ts';
import { readStoredKey } from '../../../replication/multi-leader/data/rows.ts';
import { showKey } from '../../../replication/multi-leader/data/views.ts';
import type { ChangeBatch } from '../../../replication/multi-leader/message.ts';
import { findUnlinked } from '../../../replication/multi-leader/observer/findings.ts';
import { findBacklog } from '../../../replication/multi-leader/observer/regions.ts';
import type { MultiLeaderSettings } from '../../../replication/multi-leader/settings.ts';
import type { MultiLeaderStatus } from '../../../replication/multi-leader/status.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { TraceEvent } from '../../../replication/events/event.ts';
import { isWrite, type Op, type Outcome, type RequestId } from '../../../replication/requests/request.ts';
import {
  countLacking,
  dotOfPosition,
  includesClock,
  withDot,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { TrialJudge } from '../trial.ts';
import type { Turn } from '../turn.ts';
import type { World } from '../world.ts';
import { summedKey } from './client.ts';
import { EntryRules } from './entry-rules.ts';
import type { RegionOperator } from './operator.ts';

const fullCheckSteps = 300;

export class RegionJudge implements TrialJudge<MultiLeaderStatus> {
  readonly #world: World<MultiLeaderStatus>;
  readonly #operator: RegionOperator;
  readonly #entries: EntryRules;
  readonly #requests = new Map<RequestId, Op>();
  #acknowledged: VersionVector = [];
  /** The range in which the final value of `summedKey` must lie. */
  readonly #sum = { min: 0, max: 0 };
  /** True once a disk was replaced or has lost commits. */
  #hasLostWrites = false;
  #steps = 0;

  constructor(world: World<MultiLeaderStatus>, operator: RegionOperator) {
    this.#world = world;
    this.#operator = operator;
    this.#entries = new EntryRules(operator.settings);
  }

  turned(turn: Turn<MultiLeaderStatus>): void {
    const { node, inputs, effects, failed } = turn;
    // A failed turn can be committed although its effects are dropped, including an event `stamp-ignored`.
    if (failed && this.#world.faults.some(({ params }) => params.kind === 'skew'))
      this.#entries.hasIgnoredStamp = true;

    for (const input of inputs) if (input.type === 'request') this.#noteRequest(input.id, input.request.op);
    for (const effect of effects) if (effect.type === 'trace') this.#checkEvent(effect.event);
    if (failed || node.store.wrote()) this.#entries.checkNewEntries(node);
    for (const effect of effects) {
      if (effect.type === 'reply') this.#checkReply(effect.id, effect.outcome);
      if (effect.type === 'send' && effect.message.class === 'changes')
        this.#checkRoute(turn, effect.to, effect.message as ChangeBatch);
    }
    if ((this.#steps += 1) % fullCheckSteps === 0) this.#checkAll();
  }

  wiped(): void {
    this.#hasLostWrites = true;
  }

  /** Why the cluster has not converged yet, or null. */
  unrest(): string | null {
    const round = this.#operator.readRound();
    if (round.answered.length < this.#world.nodes.size) return 'a node has no replica';
    if (round.settings.offline.length > 0) return 'a region is offline';
    const busy = round.answered.find(
      ({ status }) => status.pending + status.held + status.suspects.length > 0,
    );
    return (
      findUnlinked(round) ??
      findBacklog(round)?.difference ??
      (busy === undefined ? null : `${busy.id} waits for others`)
    );
  }

  restMark(): number {
    return [...this.#world.nodes.values()].reduce((sum, { status }) => sum + (status?.applied.index ?? 0), 0);
  }

  conclude(): void {
    this.#checkAll();
    const { all, answered, settings } = this.#operator.readRound();

    // A replaced leader sends back the changes that its successor lacks, but cannot if it has trimmed them.
    const mayHaveTrimmed =
      this.#operator.hasReplacedLeader && answered.some(({ status }) => status.base.index > 0);
    if (this.#hasLostWrites || mayHaveTrimmed) return;
    must(
      includesClock(all, this.#acknowledged),
      'an acknowledged write reaches all nodes unless a disk loses it',
      { lost: countLacking(all, this.#acknowledged) },
    );

    const sum = Number(
      showKey(readStoredKey(this.#world.node('n1').store.state, summedKey), settings)[0] ?? 0,
    );
    const { min, max } = this.#sum;
    must(sum >= min && sum <= max, 'a counter is the sum of its increments', { sum, least: min, most: max });
  }

  #noteRequest(id: RequestId, op: Op): void {
    this.#requests.set(id, op);
    const by = incrementIn(op);
    // Until its reply, an increment may or may not have happened, so it widens the range.
    this.#sum[by < 0 ? 'min' : 'max'] += by;
  }

  #checkReply(id: RequestId, outcome: Outcome): void {
    const op = this.#requests.get(id);
    this.#requests.delete(id);
    if (op === undefined || outcome.type === 'unknown') return;

    // A definite reply narrows the range again: the other bound follows, or the widened one goes back.
    const by = incrementIn(op);
    if (outcome.type === 'ok' && isWrite(op) && outcome.at.index > 0) {
      this.#acknowledged = withDot(this.#acknowledged, dotOfPosition(outcome.at));
      this.#sum[by < 0 ? 'max' : 'min'] += by;
    } else this.#sum[by < 0 ? 'min' : 'max'] -= by;

    // The next write with this context replaces all values that it covers, so the client must have seen them.
    if (outcome.type !== 'ok' || outcome.context === undefined) return;
    if (!('key' in op) || !this.#operator.settings.isCausal) return;
    const shown = outcome.result.kind === 'siblings' ? outcome.result.values : [];
    const covered = this.#entries.made.listLive(op.key, parseContext(op.key, outcome.context)!.seen);
    const isTyped = covered.some(({ type }) => type !== undefined);
    const showsAll = isTyped || covered.every(({ value }) => shown.includes(value!));
    must(showsAll, 'an answer shows all values that its context covers', {
      key: op.key,
      context: outcome.context,
    });
  }

  #checkEvent({ name, fields }: TraceEvent): void {
    if (name === 'stamp-ignored') this.#entries.hasIgnoredStamp = true;
    if (name !== 'conflict') return;

    // `detection=sync` and `avoid=home` rule out conflicts, unless a leader was replaced or a disk has lost writes.
    const { settings, hasReplacedLeader } = this.#operator;
    if (hasReplacedLeader || this.#hasLostWrites) return;
    // A policy that ignores causes also lists writes that lose against an earlier one.
    if (conflictPolicyOf(settings.policy).ignoresCauses === true) return;
    must(!settings.detectsAtWrite, 'detection at write time leaves no conflict', fields);
    must(
      !settings.usesHomes || conflictPolicyOf(settings.policy).showsAll === true,
      'a key with a home has no conflict',
      fields,
    );
  }

  #checkRoute(
    { node, before, after }: Turn<MultiLeaderStatus>,
    receiver: NodeId,
    { place: sequence, changes }: ChangeBatch,
  ): void {
    // Two kinds of batches have no sequence number, and are not checked: changes that circle with `loop-guard=off`, and
    // those that a former leader resends after a failover.
    if (sequence === null) return;
    const [from, to] = [node.id, receiver].map((id) => this.#operator.settings.regions.regionOf(id));
    const allows = ({ edges, offline }: MultiLeaderSettings): boolean =>
      edges.some((edge) => edge.from === from && edge.to === to) &&
      !offline.includes(from!) &&
      !offline.includes(to!);
    const settingsOfTurn = this.#operator.history.slice(before?.configuration ?? 1, after!.configuration + 1);
    const isAllowed = settingsOfTurn.some(allows);
    must(isAllowed, 'changes travel only along the topology, between regions that are online', { from, to });

    if (this.#operator.hasReplacedLeader || this.#hasLostWrites) return;
    const goesToOrigin = changes.some(({ version }) => nodeOfActor(version.actor) === receiver);
    must(!goesToOrigin, 'no change is sent back to its origin', { from, to });
  }

  #checkAll(): void {
    const { answered, settings } = this.#operator.readRound();
    const { keys } = this.#entries.made;
    const byChanges = new Map<string, string>();
    for (const { id, status } of answered) {
      const { totals } = status;
      const node = this.#world.node(id);
      this.#entries.checkKeys(node, keys);
      const values = keys.map((key) => showKey(readStoredKey(node.store.state, key), settings));
      must(
        totals.keys === values.filter((ofKey) => ofKey.length > 0).length,
        'a region counts the keys that have a value',
        { node: id },
      );

      // `have` is the version vector of the changes that the replica has applied.
      const shown = JSON.stringify([totals.digest, totals.answers, values]);
      must(
        (byChanges.get(String(totals.have)) ?? shown) === shown,
        'replicas with the same changes have the same values and digests',
        { node: id },
      );
      byChanges.set(String(totals.have), shown);
    }
  }
}

function incrementIn(op: Op): number {
  return op.kind === 'incr' && op.key === summedKey ? Number(op.by) : 0;
}
