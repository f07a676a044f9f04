/**
 * Every setting of Redis that replab does not leave at its default, with the reason that `replab engines redis` prints. With
 * `ofNode`, each node computes its own value. `--config` can override a setting unless it is `owned`.
 */
import {
  sharedReserves,
  sharedSettings,
  sharedUnsafeNames,
  type SettingDefinition,
  type SettingTable,
} from '../../cluster/servers/setting-table.ts';
import { hasSourceAddresses, sourceAddressOf } from '../../cluster/os/source-address.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import { parseSize } from '../../lib/size.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import { formatRedisConfig } from './files.ts';
import { readRedisMs, readRedisOption } from './mode.ts';
import { endlessMs } from '../../cluster/servers/lagging.ts';

const password: Omit<SettingDefinition, 'name'> = {
  value: '(the password of the cluster)',
  ofNode: ({ endpoint }) => endpoint.password!,
  why: 'other users of the machine must stay out',
  owned: 'the password in `replab url`',
};

const readSilence = (options: ModeOptions): number =>
  Math.ceil(readRedisMs(options, 'election-timeout') / 1000);
const takesSnapshots = (node: ServerView): boolean =>
  readRedisOption(node.readSetting().options, 'persistence') === 'rdb';

/** A Sentinel has these too. */
export const redisProcessSettings: readonly SettingDefinition[] = [
  { name: 'bind', ...sharedSettings.address },
  {
    name: 'bind-source-addr',
    value: '(an address of the node)',
    ofNode: ({ id, ports }) => (hasSourceAddresses && 'sentinel' in ports ? sourceAddressOf(id) : undefined),
    why: 'with Sentinels, the proxy knows the calling node by it',
    owned: true,
  },
  { name: 'dir', ...sharedSettings.path, ofNode: ({ dir }) => dir },
  { name: 'requirepass', ...password },
  {
    name: 'set-proc-title',
    value: 'no',
    why: 'the title overwrites the mark by which replab finds its processes',
    owned: true,
  },
];

/** These can change while the server runs: `RedisControl.configure` sets them again with CONFIG SET. */
export const redisLiveSettings: readonly SettingDefinition<ServerView>[] = [
  {
    name: 'repl-backlog-size',
    value: (options) => parseSize(readRedisOption(options, 'log-keep'))!,
    why: 'follows --log-keep',
    owned: '--log-keep',
  },
  {
    name: 'min-replicas-to-write',
    value: (options) => readRedisOption(options, 'min-replicas'),
    why: 'follows --min-replicas',
    owned: '--min-replicas',
  },
  { name: 'min-replicas-max-lag', value: readSilence, why: 'follows --election-timeout' },
  {
    name: 'repl-timeout',
    value: (options) => readSilence(options) + 3,
    onSlowLink: endlessMs / 1000,
    why: 'follows --election-timeout; off on a slow link',
  },
  {
    name: 'repl-ping-replica-period',
    value: 1,
    why: 'replab tells a silent leader from an idle one by its pings',
    owned: '--election-timeout',
  },
];

export const redisServerSettings: readonly SettingDefinition[] = [
  ...redisProcessSettings,
  { name: 'port', ...sharedSettings.port },
  { name: 'masterauth', ...password },
  { name: 'replicaof', ...sharedSettings.source },
  {
    name: 'replica-announce-port',
    value: '(a port of the proxy)',
    ofNode: (node) => node.readSetting().hubs[node.id]?.['server'],
    why: 'Sentinels must reach the server through the proxy',
    owned: true,
  },
  {
    name: 'appendonly',
    value: (options) => (readRedisOption(options, 'persistence') === 'aof' ? 'yes' : 'no'),
    why: 'follows --persistence',
    owned: '--persistence',
  },
  {
    name: 'save',
    value: '',
    ofNode: (node) => (takesSnapshots(node) ? undefined : ''),
    why: 'only --persistence rdb takes snapshots',
  },
  {
    name: 'appendfsync',
    value: 'no',
    ofNode: ({ durability }) => (durability === 'full' ? 'always' : 'no'),
    why: 'with everysec, a kill can lose writes; always with --durability full',
  },
  ...redisLiveSettings,
  { name: 'repl-diskless-sync', value: 'no', why: 'a copy from a file begins at once, and has a known size' },
  {
    name: 'repl-backlog-ttl',
    value: 0,
    why: 'without a backlog, the position of a leader stands still',
    owned: true,
  },
  { name: 'hz', value: 50, why: 'Redis notices the end of a snapshot only this often in a second' },
  { name: 'shutdown-timeout', value: 0, why: '`stop` must not wait for followers that are cut off' },
  {
    name: 'shutdown-on-sigterm',
    value: 'force',
    why: '`stop` must end a follower just after a full copy too',
  },
  {
    name: 'enable-debug-command',
    value: 'local',
    why: 'replab compares nodes with DEBUG DIGEST',
    owned: true,
  },
];

/**
 * Redis cannot check settings without starting, but it exits at the first invalid line. So `planTrial` adds a last
 * line with this invalid port. If the error names it, all settings before it are valid.
 */
const lastLine = 'end-of-the-trial';

export const redisSettingTable: SettingTable = {
  groups: [{ when: null, rows: redisServerSettings }],
  unsafeInLabs: [sharedUnsafeNames],
  reserved: [
    { names: /^(?:tls-|rdma-|unixsocket)/, ...sharedReserves.listeners },
    { names: /^(?:pidfile|dbfilename|appenddirname|appendfilename)$/, ...sharedReserves.paths },
    { names: /^logfile$/, ...sharedReserves.log },
    { names: /^include$/, why: 'replab must see each setting', instead: 'a list in replab.yaml' },
    { names: /^(?:daemonize|supervised)$/, why: 'replab supervises the process' },
    { names: /^(?:slaveof|cluster-enabled|replica-announce-ip)$/, why: sharedSettings.source.why },
    {
      names: /slave/,
      why: 'replab knows a setting only by its current name',
      instead: 'the name with "replica"',
    },
    {
      names: /^sentinel$/,
      why: 'replab sets up the Sentinels',
      instead: '--failover sentinel and --election-timeout',
    },
    {
      names: /^(?:user|aclfile|rename-command|masteruser|primaryuser|primaryauth)$/,
      why: 'replab needs its login and all commands',
      instead: 'ACL SETUSER',
    },
  ],
  planTrial: ({ server }, settings) => ({
    command: [server, '-'],
    input: formatRedisConfig([...Object.entries(settings), ['port', lastLine]]),
    findRefusal: ({ stderr }) => (stderr.includes(lastLine) ? undefined : stderr.trim().split('\n').at(-1)),
  }),
};
