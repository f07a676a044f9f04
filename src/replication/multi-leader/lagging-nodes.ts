/**
 * Finds the lagging nodes of a multi-leader cluster, for `replab status`. Under load, each leader nearly always lacks
 * some recent write of another one, which deserves no warning. So a node counts as lagging if it lacks something that
 * another node already had a second ago.
 */
import type { NodeId } from '../node-id.ts';
import { formatDistance } from '../status/distance.ts';
import { ordinaryLagMs, type ReportedFinding } from '../status/observer.ts';

/** For each origin (a node that takes writes), a position in its writes. */
type Positions = Readonly<Record<string, number>>;

interface Progress {
  readonly have: Positions;
  /** How much the node lacks, in `unit`; null if that is not known. */
  readonly behind: number | null;
}

export class LaggingNodes {
  readonly #unit: string;
  /** The furthest positions in earlier rounds, the oldest first. Only one of them is older than an ordinary lag. */
  #samples: { readonly atMs: number; readonly furthest: Positions }[] = [];

  constructor(unit: string) {
    this.#unit = unit;
  }

  /** `replicas` has the nodes that answered in this round. */
  listFindings(replicas: Readonly<Record<NodeId, Progress>>, nowMs: number): readonly ReportedFinding[] {
    const furthest: Record<string, number> = {};
    for (const { have } of Object.values(replicas))
      for (const [origin, position] of Object.entries(have))
        furthest[origin] = Math.max(furthest[origin] ?? 0, position);

    // The newest sample that is older than an ordinary lag says what every node should have by now.
    const oldAt = this.#samples.findLastIndex(({ atMs }) => nowMs - atMs >= ordinaryLagMs);
    const duePositions = Object.entries(this.#samples[oldAt]?.furthest ?? {});
    this.#samples = [...this.#samples.slice(Math.max(0, oldAt)), { atMs: nowMs, furthest }];

    const findings: ReportedFinding[] = [];
    for (const [node, { have, behind }] of Object.entries(replicas)) {
      // A change that no node has any more is a loss, and does not count as lag.
      const isLagging = duePositions.some(
        ([origin, duePosition]) => (have[origin] ?? 0) < Math.min(duePosition, furthest[origin] ?? 0),
      );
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
