// Finds the nodes whose data have diverged, by their digests (hashes of all data). Digests can be compared only at the
// same point of a history, and under writes two nodes are seldom probed at one point. So the digests of one node, the
// reference, are remembered, and each other node is compared with them when it reaches such a point. The result stays
// until a later comparison replaces it.
//
// Example: the leader n1 shows the digest A at entry 96. Two seconds later n1 is at entry 300, and n2 shows B at entry
// 96. Then n2 has diverged at 96, also while it is down, until it shows a digest of n1 at a later entry.
import { someOf } from '../../lib/text.ts';
import type { DiskId, NodeId } from '../node-id.ts';
import {
  divergedFinding,
  type Comparison,
  type ProbeAnswer,
  type ReportedFinding,
  type SeenNode,
} from './observer.ts';

export interface DigestSample {
  /** A position with its chain hash, or a version vector. All nodes should have the same digest (`value`) at this point. */
  readonly point: string;
  readonly at: Comparison['at'];
  readonly value: string;
  /** Only with several regions. The nodes of one region copy one log, so their match says nothing about the others. */
  readonly region?: string | undefined;
}

/** The samples of each node in one round, the newest first. A node whose data cannot be compared now is left out. */
export type RoundSamples = ReadonlyMap<NodeId, readonly DigestSample[]>;

export interface ComparedData {
  readonly compared: Readonly<Record<NodeId, Comparison>>;
  readonly hasDiverged: boolean;
}

interface SampledDisk {
  readonly disk: DiskId;
  readonly samples: readonly DigestSample[];
}

interface Outcome extends Pick<Comparison, 'at'> {
  /** `disputed`: it differs from another node, and the reference has yet to show which of them is wrong. */
  readonly result: Comparison['result'] | 'disputed';
  readonly atMs: number;
}

/** The newest comparison of each disk of a shard. A result is forgotten with its disk, at `reset`, and when the supervisor ends. */
export class Comparisons {
  readonly #maxPastPoints: number;
  /** The digests of the reference by their points, the oldest first. */
  readonly #expected = new Map<string, string>();
  readonly #outcomes = new Map<DiskId, Outcome>();
  #reference: { readonly disk: DiskId; readonly leads: boolean } | null = null;
  /** The time of the newest round; null if there was none since `forget`. */
  #roundMs: number | null = null;

  /** How many earlier digests of the reference to keep. With 0, as for database servers, each round stands alone. */
  constructor(maxPastPoints = 4096) {
    this.#maxPastPoints = maxPastPoints;
  }

  note(answers: readonly ProbeAnswer[]): void {
    this.#roundMs = Math.max(0, ...answers.flatMap(({ atMs }) => atMs));
  }

  forget(): void {
    this.#expected.clear();
    this.#outcomes.clear();
    this.#reference = null;
    this.#roundMs = null;
  }

  /** Compares the nodes of the newest round. `leader` is the reference; if it is null, another node is chosen. */
  compare(
    nodes: readonly SeenNode[],
    leader: NodeId | null,
    round: RoundSamples,
    nowMs: number,
  ): ComparedData {
    const sampled = nodes.map(({ id, disk, isAudited }) => ({
      disk,
      samples: isAudited ? (round.get(id) ?? []) : [],
    }));
    if (this.#roundMs !== null) {
      const reference = nodes.find(({ id }) => id === leader) ?? this.#chooseReference(sampled);
      if (reference !== undefined) this.#setReference(reference.disk, leader !== null);
      this.#compareWithReference(sampled, this.#roundMs);
      this.#noteDisputes(sampled, this.#roundMs);
    }

    for (const disk of this.#outcomes.keys())
      if (!nodes.some((node) => node.disk === disk)) this.#outcomes.delete(disk);
    return { compared: this.#view(nodes, nowMs), hasDiverged: this.#hasDiverged() };
  }

  #hasDiverged(): boolean {
    return this.#outcomes.values().some(({ result }) => result !== 'same');
  }

  /**
   * Without a leader, the reference is a node with which the most others agree now. During a divergence it must be known
   * to match the last reference, or the nodes that differ could clear one another. Only if the disk of that reference is
   * gone, and no node has matched it, can any node take its place.
   */
  #chooseReference(nodes: readonly SampledDisk[]): SampledDisk | undefined {
    const lastReference = nodes.find(({ disk }) => disk === this.#reference?.disk);
    const matching = nodes.filter(({ disk }) => this.#outcomes.get(disk)?.result === 'same');
    const mayChooseAny = !this.#hasDiverged() || (lastReference === undefined && matching.length === 0);
    const others = mayChooseAny ? nodes : matching;
    const candidates = [...new Set(lastReference === undefined ? others : [lastReference, ...others])];
    const groups = Map.groupBy(
      candidates.filter(({ samples }) => samples.length > 0),
      ({ samples }) => `${samples[0]!.point} ${samples[0]!.value}`,
    );
    return [...groups.values()].toSorted((a, b) => b.length - a.length)[0]?.[0];
  }

  /** The results are relative to the reference, so they must be adjusted when another disk becomes the reference. */
  #setReference(disk: DiskId, leads: boolean): void {
    const lastReference = this.#reference?.disk;
    this.#reference = { disk, leads };
    if (disk === lastReference) return;

    this.#expected.clear();
    const outcome = this.#outcomes.get(disk);
    if (outcome?.result === 'same') {
      if (!leads) return;
      // A node that matched the old reference later than the new leader did is known to equal the new leader only up to
      // that leader's last match. So its result goes back to that match.
      for (const [other, { result, atMs }] of this.#outcomes)
        if (result === 'same' && atMs > outcome.atMs) this.#outcomes.set(other, outcome);
      return;
    }

    this.#outcomes.delete(disk);
    if (outcome?.result !== 'diverged') return;
    // A diverged follower was promoted. Now the old reference is the one that has diverged, and its matches are void.
    for (const [other, { result }] of this.#outcomes) if (result === 'same') this.#outcomes.delete(other);
    this.#outcomes.set(lastReference!, outcome);
  }

  #compareWithReference(nodes: readonly SampledDisk[], atMs: number): void {
    const expected = this.#expected;
    const reference = nodes.find(({ disk }) => disk === this.#reference?.disk);

    // Forget the oldest digests of the reference, and remember its new ones.
    for (const point of expected.keys()) {
      if (expected.size <= this.#maxPastPoints) break;
      expected.delete(point);
    }
    for (const { point, value } of reference?.samples.toReversed() ?? []) expected.set(point, value);

    // Each other node is compared at its newest point for which the reference has shown a digest.
    const compared = nodes.flatMap((node) => {
      const sample = node.samples.find(({ point }) => expected.has(point));
      return node === reference || sample === undefined ? [] : { node, sample };
    });
    const isMatch = ({ point, value }: DigestSample): boolean => expected.get(point) === value;

    // With several regions, a match counts only if it spans two of them, or if it ends a divergence.
    const referenceRegion = reference?.samples[0]?.region;
    const spansRegions = (point: string): boolean =>
      referenceRegion === undefined ||
      compared.some(
        ({ sample }) => sample.point === point && sample.region !== referenceRegion && isMatch(sample),
      );
    for (const { node, sample } of compared) {
      const wasSuspect = (this.#outcomes.get(node.disk)?.result ?? 'same') !== 'same';
      if (!isMatch(sample)) this.#record(node, sample, 'diverged', atMs);
      else if (wasSuspect || spansRegions(sample.point)) {
        this.#record(node, sample, 'same', atMs);
        if (reference !== undefined) this.#record(reference, sample, 'same', atMs);
      }
    }
  }

  /**
   * Records a result, unless it is for an older point than the last result: a match from before a divergence must not end
   * it. The newest point of a node always counts, because a rewind can take the node back.
   */
  #record(
    { disk, samples }: SampledDisk,
    { point, at }: DigestSample,
    result: Outcome['result'],
    atMs: number,
  ): void {
    const last = this.#outcomes.get(disk);
    const isOutdated = point !== samples[0]?.point && (at ?? 0) < (last?.at ?? 0);
    if (!isOutdated) this.#outcomes.set(disk, { result, at, atMs });
    // A node that is cut off may offer only older points than its last match. It is still being compared.
    else if (result === 'same' && last?.result === 'same') this.#outcomes.set(disk, { ...last, atMs });
  }

  /** Two nodes can differ at a point for which the reference has shown no digest. */
  #noteDisputes(nodes: readonly SampledDisk[], atMs: number): void {
    const unsuspected = nodes.filter(
      ({ disk, samples }) => samples.length > 0 && this.#outcomes.get(disk)?.result !== 'diverged',
    );
    for (const group of Map.groupBy(unsuspected, ({ samples }) => samples[0]!.point).values()) {
      if (new Set(group.map(({ samples }) => samples[0]!.value)).size === 1) continue;
      for (const node of group) this.#record(node, node.samples[0]!, 'disputed', atMs);
    }
  }

  #view(nodes: readonly SeenNode[], nowMs: number): ComparedData['compared'] {
    const compared: Record<NodeId, Comparison> = {};
    for (const { id, disk } of nodes) {
      const outcome = this.#outcomes.get(disk);
      const leads = disk === this.#reference?.disk && this.#reference.leads;
      if (leads || outcome === undefined || outcome.result === 'disputed') continue;
      const ageMs = outcome.atMs === this.#roundMs ? 0 : Math.max(1, Math.round(nowMs - outcome.atMs));
      compared[id] = { result: outcome.result, at: outcome.at, ageMs };
    }
    return compared;
  }
}

/** The nodes that are not known to have diverged; all of them if each one has. */
export function preferNotDiverged<T extends { readonly id: NodeId }>(
  nodes: readonly T[],
  compared: ComparedData['compared'],
): readonly T[] {
  const others = nodes.filter(({ id }) => compared[id]?.result !== 'diverged');
  return others.length > 0 ? others : nodes;
}

/** `difference` describes a divergence that shows in this round, if there is one. */
export function listDivergedFindings(
  { compared, hasDiverged }: ComparedData,
  difference: string | null,
): readonly ReportedFinding[] {
  if (difference === null && !hasDiverged) return [];
  const ids = Object.keys(compared).filter((id) => compared[id]!.result === 'diverged');
  const remembered = `${someOf(ids) || 'some nodes'} had different data with the same changes`;
  return [divergedFinding(difference ?? remembered)];
}
