/** Redis in the mode `single-leader`: its options, and the checks of their values. */
import { parseDuration } from '../../lib/duration.ts';
import type { OptionSpec } from '../../replication/mode.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { durationFrom, fixedWordOption, wordOption } from '../../replication/options/shared-options.ts';
import { defineLeaderEngineMode } from '../../replication/single-leader/servers/mode.ts';
import { pickLeaderOptions, supervisedOptions } from '../../replication/single-leader/servers/options.ts';
import type { ServerMode } from '../../cluster/servers/server-engine.ts';
import { laggingByLink } from '../../cluster/servers/lagging.ts';

const [sync] = pickLeaderOptions('sync');
const [electionTimeout] = pickLeaderOptions('election-timeout');
const checkSilence = durationFrom(1500);

const options: readonly OptionSpec[] = [
  {
    ...sync!,
    placeholder: 'none|K|all|majority',
    summary:
      "the followers that must have a write; replab's clients send WAIT for them, and others must do so too",
    check: (text, members) =>
      /^(?:none|all|majority|\d{1,4})$/.test(text)
        ? sync!.check(text, members)
        : 'none, a number of followers, all or majority, because WAIT of Redis counts followers and cannot name one',
  },
  ...pickLeaderOptions('write-timeout'),
  {
    name: 'min-replicas',
    placeholder: 'N',
    summary:
      'the leader rejects writes if fewer followers than this have responded within --election-timeout',
    fallback: '0',
    live: true,
    check: (text, members) =>
      /^\d{1,4}$/.test(text) && Number(text) < members.length
        ? null
        : `a number from 0 to ${members.length - 1}, the number of followers`,
  },
  fixedWordOption(
    'persistence',
    ['aof', 'rdb', 'none'],
    'what survives a kill: all writes (aof), the last snapshot (rdb), or nothing; a restarted leader replicates any loss to its followers',
  ),
  {
    ...wordOption(
      'failover',
      ['manual', 'naive', 'quorum', 'sentinel'],
      'the supervisor replaces the leader on your command, when any follower misses it, or when a majority does; or Sentinels do it',
    ),
    fixedValues: ['sentinel'],
  },
  {
    ...electionTimeout!,
    check: (text, members) => {
      const expected = checkSilence(text, members);
      return expected === null ? null : `${expected}, because a Redis leader pings only once a second`;
    },
  },
  { ...pickLeaderOptions('log-keep')[0]!, fallback: '16MB' },
  ...supervisedOptions.filter(({ name }) => name === 'fencing'),
];

export function readRedisOption(given: ModeOptions, name: string): string {
  return given[name] ?? options.find((option) => option.name === name)!.fallback;
}

export function readRedisMs(given: ModeOptions, name: 'election-timeout' | 'write-timeout'): number {
  return parseDuration(readRedisOption(given, name))!;
}

export const redisLeaderMode: ServerMode = {
  descriptor: defineLeaderEngineMode({
    summary: 'a master sends its stream of commands to replicas, and never waits for them by itself',
    options,
    operations: ['get', 'mget', 'exists', 'size', 'scan', 'put', 'del', 'incr', 'cas'],
    unit: 'byte',
    syncChoice: 'opt-in',
    findOptionsMistake: ({ failover, fencing }) =>
      failover === 'sentinel' && fencing === 'off'
        ? 'failover: sentinel needs fencing=on, because Sentinels always turn an old leader into a follower'
        : null,
    listWarnings: ({ failover }, nodes) =>
      (failover === 'sentinel' || failover === 'quorum') && nodes === 2
        ? ['With 2 nodes, a majority is both: if the leader fails, no follower takes over. Use 3 nodes.']
        : [],
  }),
  whyNotDurable: ({ persistence }) =>
    persistence === 'aof'
      ? null
      : '--durability full needs --persistence aof, because only that file has every write.',
  findMisfit: ({ version }) =>
    Number.parseInt(version) < 7 ? `replab needs Redis 7.0 or newer, and this is ${version}.` : null,
  lagging: () => laggingByLink,
  loadRecipe: async (given) =>
    (await import('./recipe.ts')).createRedisRecipe(given['failover'] === 'sentinel'),
};

/** Matches the `--config` settings under which a replica may lack keys of its master: with this one, it evicts them. */
export const redisFilters = /^replica-ignore-maxmemory=no/i;
