/** The descriptor of etcd: its names, packages, variables, and its options in the mode `single-leader`. */
import { inspectLoneServer, listKegs } from '../../cluster/servers/process/find-program.ts';
import { nameSecretHost, rootUser } from './login.ts';
import { opensOlderData } from '../../cluster/servers/server-choice.ts';
import { defineServerEngine } from '../engine-descriptor.ts';
import { parseDuration } from '../../lib/duration.ts';
import { electionTimeout, fixedWordOption, wordOption } from '../../replication/options/shared-options.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { singleLeader } from '../../replication/single-leader/mode.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { laggingByLink } from '../../cluster/servers/lagging.ts';

/** etcd does not start with a longer election timeout. */
const longestTimeoutMs = 50_000;

const descriptor = defineLeaderEngineMode({
  summary: 'the nodes elect a leader with Raft, and a majority has each write',
  unit: 'revision',
  electsSafely: true,
  forwardsWrites: true,
  operations: ['get', 'mget', 'exists', 'size', 'scan', 'put', 'del', 'incr', 'cas'],
  options: [
    wordOption('sync', ['majority'], 'etcd acknowledges a write when a majority has it'),
    wordOption('failover', ['quorum'], 'etcd replaces a silent leader by the votes of a majority'),
    { ...electionTimeout, fallback: '1s' },
    fixedWordOption(
      'pre-vote',
      ['on', 'off'],
      'whether a node checks that it could win before it starts an election',
    ),
    wordOption(
      'read-level',
      ['barrier', 'local'],
      'the leader answers a read when a majority confirms it (linearizable), or at once (serializable)',
    ),
  ],
  findOptionsMistake: (options) =>
    parseDuration(options['election-timeout'] ?? '1s')! > longestTimeoutMs
      ? 'election-timeout: etcd accepts at most 50s'
      : null,
});

const etcdLeaderMode: ServerMode = {
  descriptor: {
    ...descriptor,
    presets: singleLeader.presets
      .filter(({ name }) => name === 'consensus')
      .map(({ name, summary }) => ({
        name,
        summary,
        settings: { failover: 'quorum', sync: 'majority', 'read-level': 'barrier' },
      })),
  },
  lagging: () => ({
    ...laggingByLink,
    caveat:
      'A late member of etcd makes a read wait. Only a serializable read returns old data. Writes wait if a majority is late.',
    growsSlowly: true,
    needsMajority: true,
    delaysChanges: ['members'],
  }),
  findMisfit: ({ version }) =>
    /^(2|3\.[0-3])\./.test(version) ? `replab needs etcd 3.4 or newer, and this is ${version}.` : null,
  loadRecipe: async () => (await import('./recipe.ts')).etcdRecipe,
};

export const etcdEngine = defineServerEngine({
  name: 'etcd',
  aliases: [],
  title: 'etcd',
  packages: { debian: 'etcd-server', brew: 'etcd', conda: ['etcd'] },
  schemes: ['http', 'https', 'etcd', 'etcds'],
  attaching: { loadUrlReader: async () => (await import('./url.ts')).readEtcdUrl },
  nameHost: nameSecretHost,
  namesSuspects: 'none',
  variables: {
    url: 'ETCD_ENDPOINTS',
    words: ['etcd'],
    defaultPort: 2379,
    hasBareUrls: true,
    list: ({ host, port, user, password }) => ({
      ETCD_USERNAME: user,
      ETCD_PASSWORD: password,
      ETCDCTL_ENDPOINTS: `http://${host}:${port}`,
      ETCDCTL_USER: user,
      ETCDCTL_PASSWORD: password,
      // These lead to other servers, or demand TLS.
      ETCDCTL_DISCOVERY_SRV: null,
      ETCDCTL_CACERT: null,
      ETCDCTL_CERT: null,
      ETCDCTL_KEY: null,
      ETCDCTL_INSECURE_TRANSPORT: null,
      ETCDCTL_INSECURE_SKIP_TLS_VERIFY: null,
    }),
  },
  // replab's own connections have no user, because they sign their token.
  login: { user: null, database: null },
  adminUser: rootUser,
  lacks: {
    'a baseline with users, roles, revisions or older values': 'reset brings back only keys and leases',
  },
  drops: 'nothing, because an election drops no commit',
  modes: { 'single-leader': etcdLeaderMode },
  majorParts: 2,
  opensKept: opensOlderData,
  search: { names: ['etcd'], versionedDirs: listKegs('etcd'), inspect: inspectLoneServer },
  loadSettingTable: async () => (await import('./setting-table.ts')).etcdSettingTable,
  loadDriver: async () => (await import('./driver.ts')).openEtcdDriver,
});
