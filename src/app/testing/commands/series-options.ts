/** The options that `sweep` and `drill` share. */
import { integerOr, text, withCompletion } from '../../cli/params.ts';
import { files } from '../../cli/completes.ts';
import { pickModeOptions } from '../../commands/shared/mode-options.ts';
import { acceptOptions } from './accept-options.ts';
import { startDefaults, startOptions, type StartValues } from '../../commands/clusters/up-options.ts';

/** Each node makes a series slower. A program may still read at a follower, or wait for one. */
const fewNodes = 2;

export const seriesOptions = {
  ...acceptOptions,
  jobs: integerOr('run on this many clusters in parallel', 1, 32, 1),
  junit: withCompletion(files, text('FILE', 'write the result as JUnit XML')),
};

export const seriesNodesOption = {
  ...startOptions.nodes,
  fallback: `${fewNodes}, or ${startDefaults.nodes} with an option that names a node, or with a replication option such as --sync`,
};

/** Null stands for the default of `up`, because options from a shared replab.yaml may count on a third node. */
export function chooseNodeCount(options: StartValues): number | null {
  const { nodes, mode, preset, shards, regions, env, config, lag } = options;
  const named = [...env, ...config, lag].map((given) => given?.node ?? null);
  const shaping = [mode, preset, shards, regions, ...named, ...Object.values(pickModeOptions(options))];
  return nodes ?? (shaping.every((value) => value === null) ? fewNodes : null);
}
