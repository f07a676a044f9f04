import type { ModeName } from '../../../replication/modes.ts';
import { conflictPolicies, type PolicyName } from '../../../replication/multi-leader/data/policies.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { ModeOptions } from '../../../replication/protocol.ts';
import { majorityOf } from '../../../replication/quorum.ts';
import { runnableModes } from '../../../replication/replicas.ts';

/** The cluster of a story, as `replab up` would start it. */
export interface Setup {
  readonly mode: ModeName;
  readonly nodes: number;
  /** The options of the mode that differ from their defaults. */
  readonly options: ModeOptions;
}

/** An option of `up` that the playground offers. The first choice is its default. */
export interface Setting {
  readonly name: string;
  /** Null: it has no control, and only tasks and examples use it. */
  readonly label: string | null;
  readonly choices: readonly string[];
}

/** A story that the playground cannot play. The message is a sentence for the visitor. */
export class StoryError extends Error {}

export const playModes = Object.keys(runnableModes) as readonly ModeName[];

export function listNodes({ nodes }: Pick<Setup, 'nodes'>): readonly NodeId[] {
  return Array.from({ length: nodes }, (_, i) => `n${i + 1}`);
}

export function listSettings({ mode, nodes }: Omit<Setup, 'options'>): readonly Setting[] {
  const levels = ['quorum', ...listNodes({ nodes }).map((_, i) => String(i + 1))];
  const byMode: Readonly<Record<ModeName, readonly Setting[]>> = {
    'single-leader': [
      { name: 'sync', label: 'Synchronous followers', choices: ['none', '1', 'majority', 'all'] },
      { name: 'failover', label: 'Failover', choices: ['manual', 'quorum', 'naive'] },
      { name: 'fencing', label: 'Fencing', choices: ['on', 'off'] },
      { name: 'election-timeout', label: null, choices: ['1500ms', '1h'] },
    ],
    'multi-leader': [
      { name: 'conflict', label: 'Conflict rule', choices: ['lww-hlc', 'lww-wall', 'merge', 'record'] },
      { name: 'max-skew', label: null, choices: ['1m', '1h'] },
    ],
    leaderless: [
      { name: 'w', label: 'Write quorum w', choices: levels },
      { name: 'r', label: 'Read quorum r', choices: levels },
      { name: 'read-repair', label: 'Read repair', choices: ['async', 'off'] },
    ],
  };
  return byMode[mode];
}

/** The value of a setting, be it the default or not. Undefined if the mode has no such setting. */
export function readSetting(setup: Setup, name: string): string | undefined {
  return setup.options[name] ?? listSettings(setup).find((setting) => setting.name === name)?.choices[0];
}

/** The number of replicas that a leaderless write or read waits for. `level`: the `--w` or `--r` of the command. */
export function countQuorum(setup: Setup, name: 'w' | 'r', level: string | null = null): number {
  const given = level ?? readSetting(setup, name);
  if (given === 'quorum') return majorityOf(setup.nodes);
  return given === 'all' ? setup.nodes : Number(given);
}

/** The meaning of a setting, from the help of `replab up`. */
export function explainSetting(mode: ModeName, { name, choices }: Setting): string {
  const { summary } = runnableModes[mode].options.find((option) => option.name === name)!;
  if (name === 'r') return `${summary}; a write also reads first, to learn which versions it replaces`;
  if (name !== 'conflict') return summary;
  return choices.map((policy) => `${policy}: ${conflictPolicies[policy as PolicyName].summary}`).join('; ');
}

/** The options for the replicas. Every node keeps the one key of a story, so a leaderless cluster has n = nodes. */
export function listOptions({ mode, nodes, options }: Setup): ModeOptions {
  return mode === 'leaderless' && nodes > 3 ? { n: String(nodes), ...options } : options;
}

/** The arguments of `up`, such as `--mode leaderless --nodes 3 --w 1`. */
export function formatSetup(setup: Setup): string {
  const options = Object.entries({ mode: setup.mode, nodes: setup.nodes, ...listOptions(setup) });
  return options.map(([name, value]) => `--${name} ${value}`).join(' ');
}

/** Reads the arguments of `up`. Throws StoryError for all that the playground does not offer. */
export function parseSetup(text: string): Setup {
  if (!/^(?: ?--[a-z-]{1,20} [\w-]{1,20})*$/.test(text.trim()))
    throw new StoryError('The options of its cluster are malformed.');
  const given = Object.fromEntries([...text.matchAll(/--(\S+) (\S+)/g)].map((pair) => [pair[1]!, pair[2]!]));
  const { mode: modeName = 'single-leader', nodes: size = '3', n = size, ...options } = given;

  const mode = playModes.find((name) => name === modeName);
  if (mode === undefined) throw new StoryError(`The playground has no mode "${modeName}".`);
  if (!['2', '3', '5'].includes(size) || n !== size)
    throw new StoryError('The playground has clusters of 2, 3 or 5 nodes, which all keep the key.');

  const nodes = Number(size);
  for (const [name, value] of Object.entries(options)) {
    const setting = listSettings({ mode, nodes }).find((offered) => offered.name === name);
    if (setting?.choices.includes(value) !== true)
      throw new StoryError(`The playground has no setting "--${name} ${value}" for this cluster.`);
    if (value === setting.choices[0]) delete options[name];
  }

  const setup = { mode, nodes, options };
  const mistake = runnableModes[mode].findOptionsMistake(listOptions(setup), listNodes(setup));
  if (mistake !== null) throw new StoryError(`The settings do not fit together: ${mistake}.`);
  return setup;
}

/** Another mode has its own settings, and another size keeps those that it offers. Throws StoryError as `parseSetup` does. */
export function changeSetup(old: Setup, name: string, value: string): Setup {
  if (name === 'mode') return parseSetup(`--mode ${value} --nodes ${old.nodes}`);
  if (name !== 'nodes') return parseSetup(`${formatSetup(old)} --${name} ${value}`);

  const size = { mode: old.mode, nodes: Number(value) };
  const offered = listSettings(size).filter((setting) =>
    setting.choices.includes(old.options[setting.name]!),
  );
  const options = Object.fromEntries(offered.map((setting) => [setting.name, old.options[setting.name]!]));
  return parseSetup(formatSetup({ ...size, options }));
}
