/**
 * Replays the events of a single-leader cluster during a load, to find those that ended its promises. For a cluster with
 * `--sync none`:
 *
 *     n2 is promoted, and the leader n1 hands over      `moved`
 *     n1 is killed, and n2 is promoted                  `moved`, `discarded` and `lost`
 *
 * If n2 had to hold each write before it was acknowledged, the second case would not set `lost`.
 */
import type { Happening, ClusterSetup } from '../../../history/setup.ts';
import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import { copiesRequired, type Copies } from '../../../../replication/single-leader/ack-rule.ts';
import type { FailoverSettings } from '../../../../replication/single-leader/failover-options.ts';
import { readSettings } from '../../../../replication/single-leader/settings.ts';
import { isRunningAfter } from '../../node-events.ts';
import type { HappenedEvent } from '../promise.ts';
import { peekFields, isOneOf, type EventName } from '../../../../replication/events/event.ts';
import type { FailoverCourse } from './failover-course.ts';

/** Each text is a clause that names the first event with this effect. Null: there was none. */
export interface EndedPromises {
  /** Another node became the leader. */
  readonly moved: string | null;
  /** Nodes may have discarded entries that they had shown, acknowledged or not. */
  readonly discarded: string | null;
  /** A node began again with an empty disk or an older one. */
  readonly replaced: string | null;
  /** Acknowledged writes may be lost. */
  readonly lost: string | null;
  /** Every follower had applied a write before it was acknowledged. */
  readonly isEverywhere: boolean;
  /** `rejoin=refuse` has kept a node out. */
  readonly hasKeptOut: boolean;
}

const noCopies: Copies = { count: 0, node: null };

const otherEvents: readonly EventName[] = [
  'promote',
  'failover-chosen',
  'members',
  'node-removed',
  'set',
  'sync-degraded',
  'designated',
  'kept-out',
  'reset',
];

export function canEndPromises(event: HappenedEvent): boolean {
  return (
    isOneOf(event.name, ...otherEvents) || isRunningAfter(event.name) !== null || diskLossBy(event) !== null
  );
}

export function endedPromisesOf(
  setup: ClusterSetup,
  nodes: readonly string[],
  happened: readonly Happening[],
  failovers: FailoverCourse,
): EndedPromises {
  const replay = new EventReplay(setup, nodes, failovers);
  for (const event of happened) replay.add(event);
  return { ...replay.result(), hasKeptOut: happened.some(({ name }) => name === 'kept-out') };
}

class EventReplay {
  readonly #nodes: readonly string[];
  readonly #leaders: (string | null)[];
  /** Nodes that are not running. */
  readonly #down: Set<string>;
  readonly #lostDisks = new Set<string>();
  readonly #failovers: FailoverCourse;
  /** Nodes that led before. A write that they acknowledged may be on no later leader yet. */
  readonly #formerLeaders = new Set<string | null>();
  /**
   * The copies on followers that every acknowledged write has for certain: their `count`, and one `node` that must be
   * among them.
   */
  #copies: Copies;
  /** Followers have always applied a write before they confirmed it (`--ack applied`). */
  #isApplied: boolean;
  #moved: string | null = null;
  #discarded: string | null = null;
  #replaced: string | null = null;
  #lost: string | null = null;

  constructor(setup: ClusterSetup, nodes: readonly string[], failovers: FailoverCourse) {
    const { writers, roles = [], down, troubles, options } = setup;
    this.#failovers = failovers;
    this.#nodes = nodes;
    this.#leaders = writers.map(([leader]) => leader ?? null);
    this.#down = new Set(down);
    this.#copies = troubles.includes('degraded') ? noCopies : this.#requiredCopies(options['sync'] ?? 'none');
    this.#isApplied = options['ack'] === 'applied' && !failovers.haveMembersChanged;
    if (roles.includes('leader.old'))
      this.#takeOver(
        'two nodes led when the load began',
        readSettings({ failover: options['failover'] ?? 'manual' }).failover,
      );
  }

  result(): Omit<EndedPromises, 'hasKeptOut'> {
    return {
      moved: this.#moved,
      discarded: this.#discarded,
      replaced: this.#replaced,
      lost: this.#lost,
      isEverywhere: this.#isApplied && this.#copies.count >= this.#nodes.length - 1,
    };
  }

  add(event: Happening): void {
    const { name, node, fields } = event;
    const { sync, ack } = fields;
    if (isOneOf(name, 'reset')) this.#recordLoss('the cluster began anew');
    if (isOneOf(name, 'sync-degraded')) this.#copies = noCopies;
    // Later writes may be on another follower than earlier ones.
    if (isOneOf(name, 'designated')) this.#weaken({ count: 1, node: null });
    if (isOneOf(name, 'set') && typeof sync === 'string') this.#weaken(this.#requiredCopies(sync));
    if (isOneOf(name, 'set') && ack !== undefined) this.#isApplied &&= ack === 'applied';
    if (node === null) return;

    const runs = isRunningAfter(name);
    if (runs === false) this.#down.add(node);
    if (runs === true) this.#down.delete(node);

    // The removed disk may have held the only copy beside that of the leader.
    if (isOneOf(name, 'node-removed')) this.#lostDisks.add(node);
    const loss = diskLossBy(event);
    if (loss === 'unsynced') this.#recordLoss(`the disk of ${node} forgot writes that it had not synced`);
    else if (loss !== null) {
      this.#lostDisks.add(node);
      const again = `${node} began again from an ${loss} disk`;
      this.#replaced ??= again;
      if (this.#mayHaveNoCopy())
        this.#recordLoss(`${again}, and no other had to hold every acknowledged write`);
    }

    const promotion = peekFields(event, 'promote');
    const election = peekFields(event, 'failover-chosen');
    const named = (promotion ?? election)?.shard;
    const shard = typeof named === 'number' ? named : 0;
    if (promotion !== undefined)
      this.#promote(node, shard, promotion.force === true, promotion.handover !== false);
    if (election !== undefined) {
      this.#formerLeaders.add(this.#leaders[shard] ?? null);
      this.#leaders[shard] = node;
      if (this.#copies.node === node) this.#weaken({ count: 1, node: null });
      this.#takeOver(`${node} took over`, election.by === 'quorum' ? 'quorum' : 'naive');
    }
  }

  /**
   * An automatic failover. Events do not show which nodes took part in the choice of the leader, so only the settings
   * count.
   */
  #takeOver(how: string, failover: FailoverSettings['failover']): void {
    this.#moved ??= how;
    this.#discarded ??= `${how}, and reads may have shown an old state, or writes that were given up`;
    const risk = this.#failovers.findRisk(failover);
    if (risk !== null) this.#lost ??= `${how}, and ${risk}`;
  }

  /**
   * True if a write may have been only on disks that are lost: that of a leader, and those of as many followers as
   * had to hold it.
   */
  #mayHaveNoCopy(): boolean {
    const { count, node } = this.#copies;
    const isGone = (holder: string | null): boolean => holder === null || this.#lostDisks.has(holder);
    return (
      [...this.#leaders, ...this.#formerLeaders].some(isGone) && this.#lostDisks.size > count && isGone(node)
    );
  }

  /**
   * A running leader hands over, and nothing is lost. If the leader is down, the most advanced of the nodes that
   * answer replaces it: a write is lost if every follower that held it was down or had lost its disk. With `--force`,
   * any node can become the leader: a write is kept for certain only if that node had to hold it.
   */
  #promote(node: string, shard: number, force: boolean, mayHandOver: boolean): void {
    const oldLeader = this.#leaders[shard] ?? null;
    if (oldLeader === node) return;
    this.#leaders[shard] = node;
    this.#moved ??= `${node} became the leader`;

    const isGone = (other: string): boolean => this.#down.has(other) || this.#lostDisks.has(other);
    const { count, node: requiredNode } = this.#copies;
    if (force || !mayHandOver || oldLeader === null || isGone(oldLeader)) {
      const how = `${node} became the leader ${force ? 'by force' : `without ${oldLeader ?? 'an old one'}`}`;
      this.#discarded ??= `${how}, and what only others had was given up`;

      const goneFollowers = this.#nodes.filter((other) => other !== oldLeader && isGone(other));
      const isHolderLeft =
        requiredNode === null ? goneFollowers.length < count : !goneFollowers.includes(requiredNode);
      const hadToHold =
        (count >= this.#nodes.length - 1 || requiredNode === node) && !this.#lostDisks.has(node);
      // A leader that runs on can acknowledge more writes after the choice, as if the choice had been forced.
      const actsAsForced = force || (oldLeader !== null && !isGone(oldLeader));
      const isSafeByCopies = !this.#failovers.haveMembersChanged && (actsAsForced ? hadToHold : isHolderLeft);
      if (!isSafeByCopies && !this.#failovers.isSafeByVotes)
        this.#lost ??= `${how}, which did not have to hold every acknowledged write`;
    }
    if (requiredNode === node) this.#copies = { count, node: null };
  }

  #recordLoss(why: string): void {
    this.#discarded ??= why;
    this.#lost ??= why;
  }

  /** Earlier writes have only the copies that were required then, so the weaker setting counts. */
  #weaken(next: Copies): void {
    const { count, node } = this.#copies;
    this.#copies = { count: Math.min(count, next.count), node: node === next.node ? node : null };
  }

  /** The copies that the option `sync` requires. */
  #requiredCopies(sync: string): Copies {
    const { count, node } = copiesRequired(readSettings({ sync }).sync, this.#nodes.length);
    return { count, node: this.#leaders.includes(node) ? null : node };
  }
}
