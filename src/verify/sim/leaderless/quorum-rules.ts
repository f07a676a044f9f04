/**
 * Checks that leaderless reads and writes have the quorums that their clients ask for, also while nodes join or leave.
 *
 * Example with n=3: a `quorum` write of x is acknowledged by n1 and n2. Both disks must have the write, and every later
 * `quorum` read must show it, because any two of the three nodes include n1 or n2. A read at level `one` may miss it.
 *
 * A write is strict if only natural replicas of its key acknowledged it. A sloppy write also counts fallback nodes
 * (`standIns`), which hold a hint for a natural replica (`home`). No read is required to show a sloppy write.
 */
import type { Ring } from '../../../replication/leaderless/ring.ts';
import {
  leaderlessSettings,
  quorumsOverlap,
  type LeaderlessSettings,
} from '../../../replication/leaderless/settings.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { Outcome } from '../../../replication/requests/request.ts';
import { includesClock, type VersionVector } from '../../../replication/causality/version-vector.ts';
import { must } from '../must.ts';
import { GrowingClocks } from './disks.ts';
import type { LeaderlessFacts } from './facts.ts';

type Reply = Extract<Outcome, { type: 'ok' | 'unknown' }>;

export interface LevelledRequest {
  readonly node: NodeId;
  readonly key: string;
  /** The consistency level, such as `one`, `quorum` or `2`. */
  readonly level: string;
  /** The newest layout when the node took the request. The nodes may still have the one before it. */
  readonly layout: number;
}

/** For each level of writes, the acknowledged strict writes of one key, as a version vector. */
export type StrictWrites = readonly (readonly [level: string, clock: VersionVector])[];

export class QuorumRules {
  readonly #facts: LeaderlessFacts;
  /** All acknowledged writes, by key. */
  readonly #acknowledged = new GrowingClocks();
  /** The acknowledged strict writes, by level and then by key. */
  readonly #strictByLevel = new Map<string, GrowingClocks>();
  /** The results of `#parseLevels`. */
  readonly #parsedLevels = new Map<string, LeaderlessSettings>();

  constructor(facts: LeaderlessFacts) {
    this.#facts = facts;
  }

  /** `written`: the versions that the reply confirms. */
  checkWrite(request: LevelledRequest, outcome: Reply, written: VersionVector): void {
    const { disks, layouts } = this.#facts;
    const { key, level } = request;
    const { copies, holders = [], standIns = [] } = outcome;
    const facts = () => ({ key, level, outcome: JSON.stringify(outcome) });

    const holdersHaveWrite = holders.every((node) => includesClock(disks.everKnown(node, key), written));
    must(
      copies === holders.length && holdersHaveWrite,
      'an answer counts and names only homes that have the write',
      facts,
    );

    const nodes = [...holders, ...standIns.map(({ node }) => node)];
    const areDistinct = new Set(nodes).size === nodes.length;
    const fallbacksHaveHints = standIns.every(
      ({ node, home }) =>
        layouts.wasSloppy && includesClock(disks.everHinted.get(`${node} ${home} ${key}`), written),
    );
    must(
      fallbacksHaveHints && areDistinct,
      'the stand-ins of a write are different nodes with a hint',
      facts,
    );
    if (outcome.type !== 'ok') return;

    // While the key moves, a write needs its level in both the old and the new preference list (`writeSets`).
    const hasQuorumIn = (ring: Ring): boolean =>
      ring.placeKey(key).writeSets.every((replicas) => meetsLevel(request, outcome, replicas, ring));
    const hasQuorum = layouts.since(request.layout - 1).some(hasQuorumIn);
    must(hasQuorum, 'a write is acknowledged when as many homes have it as its client waits for', facts);

    this.#acknowledged.add(key, written);
    const strict = this.#strictByLevel.getOrInsertComputed(level, () => new GrowingClocks());
    if (standIns.length === 0) strict.add(key, written);
  }

  /** Called when a read begins. The result goes to `checkRead`. */
  listStrictWrites(key: string): StrictWrites {
    return Array.from(this.#strictByLevel, ([level, clocks]) => [level, clocks.get(key)]);
  }

  /** `shown`: the versions in the reply. `earlierWrites`: those that were acknowledged before the read began. */
  checkRead(
    request: LevelledRequest,
    outcome: Reply,
    shown: VersionVector,
    earlierWrites: StrictWrites,
  ): void {
    const { disks, layouts, settings } = this.#facts;
    const { key, level } = request;
    const facts = () => ({
      key,
      level,
      outcome: JSON.stringify(outcome),
      due: JSON.stringify(earlierWrites),
    });

    const counted = settings.sloppyReads ? outcome : { ...outcome, standIns: [] };
    const hasQuorumIn = (ring: Ring): boolean =>
      meetsLevel(request, counted, ring.placeKey(key).readers, ring);
    const hasQuorum = layouts.since(request.layout - 1).some(hasQuorumIn);
    must(hasQuorum, 'a strict read counts only answers of homes', facts);

    // Overlapping quorums guarantee nothing after the loss of a disk, or for a read from fallback nodes.
    if (disks.hasLostDisk || outcome.standIns !== undefined) return;
    for (const [writeLevel, clock] of earlierWrites) {
      const levels = this.#parseLevels(writeLevel, level);
      if (!quorumsOverlap(levels)) continue;
      // When keys move to other nodes, the copying may leave out w - 1 of their old replicas. A write with a level
      // below the cluster's w may have been only on those.
      if (layouts.number > 1 && levels.w < settings.w) continue;
      must(
        includesClock(shown, clock),
        'a read shows each acknowledged write whose quorum overlaps with its own',
        facts,
      );
    }
  }

  /** For the end of a run in which no disk was lost and no hint expired. */
  checkSurvival(): void {
    const { disks, layouts, known } = this.#facts;
    for (const key of known.keys) {
      for (const node of layouts.newest.placeKey(key).readers) {
        must(
          includesClock(disks.clockOf(node, key), this.#acknowledged.get(key)),
          'each acknowledged write reaches all homes in the end',
          { key, node },
        );
      }
    }
  }

  /** The settings of a cluster like this one, but with these default levels. */
  #parseLevels(w: string, r: string): LeaderlessSettings {
    const { n, perRegion } = this.#facts.settings;
    return this.#parsedLevels.getOrInsertComputed(`${w} ${r}`, () => {
      const regionCounts = Object.entries(perRegion ?? {}).map(([region, count]) => `${region}:${count}`);
      return leaderlessSettings({ n: regionCounts.join() || String(n), w, r }, []);
    });
  }
}

/** Whether enough of `replicas` took part. This uses no code of the nodes, so that a mistake in theirs shows. */
function meetsLevel(
  { node: coordinator, level }: LevelledRequest,
  { holders = [], standIns = [] }: Reply,
  replicas: readonly NodeId[],
  { regionOf }: Ring,
): boolean {
  const tookPart = (replica: NodeId): boolean =>
    holders.includes(replica) || standIns.some(({ home }) => home === replica);
  const hasMajority = (group: readonly NodeId[]): boolean => 2 * group.filter(tookPart).length > group.length;
  const hasMajorityInRegionOf = (node: NodeId): boolean =>
    hasMajority(replicas.filter((replica) => regionOf(replica) === regionOf(node)));

  if (level === 'local-quorum') return hasMajorityInRegionOf(coordinator);
  if (level === 'each-quorum') return replicas.every(hasMajorityInRegionOf);
  if (level === 'quorum') return hasMajority(replicas);
  if (level === 'all') return replicas.every(tookPart);
  return replicas.filter(tookPart).length >= (level === 'one' ? 1 : Number(level));
}
