/**
 * Checks hinted handoff: a fallback node must keep a hint until the write is safe, and must count its hints correctly.
 *
 * Example: n4 holds a write of x for n3, which is down. `home` names this natural replica. n4 may remove the hint only
 * if the disk of n3 has the write, if the hint has expired, or if x has moved away from n3.
 */
import type { LeaderlessMessage } from '../../../replication/leaderless/message.ts';
import { parseVersions } from '../../../replication/leaderless/siblings.ts';
import type { LeaderlessStatus } from '../../../replication/leaderless/status.ts';
import { includesClock, joinClocks } from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import type { Turn } from '../turn.ts';
import type { DiskChanges } from './disks.ts';
import type { LeaderlessFacts } from './facts.ts';

/** Each check gets the changes that one turn has made on the disk of its node. */
export class HintRules {
  /** True once a hint has expired. Its write may then never reach all replicas. */
  hasExpired = false;
  readonly #facts: LeaderlessFacts;

  constructor(facts: LeaderlessFacts) {
    this.#facts = facts;
  }

  check(changes: DiskChanges, turn: Turn<LeaderlessStatus>): void {
    this.#recordNewHints(changes, turn);
    this.#checkRemovals(changes, turn);
    if (turn.after !== null) this.#checkCounts(changes, turn.after);
  }

  #recordNewHints({ node, addedHints }: DiskChanges, turn: Turn<LeaderlessStatus>): void {
    const { everHinted } = this.#facts.disks;
    for (const { home, key, text } of addedHints)
      everHinted.add(`${node} ${home} ${key}`, parseVersions(text).clock);

    // If the key has moved, the turn that receives a hint may readdress it at once, so that no disk shows the original.
    for (const input of turn.inputs) {
      const message = input.type === 'message' ? (input.message as LeaderlessMessage) : null;
      if (message?.class === 'hint' && this.#hasMoved(message.key, message.home, turn))
        everHinted.add(`${node} ${message.home} ${message.key}`, message.versions.clock);
    }
  }

  #checkRemovals({ node, addedHints, removedHints }: DiskChanges, turn: Turn<LeaderlessStatus>): void {
    const { disks, known, settings } = this.#facts;
    for (const { home, key, text, wall } of removedHints) {
      // The write is safe if the natural replica has it, or if a newer hint has taken the place of this one.
      const newerHint = addedHints.find((hint) => hint.home === home && hint.key === key)?.text ?? null;
      const safe = joinClocks(parseVersions(newerHint).clock, disks.everKnown(home, key));
      if (includesClock(safe, known.uncollected(key, parseVersions(text).clock))) continue;

      const isExpired = turn.inputs.some((input) => input.wall - wall >= settings.hintTtlMs);
      this.hasExpired ||= isExpired;
      const mayGo = isExpired || this.#hasMoved(key, home, turn);
      must(mayGo, 'a hint stays until its home has the write, or its time is up', { node, home, key, text });
    }
  }

  #checkCounts({ node }: DiskChanges, { hints }: LeaderlessStatus): void {
    const { created, delivered, expired, moved } = hints;
    const held = Object.values(hints.held).reduce((sum, count) => sum + count, 0);
    const onDisk = this.#facts.disks.diskOf(node).hints.length;
    const isBalanced = held === onDisk && created === held + delivered + expired + moved;
    must(isBalanced, 'each hint is counted as held, delivered, expired or moved', () => ({
      node,
      hints: JSON.stringify(hints),
    }));
  }

  /** True if `replica` takes no writes of the key in some layout that the node may have used in this turn. */
  #hasMoved(key: string, replica: string, { before }: Turn<LeaderlessStatus>): boolean {
    const rings = this.#facts.layouts.since(before?.layout ?? 1);
    return rings.some((ring) => !ring.placeKey(key).writers.includes(replica));
  }
}
