/** The failovers of a drill. The options of the command import this file, so it imports only types. */
import type { NodeId } from '../../../replication/node-id.ts';
import type { DrillCheck } from '../../commands/clusters/check-option.ts';
import type { DrilledCluster } from './drilled-cluster.ts';
import type { AddressPlan, DrilledDatabase } from './drilled-database.ts';

/** Single probes go on from the first call of `database.onStep`. */
export interface ScenarioActor {
  readonly database: DrilledDatabase;
  /** The same database, for a scenario that needs replab's own nodes. */
  readonly cluster: DrilledCluster;
  /** Waits for this time, or for a longer `--outage`. */
  awaitOutage(defaultMs: number): Promise<void>;
  /** As `awaitOutage`. An election would end `--outage` early, so clients then cannot reach the followers either. */
  awaitLeaderOutage(defaultMs: number): Promise<void>;
  burst(): Promise<unknown>;
  /** Some clients fail only if a fault meets a request, and luck must not decide that. */
  duringRequest(work: () => Promise<void>): Promise<unknown>;
  /** Pauses the nodes while queries of the server are on their way to them. */
  pauseDuringQueries(nodes: readonly NodeId[]): Promise<void>;
  /** Lets probes pass while replication is cut, and then replaces the leader. */
  loseWrites(): Promise<void>;
  /** Lets the database run each query of a probe, and drops its reply. */
  loseReplies(): Promise<void>;
  answerLoading(): Promise<void>;
  /** Waits until the fault has reached the server. If it does not, `miss` says why a recovery proves nothing. */
  awaitHit(miss: string, hasHit: () => Promise<boolean>): Promise<void>;
  /** The server can make no write while `work` runs, so a probe that passes in this time proves nothing. */
  withoutWrites(why: string, work: () => Promise<void>): Promise<void>;
}

export interface DrillScenario {
  readonly title: string;
  /** The title with `--upstream`, where only connections break. Without one, the scenario needs a cluster. */
  readonly upstreamTitle?: string;
  /** `close` would cure most bugs, as it resets old connections and holds new ones. */
  readonly addresses: AddressPlan;
  /** The scenario applies only if the program or the engine has this. */
  readonly needs?: keyof typeof unmetNeeds;
  /** The time of the recovery counts from this event. The default is the return of the database. */
  readonly since?: string;
  /** The old leader stays down, so the next scenario on this cluster has to repair it first. */
  readonly losesLeader?: true;
  /** The server has to survive refused connections. */
  readonly testsRefusal?: true;
  /** It runs only with `--only`, `--all` or its check, because it tests a choice, such as a query timeout, that a correct server may not make. */
  readonly isOptIn?: true;
  /** It cannot judge the server by the probes alone, so it runs only with `--count`, or with `--only`. */
  readonly needsCount?: true;
  /** It counts the requests or writes of the program, so replab makes none of its own during the fault. */
  readonly countsTraffic?: true;
  /** The fault is so short and harmless that a retry hides it, so no probe may fail. */
  readonly allowsNoFailure?: true;
  /** This check judges only this scenario, and so selects it. */
  readonly check?: DrillCheck;
  act(actor: ScenarioActor): Promise<void>;
}

/** Why a scenario does not apply without what it `needs`. */
export const unmetNeeds = {
  address: 'the program finds the leader without the cluster address',
  followers: 'the program reads at no follower',
  loading: 'this engine never answers LOADING',
  writes: 'the probe does not make the server write to this store',
};

/** The default of `--within`. */
export const defaultWithinMs = 60_000;

/** Long enough that the first attempts to reconnect fail. */
const downMs = 2000;
/** The time until an operator would notice a silent node. */
const frozenMs = 1000;

/** `stale-dns` comes first, because it is the best test of the probe. `lost-writes` comes last, because it damages the data. */
const scenarios = {
  'stale-dns': {
    title: 'DNS moves late',
    addresses: ['stale:24h', 'close'],
    needs: 'address',
    since: 'the address moved',
    async act(actor) {
      const { cluster } = actor;
      await cluster.switchOver();
      await cluster.settle();
      await cluster.requireReadOnly(cluster.leader);
      await actor.withoutWrites('the address led to the old leader', async () => {
        await Promise.all([actor.burst(), actor.awaitOutage(downMs)]);
        // A client that waits long before it connects again would miss the stale address, and pass by luck.
        await actor.awaitHit('the server did not connect while the address was stale', () =>
          cluster.isOldLeaderVisited(),
        );
      });
      await cluster.moveAddress();
    },
  },
  vanish: {
    title: 'the machine vanishes',
    upstreamTitle: 'all packets are lost',
    addresses: ['blackhole', 'close'],
    losesLeader: true,
    act: silenceLeader,
  },
  crash: {
    title: 'the leader crashes',
    upstreamTitle: 'connections are refused',
    addresses: ['stale:0s', 'close'],
    testsRefusal: true,
    losesLeader: true,
    async act(actor) {
      await takeLeaderDown(actor, 'kill', () => actor.awaitLeaderOutage(downMs));
      await actor.database.replaceLeader();
    },
  },
  switchover: {
    title: 'the leader hands over',
    upstreamTitle: 'connections are reset',
    addresses: ['close', 'close'],
    since: 'the switchover',
    act: ({ database }) => database.switchOver(),
  },
  restart: {
    title: 'the leader restarts',
    addresses: ['stale:0s', 'close'],
    testsRefusal: true,
    async act(actor) {
      const { database } = actor;
      // Only here do readers fail to connect, because their address falls back to the leader when the followers are down.
      await takeLeaderDown(actor, 'stop', () =>
        database.cutClients('reset', () => actor.awaitOutage(downMs), database.followers),
      );
      await database.order('start', [database.leader]);
    },
  },
  'follower-dies': {
    title: 'the followers vanish',
    addresses: ['close', 'blackhole'],
    needs: 'followers',
    since: 'their return',
    check: 'failed-reads',
    // The loss of one follower could miss the readers. The followers return, because writes may need them.
    async act(actor) {
      const { database } = actor;
      await actor.pauseDuringQueries(database.followers);
      await actor.awaitOutage(frozenMs);
      await database.order('kill', database.followers);
      await database.order('start', database.followers);
    },
  },
  'follower-promoted': {
    title: 'a follower is promoted',
    addresses: ['close', 'stale'],
    needs: 'followers',
    since: 'the switchover',
    act: ({ database }) => database.switchOver(),
  },
  freeze: {
    title: 'the leader freezes',
    upstreamTitle: 'connections hang',
    addresses: ['silent', 'close'],
    losesLeader: true,
    isOptIn: true,
    act: silenceLeader,
  },
  loading: {
    title: 'Redis answers LOADING',
    addresses: ['stale:0s', 'stale'],
    needs: 'loading',
    isOptIn: true,
    countsTraffic: true,
    allowsNoFailure: true,
    act: (actor) => actor.answerLoading(),
  },
  'lose-reply': {
    title: 'replies are lost',
    upstreamTitle: 'replies are lost',
    addresses: ['close', 'close'],
    needsCount: true,
    countsTraffic: true,
    act: (actor) => actor.loseReplies(),
  },
  'lost-writes': {
    title: 'a failover loses writes',
    addresses: ['stale:0s', 'close'],
    needs: 'writes',
    losesLeader: true,
    isOptIn: true,
    countsTraffic: true,
    check: 'lost-writes',
    act: (actor) => actor.loseWrites(),
  },
} as const satisfies Readonly<Record<string, DrillScenario>>;

export type ScenarioName = keyof typeof scenarios;
export const drillScenarios: Readonly<Record<ScenarioName, DrillScenario>> = scenarios;
export const scenarioNames = Object.keys(scenarios) as readonly ScenarioName[];

/** The scenarios that the enabled checks need. */
export function listChecked(isChecked: (check: DrillCheck) => boolean): readonly ScenarioName[] {
  return scenarioNames.filter((name) => {
    const { check } = drillScenarios[name];
    return check !== undefined && isChecked(check);
  });
}

/** The node stays paused, so that it is silent also for clients that do not use the cluster address. */
async function silenceLeader(actor: ScenarioActor): Promise<void> {
  await actor.pauseDuringQueries([actor.database.leader]);
  await actor.awaitLeaderOutage(frozenMs);
  await actor.database.replaceLeader();
}

async function takeLeaderDown(
  actor: ScenarioActor,
  action: 'kill' | 'stop',
  meanwhile: () => Promise<void>,
): Promise<void> {
  const { database } = actor;
  await actor.duringRequest(() => database.order(action, [database.leader]));
  await (database.elects ? meanwhile() : actor.withoutWrites(database.words.outage, meanwhile));
}
