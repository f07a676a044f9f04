/**
 * The supervisor's connection to one server of a real engine in the leaderless mode, such as CouchDB. With it, `replab repair`
 * lists the versions of each key, finds the servers that lack some, and lets the others push them there.
 *
 * A *part* is a group of keys that are placed together. Only the servers that have a part must agree on its keys.
 */
import type { QuorumStatus } from '../../replication/leaderless/servers/status.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ServerControl } from './server.ts';

export type PartKey = readonly [part: string, key: string];

/** A fact of each key, by the part of the data that has the key. */
export type ByPart<T> = ReadonlyMap<string, ReadonlyMap<string, T>>;

/** The ids of the newest versions of each key. */
export type VersionIds = ByPart<readonly string[]>;

/** The newest versions of a key on one server. */
export interface HeldVersions {
  readonly ids: readonly string[];
  /** One for each id. It covers the value too. */
  readonly hashes: readonly number[];
}

/**
 * All servers start together, and `begin` must not wait for another one. `configure` switches anti-entropy on or off. A
 * server that starts later with an empty disk gets its data from anti-entropy.
 */
export interface QuorumControl extends ServerControl<QuorumStatus> {
  /**
   * Creates the empty database for replab's keys, and connects to the other servers. That database must not accept late
   * messages from before a reset, which gives `readSetting()` a new `incarnation`.
   */
  createKeySpace(): Promise<void>;
  listVersions(): Promise<ByPart<HeldVersions>>;
  /**
   * The `wanted` keys that this server should keep, but for which it has neither a wanted version nor its successor.
   * `hasCatalog` is false if it also lacks other data, such as the definition of a database.
   */
  findLacking(
    wanted: VersionIds,
  ): Promise<{ readonly keys: readonly PartKey[]; readonly hasCatalog: boolean }>;
  /** Like `divergence` in the status, but it reads all of the server's changes first, however long that takes. */
  findDivergence(): Promise<Pick<QuorumStatus, 'divergence'>>;
  /** Runs one round of the server's own anti-entropy, also while that is off. It may leave out a peer that it cannot reach. */
  pushTo(peers: readonly NodeId[], signal: AbortSignal): Promise<void>;
  /** Without it, each reset gives all nodes new disks. */
  readonly emptying?: InPlaceEmptying;
}

/** A reset in which all servers keep running. */
export interface InPlaceEmptying {
  /** `empty` is as good as new disks if all servers give the same text. Null: this one has state that would remain. */
  readFingerprint(): Promise<string | null>;
  empty(): Promise<void>;
}
