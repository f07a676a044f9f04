/**
 * Checks the invariants of leaderless replication after every turn of a simulated node, and decides when the cluster
 * has converged after the faults. It compares with the disks, never with what one node believes of another.
 */
import { termOfActor } from '../../../replication/causality/actor.ts';
import { nodesOfLayout } from '../../../replication/layout.ts';
import { collectsByClock } from '../../../replication/leaderless/settings.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import { must } from '../must.ts';
import type { SimNode } from '../node.ts';
import type { TrialJudge } from '../trial.ts';
import type { Turn } from '../turn.ts';
import type { World } from '../world.ts';
import { ReplyRules } from './reply-rules.ts';
import { DiskRules } from './disk-rules.ts';
import { DiskMirrors } from './disks.ts';
import type { LeaderlessFacts } from './facts.ts';
import { HintRules } from './hint-rules.ts';
import { KnownVersions } from './known-versions.ts';
import { Layouts } from './layouts.ts';
import { QuorumRules } from './quorum-rules.ts';
import { TriedWrites } from './tries.ts';

const fullCheckSteps = 200;

export class LeaderlessJudge implements TrialJudge<LeaderlessStatus> {
  readonly layouts: Layouts;
  /** The operator sets it while keys move. */
  isMoving = false;
  readonly #disks = new DiskMirrors();
  readonly #world: World<LeaderlessStatus>;
  readonly #diskRules: DiskRules;
  readonly #hints: HintRules;
  readonly #quorums: QuorumRules;
  readonly #replies: ReplyRules;
  #steps = 0;

  constructor(world: World<LeaderlessStatus>) {
    const layouts = new Layouts(world);
    const tries = new TriedWrites();
    const known = new KnownVersions(tries, this.#disks.collected);
    const facts: LeaderlessFacts = { disks: this.#disks, known, tries, layouts, settings: layouts.settings };
    this.layouts = layouts;
    this.#world = world;
    this.#diskRules = new DiskRules(facts);
    this.#hints = new HintRules(facts);
    this.#quorums = new QuorumRules(facts);
    this.#replies = new ReplyRules(facts, this.#quorums);
    for (const node of world.nodes.values()) this.added(node);
  }

  turned(turn: Turn<LeaderlessStatus>): void {
    this.#steps += 1;
    const { node, failed } = turn;
    // A node with a full disk must skip what it cannot write, and reply all the same.
    must(!failed || !node.conditions.diskFull, 'a full disk ends no turn', { node: node.id });
    this.#replies.stepped(turn);
    this.#diskRules.sent(turn.effects);

    // Most turns only take a heartbeat, and write nothing. After a failed turn, `wrote` is about its recovery, so the
    // disk is always read.
    if (turn.failed || turn.node.store.wrote()) {
      const changes = this.#disks.sync(node);
      this.#diskRules.learn(changes);
      this.#replies.learn(turn);
      this.#diskRules.check(changes, this.layouts.since(turn.before?.layout ?? this.layouts.number));
      this.#hints.check(changes, turn);
    }
    this.#replies.replied(turn);
    if (this.#steps % fullCheckSteps === 0) this.#checkStatus();
  }

  downed(node: SimNode): void {
    this.#replies.downed(node);
  }

  added(node: SimNode): void {
    this.#disks.replace(node);
  }

  /** A node that was down while its keys moved is removed, with writes that may be on its disk alone. */
  noteAbandoned(): void {
    this.#disks.hasLostDisk = true;
  }

  wiped(node: SimNode): void {
    this.#disks.replace(node);
    // An older copy, or a disk that lost only its newest commits, is not empty.
    this.#diskRules.check(this.#disks.sync(node), this.layouts.since(1));
  }

  /** Why the cluster has not converged yet, or null. */
  unrest(): string | null {
    for (const { id, status, failure } of this.#world.nodes.values()) {
      if (status === null) return `${id} has no replica: ${failure ?? 'down'}`;
      if (status.suspects.length > 0) return `${id} suspects ${status.suspects.join(', ')}`;
      if (status.pending > 0) return `${id} has ${status.pending} writes waiting`;
      if (Object.keys(status.hints.held).length > 0) return `${id} holds hints`;
      if (status.leftover > 0) return `${id} has keys that have moved`;
    }
    return this.isMoving ? 'keys are moving' : this.findUnrepaired();
  }

  /** The work that is left for anti-entropy, or null. */
  findUnrepaired(): string | null {
    const { newest, number, settings } = this.layouts;
    // Tombstones are required to be gone only if no disk was lost, and no node was added or removed.
    const expectsCollection = collectsByClock(settings) && !this.#disks.hasLostDisk && number === 1;
    for (const key of this.#disks.keys.keys()) {
      const [first, ...others] = newest.placeKey(key).readers;
      const other = others.find((node) => !this.#disks.isEqual(key, first!, node));
      if (other !== undefined) return `${first} and ${other} differ in ${key}`;

      const stored = this.#disks.diskOf(first!).rows.get(key);
      if (!expectsCollection || stored?.row.live !== false) continue;
      // Collection is required only if natural replicas alone have written the key. Each writer in a version vector
      // (an actor) is a disk in some term, and in term 0 a disk writes only as a natural replica.
      const hasOnlyReplicaWrites = stored.versions.clock.every(([actor]) => termOfActor(actor) === 0);
      if (hasOnlyReplicaWrites) return `the tombstone of ${key} is still there`;
    }
    return null;
  }

  restMark(): number {
    return this.#disks.updates;
  }

  conclude(): void {
    if (!this.#disks.hasLostDisk && !this.#hints.hasExpired) this.#quorums.checkSurvival();
    this.#checkStatus();
  }

  /** Checks what nodes report about their keys, because the supervisor compares nodes by these reports. */
  #checkStatus(): void {
    const running = [...this.#world.nodes.values()].filter(
      ({ id, status }) =>
        status?.layout === this.layouts.number && nodesOfLayout(this.layouts.newest.layout).includes(id),
    );
    for (const [i, node] of running.entries()) {
      const rows = [...this.#disks.diskOf(node.id).rows.values()];
      const living = rows.filter(({ versions }) => versions.siblings.some(({ value }) => value !== null));
      must(node.status!.keys === living.length, 'a node counts the keys that have a value', () => ({
        node: node.id,
        counted: node.status!.keys,
        there: living.length,
      }));
      for (const other of running.slice(i + 1)) this.#checkDigests(node, other);
    }
  }

  /** Each node reports, for each other node, a digest of the keys that both should have (`shared`). */
  #checkDigests(one: SimNode<LeaderlessStatus>, other: SimNode<LeaderlessStatus>): void {
    const keys = new Set([one, other].flatMap(({ id }) => [...this.#disks.diskOf(id).rows.keys()]));
    const shared = [...keys].filter((key) => {
      const replicas = this.layouts.newest.placeKey(key).keepers;
      return replicas.includes(one.id) && replicas.includes(other.id);
    });
    const areEqual = shared.every((key) => this.#disks.isEqual(key, one.id, other.id));
    must(
      (one.status!.shared[other.id] === other.status!.shared[one.id]) === areEqual,
      'the digests of two nodes are equal exactly if both have the same versions',
      () => ({ nodes: [one.id, other.id].join(), areEqual }),
    );
  }
}
