import { shardsOf } from '../../../replication/shard.ts';
import { compatibleVersion } from './connection.ts';
import { many, type CommandContext, type RespCommand, type ServedNode } from './command.ts';
import { readMemoryBytes } from '../memory.ts';
import { array, respBulk, error, respInteger, respMap, respNull, type RespValue } from '../resp-value.ts';

export const serverCommands: readonly RespCommand[] = [
  {
    name: 'COMMAND',
    usage: 'COMMAND [COUNT|LIST|INFO name …|DOCS name …]',
    summary: 'Lists and describes the commands of this node.',
    arity: [0, many],
    kind: 'node',
    keys: 'none',
    run: ([subcommand, ...names], { commands }) => describeCommands(subcommand, names, commands),
  },
  {
    name: 'CONFIG',
    usage: 'CONFIG GET pattern [pattern …]',
    summary: 'Settings that tools for Redis ask for; the command cannot change any.',
    arity: [1, many],
    kind: 'node',
    keys: 'none',
    run([subcommand, ...patterns]) {
      if (subcommand!.toUpperCase() !== 'GET' || patterns.length === 0) {
        return error('ERR unsupported: CONFIG GET only; settings are changed by replab set');
      }
      const wanted = patterns.map(parseGlob);
      const entries = configuration.filter(([name]) => wanted.some((glob) => glob.test(name)));
      return respMap(entries.map(([name, value]) => [name, respBulk(value)]));
    },
  },
  {
    name: 'TIME',
    usage: 'TIME',
    summary: 'The wall clock of this node, in seconds and microseconds.',
    arity: [0, 0],
    kind: 'node',
    keys: 'none',
    run(_args, { node }) {
      const ms = node.wall();
      return array([respBulk(String(Math.floor(ms / 1000))), respBulk(String((ms % 1000) * 1000))]);
    },
  },
  {
    name: 'INFO',
    usage: 'INFO [section …]',
    summary: 'Facts about this node, in the form and words of Redis.',
    arity: [0, many],
    kind: 'node',
    keys: 'none',
    afterEarlier: true,
    run: (sections, { node }) => respBulk(formatInfo(sections, node)),
  },
];

/** redis-benchmark asks for `save` and `appendonly` before it begins. */
const configuration: readonly (readonly [string, string])[] = [
  ['appendonly', 'yes'],
  ['databases', '1'],
  ['maxmemory', '0'],
  ['save', ''],
  ['timeout', '0'],
];

/** `*` and `?` match as in CONFIG GET of Redis. */
function parseGlob(pattern: string): RegExp {
  const source = RegExp.escape(pattern).replaceAll('\\*', '.*').replaceAll('\\?', '.');
  return new RegExp(`^${source}$`, 'i');
}

type Commands = CommandContext['commands'];

function describeCommands(
  subcommand: string | undefined,
  names: readonly string[],
  commands: Commands,
): RespValue {
  const named = names.map((name) => commands.get(name.toUpperCase()));
  const all = [...commands.values()];
  switch (subcommand?.toUpperCase()) {
    case undefined:
      return array(all.map(commandInfo));
    case 'COUNT':
      return respInteger(all.length);
    case 'LIST':
      return array(all.map(({ name }) => respBulk(name.toLowerCase())));
    case 'INFO':
      if (names.length === 0) return array(all.map(commandInfo));
      return array(named.map((command) => (command === undefined ? respNull : commandInfo(command))));
    case 'DOCS': {
      const entries = names.length === 0 ? all : named.filter((command) => command !== undefined);
      return respMap(entries.map((command) => [command.name.toLowerCase(), commandDocs(command)]));
    }
    default:
      return error(`ERR unknown subcommand '${subcommand}'. Try COMMAND COUNT, LIST, INFO or DOCS`);
  }
}

/** Name, arity, flags, first key, last key, step. The arity counts the name; a negative one is a minimum. */
function commandInfo({ name, arity: [min, max], kind, keys }: RespCommand): RespValue {
  const flags = kind === 'write' ? ['write'] : kind === 'read' ? ['readonly'] : ['fast'];
  const indexes = keys === 'none' ? [0, 0, 0] : keys === 'first' ? [1, 1, 1] : [1, -1, 1];
  return array([
    respBulk(name.toLowerCase()),
    respInteger(min === max ? min + 1 : -(min + 1)),
    array(flags.map((text) => ({ kind: 'simple', text }))),
    ...indexes.map(respInteger),
  ]);
}

function commandDocs({ summary, usage, kind }: RespCommand): RespValue {
  return respMap([
    ['summary', respBulk(`${summary} (${usage})`)],
    ['since', respBulk(compatibleVersion)],
    ['group', respBulk(kind === 'connection' ? 'connection' : kind === 'node' ? 'server' : 'string')],
  ]);
}

function formatInfo(sections: readonly string[], node: ServedNode): string {
  const wanted = new Set(sections.map((section) => section.toLowerCase()));
  const all = wanted.size === 0 || ['all', 'default', 'everything'].some((name) => wanted.has(name));
  return Object.entries(infoSections(node))
    .filter(([name]) => all || wanted.has(name.toLowerCase()))
    .map(([name, lines]) => `# ${name}\r\n${lines.map(([key, value]) => `${key}:${value}\r\n`).join('')}`)
    .join('\r\n');
}

/** One line for each shard but the first, whose facts have lines of their own. */
function formatShard(shard: number, node: ServedNode): string {
  if (node.status(shard) === null) return 'none';
  const { shown } = node.facts(shard);
  return Object.entries(shown)
    .map(([name, value]) => `${name}=${value ?? 'none'}`)
    .join(',');
}

/** `role` uses the words of Redis, because tools compare it; `rl_role` uses replab's. */
function infoSections(
  node: ServedNode,
): Readonly<Record<string, readonly (readonly [string, string | number])[]>> {
  const shards = shardsOf(node.shards);
  const keys = shards.reduce((sum, shard) => sum + (node.status(shard)?.keys ?? 0), 0);
  const { role, primary, connectedReplicas, shown } = node.facts(0);
  const port = primary === null ? undefined : node.clientPorts[primary];
  return {
    Server: [
      ['redis_version', compatibleVersion],
      ['redis_mode', 'standalone'],
      ['process_id', process.pid],
      ['uptime_in_seconds', Math.floor((node.now() - node.startedAt) / 1000)],
      ['rl_cluster', node.cluster],
      ['rl_node', node.self],
    ],
    Clients: [['connected_clients', node.connectedClients()]],
    Memory: [['used_memory_rss', readMemoryBytes()]],
    Persistence: [['loading', 0]],
    Replication: [
      ['role', role],
      ...(role === 'master' || port === undefined
        ? []
        : ([
            ['master_host', '127.0.0.1'],
            ['master_port', port],
          ] as const)),
      ['connected_slaves', connectedReplicas],
      ...Object.entries(shown).map(([name, value]) => [`rl_${name}`, value ?? 'none'] as const),
      ...shards.slice(1).map((shard) => [`rl_shard${shard}`, formatShard(shard, node)] as const),
    ],
    Keyspace: keys === 0 ? [] : [['db0', `keys=${keys},expires=0,avg_ttl=0`]],
  };
}
