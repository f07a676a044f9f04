/** PostgreSQL in the mode `single-leader`: its options, and the choice between streaming and logical replication (`--log`). */
import { parseSize } from '../../lib/size.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { fixedWordOption } from '../../replication/options/shared-options.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { pickLeaderOptions, supervisedOptions } from '../../replication/single-leader/servers/options.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { readMajorVersion } from './find-postgres.ts';
import { sqlEngineOperations } from '../../cluster/servers/drivers/sql-operations.ts';
import { laggingByLink } from '../../cluster/servers/lagging.ts';
import { formatLsn } from './wal-point.ts';

const logKeep = pickLeaderOptions('log-keep')[0]!;

/** PostgreSQL removes only whole WAL files. */
const walKeep: OptionSpec = {
  ...logKeep,
  check: (text, members) =>
    logKeep.check(text, members) === null && parseSize(text)! >= 1e6 ? null : 'a size from 1MB to 1000GB',
};

const logKind = fixedWordOption(
  'log',
  ['wal', 'logical'],
  'what the leader sends: its WAL to standbys, or the changed rows to subscribers',
);

/** Subscribers cannot take over, and their slots keep all WAL that they lack. */
const onlyPhysical = [...supervisedOptions.filter(({ name }) => name !== 'election-timeout'), walKeep];

function findLogicalMistake(options: ModeOptions): string | null {
  const given = onlyPhysical.find(({ name, fallback }) => (options[name] ?? fallback) !== fallback);
  return options['log'] === 'logical' && given !== undefined
    ? `${given.name}: this needs log=wal, because with log=logical the leader never changes, and keeps all WAL that a follower lacks`
    : null;
}

export const pgLeaderMode: ServerMode = {
  descriptor: defineLeaderEngineMode({
    summary: 'a primary takes the writes and streams its WAL to hot standbys, or its rows to subscribers',
    options: [...pickLeaderOptions('sync', 'ack', 'write-timeout'), ...supervisedOptions, walKeep, logKind],
    findOptionsMistake: findLogicalMistake,
    operations: sqlEngineOperations,
    unit: 'byte',
    // Any session can set `synchronous_commit = local`.
    syncChoice: 'opt-out',
    formatPosition: formatLsn,
  }),
  lagging: (options) =>
    options['log'] === 'logical'
      ? laggingByLink
      : { by: 'apply', delay: 'recovery_min_apply_delay', pause: 'pg_wal_replay_pause()' },
  findMisfit: (installation, options) => {
    const [needed, lack] =
      options['log'] === 'logical'
        ? [15, 'skip a transaction of a subscription']
        : [13, 'change the source of a running standby'];
    return readMajorVersion(installation) >= needed
      ? null
      : `PostgreSQL ${installation.version} cannot ${lack}; that needs version ${needed} or newer.`;
  },
  repeatsReads: (options) => options['log'] !== 'logical',
  omitsSchema: (options) => options['log'] === 'logical',
  loadRecipe: async (options) =>
    options['log'] === 'logical'
      ? (await import('./logical/recipe.ts')).publicationRecipe
      : (await import('./physical/recipe.ts')).physicalRecipe,
};
