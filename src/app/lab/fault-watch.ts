import type { FaultView, HitView } from '../../model/snapshot.ts';
import { faultKinds } from '../../faults/faults.ts';
import type { CommandLine } from './lab.ts';

/** A fault that a lab injected. */
export interface Injected {
  readonly id: string;
  readonly text: string;
  readonly line: number;
}

/**
 * Tracks which faults of a lab had an effect. A fault that held back no message with data, or did nothing to its
 * node, proves nothing, even if all steps passed.
 */
export class FaultWatch {
  readonly #injected = new Map<string, Injected>();
  readonly #effective = new Set<string>();

  /** Whether the active faults have to be read before this command, because it may end them. */
  mustLookBefore({ words }: CommandLine): boolean {
    if (this.missed().length === 0) return false;
    const names = [
      'heal',
      'reset',
      'down',
      'restart',
      'kill',
      'stop',
      'expect-exit',
      ...Object.keys(faultKinds),
    ];
    return names.includes(words[0] ?? '');
  }

  /** Reads from a command's document which faults it injected or ended. */
  recordCommand({ line }: CommandLine, document: object | null): void {
    const { id, text, changed, healed } = (document ?? {}) as Partial<
      Injected & { changed: boolean; healed: readonly Pick<FaultView, 'id' | 'hit'>[] }
    >;
    if (typeof id === 'string' && /^f\d+$/.test(id) && typeof text === 'string' && changed === true) {
      this.#injected.set(id, { id, text, line });
    }
    for (const one of healed ?? []) this.recordHits(one);
  }

  recordHits({ id, hit }: Pick<FaultView, 'id' | 'hit'>): void {
    if (hadEffect(hit)) this.#effective.add(id);
  }

  /** Records faults that expired. `unhit`: those without an effect. */
  recordExpired(ids: readonly string[], unhit: readonly string[]): void {
    for (const id of ids) if (!unhit.includes(id)) this.#effective.add(id);
  }

  missed(): readonly Injected[] {
    return [...this.#injected.values()].filter(({ id }) => !this.#effective.has(id));
  }
}

function hadEffect(hit: HitView): boolean {
  const onLinks = Object.keys(hit.byClass).length > 0 || hit.bytes > 0 || hit.connections > 0;
  // A poll begins an election, so a fault that hit one has kept a node out of that election.
  const hitElection = (hit.byClass['poll'] ?? 0) > 0;
  return onLinks ? hit.payload > 0 || hitElection : Object.values(hit.counts).some((count) => count > 0);
}
