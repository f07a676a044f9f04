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

type Answered = Extract<Outcome, { type: 'ok' | 'unknown' }>;

export interface LevelledRequest {
  readonly node: NodeId;
  readonly key: string;
  readonly level: string;
  /** The newest layout when the node took the request. The nodes may still have the one before it. */
  readonly layout: number;
}

/** Checks the nodes that answers name, and the promises that hold across changes of the nodes. */
export class QuorumRules {
  readonly #facts: LeaderlessFacts;
  /** By key. */
  readonly #acknowledged = new GrowingClocks();
  /** The strict ones among them, by the level of their writes. */
  readonly #strict = new Map<string, GrowingClocks>();
  readonly #settings = new Map<string, LeaderlessSettings>();

  constructor(facts: LeaderlessFacts) {
    this.#facts = facts;
  }

  /** `written`: the versions that the answer confirms. */
  checkWrite(asked: LevelledRequest, outcome: Answered, written: VersionVector): void {
    const { disks, layouts } = this.#facts;
    const { key, level } = asked;
    const { copies, holders = [], standIns = [] } = outcome;
    const facts = () => ({ key, level, outcome: JSON.stringify(outcome) });
    must(
      copies === holders.length &&
        holders.every((node) => includesClock(disks.everKnown(node, key), written)),
      'an answer counts and names only homes that have the write',
      facts,
    );
    const nodes = [...holders, ...standIns.map(({ node }) => node)];
    const haveHints = standIns.every(
      ({ node, home }) =>
        layouts.wasSloppy && includesClock(disks.everHinted.get(`${node} ${home} ${key}`), written),
    );
    must(
      haveHints && new Set(nodes).size === nodes.length,
      'the stand-ins of a write are different nodes with a hint',
      facts,
    );
    if (outcome.type !== 'ok') return;
    const isEnough = layouts
      .since(asked.layout - 1)
      .some((ring) => ring.placeKey(key).writeSets.every((homes) => fulfils(asked, outcome, homes, ring)));
    must(isEnough, 'a write is acknowledged when as many homes have it as its client waits for', facts);
    this.#acknowledged.add(key, written);
    if (!this.#strict.has(level)) this.#strict.set(level, new GrowingClocks());
    if (standIns.length === 0) this.#strict.get(level)!.add(key, written);
  }

  /** The writes that a read which begins now has to show, by their levels. */
  listDue(key: string): readonly (readonly [level: string, clock: VersionVector])[] {
    return Array.from(this.#strict, ([level, clocks]) => [level, clocks.get(key)]);
  }

  checkRead(
    asked: LevelledRequest,
    outcome: Answered,
    shown: VersionVector,
    due: ReturnType<QuorumRules['listDue']>,
  ): void {
    const { disks, layouts, settings } = this.#facts;
    const { key, level } = asked;
    const facts = () => ({ key, level, outcome: JSON.stringify(outcome), due: JSON.stringify(due) });
    const counted = settings.sloppyReads ? outcome : { ...outcome, standIns: [] };
    const isEnough = layouts
      .since(asked.layout - 1)
      .some((ring) => fulfils(asked, counted, ring.placeKey(key).readers, ring));
    must(isEnough, 'a strict read counts only answers of homes', facts);
    if (disks.hasLostDisk || outcome.standIns !== undefined) return;
    for (const [writeLevel, clock] of due) {
      const levels = this.#parseLevels(writeLevel, level);
      // A change of the nodes may go on without w - 1 homes, which may be the only ones with a write of a lower level.
      if (!quorumsOverlap(levels) || (layouts.number > 1 && levels.w < settings.w)) continue;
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

  #parseLevels(w: string, r: string): LeaderlessSettings {
    const { n, perRegion } = this.#facts.settings;
    if (!this.#settings.has(`${w} ${r}`)) {
      const counts =
        Object.entries(perRegion ?? {})
          .map((count) => count.join(':'))
          .join() || String(n);
      this.#settings.set(`${w} ${r}`, leaderlessSettings({ n: counts, w, r }, []));
    }
    return this.#settings.get(`${w} ${r}`)!;
  }
}

/** The levels, written a second time, so that a mistake in the replica's own rules shows. */
function fulfils(
  { node, level }: LevelledRequest,
  { holders = [], standIns = [] }: Answered,
  homes: readonly NodeId[],
  { regionOf }: Ring,
): boolean {
  const counts = (home: NodeId): boolean =>
    holders.includes(home) || standIns.some((one) => one.home === home);
  const hasMajority = (group: readonly NodeId[]): boolean => 2 * group.filter(counts).length > group.length;
  const hasMajorityNear = (other: NodeId): boolean =>
    hasMajority(homes.filter((home) => regionOf(home) === regionOf(other)));
  if (level === 'local-quorum') return hasMajorityNear(node);
  if (level === 'each-quorum') return homes.every(hasMajorityNear);
  if (level === 'quorum') return hasMajority(homes);
  if (level === 'all') return homes.every(counts);
  return homes.filter(counts).length >= (level === 'one' ? 1 : Number(level));
}
