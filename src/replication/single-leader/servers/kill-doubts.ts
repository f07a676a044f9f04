/**
 * Tracks the servers whose disks may have silently lost commits in a kill. Such a disk is called *doubtful*.
 *
 * Example: PostgreSQL with `synchronous_commit = off` acknowledges a commit before it is on disk, and so reports
 * `losesAtKill`. A kill can take its last commits, and its offset after the restart does not show that. If it leads again,
 * replab cannot claim that no write was lost. The same holds for a saved copy of such a disk. A clean shutdown loses nothing.
 */
import type { NodeId } from '../../node-id.ts';
import type { SeenEvent } from '../../events/event.ts';

/** The part of `KillDoubts` that is saved for the next supervisor of the cluster. */
export interface DumpedKillDoubts {
  readonly doubtful: readonly NodeId[];
  readonly withDoubtfulCopy: readonly NodeId[];
}

export class KillDoubts {
  /** The nodes whose last answer had `losesAtKill`, and that have not shut down cleanly since. */
  readonly #atRisk = new Set<NodeId>();
  /** The nodes whose disks may lack writes, and that have not led since. */
  readonly #doubtful: Set<NodeId>;
  /** The nodes whose disks were saved while they were at risk or doubtful. */
  readonly #withDoubtfulCopy: Set<NodeId>;

  constructor(dumped?: DumpedKillDoubts) {
    this.#doubtful = new Set(dumped?.doubtful);
    this.#withDoubtfulCopy = new Set(dumped?.withDoubtfulCopy);
  }

  /** The servers at risk are saved as doubtful, because they die with the supervisor if that is killed. */
  dump(): DumpedKillDoubts {
    return {
      doubtful: [...this.#doubtful.union(this.#atRisk)],
      withDoubtfulCopy: [...this.#withDoubtfulCopy],
    };
  }

  /** True if the node has begun to lead from a doubtful disk. */
  noteAnswer(
    node: NodeId,
    { leads, losesAtKill }: { readonly leads: boolean; readonly losesAtKill?: boolean },
  ): boolean {
    if (losesAtKill === true) this.#atRisk.add(node);
    else this.#atRisk.delete(node);
    return leads && this.#doubtful.delete(node);
  }

  noteEvent(event: SeenEvent): void {
    const { node, name } = event;
    if (node === null) return;
    const isAtRisk = this.#atRisk.has(node);
    if (event.name === 'stopped' && event.fields.signal !== 'SIGKILL') this.noteOrderlyEnd(node);
    else if (isAtRisk && ['killed', 'exited', 'stopped'].includes(name)) this.#doubtful.add(node);
    else if (name === 'disk-saved' && (isAtRisk || this.#doubtful.has(node)))
      this.#withDoubtfulCopy.add(node);
    else if (name === 'disk-restored' && this.#withDoubtfulCopy.has(node)) this.#doubtful.add(node);
    else if (name === 'wiped') this.#doubtful.delete(node);
  }

  noteOrderlyEnd(node: NodeId): void {
    this.#atRisk.delete(node);
  }
}
