/**
 * Parses the options of a leaderless cluster into settings, and checks that they fit together. With `n=eu:3,us:2` and
 * `w=each-quorum`, a key has n = 5 replicas, and a write needs w = 4 of them: two in each region.
 */
import { parseDuration } from '../../lib/duration.ts';
import type { NodeRegions } from '../layout.ts';
import type { NodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';
import { majorityOf } from '../quorum.ts';
import { isRegional, levelOf } from '../requests/levels.ts';
import { leaderlessOptions, parseRegionCounts } from './options.ts';
import type { VersionRule } from './siblings.ts';
import { versionRules } from './version-rules.ts';

export type ReadRepair = 'off' | 'async' | 'sync';

export interface LeaderlessSettings {
  /** The number of replicas of each key, in all regions together. */
  readonly n: number;
  /** Null: regions do not decide where keys are. */
  readonly perRegion: Readonly<Record<string, number>> | null;
  /** A consistency level: `one`, `quorum`, `all`, `local-quorum`, `each-quorum` or a number. */
  readonly writeLevel: string;
  readonly readLevel: string;
  /** The fewest replicas that fulfil `writeLevel`. */
  readonly w: number;
  /** The fewest replicas that fulfil `readLevel`. */
  readonly r: number;
  readonly versions: VersionRule;
  readonly readRepair: ReadRepair;
  /** Null: off. */
  readonly antiEntropyMs: number | null;
  readonly sloppy: boolean;
  readonly sloppyReads: boolean;
  readonly hintTtlMs: number;
  /** A number is the age in ms at which tombstones go without a check. */
  readonly tombstones: 'safe' | 'keep' | number;
  /** The nodes that may make a write: the replicas of its key (`home`), or any node. */
  readonly coordinator: 'home' | 'any';
  readonly bundles: boolean;
  readonly writeTimeoutMs: number;
  readonly electionTimeoutMs: number;
}

/** Missing options have their defaults. Three replicas are the default only where there are three nodes. */
export function leaderlessSettings(options: ModeOptions, members: readonly NodeId[]): LeaderlessSettings {
  const text = (name: string): string =>
    options[name] ?? leaderlessOptions.find((option) => option.name === name)!.fallback;
  const perRegion = parseRegionCounts(text('n'));
  const counts =
    perRegion === null ? [Number(options['n'] ?? Math.min(3, members.length))] : Object.values(perRegion);
  return {
    n: sum(counts),
    perRegion,
    writeLevel: text('w'),
    readLevel: text('r'),
    w: countMinReplicas(text('w'), counts),
    r: countMinReplicas(text('r'), counts),
    versions: text('versions') as VersionRule,
    readRepair: text('read-repair') as ReadRepair,
    antiEntropyMs: parseDuration(text('anti-entropy')),
    sloppy: text('sloppy') === 'on',
    sloppyReads: text('sloppy-reads') === 'on',
    hintTtlMs: parseDuration(text('hint-ttl'))!,
    tombstones: parseDuration(text('tombstones')) ?? (text('tombstones') as 'safe' | 'keep'),
    coordinator: text('coordinator') as 'home' | 'any',
    bundles: text('bundles') === 'on',
    writeTimeoutMs: parseDuration(text('write-timeout'))!,
    electionTimeoutMs: parseDuration(text('election-timeout'))!,
  };
}

/** Whether tombstones are collected once clocks show that all replicas have them. Never under `lww` and `single`. */
export function collectsByClock({ tombstones, versions }: LeaderlessSettings): boolean {
  return tombstones === 'safe' && versionRules[versions].isCollectable;
}

/** True if each strict (not sloppy) read meets a replica of each strict write, in whichever regions their clients are. */
export function quorumsOverlap({ n, w, r, writeLevel, readLevel }: LeaderlessSettings): boolean {
  if (w + r > n) return true;
  // A majority in each region overlaps with a majority in any one region.
  return [writeLevel, readLevel].includes('each-quorum') && isRegional(writeLevel) && isRegional(readLevel);
}

/**
 * Why these options are not valid together, as a sentence; null if they are. Each of them is valid by itself. Without
 * `regions`, the rules about regions are left out.
 */
export function findOptionsMistake(
  options: ModeOptions,
  members: readonly NodeId[],
  regions?: NodeRegions,
): string | null {
  const settings = leaderlessSettings(options, members);
  const { n, w, r } = settings;
  const misplaced = regions === undefined ? null : findRegionMistake(settings, members, regions);
  if (misplaced !== null) return misplaced;
  if (n > members.length) return `A key cannot have ${n} replicas on ${nodesText(members.length)}.`;
  if (w > n) return `A write cannot wait for ${w} replicas (--w), because each key has ${n} (--n).`;
  if (r > n) return `A read cannot ask ${r} replicas (--r), because each key has ${n} (--n).`;
  if (settings.coordinator === 'any' && settings.versions !== 'lww')
    return 'A node without the key can coordinate a write (--coordinator any) only with --versions lww.';
  return null;
}

function findRegionMistake(
  settings: LeaderlessSettings,
  members: readonly NodeId[],
  regions: NodeRegions,
): string | null {
  for (const [region, count] of Object.entries(settings.perRegion ?? {})) {
    const nodesThere = members.filter((node) => regions[node] === region).length;
    if (nodesThere === 0)
      return `No node is in the region ${region} (--n). --regions puts nodes into regions.`;
    if (nodesThere < count)
      return `A key cannot have ${count} replicas in ${region}, which has ${nodesText(nodesThere)} (--nodes).`;
  }
  const unplaced = [settings.writeLevel, settings.readLevel]
    .map((level) => whyNotRegional(level, settings, members, regions))
    .find((why) => why !== null);
  return unplaced === undefined ? null : `The level ${unplaced}.`;
}

/**
 * Why a level such as `local-quorum` cannot be used; null if it can. With one `n` for several regions, a key may have no
 * replica in a region.
 */
export function whyNotRegional(
  level: string,
  { perRegion }: LeaderlessSettings,
  members: readonly NodeId[],
  regions: NodeRegions,
): string | null {
  if (!isRegional(level) || perRegion !== null) return null;
  const byRegion = Map.groupBy(members, (node) => regions[node]);
  if (byRegion.size <= 1) return null;
  const counts = [...byRegion].flatMap(([region, nodes]) =>
    region === undefined ? [] : [`${region}:${Math.min(3, nodes.length)}`],
  );
  return `${level} needs a cluster with a number of replicas for each region, such as --n ${counts.join()}`;
}

/** The fewest replicas that fulfil a level. `counts` has the number of replicas in each region, or only their total. */
function countMinReplicas(level: string, counts: readonly number[]): number {
  if (level === 'local-quorum') return Math.min(...counts.map(majorityOf));
  return level === 'each-quorum' ? sum(counts.map(majorityOf)) : levelOf(level, sum(counts))!;
}

function sum(counts: readonly number[]): number {
  return counts.reduce((a, b) => a + b, 0);
}

function nodesText(count: number): string {
  return count === 1 ? 'one node' : `${count} nodes`;
}
