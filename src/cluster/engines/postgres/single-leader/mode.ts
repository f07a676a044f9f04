import { parseSize } from '../../../../lib/size.ts';
import type { OptionSpec } from '../../../../replication/mode.ts';
import { defineLeaderEngineMode } from '../../../../replication/single-leader/engines/mode.ts';
import {
  pickLeaderOptions,
  supervisedOptions,
} from '../../../../replication/single-leader/engines/options.ts';
import type { RealMode } from '../../real/real-engine.ts';
import { readMajorVersion } from '../find-postgres.ts';

const logKeep = pickLeaderOptions('log-keep')[0]!;

/** PostgreSQL removes only whole WAL files. */
const walKeep: OptionSpec = {
  ...logKeep,
  check: (text, members) =>
    logKeep.check(text, members) === null && parseSize(text)! >= 1e6 ? null : 'a size from 1MB to 1000GB',
};

export const physicalMode: RealMode = {
  face: defineLeaderEngineMode({
    summary: 'a primary takes the writes and streams its WAL to hot standbys',
    options: [...pickLeaderOptions('sync', 'ack', 'write-timeout'), ...supervisedOptions, walKeep],
    operations: [
      'get',
      'mget',
      'exists',
      'size',
      'scan',
      'put',
      'del',
      'incr',
      'cas',
      'sql',
      'query',
      'tables',
    ],
    unit: 'byte',
  }),
  findMisfit: (installation) =>
    readMajorVersion(installation) >= 13
      ? null
      : `PostgreSQL ${installation.version} cannot change the source of a running standby; that needs version 13 or newer.`,
  loadRecipe: async () => (await import('./recipe.ts')).physicalRecipe,
};
