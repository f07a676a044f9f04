/**
 * The faults of a drill for one server that the user runs. The proxy knows no protocol, never logs in, and leaves the server
 * alone. It has two links to that server, and a "failover" moves the entrance from the first to the second:
 *
 *     program ──> entrance ──┬── link n1 ──┬──> the user's server
 *                            └── link n2 ──┘
 *
 * So `kill n1` resets the connections of the first link and refuses new ones, as a dead leader would.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { NodeAction } from '../../../cluster/control/message.ts';
import { within } from '../../../cluster/os/poll.ts';
import { startProxy, type Proxy } from '../../../cluster/proxy/host.ts';
import { listSockets } from '../../../cluster/os/process-sockets.ts';
import type { ActiveFault } from '../../../faults/fault.ts';
import type { FlowFaultParams } from '../../../model/fault-params.ts';
import { assert } from '../../../lib/assert.ts';
import { longestTimerMs } from '../../../lib/duration.ts';
import { count } from '../../../lib/text.ts';
import { isSilencing, type AddressBehaviour, type AddressConnections } from '../../../model/address.ts';
import { clientEndpoint } from '../../../model/link-endpoint.ts';
import type { GateRule, GateView } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import { adviseOnConnecting } from '../../commands/shared/program/connection-advice.ts';
import type { AddressPlan, DatabaseUse, DatabaseWords, DrilledDatabase } from './drilled-database.ts';
import { probeFixes } from './probe-advice.ts';
import { OutsideCause } from './verdicts.ts';

export interface UpstreamServer {
  /** An IP address. */
  readonly host: string;
  readonly port: number;
}

const links: readonly NodeId[] = ['n1', 'n2'];
const connectMs = 5000;
/** The port of a container accepts a connection even if nothing listens behind it, and then closes it at once. */
const earlyCloseMs = 200;

export const upstreamWords: DatabaseWords = {
  outage: 'the proxy refused connections',
  since: 'the outage',
  oldConnections: { noun: 'dead connection', where: 'open' },
  tablesFix: 'create the tables in your database first',
  falsePassFix: `${probeFixes.write}; or else ${adviseOnConnecting(null)}`,
  // The clients of message brokers often have no timeout that closes a connection.
  hangFixes: ['use a heartbeat that closes a dead connection'],
};

/** Each scenario has a proxy of its own. The caller has to `close` it. */
export class DrilledUpstream implements DrilledDatabase {
  readonly words = upstreamWords;
  readonly allowsHungHeartbeats = true;
  readonly engine = null;
  readonly leader = links[0]!;
  readonly followers = links.slice(1);
  readonly elects = false;
  readonly dropsPackets: boolean;
  /** The port of the entrance. */
  port = 0;
  onStep: (text: string) => void = () => {};
  readonly #proxy: Proxy;
  readonly #server: UpstreamServer;
  /** What becomes of the connections that the failover leaves behind. */
  readonly #oldConnections: AddressBehaviour['kind'];
  readonly #faults = new Map<string, ActiveFault>();
  #faultCount = 0;

  private constructor(proxy: Proxy, server: UpstreamServer, [address]: AddressPlan, canDropPackets: boolean) {
    this.#proxy = proxy;
    this.#server = server;
    this.dropsPackets = canDropPackets && address === 'blackhole';
    this.#oldConnections = this.dropsPackets ? 'blackhole' : isSilencing(address) ? 'silent' : 'close';
  }

  static async start(
    server: UpstreamServer,
    addresses: AddressPlan,
    canDropPackets: boolean,
  ): Promise<DrilledUpstream> {
    const upstream = new DrilledUpstream(await startProxy(), server, addresses, canDropPackets);
    try {
      await upstream.#listen();
      return upstream;
    } catch (error) {
      await upstream.close();
      throw error;
    }
  }

  close(): Promise<void> {
    return this.#proxy.close();
  }

  async settle(): Promise<void> {}

  async order(action: NodeAction): Promise<void> {
    if (action === 'pause') {
      this.onStep('the proxy passes nothing');
      await this.#addFault({ kind: 'partition', groups: [[clientEndpoint], [this.leader]] });
      return;
    }

    assert(action === 'kill', 'a scenario with `upstreamTitle` only pauses or kills the leader');
    this.onStep('the proxy refuses connections');
    await this.#proxy.route([{ nodes: [], pinned: { node: this.leader, isDown: true } }]);
    await this.#proxy.discard(this.leader);
  }

  async replaceLeader(): Promise<void> {
    this.onStep('the proxy passes new connections');
    await this.#routeTo(this.followers);
  }

  async switchOver(): Promise<void> {
    this.onStep('the proxy resets the connections');
    await this.#routeTo(this.followers);
  }

  async cutClients<T>(
    way: 'hold' | 'reset',
    work: (hasHit: () => Promise<boolean>) => Promise<T>,
    to = links,
  ): Promise<T> {
    const reset = way === 'reset' && { reset: true as const };
    const id = await this.#addFault({ kind: 'cut', from: [clientEndpoint], to, ...reset });
    const hasHit = async (): Promise<boolean> => {
      const hit = (await this.#proxy.counters()).hits[id]!;
      return hit.bytes + hit.connections > 0;
    };
    try {
      return await work(hasHit);
    } finally {
      this.#faults.delete(id);
      await this.#proxy.setFaults([...this.#faults.values()]);
    }
  }

  setGate(rule: GateRule | null): Promise<void> {
    return this.#proxy.setGate(rule);
  }

  viewGate(): Promise<GateView> {
    return this.#proxy.viewGate();
  }

  async readPosition(): Promise<null> {
    return null;
  }

  async readUse(): Promise<DatabaseUse> {
    const { links: views, addressConnections } = await this.#proxy.counters();
    const connections = Math.max(...views.map((link) => link.connections));
    return { address: addressConnections.opened > 0, followers: false, nodes: false, connections };
  }

  async hasConnected(): Promise<boolean> {
    return (await this.countConnections()).opened > 0;
  }

  async countConnections(): Promise<AddressConnections> {
    return (await this.#proxy.counters()).addressConnections;
  }

  /** It sees only the connections that are open now, and none of a server in a container. */
  async findBypass(serverPid: number): Promise<OutsideCause | null> {
    const { port } = this.#server;
    const sockets = await listSockets(new Map([['server', [serverPid]]])).catch(() => null);
    const direct = sockets?.get('server')!.filter(({ remotePort }) => remotePort === port) ?? [];
    if (direct.length === 0) return null;
    return new OutsideCause(
      `the server bypasses the proxy, with ${count(direct.length, 'connection')} straight to port ${port}`,
      'map each variable that has this address with `env`, as in `--env DB_URL`, and turn off the discovery of servers in the driver',
    );
  }

  async findDeath(): Promise<OutsideCause | null> {
    if (await isAccepting(this.#server)) return null;
    return new OutsideCause(
      `the database at port ${this.#server.port} has died`,
      'start it again, and look for the cause in its log',
    );
  }

  async #listen(): Promise<void> {
    const { host, port } = this.#server;
    await this.#proxy.open(links.map((to) => ({ from: clientEndpoint, to })));
    for (const link of links)
      await this.#proxy.upstream(link, { host, replicationPort: null, clientPort: port });

    const entrance = { from: clientEndpoint, mayRefuse: true } as const;
    this.port = (await this.#proxy.openEntrances([entrance], longestTimerMs, false))[0]!;
    await this.#routeTo([this.leader]);
  }

  #routeTo(nodes: readonly NodeId[]): Promise<void> {
    return this.#proxy.route([{ nodes, old: this.#oldConnections }]);
  }

  async #addFault(params: FlowFaultParams): Promise<string> {
    this.#faultCount += 1;
    const id = `f${this.#faultCount}`;
    this.#faults.set(id, { id, since: Date.now(), params });
    await this.#proxy.setFaults([...this.#faults.values()]);
    return id;
  }
}

/** Call this rarely, because some servers log or count each connection without a login. */
export async function isAccepting({ host, port }: UpstreamServer): Promise<boolean> {
  const socket = connect({ host, port }).resume();
  try {
    if ((await within(once(socket, 'connect'), connectMs)) === null) return false;
    const hasClosed = await within(once(socket, 'end'), earlyCloseMs);
    return hasClosed === null || socket.bytesRead > 0;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
