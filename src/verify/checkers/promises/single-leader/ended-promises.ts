import type { Happening, ClusterSetup } from '../../../history/setup.ts';
import { diskLossBy } from '../../../../replication/events/disk-loss.ts';
import { copiesRequired, type Copies } from '../../../../replication/single-leader/ack-rule.ts';
import type { FailoverSettings } from '../../../../replication/single-leader/failover-options.ts';
import { readSettings } from '../../../../replication/single-leader/settings.ts';
import { isRunningAfter } from '../../node-events.ts';
import type { HappenedEvent } from '../promise.ts';
import { peekFields, isOneOf, type EventName } from '../../../../replication/events/event.ts';
import type { FailoverCourse } from './failover-course.ts';

/** The events that ended promises of a cluster with one leader for each shard, as clauses; null: there was none. */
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
}

const none: Copies = { count: 0, node: null };

const otherEvents: readonly EventName[] = [
  'promote',
  'failover-chosen',
  'members',
  'node-removed',
  'set',
  'sync-degraded',
  'designated',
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
  const replay = new Replay(setup, nodes, failovers);
  for (const one of happened) replay.add(one);
  return replay.course();
}

class Replay {
  readonly #nodes: readonly string[];
  readonly #leaders: (string | null)[];
  /** Nodes that are not running. */
  readonly #down: Set<string>;
  readonly #lostDisks = new Set<string>();
  readonly #failovers: FailoverCourse;
  /** Nodes that led before. A write that they acknowledged may be on no later leader yet. */
  readonly #formerLeaders = new Set<string | null>();
  #copies: Copies;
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
    this.#copies = troubles.includes('degraded') ? none : this.#requiredCopies(options['sync'] ?? 'none');
    this.#isApplied = options['ack'] === 'applied' && !failovers.haveMembersChanged;
    if (roles.includes('leader.old'))
      this.#takeOver(
        'two nodes led when the load began',
        readSettings({ failover: options['failover'] ?? 'manual' }).failover,
      );
  }

  course(): EndedPromises {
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
    const [order, choice] = [peekFields(event, 'promote'), peekFields(event, 'failover-chosen')];
    if (isOneOf(name, 'reset')) this.#recordLoss('the cluster began anew');
    if (isOneOf(name, 'sync-degraded')) this.#copies = none;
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
    const named = (order ?? choice)?.shard;
    const shard = typeof named === 'number' ? named : 0;
    if (order !== undefined) this.#promote(node, shard, order.force === true, order.handover !== false);
    if (choice !== undefined) {
      this.#formerLeaders.add(this.#leaders[shard] ?? null);
      this.#leaders[shard] = node;
      if (this.#copies.node === node) this.#weaken({ count: 1, node: null });
      this.#takeOver(`${node} took over`, choice.by === 'quorum' ? 'quorum' : 'naive');
    }
  }

  /** Events do not show which nodes took part in the choice of the leader, so only the settings count. */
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
    const isGone = (one: string | null): boolean => one === null || this.#lostDisks.has(one);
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
    const old = this.#leaders[shard] ?? null;
    if (old === node) return;
    this.#leaders[shard] = node;
    this.#moved ??= `${node} became the leader`;
    const isGone = (one: string): boolean => this.#down.has(one) || this.#lostDisks.has(one);
    const { count, node: named } = this.#copies;
    if (force || !mayHandOver || old === null || isGone(old)) {
      const how = `${node} became the leader ${force ? 'by force' : `without ${old ?? 'an old one'}`}`;
      this.#discarded ??= `${how}, and what only others had was given up`;
      const gone = this.#nodes.filter((one) => one !== old && isGone(one));
      const isAnyLeft = named === null ? gone.length < count : !gone.includes(named);
      const hadToHold = (count >= this.#nodes.length - 1 || named === node) && !this.#lostDisks.has(node);
      const isCounted = !this.#failovers.haveMembersChanged;
      // A leader that runs on can acknowledge more writes after the choice, as if the choice had been forced.
      const isBlind = force || (old !== null && !isGone(old));
      const isKept = this.#failovers.isSafeByVotes || (isCounted && (isBlind ? hadToHold : isAnyLeft));
      if (!isKept) this.#lost ??= `${how}, which did not have to hold every acknowledged write`;
    }
    if (named === node) this.#copies = { count, node: null };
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
