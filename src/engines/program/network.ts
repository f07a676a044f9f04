/**
 * The state that all nodes of a cluster of the user's programs share, in the supervisor: the clients, the numbers of messages,
 * and the *services*. A service is a store of Maelstrom, such as `lin-kv`, which a program uses by naming it as `dest`.
 */
import { createRng } from '../../lib/rng.ts';
import type { Body } from '../../model/message-body.ts';
import type { NodeId } from '../../replication/node-id.ts';
import { isClientName, ProgramClients } from './clients.ts';
import { programLimits, type Envelope } from './protocol.ts';
import { createServices, type Service } from './services.ts';
import { formatCanonicalJson, formatJson } from '../../lib/exact-json.ts';

/** A node whose program runs now. */
export interface Member {
  /** Settles when the links lead to the node, or when it has ended. */
  readonly reachable: Promise<unknown>;
  /** Gives the program a message that has passed no link. */
  deliver(envelope: Envelope): void;
}

/** The figures of a node that outlast its processes. */
export interface NodeTotals {
  boots: number;
  sent: number;
  sentToServices: number;
  /** The last `topology` of a client, which a new process needs again. */
  topology?: Body;
}

export class ProgramNetwork {
  readonly clients = new ProgramClients();
  readonly members = new Map<NodeId, Member>();
  readonly #totals = new Map<NodeId, NodeTotals>();
  #services: ReadonlyMap<string, Service> = new Map();
  #incarnation: string | undefined | null = null;
  #lastId = -1;
  /** The size of the largest write of each key in each service, and their sum. */
  #stored = { sizes: new Map<string, number>(), bytes: 0 };

  get serviceNames(): readonly string[] {
    return [...this.#services.keys()];
  }

  /** Empties the services if the cluster has new data, as after a reset. */
  enterIncarnation(incarnation: string | undefined): void {
    if (incarnation === this.#incarnation) return;
    this.#incarnation = incarnation;
    this.#services = createServices(createRng(incarnation ?? ''));
    this.#stored = { sizes: new Map(), bytes: 0 };
    this.clients.forgetUsers();
    for (const totals of this.#totals.values()) delete totals.topology;
  }

  totalsOf(node: NodeId): NodeTotals {
    return this.#totals.getOrInsert(node, { boots: 0, sent: 0, sentToServices: 0 });
  }

  /** Maelstrom numbers all messages in the field `id`, and some programs require it. */
  nextId(): number {
    return (this.#lastId += 1);
  }

  /** Counts a request of this size. False if the services would then hold more than their limit. */
  reserveRoom({ dest, body }: Envelope, bytes: number): boolean {
    if (!this.#services.has(dest) || (body.type !== 'write' && body.type !== 'cas')) return true;
    const stored = this.#stored;
    const key = `${dest} ${formatCanonicalJson(body.key)}`;
    // A `cas` may fail, so the larger value may stay.
    const growth = Math.max(0, bytes - (stored.sizes.get(key) ?? 0));
    if (stored.bytes + growth > programLimits.serviceBytes) return false;
    if (growth > 0) stored.sizes.set(key, bytes);
    stored.bytes += growth;
    return true;
  }

  /** False if `dest` is no service. No fault acts on the request or on its answer. */
  askService({ src, dest, body }: Envelope): boolean {
    const service = this.#services.get(dest);
    if (service === undefined) return false;
    const reply = { src: dest, dest: src, body: { ...service(body, src), in_reply_to: body.msg_id } };
    if (isClientName(src)) this.clients.takeReply(reply, formatJson(reply));
    else this.members.get(src)?.deliver(reply);
    return true;
  }
}
