/**
 * Remembers the two ways in which a database server can lose a write that no log position shows. Both stay until a reset.
 *
 * - A follower takes writes, as Redis does with `replica-read-only no`. Its offset stays the same, digests are compared
 *   only while writes pause, and its next full copy discards the write.
 * - A leader crashes, and leads again. A PostgreSQL session with `synchronous_commit = off` may have got an
 *   acknowledgement for a commit that was only in memory, and no probe can see the settings of a session.
 */
import type { SeenEvent } from '../../events/event.ts';
import type { NodeId } from '../../node-id.ts';
import type { HealthNote } from '../../status/observer.ts';
import { KillDoubts, type DumpedKillDoubts } from './kill-doubts.ts';
import type { ServerStatus } from './status.ts';

export interface DumpedUnseenWrites {
  readonly writable: readonly NodeId[];
  readonly crashed: readonly NodeId[];
  readonly kills: DumpedKillDoubts;
}

export class UnseenWrites {
  readonly #kills: KillDoubts;
  readonly #writable: Set<NodeId>;
  readonly #crashed: Set<NodeId>;

  constructor(dumped?: DumpedUnseenWrites) {
    this.#kills = new KillDoubts(dumped?.kills);
    this.#writable = new Set(dumped?.writable);
    this.#crashed = new Set(dumped?.crashed);
  }

  get hasCrashedLeader(): boolean {
    return this.#crashed.size > 0;
  }

  /** replab's own clients never choose asynchronous commits, so a crash matters only if there may be others. */
  noteAnswer(node: NodeId, status: ServerStatus, mayHaveOtherClients: () => boolean): void {
    const { leads, isWritableFollower, allowsAsyncCommit = false } = status;
    if (isWritableFollower === true) this.#writable.add(node);
    const losesAtKill = leads && (allowsAsyncCommit || status.losesAtKill === true);
    // A node that returns as a follower has been replaced, and the new epoch has a note of its own.
    const hasCrashed = this.#kills.noteAnswer(node, { leads: true, losesAtKill });
    if (hasCrashed && leads && (status.losesAtKill === true || mayHaveOtherClients()))
      this.#crashed.add(node);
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
      ...Array.from(this.#crashed, (node) =>
        describe(
          `${node} may have lost commits in a crash`,
          'replab cannot tell if a client committed asynchronously',
        ),
      ),
    ];
  }

  dump(): DumpedUnseenWrites {
    return { writable: [...this.#writable], crashed: [...this.#crashed], kills: this.#kills.dump() };
  }
}
