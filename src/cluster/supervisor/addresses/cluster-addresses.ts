/**
 * The two fixed addresses that programs use: the cluster address, which leads to the leader, and the address of the
 * followers. The proxy listens there. This file binds the ports, and sends the proxy new routes after every round of probes.
 *
 * For example, the first round after a failover shows n2 as the leader, so new connections go to n2. The behaviour
 * (`--address close|stale|silent|blackhole`) decides what happens to the connections at the old leader.
 */
import { messageOf } from '../../../lib/text.ts';
import {
  addressSettings,
  defaultAddressBehaviour,
  parseAddressBehaviour,
  type AddressBehaviour,
  type AddressChoice,
  type AddressSettingName,
} from '../../../model/address.ts';
import { regionOfClient, type ClientEndpoint } from '../../../model/link-endpoint.ts';
import { regionOf, clientEndpoints, latencyMs } from '../../../model/regions.ts';
import type { AddressView, Snapshot } from '../../../model/snapshot.ts';
import { shardsOf } from '../../../replication/shard.ts';
import { ReplabError, usageError } from '../../control/errors/errors.ts';
import type { Methods } from '../../control/message.ts';
import type { Proxy } from '../../proxy/host.ts';
import type { EventName } from '../../../replication/events/event.ts';
import { AddressRoutes } from './address-routes.ts';
import { RoutableWriters } from './routable-writers.ts';
import type { Round } from '../status/sampler.ts';
import { judgeRound, type StatusDependencies } from '../status/status.ts';
import { findListener } from '../../os/loopback.ts';
import { findSilentWriters } from '../../../snapshot/silence.ts';

type Dependencies = Pick<
  StatusDependencies,
  'spec' | 'kind' | 'nodes' | 'sampler' | 'observer' | 'events' | 'record'
>;

/** The two addresses of one shard, for the clients of one region. */
interface AddressPair {
  readonly from: ClientEndpoint;
  readonly shard: number;
  readonly routes: AddressRoutes;
}

const settingNames = Object.keys(addressSettings) as readonly AddressSettingName[];

/** A new connection waits this long for a node that takes writes: several failovers at the default timeout. */
const waitMs = 10_000;

/** After these events writes go elsewhere, and clients should not wait for the next regular round. */
const urgentEvents: readonly EventName[] = ['promoted', 'stepped-down', 'paused'];

export class ClusterAddresses {
  readonly #proxy: Proxy;
  readonly #world: Dependencies;
  readonly #pairs: readonly AddressPair[];
  /** One for each shard. */
  readonly #writers: readonly RoutableWriters[];
  /** The cluster addresses, then those of the followers. */
  #views: readonly AddressView[] = [];
  /** The settings to which `reset` returns. */
  #choiceOfUp: AddressChoice = {};
  #isResetting = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(proxy: Proxy, world: Dependencies) {
    const { regions, shards } = world.spec;
    this.#proxy = proxy;
    this.#world = world;
    this.#writers = shardsOf(shards).map(() => new RoutableWriters());
    this.#pairs = clientEndpoints(regions).flatMap((from) =>
      shardsOf(shards).map((shard) => ({
        from,
        shard,
        routes: new AddressRoutes((node) => latencyMs(world.spec.regions, from, node)),
      })),
    );
  }

  /** Binds all addresses. A setting that `given` lacks keeps its value from before `down --keep`. */
  async open(given: AddressChoice = {}): Promise<this> {
    const { record, sampler, events } = this.#world;
    const kept = record.now.address;
    const {
      port = kept?.port,
      behaviour = kept?.behaviour,
      replicaBehaviour = kept?.replicaBehaviour,
    } = given;
    await requireSupport(behaviour, replicaBehaviour);

    const ports = await this.#bind(port ?? 0);
    this.#choiceOfUp = { port, behaviour, replicaBehaviour };
    if ((port ?? behaviour ?? replicaBehaviour) !== undefined) record.change({ address: this.#choiceOfUp });
    this.#views = [...this.#pairs, ...this.#pairs].map(({ from, shard }, i) => ({
      shard,
      region: regionOfClient(from),
      address: `127.0.0.1:${ports[i]}`,
    }));

    sampler.onRound((round) => void this.#route(round));
    events.subscribe(({ name }) => {
      if ((name === 'killed' && !this.#isDefault) || urgentEvents.includes(name)) void sampler.fresh();
    });
    return this;
  }

  view(): Required<
    Pick<Snapshot, 'addresses' | 'replicaAddresses' | 'addressBehaviour' | 'replicaAddressBehaviour'>
  > {
    return {
      addresses: this.#views.slice(0, this.#pairs.length),
      replicaAddresses: this.#views.slice(this.#pairs.length),
      addressBehaviour: this.#readSetting('address'),
      replicaAddressBehaviour: this.#readSetting('replica-address'),
    };
  }

  async setBehaviour(name: AddressSettingName, behaviour: string): Promise<Methods['address']['result']> {
    const { record, events, sampler } = this.#world;
    const setting = addressSettings[name];
    if (!setting.accepts(behaviour)) throw usageError('set', `The ${name} is ${setting.forms}.`);
    const before = this.#readSetting(name);
    if (before === behaviour) return { changed: false, event: events.last, before };
    await requireSupport(behaviour);
    record.change({ address: { ...record.now.address, [setting.field]: behaviour } });
    if (name === 'address') for (const { routes } of this.#pairs) routes.movesAtMs = null;
    await this.#route(sampler.latest);
    const event =
      name === 'address'
        ? events.append(null, 'address-set', { behaviour })
        : events.append(null, 'replica-address-set', { behaviour });
    return { changed: true, event, before };
  }

  /** A reset is no failover: it leaves no stale route and no silent connection. It also undoes `set`. */
  async duringReset<T>(reset: () => Promise<T>): Promise<T> {
    const { sampler } = this.#world;
    for (const name of settingNames) await this.setBehaviour(name, this.#readSetting(name, this.#choiceOfUp));
    if (this.#isDefault) return await reset();
    this.#isResetting = true;
    try {
      await this.#route(sampler.latest);
      const result = await reset();
      await sampler.fresh();
      return result;
    } finally {
      this.#isResetting = false;
      await this.#route(sampler.latest);
    }
  }

  #readSetting(name: AddressSettingName, choice = this.#world.record.now.address): string {
    return choice?.[addressSettings[name].field] ?? defaultAddressBehaviour;
  }

  get #isDefault(): boolean {
    return settingNames.every((name) => this.#readSetting(name) === defaultAddressBehaviour);
  }

  /** The shards take the ports from `first` on. */
  async #bind(first: number): Promise<readonly number[]> {
    const { spec, kind } = this.#world;
    if (first + spec.shards > 65_536)
      throw usageError('up', `Each shard needs a port, so --port is at most ${65_536 - spec.shards}.`);
    if (first > 0) await Promise.all(shardsOf(spec.shards).map((shard) => this.#requireFree(first + shard)));
    const entrances = [
      ...this.#pairs.map(({ from, shard }) => ({
        from,
        port: first > 0 && regionOfClient(from) === null ? first + shard : 0,
        mayRefuse: true,
      })),
      ...this.#pairs.map(({ from }) => ({ from })),
    ];
    try {
      return await this.#proxy.openEntrances(entrances, waitMs, kind.engine.wire === 'resp');
    } catch (error) {
      // Only the message of an error leaves the proxy's thread.
      const [, code, port] = /(EADDRINUSE|EACCES).*:(\d+)$/.exec(messageOf(error)) ?? [];
      if (port === undefined) throw error;
      const detail = code === 'EACCES' ? 'is only for root' : 'is in use';
      throw new ReplabError('port-taken', { cluster: spec.name, port: Number(port), detail });
    }
  }

  /** Clients would otherwise reach the other listener, which may be the user's own database. */
  async #requireFree(port: number): Promise<void> {
    const host = await findListener(port);
    if (host === null) return;
    const detail = host === '::1' ? 'is in use on ::1, which a client of localhost may reach' : 'is in use';
    throw new ReplabError('port-taken', { cluster: this.#world.spec.name, port, detail });
  }

  /** Sends the proxy the routes for this round: first those of the cluster addresses, then those of the followers. */
  async #route(round: Round): Promise<void> {
    const { spec, nodes, record, sampler } = this.#world;
    const states = new Map(nodes.map(({ id, state }) => [id, state]));
    const placed = [...states].map(([id, state]) => ({
      id,
      region: regionOf(spec.regions, id),
      isSilent: state === 'running' && round.timedOut.has(id),
    }));
    const nowMs = performance.now();
    const facts = judgeRound(this.#world, round).shards.map((report, shard) => {
      const reported = { ...report, states, silentWriters: findSilentWriters(report, placed) };
      return { ...reported, writers: this.#writers[shard]!.update(reported, nowMs) };
    });

    // During a start or a reset, both addresses behave as with `close`.
    const isServing = record.now.phase === 'ready' && !this.#isResetting;
    const parse = (name: AddressSettingName): AddressBehaviour =>
      (isServing ? parseAddressBehaviour(this.#readSetting(name)) : null) ?? { kind: 'close' };
    const behaviour = parse('address');
    const old = parse('replica-address').kind;
    const allRoutes = [
      ...this.#pairs.map(({ routes, shard }) => ({
        ...routes.routeToLeader(facts[shard]!, behaviour, nowMs),
        // New clients may go elsewhere, but those of a busy node keep their connections.
        spared: facts[shard]!.silentWriters,
      })),
      ...this.#pairs.map(({ routes, shard }) => ({ ...routes.routeToFollowers(facts[shard]!), old })),
    ];

    // A stale address has to move on at its time, even between two rounds.
    const waits = this.#pairs.map(({ routes }) => (routes.movesAtMs ?? 0) - nowMs).filter((ms) => ms > 0);
    clearTimeout(this.#timer);
    if (waits.length > 0)
      this.#timer = setTimeout(() => void this.#route(sampler.latest), Math.min(...waits)).unref();

    // This fails only if the proxy has ended, which `proxy.ended` reports.
    await this.#proxy.route(allRoutes).catch(() => {});
  }
}

async function requireSupport(...behaviours: readonly (string | undefined)[]): Promise<void> {
  if (!behaviours.includes('blackhole')) return;
  const reason = await (await import('../../os/packet-loss.ts')).whyNoPacketLoss();
  if (reason !== null)
    throw new ReplabError('unsupported', {
      detail: `an address cannot be a blackhole here, because ${reason}`,
      advice:
        'Use `silent` instead, for --address and --replica-address. Connections then hang too, but TCP keepalive does not notice.',
    });
}
