/**
 * Sums the hits of the faults on nodes, such as a skewed clock. Hits count how often a fault has had an effect.
 *
 * Each process counts its own hits and reports its totals. For example, n1 reports 3 and later 5 for the fault f1, restarts,
 * and reports 2. The sum is 7. Hits after the last report of a process are lost with it.
 */
import type { HitView } from '../../../model/snapshot.ts';
import type { ProcessIdentity } from '../../os/process-identity.ts';
import type { ConditionHits } from '../../../faults/machine.ts';

const supervisorKey = 'supervisor';

type Counts = Readonly<Record<string, number>>;

export class NodeHits {
  /** The latest counts of each process, by fault. */
  readonly #counts = new Map<string, Map<string, Counts>>();

  note(process: ProcessIdentity, hits: ConditionHits): void {
    for (const [fault, counts] of Object.entries(hits)) {
      this.#counts.getOrInsert(fault, new Map()).set(`${process.pid} ${process.startTime}`, counts);
    }
  }

  /** Adds hits that the supervisor counts, because no process of the node can. */
  count(fault: string, hits: Counts): void {
    const byProcess = this.#counts.getOrInsert(fault, new Map());
    const before = byProcess.get(supervisorKey) ?? {};
    const sums = Object.entries(hits).map(([what, count]) => [what, (before[what] ?? 0) + count] as const);
    byProcess.set(supervisorKey, { ...before, ...Object.fromEntries(sums) });
  }

  /** The counts of a fault. Those in `names` that no process has reported are 0. */
  of(fault: string, names: readonly string[]): HitView {
    const counts: Record<string, number> = Object.fromEntries(names.map((name) => [name, 0]));
    for (const ofProcess of this.#counts.get(fault)?.values() ?? []) {
      for (const [what, count] of Object.entries(ofProcess)) counts[what] = (counts[what] ?? 0) + count;
    }
    return { byClass: {}, payload: 0, bytes: 0, connections: 0, counts };
  }

  forget(fault: string): void {
    this.#counts.delete(fault);
  }
}
