/** The failovers of a drill. The options of the command import this file, so it imports only types. */
import type { NodeId } from '../../../replication/node-id.ts';
import type { AddressPlan, DrilledCluster } from './drilled-cluster.ts';

/** Single probes go on from the first call of `cluster.onStep`. */
export interface ScenarioActor {
  readonly cluster: DrilledCluster;
  wait(ms: number): Promise<void>;
  burst(): Promise<unknown>;
  /** Some clients fail only if a fault meets a request, and luck must not decide that. */
  duringRequest(work: () => Promise<void>): Promise<unknown>;
  /** Pauses the nodes while queries of the server are on their way to them. */
  freeze(nodes: readonly NodeId[]): Promise<void>;
  /** Waits until the fault has reached the server. If it does not, `miss` says why a recovery proves nothing. */
  awaitHit(miss: string, hasHit: () => Promise<boolean>): Promise<void>;
  /** The server can make no write while `work` runs, so a probe that passes in this time proves nothing. */
  withoutWrites(why: string, work: () => Promise<void>): Promise<void>;
}

export interface DrillScenario {
  readonly title: string;
  /** `close` would cure most bugs, as it resets old connections and holds new ones. */
  readonly addresses: AddressPlan;
  /** The scenario applies only to a program that uses this. */
  readonly needs?: keyof typeof unmetNeeds;
  /** The time of the recovery counts from this event. The default is the return of the database. */
  readonly since?: string;
  /** The old leader stays down, so the next scenario on this cluster has to repair it first. */
  readonly losesLeader?: true;
  /** The server has to survive refused connections. */
  readonly testsRefusal?: true;
  act(actor: ScenarioActor): Promise<void>;
}

/** Why a scenario does not apply to a program that lacks what it `needs`. */
export const unmetNeeds = {
  address: 'the program finds the leader without the cluster address',
  followers: 'the program reads at no follower',
};

/** Long enough that the first attempts to reconnect fail. */
const downMs = 2000;
/** The time until an operator would notice a silent node. */
const frozenMs = 1000;

/** `stale-dns` comes first, because it is the best test of the probe. */
const scenarios = {
  'stale-dns': {
    title: 'DNS moves late',
    addresses: ['stale:1h', 'close'],
    needs: 'address',
    since: 'the address moved',
    async act({ cluster, wait, burst, withoutWrites, awaitHit }) {
      await cluster.switchOver();
      await cluster.settle();
      await cluster.requireReadOnly(cluster.leader);
      await withoutWrites('the address led to the old leader', async () => {
        await Promise.all([burst(), wait(downMs)]);
        // A client that waits long before it connects again would miss the stale address, and pass by luck.
        await awaitHit('the server did not connect while the address was stale', () =>
          cluster.isOldLeaderVisited(),
        );
      });
      await cluster.moveAddress();
    },
  },
  vanish: {
    title: 'the machine vanishes',
    addresses: ['silent', 'close'],
    losesLeader: true,
    // The node stays paused, so that it is silent also for clients that do not use the cluster address.
    async act({ cluster, wait, freeze }) {
      await freeze([cluster.leader]);
      await wait(frozenMs);
      await cluster.replaceLeader();
    },
  },
  crash: {
    title: 'the leader crashes',
    addresses: ['stale:0s', 'close'],
    testsRefusal: true,
    losesLeader: true,
    async act(actor) {
      await takeLeaderDown(actor, 'kill', () => actor.wait(downMs));
      await actor.cluster.replaceLeader();
    },
  },
  switchover: {
    title: 'the leader hands over',
    addresses: ['close', 'close'],
    since: 'the switchover',
    act: ({ cluster }) => cluster.switchOver(),
  },
  restart: {
    title: 'the leader restarts',
    addresses: ['stale:0s', 'close'],
    testsRefusal: true,
    async act(actor) {
      const { cluster, wait } = actor;
      // Only here do readers fail to connect, because their address falls back to the leader when the followers are down.
      await takeLeaderDown(actor, 'stop', () =>
        cluster.cutClients('reset', () => wait(downMs), cluster.followers),
      );
      await cluster.order('start', [cluster.leader]);
    },
  },
  'follower-dies': {
    title: 'the followers vanish',
    addresses: ['close', 'silent'],
    needs: 'followers',
    since: 'their return',
    // The loss of one follower could miss the readers. The followers return, because writes may need them.
    async act({ cluster, wait, freeze }) {
      await freeze(cluster.followers);
      await wait(frozenMs);
      await cluster.order('kill', cluster.followers);
      await cluster.order('start', cluster.followers);
    },
  },
  'follower-promoted': {
    title: 'a follower is promoted',
    addresses: ['close', 'stale'],
    needs: 'followers',
    since: 'the switchover',
    act: ({ cluster }) => cluster.switchOver(),
  },
} as const satisfies Readonly<Record<string, DrillScenario>>;

export type ScenarioName = keyof typeof scenarios;
export const drillScenarios: Readonly<Record<ScenarioName, DrillScenario>> = scenarios;
export const scenarioNames = Object.keys(scenarios) as readonly ScenarioName[];

async function takeLeaderDown(
  { cluster, duringRequest, withoutWrites }: ScenarioActor,
  action: 'kill' | 'stop',
  meanwhile: () => Promise<void>,
): Promise<void> {
  await duringRequest(() => cluster.order(action, [cluster.leader]));
  await (cluster.elects ? meanwhile() : withoutWrites('the leader was down', meanwhile));
}
