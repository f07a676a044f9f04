import { formatDuration } from '../lib/duration.ts';
import type { TrapView } from './commit.ts';
import type { FaultParams } from './fault-params.ts';
import type { NodeId } from '../replication/node-id.ts';
import type {
  Agreement,
  HealthFinding,
  NodeState,
  ShardReport,
  HealthNote,
} from '../replication/status/observer.ts';
import type { LinkEndpoint } from './link-endpoint.ts';
import type { AddressConnections } from './address.ts';

/**
 * The state of a cluster as the supervisor observed it. `status --json` prints it, and `expect` reads it. Null means
 * "not known", and never zero. A snapshot also has the fields of the cluster's mode (`ModeFields`). Only the code of
 * that mode knows their types.
 */
export interface Snapshot {
  readonly schema: 'replab.snapshot/1';
  readonly cluster: string;
  readonly mode: string;
  readonly engine: string;
  /** The number of the probe round that the snapshot shows. A fresh snapshot has a higher number. */
  readonly seq: number;
  readonly tMs: number;
  readonly phase: 'starting' | 'ready' | 'stopping';
  /** The number of the newest event. */
  readonly events: number;
  /** The options in force. Null: the value is not known, or not the same everywhere. */
  readonly options: Readonly<Record<string, string | null>>;
  /** The cluster address for clients beside the nodes. Null: there are several shards, and each has its own. */
  readonly address: string | null;
  readonly addresses: readonly AddressView[];
  /** The addresses that lead to the followers. Older recordings lack this field and the next two. */
  readonly replicaAddresses?: readonly AddressView[];
  /** The value of `--address`. */
  readonly addressBehaviour?: string;
  /** The value of `--replica-address`. */
  readonly replicaAddressBehaviour?: string;
  readonly addressConnections?: AddressConnections;
  readonly nodes: readonly NodeView[];
  readonly links: readonly LinkView[];
  readonly faults: readonly FaultView[];
  /** Whether all replicas have the same contents: the worst state of any shard. */
  readonly divergence: { readonly state: Agreement };
  /** The supervisor's judgement. */
  readonly health: HealthView;
}

/** An address that follows the roles in a shard: it leads to a node that takes writes, or to the followers. */
export interface AddressView {
  readonly shard: number;
  /** The region of the clients that use it; null: they are beside the nodes. */
  readonly region: string | null;
  readonly address: string;
}

export interface HealthView {
  readonly level: HealthFinding['level'];
  /** One line with the worst findings, or with the news that all is well. */
  readonly summary: string;
  /** Facts by name, such as `epoch`. `watch` prints a line when one of them changes. */
  readonly facts: Readonly<Record<string, string>>;
  /** Further remarks, such as one about lost writes. Each is a sentence. */
  readonly notes: readonly string[];
  /** The same notes, with their topics. Older recordings lack this field. */
  readonly noteDetails?: readonly HealthNote[];
  readonly shards: readonly ShardHealth[];
}

/** The judgement of the mode about a shard, and the level of its worst finding. */
export interface ShardHealth extends Omit<ShardReport, 'missing' | 'replicas' | 'findings'> {
  /** The worst first. */
  readonly findings: readonly HealthFinding[];
  readonly shard: number;
  readonly level: HealthFinding['level'];
  /** The silent nodes that may take writes. They are not in `writers`. Older recordings lack this field. */
  readonly silentWriters?: readonly NodeId[];
}

/** A node. It has the fields of its replica of the first shard; `replicas` has the replicas of all shards. */
export interface NodeView extends ReplicaView {
  readonly id: NodeId;
  readonly state: NodeState;
  /** The reason, if the node was killed by the order of a node, such as that of a safety catch. */
  readonly endedBy: string | null;
  readonly pid: number | null;
  readonly region: string | null;
  readonly disk: number;
  readonly boot: number | null;
  /** The time since the last answer of the node; null if it never answered. */
  readonly seenMs: number | null;
  /** How long its event loop has not answered; 0 if it answered in this round. */
  readonly busyMs: number;
  /** It runs and has missed its probe, but may only be busy: nothing shows a failure. Older recordings lack this field. */
  readonly isSilent?: boolean;
  /** The error that a real server gave in place of its status. Older recordings lack this field. */
  readonly probeError?: string | null;
  /** `client` is the port of the link, where faults apply. `direct` leads past the proxy, and is only for probes. */
  readonly address: {
    readonly client: string | null;
    readonly direct: string | null;
    /** Like `client`, for clients in a region, by region. */
    readonly clientAt: Readonly<Record<string, string>>;
    /** Only with `--failover sentinel`: the address of the node's Sentinel. */
    readonly sentinel?: string;
  };
  /** Resident memory, in bytes. */
  readonly memory: number | null;
  /** How far the wall clock of the node is ahead of the machine's. */
  readonly clockErrorMs: number | null;
  /** The number of client requests that wait, and how long the oldest has waited. */
  readonly waiting: { readonly requests: number | null; readonly oldestMs: number | null };
  /** How many connections, messages and requests the node has closed or dropped. */
  readonly dropped: number | null;
  readonly replicas: readonly (ReplicaView & { readonly shard: number })[];
}

/**
 * A replica. All fields are null if the node did not answer in this round. It also has the fields of its mode
 * (`ModeFields`).
 */
export interface ReplicaView {
  readonly role: string | null;
  /** The number of writes that it does not have, but another replica has. */
  readonly behind: number | null;
  /** The reasons why it does not work as it should, one word each, such as `rewinding`. */
  readonly troubles: readonly string[] | null;
  readonly keys: number | null;
  readonly suspects: readonly NodeId[] | null;
  readonly stopped: string | null;
  /** The number of writes that wait for other replicas. */
  readonly pending: number | null;
}

export interface LinkView {
  readonly from: LinkEndpoint;
  readonly to: NodeId;
  /** `slow`: data pass, but a fault delays, limits or loses some. Distance alone is `ok`. */
  readonly state: 'ok' | 'slow' | 'held' | 'reset';
  /** The latency between the regions of its two ends, in one direction. */
  readonly latencyMs: number;
  /**
   * `latencyMs` and the delays that faults add to everything that `from` sends, in one direction and without jitter.
   * `roundTripMs` is the same for both directions together.
   */
  readonly delayMs: number;
  readonly roundTripMs: number;
  readonly faults: readonly string[];
  /** The bytes that faults hold or delay now, in each direction. Delayed heartbeats and acknowledgements do not count. */
  readonly held: { readonly forward: number; readonly back: number };
  readonly connections: number;
  readonly bytes: number;
  readonly frames: number;
}

export interface FaultView {
  readonly id: string;
  readonly kind: string;
  /** The fault as the user types it, such as `isolate n3`. */
  readonly text: string;
  /** The same as data. Recordings of 0.5.0 and older lack it, so replab's own code reads it with `paramsOf`. */
  readonly params?: FaultParams;
  readonly sinceMs: number;
  readonly untilMs: number | null;
  readonly hit: HitView;
  /** Only for `lag`: whether nodes apply late or receive late, and the nodes that do so now. */
  readonly lag?: { readonly by: 'apply' | 'link'; readonly nodes: readonly NodeId[] };
  /** Only for `trap`. */
  readonly trap?: TrapView;
}

/** The effects of a fault since it began, on links and on its node. */
export interface HitView {
  readonly byClass: Readonly<Record<string, number>>;
  /** The number of frames with data. A fault that hit none has tested nothing. */
  readonly payload: number;
  readonly bytes: number;
  readonly connections: number;
  /**
   * The special counts of the fault: on links `lost`, `duplicated` and `reordered` frames, `stalled` chunks and `reset`
   * connections; on a node for example the wrong `stamps` of a skewed clock.
   */
  readonly counts: Readonly<Record<string, number>>;
}

/** Why a running node has no status, as a clause without its name. */
export function describeSilence({ isSilent, busyMs, probeError }: NodeView): string {
  if (isSilent === true) {
    const wholeMs = Math.floor(busyMs / 1000) * 1000;
    return wholeMs === 0 ? 'is not answering' : `has not answered for ${formatDuration(wholeMs)}`;
  }
  return probeError == null ? 'does not answer' : `gives an error: ${probeError}`;
}

/** The notes with their topics, as far as the supervisor has given these. */
export function listNotes({ health }: Snapshot): readonly HealthNote[] {
  return health.noteDetails ?? health.notes.map((text) => ({ text }));
}

export function listSilent({ nodes }: Snapshot): readonly NodeView[] {
  return nodes.filter(({ isSilent }) => isSilent);
}

/** The silent nodes that may take the writes of some shard, such as a busy leader. */
export function listSilentWriters({ nodes, health }: Snapshot): readonly NodeView[] {
  return nodes.filter(({ id }) => health.shards.some(({ silentWriters }) => silentWriters?.includes(id)));
}

/** Where nodes are compared under writes, that happens several times a second. An older comparison has stopped. */
export const freshComparisonMs = 2000;

/**
 * The age of the oldest comparison among the nodes that answer; Infinity if there is none. With several leaders, a node
 * without a comparison counts too, because the others may match only each other. A forked node is not compared.
 */
export function measureComparisonAge({ nodes, health }: Snapshot): number {
  const ages: number[] = [];
  for (const [shard, { compared = {}, roles }] of health.shards.entries()) {
    const comparable = nodes.filter(
      ({ role, replicas }) => role !== null && replicas[shard]?.troubles?.includes('forked') !== true,
    );
    for (const { id } of comparable)
      if (id in compared || 'leaders' in roles) ages.push(compared[id]?.ageMs ?? Infinity);
  }
  return ages.length === 0 ? Infinity : Math.max(...ages);
}

/** A clause for each server that gives an error in place of its status. */
export function listProbeErrors(nodes: readonly NodeView[]): readonly string[] {
  return nodes
    .filter(({ probeError }) => probeError != null)
    .map((node) => `${node.id} ${describeSilence(node)}`);
}
