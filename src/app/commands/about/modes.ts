import { replicationModes, modeNames } from '../../../replication/modes.ts';
import type { LossTable, Mode } from '../../../replication/mode.ts';
import { usageError } from '../../../cluster/control/errors/errors.ts';
import { closestWord, didYouMean } from '../../../lib/closest-word.ts';
import { maxNodes } from '../../../model/spec.ts';
import { defineCommand } from '../../cli/command.ts';
import { fixed } from '../../cli/completes.ts';
import { describeSettings, listModeSettings } from './mode-settings.ts';
import { withCompletion, optional } from '../../cli/params.ts';
import type { Style } from '../../../lib/style.ts';
import { table } from '../../text/table.ts';

export const modesCommand = defineCommand({
  name: 'modes',
  summary: 'list the replication modes, their settings and data loss risks',
  args: {
    mode: withCompletion(fixed(...modeNames), optional('MODE', 'show only this mode')),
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
  const mode = replicationModes.find((one) => one.name === name);
  if (mode !== undefined) return mode;
  const meant = closestWord(name, modeNames);
  throw usageError(
    'modes',
    `There is no mode ${JSON.stringify(name)}; the modes are: ${modeNames.join(', ')}.${didYouMean(meant)}`,
  );
}

function jsonOf(mode: Mode) {
  const { name, summary, presets, losses } = mode;
  return {
    name,
    summary,
    settings: listModeSettings(mode),
    presets,
    losses: losses?.rows(maxNodes) ?? null,
  };
}

function textOf(mode: Mode, style: Style): string {
  const { name, summary, losses } = mode;
  const lost = losses === undefined ? [] : ['', formatLosses(losses, style)];
  return [`${style.bold(name)}: ${summary}`, ...describeSettings(mode), ...lost].join('\n');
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
