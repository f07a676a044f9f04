import type { OptionSpec } from '../../replication/mode.ts';
import type { Op } from '../../replication/request.ts';
import { wordOption } from '../../replication/shared-options.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { pickLeaderOptions, supervisedOptions } from '../../replication/single-leader/servers/options.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { binlogOption } from './options.ts';

const syncOption: OptionSpec = {
  ...pickLeaderOptions('sync')[0]!,
  placeholder: 'none|1',
  check(text, members) {
    if (text === 'none' || text === '0') return null;
    if (text !== '1') return 'none or 1, because MariaDB waits only for the first follower that answers';
    return members.length > 1 ? null : 'none, because the cluster has no follower';
  },
};

export function defineMariaLeader(operations: readonly Op['kind'][]): ServerMode {
  return {
    face: defineLeaderEngineMode({
      summary: 'followers copy the binary log of the leader by GTID, asynchronously or semi-synchronously',
      options: [
        syncOption,
        wordOption(
          'on-sync-lost',
          ['degrade', 'block'],
          'if no follower answers for --sync-timeout: continue without them, as MariaDB does by default, or wait',
        ),
        ...pickLeaderOptions('write-timeout', 'sync-timeout'),
        ...supervisedOptions,
        binlogOption,
      ],
      operations,
      unit: 'transaction',
      findOptionsMistake: () => null,
    }),
    loadRecipe: async () => (await import('./control.ts')).mariaLeaderRecipe,
  };
}
