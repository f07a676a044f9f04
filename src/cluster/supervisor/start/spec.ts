import { formatRegions, parseRegions, regionNames } from '../../../model/regions.ts';
import { clusterNamePattern, maxNodes, type ClusterSpec } from '../../../model/spec.ts';
import { ReplabError } from '../../control/errors/errors.ts';
import {
  checkOptions,
  completeOptions,
  defaultOf,
  type OptionsMistake,
} from '../../../replication/options/check-options.ts';
import type { ModeDescriptor } from '../../../replication/mode.ts';
import { isNodeName } from '../../../replication/node-id.ts';
import { maxShards } from '../../../replication/shard.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import type { ClusterKind } from '../../servers/kind.ts';
import { formatPairs } from '../../../lib/text.ts';

/**
 * Checks a specification, and adds the default values of missing options. Throws `usage` or `bad-setting` if it is not
 * valid.
 */
export function completeSpec(
  spec: ClusterSpec,
  { engine, descriptor: mode, whyNotDurable }: ClusterKind,
): ClusterSpec {
  if (!clusterNamePattern.test(spec.name))
    throw usage(`${JSON.stringify(spec.name)} is not a valid cluster name.`);
  if (spec.durability !== 'normal' && spec.durability !== 'full')
    throw usage('Durability is normal or full.');
  const { nodes, shards } = spec;
  if (!Number.isInteger(shards) || shards < 1 || shards > maxShards)
    throw usage(`A cluster has 1 to ${maxShards} shards.`);
  if (nodes.length < 1 || nodes.length > maxNodes) throw usage(`A cluster has 1 to ${maxNodes} nodes.`);
  if (!nodes.every(isNodeName) || new Set(nodes).size !== nodes.length)
    throw usage('Nodes are named n1, n2, …, each once.');

  const misplaced = regionsFault(spec);
  if (misplaced !== null) throw usage(`Regions: ${misplaced}.`);

  if (shards > 1 && !mode.hasShards)
    throw usage(
      engine.productTitle === undefined
        ? `The mode ${mode.name} has no shards.`
        : `The engine ${engine.name} has no shards${engine.shardedProduct === undefined ? '' : `: replab does not support ${engine.shardedProduct}`}. Leave out --shards, or use --engine replab with a single leader.`,
    );
  const fallbacks = Object.fromEntries(mode.options.map((option) => [option.name, defaultOf(option, nodes)]));
  const options = { ...fallbacks, ...spec.options };
  throwMistake(checkOptions(mode, options, nodes), mode);
  const misfit = mode.findOptionsMistake(options, nodes, spec.regions?.of ?? {});
  if (misfit !== null) throw usage(misfit);
  const notDurable = spec.durability === 'full' ? whyNotDurable?.(options) : null;
  if (typeof notDurable === 'string') throw usage(notDurable);
  return { ...spec, options };
}

/**
 * Throws `bad-setting` or `setting-fixed` if a running cluster cannot take these settings. `inForce`: its current
 * settings.
 */
export function refuseSettings(
  mode: ModeDescriptor,
  spec: ClusterSpec,
  settings: ModeOptions,
  inForce: ModeOptions,
): void {
  const current = { ...spec.options, ...inForce };
  const mistake = checkOptions(mode, settings, spec.nodes, current);
  if (mistake?.kind === 'together') {
    const fitting = formatPairs(completeOptions(mode, settings, spec.nodes, current) ?? {});
    const smaller = listSmaller(settings, spec.nodes.length).find(
      (one) => checkOptions(mode, one, spec.nodes, current) === null,
    );
    throw new ReplabError('settings-conflict', {
      cluster: spec.name,
      detail: mistake.detail,
      fitting,
      ...(smaller !== undefined && { alternative: formatPairs(smaller) }),
    });
  }
  throwMistake(mistake, mode, spec);
  const detail = mode.findOptionsMistake({ ...current, ...settings }, spec.nodes, spec.regions?.of ?? {});
  if (detail !== null) throwMistake({ kind: 'together', detail }, mode, spec);
}

function throwMistake(
  mistake: OptionsMistake | null,
  { options }: ModeDescriptor,
  running?: ClusterSpec,
): void {
  if (mistake === null) return;
  const names = options.filter(({ live }) => live || running === undefined).map(({ name }) => name);
  const about =
    running === undefined ? {} : { cluster: running.name, mode: running.mode, nodes: running.nodes.length };
  const facts = { ...about, names: names.join(', ') };
  switch (mistake.kind) {
    case 'unknown':
      throw new ReplabError('bad-setting', { ...facts, name: mistake.name });
    case 'fixed':
      throw new ReplabError('setting-fixed', { ...facts, name: mistake.name });
    case 'value': {
      const { name, value, expected } = mistake;
      throw new ReplabError('bad-setting', { ...facts, name, value, detail: `Expected ${expected}` });
    }
    case 'together':
      throw new ReplabError('unsupported', {
        ...about,
        detail: mistake.detail,
        advice: 'Correct the value.',
      });
  }
}

/**
 * The reason why the regions are not valid; null if they are. They come from a channel, so their types prove nothing.
 */
function regionsFault({ nodes, regions }: ClusterSpec): string | null {
  if (regions === undefined) return null;
  const dealt = parseRegions(formatRegions(regions), nodes, 0);
  if (typeof dealt === 'string') return dealt;
  const known = regionNames(regions);
  const isTime = (ms: unknown): boolean => typeof ms === 'number' && ms >= 0;
  const complete = known.every((a) => known.every((b) => isTime(regions.latencyMs[a]?.[b])));
  return complete ? null : 'the latency between some is not given';
}

/** The options that can change while the cluster runs. After the start, their values are in the log. */
export function liveOptions(spec: ClusterSpec, mode: ModeDescriptor): ModeOptions {
  const live = mode.options.filter((option) => option.live);
  return Object.fromEntries(live.map(({ name, fallback }) => [name, spec.options[name] ?? fallback]));
}

function usage(message: string): ReplabError {
  return new ReplabError('usage', { message, command: 'up' });
}

/** The settings with their numbers limited to `max`, then to one less, and so on. */
function listSmaller(settings: ModeOptions, max: number): readonly ModeOptions[] {
  return Array.from({ length: max }, (_, i) =>
    Object.fromEntries(
      Object.entries(settings).map(([name, value]) => [
        name,
        Number(value) > max - i ? String(max - i) : value,
      ]),
    ),
  );
}
