import { nodeFlags } from '../../src/engines/replab/node-flags.ts';
import type { Precompiled } from './build.ts';

/** Each mode imports its observer. A node calls none of them, and a supervisor one. */
export const observers = [
  'src/replication/leaderless/observer.ts',
  'src/replication/multi-leader/observer/observer.ts',
  'src/replication/multi-leader/servers/observer.ts',
  'src/replication/single-leader/observer/observer.ts',
  'src/replication/single-leader/servers/observer.ts',
];

/** These start with each cluster or load, or while a node waits. */
export const processes: readonly Precompiled[] = [
  {
    name: 'supervisor',
    source: 'src/app/main/processes/supervisor.ts',
    core: ['src/cluster/supervisor/supervisor.ts', 'src/modes/modes.ts'],
    deferred: [
      ...observers,
      'src/cluster/control/errors/error-table.ts',
      'src/cluster/os/source-lines.ts',
      'src/cluster/servers/attached/attached-server.ts',
      'src/cluster/supervisor/reset/baseline.ts',
      'src/cluster/supervisor/reset/reset.ts',
    ],
  },
  {
    name: 'proxy',
    isCommonJs: true,
    source: 'src/cluster/proxy/worker.ts',
    core: ['src/cluster/proxy/worker.ts'],
    deferred: [
      'src/wire/mysql/conversation.ts',
      'src/wire/postgres/conversation.ts',
      'src/wire/reads/read-check.ts',
      'src/wire/resp/conversation.ts',
    ],
  },
  {
    name: 'node',
    isCommonJs: true,
    source: 'src/node/process/main.ts',
    flags: nodeFlags,
    core: ['src/node/process/main.ts'],
    deferred: [
      ...observers.filter((path) => !path.includes('/servers/')),
      'src/node/store/pages/page-tables.ts',
      'src/node/store/sql/row-writer.ts',
      'src/node/store/sql/table-transaction.ts',
      'src/node/store/sql/user-connection.ts',
      'src/replication/single-leader/replica/snapshot-sender.ts',
    ],
  },
  { name: 'load', source: 'src/app/main/processes/load.ts' },
  { name: 'sql-trial', source: 'src/node/store/time-limit/main.ts' },
];
