import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { listEngineWords } from '../../../engines/engine-names.ts';
import { maxNodes, type Durability, defaultEngine } from '../../../model/spec.ts';
import { modeNames } from '../../../replication/modes.ts';
import { maxShards } from '../../../replication/shard.ts';
import type { Option, ValuesOf } from '../../cli/command.ts';
import { files, fixed, fixedAnd } from '../../cli/completes.ts';
import { withCompletion, oneOf, repeated, text, choice, integer } from '../../cli/params.ts';
import { presetOption } from '../shared/presets.ts';
import type { DatabaseGuard } from './guard-database.ts';
import { envOption } from './env-option.ts';
import { presetNames } from './regions.ts';
import { engineNames, engines } from '../../../engines/engines.ts';
import { listDownloadWords, parseEngineWord } from '../shared/engine-option.ts';
import { addressOptions } from './address-options.ts';
import { lagOption } from './start-lag.ts';
import { defineCheckOption } from './check-option.ts';
import { configOption } from './config-option.ts';

/** `--engine`, with these names in help and completion. It parses all engines, so that a command can say why it refuses one. */
export function offerEngines(
  names: readonly string[],
  parse: (given: string) => string = parseEngineWord,
): Option<string | null> {
  const words = engines.filter(({ name }) => names.includes(name)).flatMap(listEngineWords);
  const option = withCompletion(
    fixedAnd(words, () => listDownloadWords(words)),
    text(
      'ENGINE',
      `the database: ${words.join(', ')}; postgres@18 chooses a version; the default is ${defaultEngine}, which needs no installation`,
      parse,
    ),
  );
  return {
    ...option,
    repeatAdvice: 'For Redis beside an SQL database, run, drill and sweep take `--with redis`.',
  };
}

export const startDefaults = { nodes: 3, shards: 1, durability: 'normal' } as const;

/** The value is null if the option is absent, because kept data may then determine it. */
function orAsKept<T>(option: Option<T | null>, fallback: T): Option<T | null> {
  return { ...option, fallback: String(fallback) };
}

/** The options that describe a cluster. `up`, `run` and replab.yaml have them, beside those of the modes. */
export const startOptions = {
  nodes: orAsKept(integer('N', 'the number of nodes', 1, maxNodes), startDefaults.nodes),
  mode: orAsKept(
    choice(
      'MODE',
      `the replication mode: ${modeNames.join(', ')}; CouchDB defaults to leaderless`,
      modeNames,
    ),
    modeNames[0]!,
  ),
  engine: offerEngines(engineNames),
  preset: presetOption,
  durability: orAsKept(
    choice<Durability>(
      'normal|full',
      'normal: data survives a process crash; full: also a power failure (fsync on each commit)',
      ['normal', 'full'],
    ),
    startDefaults.durability,
  ),
  shards: orAsKept(
    integer('N', `the number of shards, each with its own log; at most ${maxShards}`, 1, maxShards),
    startDefaults.shards,
  ),
  regions: text('WORDS', 'assign nodes to regions: eu,us,ap (round-robin) or eu:n1,n2/us:n3'),
  latency: withCompletion(
    fixed(...presetNames),
    text(
      'WORDS|FILE',
      'round-trip times between regions: a preset, 150ms for all, eu:us=80ms,..., or a file',
    ),
  ),
  ...addressOptions,
  database: text('NAME', 'the database name (on Redis, number); defaults to app with run, --init or --setup'),
  init: repeated(
    withCompletion(
      files,
      text('FILE', 'load a schema, dump or migration directory; `reset` restores this data'),
    ),
  ),
  setup: text(
    'COMMAND',
    'run a shell command after --init, such as your migrations; `reset` restores its result',
  ),
  lag: lagOption,
  config: configOption,
  env: envOption,
  check: defineCheckOption('up'),
  file: withCompletion(
    files,
    text('FILE', 'read options from this file instead of ./replab.yaml; `none` reads no file'),
  ),
  recording: oneOf('on|off', 'record messages and snapshots, for reports and replays', ['on', 'off'], 'on'),
};

export type StartValues = ValuesOf<typeof startOptions> & {
  /** Only `up` has this option: see `chooseProgram`. */
  readonly program?: string | null;
  /** Saves a baseline also without data. A server returns to that much faster than to a new disk. */
  readonly isResetOften?: true;
  /** The last step before that baseline is saved. */
  readonly prepare?: (cluster: ClusterConnection) => Promise<void>;
  /** Closes the user's own databases to the command of `--setup`. */
  readonly guard?: DatabaseGuard;
  /** With `--with`: gives the name of the second store's cluster once that is up. */
  readonly awaitSecond?: () => Promise<string>;
};
