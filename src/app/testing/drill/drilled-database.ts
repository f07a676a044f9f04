/**
 * What a drill needs from the database that it breaks. `DrilledCluster` gives it with real failovers of replab's own nodes.
 * `DrilledUpstream` gives it for one server of the user, by breaking only the connections in the proxy.
 */
import type { NodeAction } from '../../../cluster/control/message.ts';
import type { AddressBehaviour, AddressConnections } from '../../../model/address.ts';
import type { GateRule, GateView } from '../../../model/query-gate.ts';
import type { NodeId } from '../../../replication/node-id.ts';
import type { WatchedStore } from '../stores/unreached-store.ts';
import type { OutsideCause } from './verdicts.ts';

/** The values of `--address` and `--replica-address`. */
export type AddressPlan = readonly [
  leader: 'close' | 'silent' | 'blackhole' | `stale:${string}`,
  replicas: AddressBehaviour['kind'],
];

/** The ways by which the program has reached the database since the start of its server. */
export interface DatabaseUse {
  readonly address: boolean;
  readonly followers: boolean;
  /** The addresses of single nodes or Sentinels. */
  readonly nodes: boolean;
  /** The most that are open at one node. */
  readonly connections: number;
}

/** The parts of the results that depend on the kind of database. */
export interface DatabaseWords {
  /** Completes "the probe passed while …" for a leader that was killed. */
  readonly outage: string;
  /** The event from which each recovery counts. Without it, the scenario names its own. */
  readonly since?: string;
  /** For the connections that a fault has left behind: "2 `noun`s stay `where`". */
  readonly oldConnections: { readonly noun: string; readonly where: string };
  /** The usual fix of a probe that finds no tables. */
  readonly tablesFix: string;
  /** The usual fix of a probe that passes while no write is possible. */
  readonly falsePassFix: string;
  /** The usual fixes of a query that hangs, apart from a query timeout and the settings of TCP. */
  readonly hangFixes: readonly string[];
}

/** The database's side of one scenario: its faults, and the facts that the proxy has about the program. */
export interface DrilledDatabase extends WatchedStore {
  readonly words: DatabaseWords;
  /** Its drivers may leave a heartbeat unanswered for ever and still recover, as MongoDB's does. */
  readonly allowsHungHeartbeats: boolean;
  /** The roles from before the fault. */
  readonly leader: NodeId;
  readonly followers: readonly NodeId[];
  /** The database replaces a dead leader by itself, and an order would disturb that. */
  readonly elects: boolean;
  readonly dropsPackets: boolean;
  /** Each method that changes a node or the address calls this first. */
  onStep: (text: string) => void;

  /** Waits for one leader, whose writes all other nodes have. */
  settle(): Promise<void>;
  order(action: NodeAction, nodes: readonly NodeId[]): Promise<void>;
  /** Lets a follower take over from a leader that is down or paused. */
  replaceLeader(): Promise<void>;
  switchOver(): Promise<void>;
  /** Holds back or resets all requests of clients while `work` runs. `hasHit` says whether one has arrived. */
  cutClients<T>(
    way: 'hold' | 'reset',
    work: (hasHit: () => Promise<boolean>) => Promise<T>,
    to?: readonly NodeId[],
  ): Promise<T>;

  setGate(rule: GateRule): Promise<void>;
  viewGate(): Promise<GateView>;
  /** The end of the leader's log; null if it is unknown. */
  readPosition(): Promise<{ readonly epoch: string; readonly index: number } | null>;
  readUse(): Promise<DatabaseUse>;
  countConnections(): Promise<AddressConnections>;

  /** Looks for a connection of the server that no fault can reach. Only the user's own database has such an address. */
  findBypass?(serverPid: number): Promise<OutsideCause | null>;
  /** Checks whether a database that no supervisor watches has died. */
  findDeath?(): Promise<OutsideCause | null>;
}
