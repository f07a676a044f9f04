import { parseDuration } from '../../lib/duration.ts';
import { electionTimeout, fixedWordOption, wordOption } from '../../replication/shared-options.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { singleLeader } from '../../replication/single-leader/mode.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';

/** etcd does not start with a longer election timeout. */
const longestTimeoutMs = 50_000;

const face = defineLeaderEngineMode({
  summary: 'the nodes elect a leader with Raft, and a majority has each write',
  unit: 'revision',
  electsSafely: true,
  operations: ['get', 'mget', 'exists', 'size', 'scan', 'put', 'del', 'incr', 'cas'],
  options: [
    wordOption('sync', ['majority'], 'etcd acknowledges a write when a majority has it'),
    wordOption('failover', ['quorum'], 'etcd replaces a silent leader by the votes of a majority'),
    { ...electionTimeout, fallback: '1s' },
    fixedWordOption(
      'pre-vote',
      ['on', 'off'],
      'whether a node asks if it could win before it starts an election that unseats the leader',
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

export const etcdLeaderMode: ServerMode = {
  face: {
    ...face,
    presets: singleLeader.presets
      .filter(({ name }) => name === 'consensus')
      .map(({ name, summary }) => ({
        name,
        summary,
        settings: { failover: 'quorum', sync: 'majority', 'read-level': 'barrier' },
      })),
  },
  findMisfit: ({ version }) =>
    /^(2|3\.[0-3])\./.test(version) ? `replab needs etcd 3.4 or newer, and this is ${version}.` : null,
  loadRecipe: async () => (await import('./recipe.ts')).etcdRecipe,
};
