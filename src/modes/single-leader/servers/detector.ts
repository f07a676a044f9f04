import { parseDuration } from '../../../lib/duration.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { listHeirs } from '../../../replication/single-leader/servers/servers.ts';
import type { OperatorDependencies } from '../../../cluster/supervisor/operator.ts';
import type { LiveServer, RoundSnapshot } from './round-snapshot.ts';
import { readLeaderRecord } from './chosen-leader.ts';
import { majorityOf } from '../../../replication/quorum.ts';

/** Followers that have lost their leader, and that are enough for a failover. */
export interface LeaderLoss {
  readonly among: readonly NodeId[];
  /** The time since the first of them was last known to be in touch with the leader. */
  readonly ms: number;
}

interface Contact {
  readonly leader: NodeId;
  readonly hasHeard: boolean;
  /** The last time at which it heard the leader, and nothing was wrong with the leader or the links. */
  readonly goodMs: number;
  readonly missingSinceMs: number | null;
}

/** Decides when an automatic failover is due, from what the followers say about their connection to the leader. */
export class LeaderLossDetector {
  readonly #dependencies: OperatorDependencies;
  readonly #contacts = new Map<NodeId, Contact>();

  constructor(dependencies: OperatorDependencies) {
    this.#dependencies = dependencies;
  }

  forget(): void {
    this.#contacts.clear();
  }

  detect(snapshot: RoundSnapshot): LeaderLoss | null {
    const { failover = 'manual', 'election-timeout': timeout = '1500ms' } = snapshot.options;
    const nowMs = performance.now();
    const heirs = listHeirs(snapshot.servers, snapshot.lineage);
    for (const { id, state } of this.#dependencies.nodes) if (state !== 'running') this.#contacts.delete(id);
    const missing = heirs.filter((server) => {
      const { missingSinceMs } = this.#noteContact(server, snapshot, nowMs);
      return missingSinceMs !== null && nowMs - missingSinceMs >= parseDuration(timeout)!;
    });
    if (failover === 'manual') return null;
    const needed = failover === 'naive' ? 1 : majorityOf(this.#dependencies.nodes.length);
    // A follower that has not noticed the loss yet may have the longest log, so all that are in reach take part.
    const inReach = (from: NodeId, servers: readonly LiveServer[]): readonly NodeId[] =>
      servers
        .map(({ id }) => id)
        .filter((id) => id === from || this.#dependencies.faults.linksPass(from, id));
    const first = missing.find(({ id }) => inReach(id, missing).length >= needed);
    if (first === undefined) return null;
    return { among: inReach(first.id, heirs), ms: Math.round(nowMs - this.#contacts.get(first.id)!.goodMs) };
  }

  /** A follower that is still connecting to a healthy leader does not miss it, nor does one that hears an old leader. */
  #noteContact({ id, status }: LiveServer, snapshot: RoundSnapshot, nowMs: number): Contact {
    const { node: leader } = readLeaderRecord(this.#dependencies);
    const known = this.#contacts.get(id);
    const before =
      known?.leader === leader ? known : { hasHeard: false, goodMs: nowMs, missingSinceMs: null };
    const runs = this.#dependencies.nodes.some((node) => node.id === leader && node.state === 'running');
    const isVacant = snapshot.servers.some((one) => one.id === leader && !one.status.leads);
    const isHealthy = runs && !isVacant && this.#dependencies.faults.linksPass(id, leader);
    // If its log is gone at the leader, the follower has lost its connection without any failure of the leader.
    const expectsStream = before.hasHeard && status.logGoneAt !== leader;
    const misses = isVacant || (!status.hearsSource && (expectsStream || !isHealthy));
    const contact = {
      leader,
      hasHeard: before.hasHeard || (status.hearsSource && status.source === leader),
      goodMs: isHealthy && !misses ? nowMs : before.goodMs,
      missingSinceMs: misses ? (before.missingSinceMs ?? nowMs) : null,
    };
    this.#contacts.set(id, contact);
    return contact;
  }
}
