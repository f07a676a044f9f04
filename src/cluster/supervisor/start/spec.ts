/**
 * Validates the specification of a new cluster, and the settings for a running one, against the mode and the engine. For
 * example, `--shards 4` in a mode without shards throws `usage`, and `replab set` of a fixed option throws `setting-fixed`.
 */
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
import type { ClusterKind, Engine } from '../../servers/kind.ts';
import { formatPairs } from '../../../lib/text.ts';

/** Also adds the default values of missing options. Throws `usage` or `bad-setting` if the specification is not valid. */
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

  const regionsError = findRegionsError(spec);
  if (regionsError !== null) throw usage(`Regions: ${regionsError}.`);

  if (shards > 1 && !mode.hasShards) throw usage(explainNoShards(engine, mode));

  const fallbacks = Object.fromEntries(mode.options.map((option) => [option.name, defaultOf(option, nodes)]));
  const options = { ...fallbacks, ...spec.options };
  throwMistake(checkOptions(mode, options, nodes), mode);
  const optionsError = mode.findOptionsMistake(options, nodes, spec.regions?.of ?? {});
  if (optionsError !== null) throw usage(optionsError);
  const notDurable = spec.durability === 'full' ? whyNotDurable?.(options) : null;
  if (typeof notDurable === 'string') throw usage(notDurable);
  return { ...spec, options };
}

function explainNoShards(engine: Engine, mode: ModeDescriptor): string {
  if (engine.productTitle === undefined) return `The mode ${mode.name} has no shards.`;
  const why = engine.shardedProduct === undefined ? '' : `: replab does not support ${engine.shardedProduct}`;
  return `The engine ${engine.name} has no shards${why}. Leave out --shards, or use --engine replab with a single leader.`;
}

/** Throws `bad-setting` or `setting-fixed` if a running cluster cannot take these settings. `inForce`: its current ones. */
export function refuseSettings(
  mode: ModeDescriptor,
  spec: ClusterSpec,
  settings: ModeOptions,
  inForce: ModeOptions,
): void {
  const current = { ...spec.options, ...inForce };
  const mistake = checkOptions(mode, settings, spec.nodes, current);
  if (mistake?.kind === 'together') {
    // The settings conflict with others. The error suggests further settings that would fit, or smaller numbers.
    const fitting = formatPairs(completeOptions(mode, settings, spec.nodes, current) ?? {});
    const smaller = listSmaller(settings, spec.nodes.length).find(
      (candidate) => checkOptions(mode, candidate, spec.nodes, current) === null,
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

/** The reason why the regions are not valid; null if they are. They come over IPC, so their types prove nothing. */
function findRegionsError({ nodes, regions }: ClusterSpec): string | null {
  if (regions === undefined) return null;
  const parsed = parseRegions(formatRegions(regions), nodes, 0);
  if (typeof parsed === 'string') return parsed;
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
