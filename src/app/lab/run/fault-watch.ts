import type { FaultView, HitView, LinkView } from '../../../model/snapshot.ts';
import { faultKinds } from '../../../faults/faults.ts';
import type { CommandLine } from '../lab.ts';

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

  /**
   * A node sends nothing to a home that it has given up on, so a fault between the two holds back no data. It had an
   * effect all the same: the write went to a stand-in.
   */
  recordDetour({ node, homes }: Detour, links: readonly Pick<LinkView, 'from' | 'to' | 'faults'>[]): void {
    for (const { from, to, faults } of links) {
      const isBetween = (from === node && homes.includes(to)) || (to === node && homes.includes(from));
      if (isBetween) for (const id of faults) this.#effective.add(id);
    }
  }

  /** Records faults that expired. `unhit`: those without an effect. */
  recordExpired(ids: readonly string[], unhit: readonly string[]): void {
    for (const id of ids) if (!unhit.includes(id)) this.#effective.add(id);
  }

  missed(): readonly Injected[] {
    return [...this.#injected.values()].filter(({ id }) => !this.#effective.has(id));
  }
}

/** A write that `node` gave to stand-ins instead of these homes. */
interface Detour {
  readonly node: string;
  readonly homes: readonly string[];
}

/** Null if the command was no write with stand-ins. */
export function findDetour(document: object | null): Detour | null {
  const { node, standIns = [] } = (document ?? {}) as {
    readonly node?: string;
    readonly standIns?: readonly { readonly home: string }[];
  };
  return node === undefined || standIns.length === 0
    ? null
    : { node, homes: standIns.map(({ home }) => home) };
}

function hadEffect(hit: HitView): boolean {
  if (hit.counts['fired'] === 1) return true;
  const onLinks = Object.keys(hit.byClass).length > 0 || hit.bytes > 0 || hit.connections > 0;
  // A poll begins an election, so a fault that hit one has kept a node out of that election.
  const hitElection = (hit.byClass['poll'] ?? 0) > 0;
  return onLinks ? hit.payload > 0 || hitElection : Object.values(hit.counts).some((count) => count > 0);
}
