import type { HitView } from '../../../model/snapshot.ts';
import type { ProcessIdentity } from '../../os/process-identity.ts';
import type { ConditionHits } from '../../../faults/machine.ts';

const noProcess = 'supervisor';

type Counts = Readonly<Record<string, number>>;

/**
 * The hits of faults on nodes, by fault, as a sum over all processes of a node. Each process counts its own hits and
 * reports them. Hits after its last report are lost with it.
 */
export class NodeHits {
  /** The latest counts of each process, by fault. */
  readonly #said = new Map<string, Map<string, Counts>>();

  note(process: ProcessIdentity, hits: ConditionHits): void {
    for (const [fault, counts] of Object.entries(hits)) {
      const said = this.#said.get(fault) ?? new Map<string, Counts>();
      this.#said.set(fault, said.set(`${process.pid} ${process.startTime}`, counts));
    }
  }

  /** Adds hits that the supervisor counts, because no process of the node can. */
  count(fault: string, hits: Counts): void {
    const said = this.#said.get(fault) ?? new Map<string, Counts>();
    const before = said.get(noProcess) ?? {};
    const sums = Object.entries(hits).map(([what, count]) => [what, (before[what] ?? 0) + count] as const);
    this.#said.set(fault, said.set(noProcess, { ...before, ...Object.fromEntries(sums) }));
  }

  /** The counts of a fault. Those in `names` that no process has reported are 0. */
  of(fault: string, names: readonly string[]): HitView {
    const counts: Record<string, number> = Object.fromEntries(names.map((name) => [name, 0]));
    for (const one of this.#said.get(fault)?.values() ?? []) {
      for (const [what, count] of Object.entries(one)) counts[what] = (counts[what] ?? 0) + count;
    }
    return { byClass: {}, payload: 0, bytes: 0, connections: 0, counts };
  }

  forget(fault: string): void {
    this.#said.delete(fault);
  }
}
