import { withCluster, type ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import { ReplabError } from '../../cluster/control/errors.ts';
import { findMode } from '../../replication/modes.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import { defineCommand } from './command.ts';
import { settingsNote, settingWords } from './mode-options.ts';
import { opening } from './opening.ts';
import { completing, several } from './params.ts';
import { table } from './table.ts';

export const setCommand = defineCommand({
  name: 'set',
  summary: 'change settings of a running cluster',
  notes: [
    'A change is an entry in the replication log. It applies to every replica from this position on, also after a change of the leader. In a cluster with several shards, each log gets the entry. A leaderless cluster has no log, and its settings cannot change.',
    ...settingsNote((option) => option.live),
  ],
  args: { settings: completing(settingWords, several('NAME=VALUE', 'one or more settings', true)) },
  options: {},
  look: () => 'events',
  examples: [
    { run: 'replab set sync=all', does: 'acknowledge a write when every follower has it' },
    {
      run: 'replab set sync=1 write-timeout=1s',
      does: 'acknowledge a write when one follower has it; wait at most one second',
    },
  ],
  run: (context, { args }) =>
    withCluster(opening(context), async (cluster) => {
      const known = findMode(cluster.spec.mode)?.options ?? [];
      refusePair(args.settings, known);
      const settings = Object.fromEntries(args.settings.map((word) => parseSetting(word, known, cluster)));
      const answer = await cluster.request('set', { settings });
      return {
        kind: 'document',
        json: { schema: 'replab.set/1', cluster: cluster.name, ...answer },
        text: (style) => {
          const rows = Object.entries(answer.settings).map(([name, value]) => [
            name,
            name in settings ? { text: value, paint: 'bold' as const } : value,
          ]);
          return `${table(['SETTING', 'VALUE'], rows, style)}\n${style.dim(`valid from ${answer.positions.join(', ')} · event ${answer.event}`)}`;
        },
      };
    }),
});

/** Refuses `set sync 1` and `set x 1`, and suggests `sync=1` and `put x 1`. */
function refusePair([name = '', value, ...more]: readonly string[], known: readonly OptionSpec[]): void {
  if (value === undefined || more.length > 0 || name.includes('=') || value.includes('=')) return;
  const meant = known.some((option) => option.name === name) ? `${name}=${value}` : `put ${name} ${value}`;
  const message = `${JSON.stringify(name)} does not have the form NAME=VALUE. Did you mean ${meant}?`;
  throw new ReplabError('usage', { command: 'set', message });
}

function parseSetting(
  word: string,
  known: readonly OptionSpec[],
  { name: cluster, spec: { mode, nodes } }: Pick<ClusterConnection, 'name' | 'spec'>,
): readonly [string, string] {
  const split = word.indexOf('=');
  if (split < 1)
    throw new ReplabError('usage', {
      command: 'set',
      message: `${JSON.stringify(word)} does not have the form NAME=VALUE.`,
    });
  const [name, value] = [word.slice(0, split), word.slice(split + 1)];
  const option = known.find((one) => one.name === name);
  const facts = {
    name,
    value,
    cluster,
    mode,
    nodes: nodes.length,
    names: known
      .filter(({ live }) => live)
      .map((one) => one.name)
      .join(', '),
  };
  if (option === undefined) throw new ReplabError('bad-setting', facts);
  if (!option.live) throw new ReplabError('setting-fixed', facts);
  const expected = option.check(value, nodes);
  if (expected !== null) throw new ReplabError('bad-setting', { ...facts, detail: `Expected ${expected}` });
  return [name, value];
}
