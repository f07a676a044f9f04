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
    w: countFewest(text('w'), counts),
    r: countFewest(text('r'), counts),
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

export function collectsByClock({ tombstones, versions }: LeaderlessSettings): boolean {
  return tombstones === 'safe' && versionRules[versions].isCollectable;
}

/** True if each strict read meets a home of each strict write, in whichever regions their clients are. */
export function quorumsOverlap({ n, w, r, writeLevel, readLevel }: LeaderlessSettings): boolean {
  const levels = [writeLevel, readLevel];
  return (
    w + r > n ||
    (levels.includes('each-quorum') &&
      levels.every((level) => level === 'each-quorum' || level === 'local-quorum'))
  );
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
    const there = members.filter((node) => regions[node] === region).length;
    if (there === 0) return `No node is in the region ${region} (--n). --regions puts nodes into regions.`;
    if (there < count)
      return `A key cannot have ${count} replicas in ${region}, which has ${nodesText(there)} (--nodes).`;
  }
  const unplaced = [settings.writeLevel, settings.readLevel]
    .map((level) => whyNotRegional(level, settings, members, regions))
    .find((why) => why !== null);
  return unplaced === undefined ? null : `The level ${unplaced}.`;
}

/** With one `n` for several regions, a key may have no replica in a region. Null: the level has a meaning here. */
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

function countFewest(level: string, counts: readonly number[]): number {
  if (level === 'local-quorum') return Math.min(...counts.map(majorityOf));
  return level === 'each-quorum' ? sum(counts.map(majorityOf)) : levelOf(level, sum(counts))!;
}

function sum(counts: readonly number[]): number {
  return counts.reduce((a, b) => a + b, 0);
}

function nodesText(count: number): string {
  return count === 1 ? 'one node' : `${count} nodes`;
}
