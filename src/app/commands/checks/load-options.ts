import { endpointIn } from '../../../cluster/client/cluster-view.ts';
import { keptGuarantees, parseGuarantees } from '../../../cluster/client/session/guarantees.ts';
import { keyRulesOf } from '../../../cluster/client/mode-rules.ts';
import {
  defaultPolicy,
  parseReadPolicy,
  policyWords,
  readOrder,
  refusePolicy,
} from '../../../cluster/client/session/read-policy.ts';
import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { ReplabError, usageError } from '../../../cluster/control/errors/errors.ts';
import { formatDuration } from '../../../lib/duration.ts';
import { regionNames } from '../../../model/regions.ts';
import { maxNodes, type ClusterSpec } from '../../../model/spec.ts';
import { exactSize, parseSize } from '../../../lib/size.ts';
import { loadLimits, type LoadPlan } from '../../../cluster/control/load-plan.ts';
import type { Workload } from '../../../verify/workloads/workload.ts';
import { workloadNames, workloads, type WorkloadName } from '../../../verify/workloads/workloads.ts';
import type { Option, ValuesOf } from '../../cli/command.ts';
import { completesRead } from '../../cli/cluster-words.ts';
import { regionOption } from '../shared/key-value.ts';
import { parseIdentity, sessionOptions } from '../shared/session-options.ts';
import {
  withCompletion,
  duration,
  flag,
  integer,
  integerOr,
  lasting,
  text,
  UsageError,
  parsedOption,
  withFallback,
} from '../../cli/params.ts';
import type { ChoiceRng } from '../../../lib/choice-rng.ts';
import { refuseReplicaOptions, replicaOptions, writeLevel } from '../shared/replica-options.ts';
import type { ClientKind } from '../../../cluster/client/client-rules.ts';
import { requestEvents } from '../../../cluster/control/client.ts';
import type { MessageWorkload } from '../../../verify/workloads/messages/message-workload.ts';
import {
  findMessageWorkload,
  maelstromWorkloads,
} from '../../../verify/workloads/messages/message-workloads.ts';
import { snapshotToSelect } from '../../../cluster/client/selectors.ts';

const asPrefix = text('NAME', 'prefix for user names: u gives u1, u2, …', parseIdentity);

const largestHistory = exactSize(loadLimits.historyBytes);

const maxHistory: Option<number | null> = parsedOption(
  'SIZE',
  `stop when the history reaches this size; ${exactSize(loadLimits.endlessHistoryBytes)} for an unbounded load, else ${largestHistory}`,
  (given) => {
    const bytes = parseSize(given) ?? 0;
    if (bytes < 10_000 || bytes > loadLimits.historyBytes)
      throw new UsageError(`a size from 10KB to ${largestHistory}`);
    return bytes;
  },
);

const defaultClients = 10;
const maxClients = 10_000;
const defaultSettleMs = 2000;
/** A database server that returns may have to be rewound, or copied again. */
const healedSettleMs = 15_000;

const settleOption = duration(
  `the longest time to wait for nodes to catch up before the final reads; ${formatDuration(healedSettleMs)} with --heal`,
  defaultSettleMs,
);

/** The options that describe a load. */
export const loadOptions = {
  clients: {
    ...integer('N', 'number of clients; `shop` adds as many as its rate needs', 1, maxClients),
    fallback: String(defaultClients),
  },
  rate: rate('total operations per second, such as 200/s, or max'),
  for: lasting('how long the load runs; 5s if --ops is not given'),
  ops: integer('N', 'number of operations', 1, loadLimits.operations),
  'max-history': maxHistory,
  keys: integerOr('number of keys in use at the same time; `shop` always uses new ones', 1, 100_000, 10),
  reads: share('percentage of reads, such as 50%; the default depends on the workload'),
  read: withCompletion(
    completesRead,
    text('WHERE', `${policyWords.join(', ')}, or a node; defaults as for \`get\``),
  ),
  w: writeLevel,
  r: replicaOptions.r,
  repair: flag('run anti-entropy before the final reads'),
  heal: flag('end all faults and start all nodes before the final reads'),
  region: regionOption,
  guarantee: sessionOptions.guarantee,
  wait: sessionOptions.wait,
  'as-prefix': withFallback(asPrefix, 'u'),
  pipeline: integerOr('maximum operations in flight per client', 1, 1000, 1),
  within: duration('the longest time for one operation', 2000),
  settle: {
    ...settleOption,
    parse: (given: string | undefined) => (given === undefined ? null : settleOption.parse(given)),
  },
  min: integerOr('mark the result `thin` if fewer operations are acknowledged', 0, 1_000_000, 20),
} as const;

type LoadOptions = ValuesOf<typeof loadOptions>;

const defaultForMs = 5000;

/** A plan for a load. If `read` or `reads` is null, the cluster and the workload decide where and how often clients read. */
export type AskedLoad = Omit<LoadPlan, 'read' | 'reads'> & {
  readonly read: string | null;
  readonly reads: number | null;
};

export function planOf(workload: string, options: LoadOptions, seed: number, endless: boolean): AskedLoad {
  const { pipeline, rate: ratePerS, ops, keys, read, region, within, settle, min, w, r } = options;
  if (isOpenLoop(workload) && pipeline > 1)
    throw usageError(
      'load',
      `In the workload ${workload}, a client has one operation at a time, so --pipeline does not fit.`,
    );
  return {
    workload,
    clients: options.clients ?? countClients(workload, options),
    pipeline,
    ratePerS,
    forMs: options.for ?? (ops === null && !endless ? defaultForMs : null),
    ops,
    ...(options['max-history'] !== null && { historyBytes: options['max-history'] }),
    keys,
    seed,
    reads: options.reads,
    read,
    ...((w ?? r) !== null && { levels: { ...(w !== null && { w }), ...(r !== null && { r }) } }),
    ...(options.repair && { repair: true }),
    ...(options.heal && { heal: true }),
    region,
    guarantee: options.guarantee === null ? '' : parseGuarantees(options.guarantee).join(','),
    waitMs: options.wait,
    asPrefix: options['as-prefix'],
    withinMs: within,
    settleMs: settle ?? (options.heal ? healedSettleMs : defaultSettleMs),
    min,
  };
}

export function isOpenLoop(workload: string): boolean {
  return workloadNames.some((name) => name === workload && workloads[name].isOpenLoop);
}

/** An open loop may need a client for each operation that begins while a read and the write after it time out. */
function countClients(workload: string, { rate: ratePerS, within }: LoadOptions): number {
  if (!isOpenLoop(workload) || ratePerS === null) return defaultClients;
  return Math.min(maxClients, maxNodes + Math.ceil((2 * within * ratePerS) / 1000));
}

/**
 * Throws if the cluster cannot run the load, or if there is no node for its reads. Otherwise every operation would fail
 * with the same error.
 */
export async function planFor(
  cluster: ClusterConnection,
  asked: AskedLoad,
  rng: ChoiceRng,
): Promise<LoadPlan> {
  const { region, workload, guarantee } = asked;
  const messages = findMessageWorkload(workload);
  if (messages === null) refuseWorkload(workloads[workload as WorkloadName], cluster);
  else await refuseMessages(messages, asked, cluster);
  refuseLevels(asked, cluster);
  if (asked.heal && cluster.kind.access.openMessenger !== undefined)
    throw usageError(
      'load',
      '--heal does not fit nodes that run your own program. Run `replab heal` and `replab start` before the load ends.',
    );
  const read = asked.read ?? defaultPolicy(cluster.kind.rules).kind;
  const policy = parseReadPolicy(read);
  refusePolicy(policy, cluster);
  if (guarantee !== '') keptGuarantees(parseGuarantees(guarantee), cluster);
  const reader = { as: '', turn: 0, sinceWriteMs: null, endpoint: endpointIn(cluster, region), rng };
  readOrder(policy, reader, await snapshotToSelect([read], cluster));
  // A scan shows one node, so it would miss the elements that belong to others. Only the final reads show such a set.
  const isSpread = workload === 'set' && keyRulesOf(cluster).replicas < cluster.spec.nodes.length;
  if (workload === 'set') refuseScans(asked, cluster, isSpread);
  const usualReads = isSpread ? 0 : (messages ?? workloads[workload as WorkloadName]).reads;
  const regions = listClientRegions(asked, cluster.spec);
  return { ...asked, read, reads: asked.reads ?? usualReads, ...(regions.length > 0 && { regions }) };
}

/** The regions over which the clients are spread; none if all are in one place. Throws if there are too few clients. */
export function listClientRegions(
  { workload, region, clients }: AskedLoad,
  spec: ClusterSpec,
): readonly string[] {
  const regions = isOpenLoop(workload) && region === null ? regionNames(spec.regions) : [];
  if (clients < regions.length)
    throw usageError(
      'load',
      `The workload ${workload} needs a client in each of the ${regions.length} regions. Raise --clients, or name one --region.`,
    );
  return regions;
}

/** The workload `set` reads with a scan, which one node answers from its own copy of one shard. */
function refuseScans(
  { read, reads, levels, guarantee }: AskedLoad,
  { spec, kind }: ClusterConnection,
  isSpread: boolean,
): void {
  const scans = 'The workload `set` reads with a scan, which covers only one';
  if (spec.shards > 1)
    throw usageError('load', `${scans} shard. In a cluster with several shards, use \`append\`.`);
  if (reads === 0) return;

  const advice = 'Use the workload `register`, or `--reads 0%`.';
  if (isSpread && (reads ?? read) !== null) {
    const option = reads === null ? '--read' : '--reads';
    throw usageError(
      'load',
      `${scans} node. No node of this cluster has all keys, so it cannot follow ${option}. ${advice}`,
    );
  }
  if (levels?.r !== undefined) throw usageError('load', `${scans} node, so it cannot follow --r. ${advice}`);
  // Without a common log, a session keeps its guarantees for each key by itself.
  if (guarantee !== '' && !kind.rules.hasCommonLog)
    throw usageError('load', `${scans} node, so it cannot keep a --guarantee in this mode. ${advice}`);
}

function refuseLevels({ levels }: AskedLoad, cluster: ClusterConnection): void {
  if (levels === undefined) return;
  refuseReplicaOptions(levels, cluster);
  const { options, nodes, regions } = cluster.spec;
  const message = cluster.kind.descriptor.findOptionsMistake(
    { ...options, ...levels },
    nodes,
    regions?.of ?? {},
  );
  if (message !== null) throw usageError('load', message);
}

/** The workloads of Maelstrom that `check` can judge. The others run only as challenges. */
export const loadedMessages: readonly MessageWorkload[] = maelstromWorkloads.filter(
  ({ model }) => model !== null,
);

/** The operations of which a cluster's loads can be made. A list begins with a `cas` on a missing key. */
export function listLoadOperations({ descriptor, rules }: ClientKind): readonly string[] {
  return descriptor.accepted.operations.filter((op) => op !== 'cas' || rules.casNeedsKey !== true);
}

/** Throws `unsupported` if the mode lacks an operation that the workload is made of. */
function refuseWorkload({ name, needs }: Workload, { name: cluster, spec, kind }: ClusterConnection): void {
  const { without = {} } = kind.descriptor.accepted;
  const operations = listLoadOperations(kind);
  const missing = needs.find((one) => !operations.includes(one));
  if (missing === undefined) return;
  const possible = [
    ...workloadNames.filter((one) => workloads[one].needs.every((op) => operations.includes(op))),
    ...(kind.access.openMessenger === undefined ? [] : loadedMessages.map((one) => one.name)),
  ];
  const why = without[missing] === undefined ? '' : `, because ${without[missing]}`;
  const detail = `The workload ${name} needs the operation \`${missing}\`. The mode ${spec.mode} does not have it${why}. These workloads work: ${possible.join(', ')}`;
  throw new ReplabError('unsupported', { cluster, detail, advice: 'Name one of these workloads.' });
}

async function refuseMessages(
  { name, hasOneObject }: MessageWorkload,
  { read }: AskedLoad,
  connection: ClusterConnection,
): Promise<void> {
  const { name: cluster, kind } = connection;
  if (kind.access.openMessenger === undefined) {
    const detail = `The workload ${name} needs nodes that run your own program`;
    throw new ReplabError('unsupported', {
      cluster,
      detail,
      advice: '`replab help own-nodes` shows how to start them.',
    });
  }
  if (read !== null)
    throw usageError(
      'load',
      `In the workload ${name}, each client stays at one node, so --read does not fit.`,
    );
  if (!hasOneObject) return;
  const last = (await requestEvents(connection, 0)).findLast(
    (event) =>
      event.name === 'reset' ||
      (event.name === 'load-started' && findMessageWorkload(event.fields.workload)?.hasOneObject === true),
  );
  if (last?.name !== 'load-started') return;
  const detail = `The workload ${name} has no keys, so a second load would meet the data of the first`;
  throw new ReplabError('unsupported', {
    cluster,
    detail,
    advice: `Empty the nodes first: \`replab reset -c ${cluster}\`.`,
  });
}

/**
 * The longest duration of the load. Without a rate, it assumes that every operation of every client takes its whole
 * time limit.
 */
export function longestMs({ forMs, ops, ratePerS, clients, withinMs }: AskedLoad): number {
  if (forMs !== null) return forMs;
  const count = ops ?? 0;
  return ratePerS === null ? Math.ceil(count / clients) * withinMs : (count * 1000) / ratePerS;
}

/** Null: no limit. */
function rate(summary: string): Option<number | null> {
  return {
    placeholder: 'RATE',
    summary,
    fallback: '200/s',
    parse(given = '200/s') {
      if (given === 'max') return null;
      const [, number] = /^(\d{1,7}(?:\.\d+)?)\/s$/.exec(given) ?? [];
      if (number === undefined || Number(number) <= 0) throw new UsageError('a rate such as 200/s, or max');
      return Number(number);
    },
  };
}

/** Reads a percentage, and returns a number from 0 to 1. */
function share(summary: string): Option<number | null> {
  return parsedOption('SHARE', summary, (given) => {
    const [, number] = /^(\d{1,3}(?:\.\d+)?)%$/.exec(given) ?? [];
    if (number === undefined || Number(number) > 100) throw new UsageError('a share such as 50%');
    return Number(number) / 100;
  });
}
