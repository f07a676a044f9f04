import type { Command } from './command.ts';
import { hasOneLog, hasSetting, runs, type Ability } from './abilities.ts';
import { databases } from '../../engines/engines.ts';
import type { ModeDescriptor, OptionSpec } from '../../replication/mode.ts';
import { replicationModes } from '../../replication/modes.ts';
import { workloadNames, workloads } from '../../verify/workloads/workloads.ts';

/** The ability that an option needs, in each command that has it. */
export const optionNeeds: Readonly<Record<string, Ability>> = {
  '--shard': ({ hasShards }) => hasShards,
  '--shards': ({ hasShards }) => hasShards,
  '--preset': ({ presets }) => presets.length > 0,
  '--show-epoch': ({ accepted }) => accepted.parts.includes('epochSeen'),
  // The token of a session has positions in one log, or the contexts of keys that a quorum can serve.
  '--guarantee': ({ accepted: { parts } }) => parts.includes('after') || parts.includes('level'),
  '--repair': hasSetting('anti-entropy'),
  '--log': hasSetting('log'),
};

/** The modes of the built-in nodes that have this ability; null if nothing is needed. */
export function listModesWith(ability: Ability | undefined): readonly string[] | null {
  return ability === undefined ? null : replicationModes.filter(ability).map(({ name }) => name);
}

/** Words of an option or argument that need more than the option does. */
const wordNeeds: Readonly<Record<string, readonly (readonly [words: string, ability: Ability])[]>> = {
  '--read': [['leader, follower and leader-for', hasOneLog]],
  '--guarantee': [['all but the first two', hasOneLog]],
  'load WHAT': workloadNames.map((name) => [
    name,
    (mode) => workloads[name].needs.every((op) => runs(op)(mode)),
  ]),
};

/** Such as `append: only single-leader`, for an option, or for a command with one of its arguments. */
export function listWordLimits(owner: string): readonly string[] {
  return (wordNeeds[owner] ?? []).flatMap(([words, ability]) => {
    const able = replicationModes.filter(ability).map(({ name }) => name);
    return able.length === replicationModes.length ? [] : `${words}: only ${able.join(' or ')}`;
  });
}

export interface OptionGroup {
  readonly title: string;
  readonly options: readonly OptionSpec[];
  /** For each mode of an engine: the options that it shares with the built-in nodes. */
  readonly shared: readonly (readonly [mode: string, options: string])[];
}

/** The options of `up` for each mode that a command takes, and then for each real engine. */
export function groupModeOptions(taken: Command['takesModeOptions']): readonly OptionGroup[] {
  if (taken === undefined) return [];
  const isTaken = ({ name }: ModeDescriptor): boolean => taken === true || name === taken;
  const builtIn = new Map(
    replicationModes.flatMap(({ options }) => options.map((one) => [one.name, one] as const)),
  );
  const nameShared = ({ name, placeholder }: OptionSpec): string =>
    builtIn.get(name)?.placeholder === placeholder ? `--${name}` : `--${name}=${placeholder}`;
  const ofEngines = databases.map((engine) => {
    const descriptors = Object.values(engine.modes)
      .map(({ descriptor }) => descriptor)
      .filter(isTaken);
    return {
      title: `Options of --engine ${engine.name}`,
      options: descriptors.flatMap(({ options }) => options).filter(({ name }) => !builtIn.has(name)),
      shared: descriptors.map(({ name, options }) => {
        const names = options.filter((one) => builtIn.has(one.name)).map(nameShared);
        return [`--mode ${name}`, `of the options above, it takes ${names.join(', ') || 'none'}`] as const;
      }),
    };
  });
  return [
    ...replicationModes.filter(isTaken).map(({ name, options }) => ({
      title: `Options of --mode ${name}`,
      options,
      shared: [],
    })),
    ...ofEngines,
  ];
}
