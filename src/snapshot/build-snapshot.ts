import type { NodeView, ReplicaView, Snapshot } from '../model/snapshot.ts';
import { compareNodes } from '../replication/node-id.ts';
import type { ClusterReport, ModeFields, ShardReport } from '../replication/status/observer.ts';
import { judgeHealth, worstContents } from './health.ts';
import { formatServerAddress } from '../model/address.ts';
import { judgeSilence } from './silence.ts';

/** All observations of a cluster at one time. */
export interface Observations extends Pick<
  Snapshot,
  'cluster' | 'mode' | 'engine' | 'seq' | 'tMs' | 'phase' | 'events' | 'links' | 'faults'
> {
  readonly entrances: Pick<
    Snapshot,
    'addresses' | 'replicaAddresses' | 'addressBehaviour' | 'replicaAddressBehaviour' | 'addressConnections'
  >;
  /** The current time, on the clock of `seenAt` and `silentSince`. */
  readonly nowMs: number;
  readonly nodes: readonly NodeObservation[];
  /** The judgement of the mode's observer. */
  readonly report: ClusterReport;
  readonly fields: ModeFields;
}

export interface NodeObservation extends Pick<
  NodeView,
  'id' | 'state' | 'endedBy' | 'pid' | 'region' | 'disk'
> {
  /** The port of the client link. */
  readonly clientPort: number | null;
  /** The ports for clients in a region, by region. */
  readonly clientPortAt: Readonly<Record<string, number>>;
  /** Only for a server that runs elsewhere. */
  readonly directHost?: string | undefined;
  /** The client port of the node itself, behind the proxy. */
  readonly directPort: number | null;
  readonly sentinelPort?: number | undefined;
  /** The answer in this round; null if the node did not answer. */
  readonly report: ProcessFacts | null;
  /** The time of the last answer, in this round or before. */
  readonly seenAt: number | null;
  /** Since when the process has not answered; null if it answered in this round, or if there is none. */
  readonly silentSince: number | null;
  /** Its probe in this round timed out. */
  readonly hasTimedOut: boolean;
  readonly probeError?: string | null | undefined;
}

/** What the answer to a probe says about the process. Null: it is not known, as of a real engine. */
interface ProcessFacts extends Pick<NodeView, 'boot' | 'memory' | 'clockErrorMs'> {
  readonly waiting: { readonly requests: number; readonly oldestMs: number } | null;
  /** By reason. */
  readonly dropped: Readonly<Record<string, number>> | null;
}

/**
 * Builds the snapshot that `status`, `watch` and `expect` use. It depends only on these observations, not on earlier
 * ones.
 */
export function buildSnapshot(seen: Observations): Snapshot {
  const { report, phase, faults, engine } = seen;
  const unknown = unknownReplica(seen.fields);
  const observed = seen.nodes.toSorted((a, b) => compareNodes(a.id, b.id));
  const views = observed.map((node) => nodeView(node, report.shards, unknown, seen.nowMs));
  const nodes = views.map((view, i) => ({
    ...view,
    isSilent: judgeSilence(view, observed[i]!.hasTimedOut, { nodes: views, faults, engine }),
  }));
  return {
    schema: 'replab.snapshot/1',
    cluster: seen.cluster,
    mode: seen.mode,
    engine,
    seq: seen.seq,
    tMs: Math.round(seen.tMs),
    phase,
    events: seen.events,
    options: report.options,
    health: judgeHealth(report, { engine, phase, nodes, faults, page: seen.fields.page }),
    ...report.cluster,
    address:
      seen.entrances.addresses.find(({ region }) => region === null && report.shards.length === 1)?.address ??
      null,
    ...seen.entrances,
    nodes,
    links: seen.links,
    faults,
    divergence: { state: worstContents(report) },
  };
}

/** The view of a replica that did not answer. All its fields are unknown. */
function unknownReplica({ replica }: ModeFields): ReplicaView {
  return {
    role: null,
    behind: null,
    troubles: null,
    ...Object.fromEntries(replica.map(({ name, unknown = null }) => [name, unknown])),
    keys: null,
    suspects: null,
    stopped: null,
    pending: null,
  };
}

/** The node itself has the fields of its replica of the first shard. */
function nodeView(
  node: NodeObservation,
  shards: readonly ShardReport[],
  unknown: ReplicaView,
  nowMs: number,
): NodeView {
  const { report } = node;
  const replicas = shards.map(({ replicas: reported }, shard) => ({
    shard,
    ...(reported[node.id] ?? unknown),
  }));
  const { shard: _, ...replica } = replicas[0]!;
  return {
    id: node.id,
    state: node.state,
    endedBy: node.endedBy,
    pid: node.pid,
    region: node.region,
    disk: node.disk,
    boot: report?.boot ?? null,
    ...replica,
    seenMs: node.seenAt === null ? null : Math.max(0, Math.round(nowMs - node.seenAt)),
    busyMs: report !== null || node.silentSince === null ? 0 : Math.round(nowMs - node.silentSince),
    probeError: report === null && node.state === 'running' ? (node.probeError ?? null) : null,
    address: {
      client: address(node.clientPort),
      direct:
        node.directHost === undefined
          ? address(node.directPort)
          : formatServerAddress({ host: node.directHost, port: node.directPort! }),
      ...(node.sentinelPort === undefined ? {} : { sentinel: address(node.sentinelPort)! }),
      clientAt: Object.fromEntries(
        Object.entries(node.clientPortAt).map(([region, port]) => [region, `127.0.0.1:${port}`]),
      ),
    },
    memory: report?.memory ?? null,
    clockErrorMs: report?.clockErrorMs ?? null,
    waiting: {
      requests: report?.waiting?.requests ?? null,
      oldestMs: report?.waiting ? Math.round(report.waiting.oldestMs) : null,
    },
    dropped: report?.dropped ? Object.values(report.dropped).reduce((sum, count) => sum + count, 0) : null,
    replicas,
  };
}

function address(port: number | null): string | null {
  return port === null ? null : `127.0.0.1:${port}`;
}
