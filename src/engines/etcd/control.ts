/**
 * The supervisor's connection to one etcd member. The members elect their leader with Raft, so the supervisor only reads the
 * status, asks for a handover (`elect`), and adds or removes members (`admit`, `dismiss`).
 */
import { createHash } from 'node:crypto';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerStatus, WriteRefusal } from '../../replication/single-leader/servers/status.ts';
import { ReplabError } from '../../cluster/control/errors/errors.ts';
import type { ServerView } from '../../cluster/servers/server.ts';
import type { LeaderControl } from '../../cluster/servers/leader-control.ts';
import { EtcdGateway, isEtcdDenial, withEtcdGateway, readEtcdPoint, type EtcdStatus } from './gateway.ts';
import { rangeEtcdKeys, readEtcdPages, type EtcdRange } from './keys.ts';
import { enrollEtcdMember, findEtcdMember, findPeerUrl } from './members.ts';
import type { BaselineControl } from '../../cluster/servers/baseline-control.ts';
import { exportEtcdBaseline, importEtcdBaseline } from './baseline.ts';

const probeMs = 5000;
const changeMs = 20_000;

/**
 * The node of each member id, as the servers report their own ids. The addresses in etcd's list of members do not help
 * with a cluster that runs elsewhere, because they may be private.
 */
const memberNodes = new Map<string, NodeId>();

export class EtcdControl implements LeaderControl {
  /** A member with an empty disk starts only after the others have added it. */
  readonly needsAdmission = true;
  /**
   * A follower aborts if it lacks entries that it has confirmed to the current leader. So during `disk restore` of a
   * follower, the leader hands over and takes over again.
   */
  readonly remembersProgress = true;
  /** Before a change, the leader sends the rest of its log to the next one. */
  readonly handsOver = true;
  readonly baseline: BaselineControl = {
    exportTo: (dir) => this.#use((gateway) => exportEtcdBaseline(gateway, dir)),
  };
  readonly begin = importEtcdBaseline;
  readonly #view: ServerView;
  readonly #closing = new AbortController();
  #idle: EtcdGateway | null = null;
  #counted = { revision: -1, keys: 0, atMs: -Infinity };

  constructor(view: ServerView) {
    this.#view = view;
  }

  async status(): Promise<ServerStatus> {
    const [status, keys] = await this.#probe(async (gateway) => {
      const reply = await gateway.call<EtcdStatus>('maintenance/status');
      return [reply, await this.#countKeys(gateway, Number(reply.header.revision))] as const;
    });
    const { header, leader } = status;
    // A server that has just started has not applied its log yet.
    if (header.raft_term === undefined) throw new Error('etcd has not applied an entry yet');
    memberNodes.set(header.member_id, this.#view.id);
    const { branch, offset } = readEtcdPoint(status);
    const leads = leader === header.member_id;
    return {
      leads,
      branch,
      ancestors: [],
      epochNumber: Number(header.raft_term),
      received: offset,
      applied: offset,
      source: leads ? null : (memberNodes.get(leader ?? '') ?? null),
      hearsSource: !leads && leader !== undefined,
      copy: null,
      degraded: false,
      refusal: findAlarm(status),
      digest: null,
      keys,
      suspects: [],
      stopped: null,
      pending: 0,
    };
  }

  /** The only live option is `read-level`, which clients apply. */
  async configure(): Promise<void> {}

  digest(): Promise<{ readonly value: string; readonly keys: number }> {
    return this.#use(async (gateway) => {
      const hash = createHash('sha256');
      let keys = 0;
      for await (const { kvs = [] } of readEtcdPages(gateway)) {
        for (const { key, value = '' } of kvs) hash.update(`${key} ${value}\n`);
        keys += kvs.length;
      }
      return { value: hash.digest('hex').slice(0, 16), keys };
    });
  }

  readonly elect = async (to: NodeId | null): Promise<void> => {
    const { leads } = await this.status();
    // Without a leader, the nodes are already holding elections.
    if (!leads && to === null) return;
    const target = to ?? (await this.#chooseSuccessor());
    if (!leads) {
      const detail = `Only a leader of etcd can hand over to ${target}. The nodes elect one when a majority is connected`;
      throw new ReplabError('not-taken-over', { node: target, detail });
    }
    try {
      await this.#use(async (gateway) => {
        const member = await findEtcdMember(gateway, findPeerUrl(this.#view, target));
        await gateway.call('maintenance/transfer-leadership', { targetID: member?.ID });
      });
    } catch (error) {
      const detail = `etcd did not complete the handover: ${(error as Error).message}`;
      const leader = (await this.status().catch(() => null))?.leads === true ? this.#view.id : null;
      throw new ReplabError('not-taken-over', { node: target, detail, leader }, { cause: error });
    }
  };

  admit(node: NodeId): Promise<void> {
    return this.#changeMembers((gateway) => enrollEtcdMember(gateway, findPeerUrl(this.#view, node)));
  }

  dismiss(node: NodeId): Promise<void> {
    return this.#changeMembers(async (gateway) => {
      const member = await findEtcdMember(gateway, findPeerUrl(this.#view, node));
      if (member !== undefined) await gateway.call('cluster/member/remove', { ID: member.ID }, true);
    });
  }

  close(): void {
    this.#closing.abort();
    this.#idle?.close();
  }

  /** etcd needs the name of the next leader. The first follower that answers over its link becomes it. */
  async #chooseSuccessor(): Promise<NodeId> {
    const { members, peers } = this.#view.readSetting();
    const asked = members
      .filter((id) => id !== this.#view.id)
      .map(async (id) => {
        const endpoint = { ...this.#view.endpoint, port: peers[id]! };
        // A linearizable read succeeds only at a follower that has caught up with this leader.
        await withEtcdGateway(endpoint, this.#limit(probeMs), (gateway) =>
          gateway.call('kv/range', { key: 'AA==', count_only: true }, true),
        );
        return id;
      });
    return Promise.any(asked).catch(() => Promise.reject(new ReplabError('no-follower')));
  }

  async #changeMembers(change: (gateway: EtcdGateway) => Promise<void>): Promise<void> {
    try {
      await this.#use(change);
    } catch (error) {
      throw new ReplabError('no-quorum', { node: this.#view.id }, { cause: error });
    }
  }

  /**
   * The number of keys, or -1 if the login may not read them all. Counting takes time in proportion to the keys. So it
   * is repeated only after a write, and on an attached cluster (the user's own) at most every 5 s.
   */
  async #countKeys(gateway: EtcdGateway, revision: number): Promise<number> {
    const isFresh = this.#view.isAttached && performance.now() - this.#counted.atMs < 5000;
    if (isFresh || revision === this.#counted.revision) return this.#counted.keys;
    const all = { ...rangeEtcdKeys(null), count_only: true, serializable: true };
    const { count = 0 } = await gateway.call<EtcdRange>('kv/range', all).catch((error: unknown) => {
      if (isEtcdDenial(error)) return { count: -1 };
      throw error;
    });
    this.#counted = { revision, keys: Number(count), atMs: performance.now() };
    return this.#counted.keys;
  }

  /** Probes keep their connection. One that begins while another runs opens a second one. */
  async #probe<T>(ask: (gateway: EtcdGateway) => Promise<T>): Promise<T> {
    const idle = this.#idle;
    this.#idle = null;
    const gateway = idle?.isOpen() ? idle : await EtcdGateway.open(this.#view.endpoint, this.#limit(probeMs));
    const timer = setTimeout(() => gateway.close(), probeMs).unref();
    try {
      return await ask(gateway);
    } finally {
      clearTimeout(timer);
      if (this.#idle === null && !this.#closing.signal.aborted) this.#idle = gateway;
      else gateway.close();
    }
  }

  #use<T>(use: (gateway: EtcdGateway) => Promise<T>): Promise<T> {
    return withEtcdGateway(this.#view.endpoint, this.#limit(changeMs), use);
  }

  #limit(ms: number): AbortSignal {
    const limit = new AbortController();
    setTimeout(() => limit.abort(), ms).unref();
    return AbortSignal.any([this.#closing.signal, limit.signal]);
  }
}

/** After an alarm, such as NOSPACE for a database beyond its quota, etcd rejects every put until an operator disarms it. */
function findAlarm({ errors = [] }: EtcdStatus): WriteRefusal | undefined {
  const name = /alarm:(\w+)/.exec(errors.join())?.[1];
  return name === undefined ? undefined : { why: `alarm ${name}`, clause: `has the alarm ${name}` };
}
