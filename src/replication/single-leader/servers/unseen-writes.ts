/**
 * Remembers the ways in which a database server can lose a write that no log position shows. The first two stay until a reset.
 *
 * - A follower takes writes, as Redis does with `replica-read-only no`. Its offset stays the same, digests are compared
 *   only while writes pause, and its next full copy discards the write.
 * - A leader crashes, and leads again. A PostgreSQL session with `synchronous_commit = off` may have got an
 *   acknowledgement for a commit that was only in memory, and no probe can see the settings of a session.
 * - A client commits at a logical subscriber of PostgreSQL. That may be DDL which the subscriber needs, or a row that the
 *   leader lacks. The next comparison of their data decides.
 */
import type { SeenEvent } from '../../events/event.ts';
import type { NodeId } from '../../node-id.ts';
import type { Comparison, HealthNote } from '../../status/observer.ts';
import { KillDoubts, type DumpedKillDoubts } from './kill-doubts.ts';
import type { ServerStatus } from './status.ts';

export interface DumpedUnseenWrites {
  readonly writable: readonly NodeId[];
  readonly crashed: readonly NodeId[];
  readonly uncompared: readonly NodeId[];
  readonly kills: DumpedKillDoubts;
}

export class UnseenWrites {
  readonly #kills: KillDoubts;
  readonly #writable: Set<NodeId>;
  readonly #crashed: Set<NodeId>;
  readonly #lastLocalCommits = new Map<NodeId, string>();
  /** The followers whose data have not been compared since their last `localCommit`. */
  readonly #uncompared: Set<NodeId>;

  constructor(dumped?: DumpedUnseenWrites) {
    this.#kills = new KillDoubts(dumped?.kills);
    this.#writable = new Set(dumped?.writable);
    this.#crashed = new Set(dumped?.crashed);
    this.#uncompared = new Set(dumped?.uncompared);
  }

  get hasCrashedLeader(): boolean {
    return this.#crashed.size > 0;
  }

  /** replab's own clients never choose asynchronous commits, so a crash matters only if there may be others. */
  noteAnswer(node: NodeId, status: ServerStatus, mayHaveOtherClients: () => boolean): void {
    const { leads, isWritableFollower, localCommit, allowsAsyncCommit = false } = status;
    if (isWritableFollower === true) this.#writable.add(node);
    if (localCommit !== undefined && localCommit !== this.#lastLocalCommits.get(node)) {
      this.#lastLocalCommits.set(node, localCommit);
      this.#uncompared.add(node);
    }

    const losesAtKill = leads && (allowsAsyncCommit || status.losesAtKill === true);
    // A node that returns as a follower has been replaced, and the new epoch has a note of its own.
    const hasCrashed = this.#kills.noteAnswer(node, { leads: true, losesAtKill });
    if (hasCrashed && leads && (status.losesAtKill === true || mayHaveOtherClients()))
      this.#crashed.add(node);
  }

  noteComparisons(compared: Readonly<Record<NodeId, Comparison>>): void {
    for (const node of this.#uncompared) if (compared[node]?.ageMs === 0) this.#uncompared.delete(node);
  }

  noteEvent(event: SeenEvent): void {
    this.#kills.noteEvent(event);
  }

  noteOrderlyEnd(node: NodeId): void {
    this.#kills.noteOrderlyEnd(node);
  }

  listNotes(): readonly HealthNote[] {
    const describe = (brief: string, reason: string): HealthNote => ({
      text: `${brief}: ${reason}`,
      topic: 'writes-at-risk',
      brief,
    });
    return [
      ...Array.from(this.#writable, (node) =>
        describe(
          `${node} may have taken writes as a follower`,
          'it was not read-only, and replab cannot count them',
        ),
      ),
      ...Array.from(this.#uncompared, (node) =>
        describe(
          `${node} may have taken writes as a follower`,
          'a client has committed there, and replab cannot tell before it compares the data at rest',
        ),
      ),
      ...Array.from(this.#crashed, (node) =>
        describe(
          `${node} may have lost commits in a crash`,
          'replab cannot tell if a client committed asynchronously',
        ),
      ),
    ];
  }

  dump(): DumpedUnseenWrites {
    return {
      writable: [...this.#writable],
      crashed: [...this.#crashed],
      uncompared: [...this.#uncompared],
      kills: this.#kills.dump(),
    };
  }
}
