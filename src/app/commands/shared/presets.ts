import { usageError } from '../../../cluster/control/errors/errors.ts';
import { defaultEngine, programEngineName } from '../../../model/spec.ts';
import type { ClusterKind } from '../../../cluster/servers/kind.ts';
import { replicationModes } from '../../../replication/modes.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { choice } from '../../cli/params.ts';
import { formatPairs } from '../../../lib/text.ts';

const presets = replicationModes.flatMap((mode) => mode.presets);
const names = presets.map(({ name }) => name);

/** `--preset`, an option of `up` and `set`. */
export const presetOption = choice(
  'NAME',
  `a group of settings: ${names.join(', ')}; explicit options override it`,
  names,
);

export const modePresetNotes: readonly string[] = presets.map(
  (preset) => `\`--preset ${preset.name}\` stands for ${formatPairs(preset.settings)}: ${preset.summary}.`,
);

/** The names of the settings that a preset stands for. */
export function listPresetSettings(name: string | undefined): readonly string[] {
  return presets.flatMap((one) => (one.name === name ? Object.keys(one.settings) : []));
}

/** The settings of the mode's preset with this name; none without a name. */
export function expandPreset(
  name: string | null,
  { engine, descriptor: mode }: ClusterKind,
  command: string,
): ModeOptions {
  if (name === null) return {};
  const preset = mode.presets.find((one) => one.name === name);
  if (preset !== undefined) return preset.settings;
  const own = mode.presets.map((one) => one.name).join(', ') || 'none';
  const message =
    engine.name === defaultEngine || engine.name === programEngineName
      ? `The mode ${mode.name} has no preset ${JSON.stringify(name)}; it has ${own}.`
      : `The engine ${engine.name} has no preset ${JSON.stringify(name)} in the mode ${mode.name}; it has ${own}. \`replab engines ${engine.name}\` lists its settings.`;
  throw usageError(command, message);
}
