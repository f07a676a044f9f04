/**
 * Counts the changes that would be lost with a node, because no other running node has them (`ShardReport.soleCopies`).
 *
 * The last answer of each node is remembered, so that the count also works after the node has died. If n1 last answered
 * with 259 changes, and the others have 200 of them, then n1 had at least 59 that no running node has, and each running
 * node lacks at least 59.
 */
import { someOf } from '../../lib/text.ts';
import type { NodeId } from '../node-id.ts';
import { formatDistance } from '../status/distance.ts';
import type { HealthNote, ShardReport } from '../status/observer.ts';

export interface CopyReport {
  readonly soleCopies: NonNullable<ShardReport['soleCopies']>;
  /** The largest of the amounts that only a silent node has; 0 if none is known. */
  readonly missingAtLeast: number;
  readonly notes: readonly HealthNote[];
}

/** `Holding` says which changes a node has, such as a version vector. */
export class SoleCopies<Holding> {
  readonly #countSole: (own: Holding, others: readonly Holding[]) => number;
  readonly #unit: string;
  readonly #last = new Map<NodeId, Holding>();

  constructor(countSole: (own: Holding, others: readonly Holding[]) => number, unit: string) {
    this.#countSole = countSole;
    this.#unit = unit;
  }

  /** `answers` has the members that answered in this round. */
  report(members: readonly NodeId[], answers: ReadonlyMap<NodeId, Holding>): CopyReport {
    for (const [id, holding] of answers) this.#last.set(id, holding);

    const soleCopies: Record<NodeId, number> = {};
    for (const [id, own] of this.#last) {
      const others = [...answers].filter(([other]) => other !== id).map(([, holding]) => holding);
      if (members.includes(id) && answers.size > 0) soleCopies[id] = this.#countSole(own, others);
    }

    const silent = Object.entries(soleCopies).filter(([id, amount]) => amount > 0 && !answers.has(id));
    const [worst] = silent.toSorted((a, b) => b[1] - a[1]);
    if (worst === undefined) return { soleCopies, missingAtLeast: 0, notes: [] };
    const [id, missingAtLeast] = worst;
    const had = `${id} had at least ${formatDistance(missingAtLeast, this.#unit)}`;
    const note: HealthNote = {
      text: `${had} that no other running node has`,
      topic: 'writes-at-risk',
      brief: `only ${had}`,
    };
    return { soleCopies, missingAtLeast, notes: [note] };
  }

  forget(): void {
    this.#last.clear();
  }
}

/** The note for leaders that have lost a disk. It may have acknowledged writes after its last probe, which no count includes. */
export function describeWipedLeaders(nodes: readonly NodeId[]): readonly HealthNote[] {
  if (nodes.length === 0) return [];
  const text = `the old disk of ${someOf(nodes)} may have had acknowledged writes that no other disk has`;
  return [{ text, topic: 'writes-at-risk', brief: 'acknowledged writes may be gone with a disk' }];
}
