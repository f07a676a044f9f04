import type { ModeDescriptor } from '../../../replication/mode.ts';
import { formatPairs } from '../../../lib/text.ts';

/** The settings of a mode, for JSON. */
export function listModeSettings({ options }: ModeDescriptor) {
  return options.map(({ name, placeholder, summary, fallback, live }) => ({
    name,
    placeholder,
    summary,
    fallback,
    live,
  }));
}

/** The settings and presets of a mode, for people. */
export function describeSettings({ options, presets }: ModeDescriptor): readonly string[] {
  const settings = options.map((option) => {
    const when = option.live ? `later: \`set ${option.name}=VALUE\`` : 'only for `up`';
    return `  --${option.name} ${option.placeholder}\n      ${option.summary} (default ${option.fallback}; ${when})`;
  });
  const named = presets.map(
    (one) => `  --preset ${one.name}\n      ${formatPairs(one.settings)}: ${one.summary}`,
  );
  return [...settings, ...named];
}
