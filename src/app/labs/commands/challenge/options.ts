import { usageError } from '../../../../cluster/control/errors/errors.ts';
import { maxNodes } from '../../../../model/spec.ts';
import { listDemands, type Challenge } from '../../../../verify/challenges/challenge.ts';
import { isolationLevels } from '../../../../verify/challenges/claims.ts';
import { nemesisNames, planNemeses } from '../../../../verify/challenges/nemesis.ts';
import type { MessageWorkload } from '../../../../verify/workloads/messages/message-workload.ts';
import { topologyNames } from '../../../../verify/workloads/messages/topologies.ts';
import type { Option, ValuesOf } from '../../../cli/command.ts';
import {
  choice,
  integer,
  parsedOption,
  parseWordOf,
  UsageError,
  withCompletion,
} from '../../../cli/params.ts';
import { fixed } from '../../../cli/completes.ts';

const usual = {
  nodes: 3,
  ratePerS: 50,
  seconds: 20,
  intervalSeconds: 10,
  clientsPerNode: 2,
  keys: 5,
} as const;
const maxClients = 1000;
/** Such a history takes about a gigabyte while it is judged. */
const maxOperations = 200_000;

function decimal(placeholder: string, summary: string, min: number, max: number): Option<number | null> {
  return parsedOption(placeholder, summary, (given) => {
    const number = /^\d+(?:\.\d+)?$/.test(given) ? Number(given) : Number.NaN;
    if (!(number >= min && number <= max))
      throw new UsageError(`a number from ${min} to ${max}, without a unit`);
    return number;
  });
}

function wordList<T extends string>(
  placeholder: string,
  summary: string,
  words: readonly T[],
): Option<readonly T[] | null> {
  const parse = (given: string): readonly T[] => given.split(',').map((word) => parseWordOf(...words)(word));
  return withCompletion(fixed(...words), parsedOption(placeholder, `${summary}: ${words.join(', ')}`, parse));
}

const nodeCount = integer('N', `the number of nodes; the default is ${usual.nodes}`, 1, maxNodes);

/** The options of `maelstrom test`, with its names and units. */
export const maelstromOptions = {
  'node-count': nodeCount,
  nodes: parsedOption(
    'N|NAMES',
    'as --node-count; of a list such as n1,n2, only the length counts',
    (given) =>
      nodeCount.parse(
        /^n\d+$|^[a-z][\w.-]*(?:, *[a-z][\w.-]*)+$/i.test(given) ? String(given.split(',').length) : given,
      ),
  ),
  'test-count': integer('N', 'run up to N times with different seeds, until a run does not pass', 1, 1000),
  'time-limit': decimal('SECONDS', `how long the workload runs; the default is ${usual.seconds}`, 1, 3600),
  rate: decimal('N', `total requests per second; the default is ${usual.ratePerS}`, 0, 10_000),
  concurrency: parsedOption(
    'N|Kn',
    `the number of clients, or K per node; the default is ${usual.clientsPerNode}n`,
    (given) => {
      const [, number, perNode] = /^([1-9]\d{0,3})(n?)$/.exec(given) ?? [];
      if (number === undefined)
        throw new UsageError('a number of clients, such as 4, or 2n for two at each node');
      return (nodes: number): number => Number(number) * (perNode === 'n' ? nodes : 1);
    },
  ),
  latency: decimal('MS', 'the delay of each message between two nodes', 0, 10_000),
  nemesis: wordList(
    'FAULTS',
    'the faults to inject; the default is partition, or none with --nodes or --node-count',
    [...nemesisNames, 'none'],
  ),
  'nemesis-interval': decimal(
    'SECONDS',
    `about how long each fault lasts; the default is ${usual.intervalSeconds}`,
    0.5,
    3600,
  ),
  availability: withCompletion(
    fixed('total'),
    parsedOption('total|SHARE', 'the fraction of requests that must succeed, such as 0.9', (given) => {
      if (given === 'total') return 1;
      if (!/^(?:0?\.\d+|[01](?:\.0+)?)$/.test(given))
        throw new UsageError('total, or a share from 0 to 1 such as 0.9');
      return Number(given);
    }),
  ),
  'consistency-models': wordList(
    'LEVELS',
    'the required isolation level; the default is the last one listed',
    isolationLevels,
  ),
  topology: choice('SHAPE', 'the topology suggested to broadcast nodes; the default is grid', topologyNames),
} as const;

/** The other options of `maelstrom test`, with what to do instead. */
export const refusedOptions: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '--latency-dist':
      '--latency is constant. For varying delays, use `replab link` with --jitter on a cluster of `replab up --program COMMAND`',
    '--key-count': `a challenge uses ${usual.keys} keys at a time. For another number, use \`replab load\` with --keys on a cluster of \`replab up --program COMMAND\``,
    '--max-txn-length --max-writes-per-key': "transactions always have Maelstrom's defaults",
    '--log-net-send --log-net-recv': '--report run.html draws the messages',
    '--logging-json': '--json prints the result as JSON',
    '--leave-db-running': '`replab up --program COMMAND` starts nodes that keep running',
    '-n --node --nodes-file': 'the nodes are n0, n1 and so on, and --node-count sets their number',
    '--username --password --no-ssh --ssh-private-key --strict-host-key-checking':
      'all nodes run on this machine',
  }).flatMap(([flags, instead]) =>
    flags.split(' ').map((flag) => [flag, `Maelstrom's ${flag} is not supported. Leave it out: ${instead}.`]),
  ),
);

export type MaelstromValues = ValuesOf<typeof maelstromOptions>;

/** Throws `usage` if the options do not fit together. */
export function buildChallenge(workload: MessageWorkload, options: MaelstromValues): Challenge {
  const givenNodes = options['node-count'] ?? options.nodes;
  const nodes = givenNodes ?? usual.nodes;
  // The lines of Gossip Glomers all have --node-count, and mean no faults unless they name some.
  const named = options.nemesis ?? (givenNodes === null ? (['partition'] as const) : []);
  const nemeses = named.filter((name) => name !== 'none');
  const clients = options.concurrency?.(nodes) ?? usual.clientsPerNode * nodes;
  const [ratePerS, latencyMs] = [options.rate ?? usual.ratePerS, options.latency ?? 0];
  const forMs = Math.round((options['time-limit'] ?? usual.seconds) * 1000);
  const mistakes = {
    '--nodes and --node-count mean the same, but have different values.': (options.nodes ?? nodes) !== nodes,
    "A challenge judges requests, so --rate is at least 0.1. In place of Maelstrom's --rate 0, start idle nodes with `replab up --program COMMAND`, and read `replab logs n0`.":
      ratePerS < 0.1,
    'A partition needs two nodes or more.': nemeses.includes('partition') && nodes < 2,
    [`--concurrency gives ${clients} clients; a challenge has at most ${maxClients}.`]: clients > maxClients,
    [`--rate and --time-limit give more than ${maxOperations} requests, which is the limit.`]:
      (ratePerS * forMs) / 1000 > maxOperations,
    [`The workload ${workload.name} has no transactions, so --consistency-models does not fit.`]:
      options['consistency-models'] !== null && !workload.name.startsWith('txn-'),
    [`The workload ${workload.name} sends no topology.`]:
      options.topology !== null && !workload.needsTopology,
  };
  const [mistake] = Object.entries(mistakes).find(([, isMade]) => isMade) ?? [];
  if (mistake !== undefined) throw usageError('challenge', mistake);
  const isolation = isolationLevels.findLast(
    (level) => options['consistency-models']?.includes(level) ?? true,
  )!;
  const demands = listDemands(workload, { isolation, availability: options.availability });
  const intervalMs = (options['nemesis-interval'] ?? usual.intervalSeconds) * 1000;
  return {
    name: workload.name,
    workload,
    nodes,
    clients,
    ratePerS,
    forMs,
    keys: usual.keys,
    withinMs: Math.max(10 * latencyMs, workload.name === 'lin-kv' ? 1000 : 5000),
    ...(options.topology !== null && { topology: options.topology }),
    network: latencyMs > 0 && nodes > 1 ? `--delay ${latencyMs}ms` : null,
    planFaults: (setting) => planNemeses(nemeses, intervalMs, setting),
    scenarios: [],
    demands: demands.filter(({ name }) => nodes > 1 || (name !== 'convergence' && name !== 'replicates')),
  };
}
