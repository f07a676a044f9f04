/**
 * The descriptor of the built-in nodes, replab's own database, which has all three modes. `Engine` in
 * `cluster/servers/kind.ts` describes each field.
 */
import { respVariables } from '../../cluster/servers/client-variables.ts';
import { replicationModes } from '../../replication/modes.ts';
import type { EngineDescriptor } from '../engine-descriptor.ts';
import { laggingByLink, type Lagging } from '../../cluster/servers/lagging.ts';

/** A lag delays only the classes of messages that carry data. */
const lagging: Lagging = {
  ...laggingByLink,
  only: ['append', 'changes', 'state', 'store', 'hint', 'handoff', 'repaired'],
  delaysChanges: ['members', 'settings'],
};

export const replabEngine: EngineDescriptor = {
  name: 'replab',
  aliases: [],
  title: 'replab',
  drops: 'the keys and SQL transactions of the old leader',
  modes: Object.fromEntries(
    replicationModes.map((descriptor) => [descriptor.name, { descriptor, lagging: () => lagging }]),
  ),
  database: null,
  sendsFrames: true,
  faultMisfits: {},
  namesSuspects: 'all',
  wire: 'resp',
  variables: respVariables,
  logsEntries: true,
  checksClientEpochs: true,
  sql: { isEmbedded: true },
  steering: 'replicas',
  dumps: {
    what: 'SQL, or a dump of sqlite3, with a single leader',
    loadReader: async () => (await import('./dump/reader.ts')).sqliteDumpReader,
  },
  loadHosting: async () => (await import('./hosting.ts')).replabHosting,
  loadAccess: async () => (await import('./access.ts')).replabAccess,
};
