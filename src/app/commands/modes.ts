import { replicationModes, findMode } from '../../replication/modes.ts';
import type { LossTable, Mode } from '../../replication/mode.ts';
import { ReplabError } from '../../cluster/control/errors.ts';
import { closestWord } from '../../lib/closest-word.ts';
import { maxNodes } from '../../model/spec.ts';
import { defineCommand } from './command.ts';
import { fixed } from './completes.ts';
import { completing, optional } from './params.ts';
import { formatPreset } from './presets.ts';
import type { Style } from './style.ts';
import { table } from './table.ts';

export const modesCommand = defineCommand({
  name: 'modes',
  summary: 'list the replication protocols, their settings, and the writes that each may lose',
  args: {
    mode: completing(
      fixed(...replicationModes.map(({ name }) => name)),
      optional('MODE', 'show only this mode'),
    ),
  },
  options: {},
  examples: [
    { run: 'replab modes', does: 'list the modes for `replab up --mode`' },
    { run: 'replab modes single-leader', does: 'show the settings of one mode' },
  ],
  run(_context, { args: { mode } }) {
    const chosen = mode === null ? replicationModes : [modeNamed(mode)];
    return Promise.resolve({
      kind: 'document',
      json: { schema: 'replab.modes/1', modes: chosen.map(jsonOf) },
      text: (style) => chosen.map((one) => textOf(one, style)).join('\n\n'),
    });
  },
});

function modeNamed(name: string): Mode {
  const mode = findMode(name);
  if (mode !== null) return mode;
  const names = replicationModes.map((one) => one.name);
  const meant = closestWord(name, names);
  throw new ReplabError('usage', {
    command: 'modes',
    message: `There is no mode ${JSON.stringify(name)}; the modes are: ${names.join(', ')}.${meant === null ? '' : ` Did you mean ${meant}?`}`,
  });
}

function jsonOf({ name, summary, options, presets, losses }: Mode) {
  return {
    name,
    summary,
    settings: options.map((option) => ({
      name: option.name,
      placeholder: option.placeholder,
      summary: option.summary,
      fallback: option.fallback,
      live: option.live,
    })),
    presets,
    losses: losses?.rows(maxNodes) ?? null,
  };
}

function textOf({ name, summary, options, presets, losses }: Mode, style: Style): string {
  const settings = options.map((option) => {
    const when = option.live ? `later: \`set ${option.name}=VALUE\`` : 'only for `up`';
    return `  --${option.name} ${option.placeholder}\n      ${option.summary} (default ${option.fallback}; ${when})`;
  });
  const named = presets.map((one) => `  --preset ${one.name}\n      ${formatPreset(one)}: ${one.summary}`);
  const lost = losses === undefined ? [] : ['', formatLosses(losses, style)];
  return [`${style.bold(name)}: ${summary}`, ...settings, ...named, ...lost].join('\n');
}

function formatLosses(losses: LossTable, style: Style): string {
  const rows = losses.rows(maxNodes);
  const titles = [...Object.keys(rows[0]!.settings).map((name) => name.toUpperCase()), 'NODES', 'MAY LOSE'];
  const cells = rows.map(({ settings, loses }) => [
    ...Object.values(settings),
    loses === null ? 'any' : `${loses.fromNodes} or more`,
    loses?.writes ?? { text: 'nothing', paint: 'good' as const },
  ]);
  const notes = [
    'Clusters that are smaller than NODES refuse these settings, or stop rather than lose a write.',
    ...losses.notes,
  ];
  return [style.bold(losses.title), table(titles, cells, style), ...notes].join('\n');
}
