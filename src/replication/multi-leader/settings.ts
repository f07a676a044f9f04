/**
 * Parses the options of a multi-leader cluster into settings, and checks that they fit together. With the regions eu and us,
 * `topology=all-to-all` becomes the edges eu → us and us → eu.
 */
import { parseDuration } from '../../lib/duration.ts';
import { firstLayout, type Layout, type NodeRegions } from '../layout.ts';
import type { NodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';
import { conflictPolicyOf, type ConflictRules, type PolicyName } from './data/policies.ts';
import { movingHome, parseHomes, type HomeTable } from './homes.ts';
import { splitList } from './list-setting.ts';
import { handlerPrefix, multiLeaderOptions } from './options.ts';
import { RegionMap, listEdges, listNamedRegions, topologyKinds, type TopologyEdge } from './topology.ts';

export interface MultiLeaderSettings extends ConflictRules {
  /** Each change of the settings has a higher number. */
  readonly number: number;
  readonly regions: RegionMap;
  readonly topology: string;
  readonly edges: readonly TopologyEdge[];
  /** The regions that exchange nothing with the others. */
  readonly offline: readonly string[];
  /** A leader asks the other leaders for conflicts before it makes a write. */
  readonly detectsAtWrite: boolean;
  /** Only a key's home region takes its writes. */
  readonly usesHomes: boolean;
  readonly homes: HomeTable;
  readonly isCausal: boolean;
  readonly guardsLoops: boolean;
  /** Null: leaders do not route around a broken link. */
  readonly forwardAfterMs: number | null;
  /** A leader's hybrid clock does not follow timestamps that are further ahead. */
  readonly maxSkewMs: number;
  readonly writeTimeoutMs: number;
  /** The silence after which a leader suspects another one to be down. */
  readonly suspectMs: number;
}

const defaults = Object.fromEntries(multiLeaderOptions.map(({ name, fallback }) => [name, fallback]));

/** The options were checked when they were given. */
export function multiLeaderSettings(options: ModeOptions, layout: Layout): MultiLeaderSettings {
  const text = (name: string): string => options[name] ?? defaults[name]!;
  const regions = new RegionMap(layout);
  return {
    number: layout.number,
    regions,
    topology: text('topology'),
    edges: listEdges(text('topology'), regions),
    offline: regions.names.filter((name) =>
      splitList(text('offline')).some((word) => regions.find(word) === name),
    ),
    policy: policyIn(options),
    isEager: text('eager') === 'on',
    rankOf: (actor) => regions.names.indexOf(regions.regionOfActor(actor)),
    detectsAtWrite: text('detection') === 'sync',
    usesHomes: text('avoid') === 'home',
    homes: parseHomes(text('homes'))!,
    isCausal: text('causal') === 'on',
    guardsLoops: text('loop-guard') === 'on',
    forwardAfterMs: parseDuration(text('forward-after')),
    maxSkewMs: parseDuration(text('max-skew'))!,
    writeTimeoutMs: parseDuration(text('write-timeout'))!,
    suspectMs: parseDuration(text('election-timeout'))!,
  };
}

export function policyIn({ conflict }: Readonly<Record<string, string | null>>): PolicyName {
  return (conflict ?? defaults['conflict']!).split('=')[0] as PolicyName;
}

/** The path of the user's handler, or null. */
export function handlerPathIn({ conflict = '' }: ModeOptions): string | null {
  return conflict.startsWith(handlerPrefix) ? conflict.slice(handlerPrefix.length) : null;
}

/** Why the options do not fit together; null if they do. Names of regions are checked only if `regions` is given. */
export function findSettingsMistake(
  options: ModeOptions,
  nodes: readonly NodeId[],
  regions?: NodeRegions,
): string | null {
  const settings = multiLeaderSettings(options, firstLayout(nodes, regions));
  if (!settings.guardsLoops && settings.topology !== 'circular')
    return 'loop-guard: off needs topology=circular, because other topologies would multiply each change at every hop';
  if (settings.isEager && conflictPolicyOf(settings.policy).order === undefined)
    return 'eager: on needs a policy that picks a winner, such as conflict=priority';
  if (regions === undefined) return null;

  const reserved = settings.regions.names.find(
    (name) => name === 'none' || Object.hasOwn(topologyKinds, name),
  );
  if (reserved !== undefined)
    return `${reserved} is the value of a setting in this mode, so a region cannot have this name`;

  const named = {
    topology: listNamedRegions(settings.topology)!,
    offline: splitList(options['offline'] ?? 'none'),
    homes: [...settings.homes.values()].filter((word) => word !== movingHome),
  };
  for (const [option, words] of Object.entries(named)) {
    const unknown = words.find((word) => settings.regions.find(word) === null);
    if (unknown !== undefined)
      return `${option}: ${JSON.stringify(unknown)} is no node and no region with nodes; use one of ${settings.regions.names.join(', ')}`;
  }

  const loop = settings.topology.split(',').find((edge) => {
    const [from = null, to] = edge.split(':').map((word) => settings.regions.find(word));
    return from !== null && from === to;
  });
  return loop === undefined ? null : `topology: ${loop} connects a region with itself`;
}
