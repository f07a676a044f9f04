/**
 * Under writes, each of several leaders nearly always lacks a change of another one. That is news only if the change is
 * old. So a node counts as lagging if it lacks something that another node already had a second ago.
 */
import type { NodeId } from '../node-id.ts';
import { formatDistance } from '../status/distance.ts';
import { ordinaryLagMs, type ReportedFinding } from '../status/observer.ts';

/** A position in the writes of each origin. */
type Positions = Readonly<Record<string, number>>;

interface Progress {
  readonly have: Positions;
  readonly behind: number | null;
}

export class LaggingNodes {
  readonly #unit: string;
  /** The furthest positions in earlier rounds, the oldest first. Only one of them is older than an ordinary lag. */
  #samples: { readonly atMs: number; readonly ends: Positions }[] = [];

  constructor(unit: string) {
    this.#unit = unit;
  }

  /** `replicas` has the nodes that answered in this round. */
  listFindings(replicas: Readonly<Record<NodeId, Progress>>, nowMs: number): readonly ReportedFinding[] {
    const ends: Record<string, number> = {};
    for (const { have } of Object.values(replicas))
      for (const [origin, position] of Object.entries(have))
        ends[origin] = Math.max(ends[origin] ?? 0, position);

    const old = this.#samples.findLastIndex(({ atMs }) => nowMs - atMs >= ordinaryLagMs);
    const due = Object.entries(this.#samples[old]?.ends ?? {});
    this.#samples = [...this.#samples.slice(Math.max(0, old)), { atMs: nowMs, ends }];

    const findings: ReportedFinding[] = [];
    for (const [node, { have, behind }] of Object.entries(replicas)) {
      // A change that no node has any more is lost, and not late.
      const isLagging = due.some(([origin, end]) => (have[origin] ?? 0) < Math.min(end, ends[origin] ?? 0));
      if (!isLagging || !behind) continue;
      const text = `is ${formatDistance(behind, this.#unit)} behind`;
      findings.push({ level: 'caution', node, text, topic: 'behind', next: null });
    }
    return findings;
  }

  forget(): void {
    this.#samples = [];
  }
}
