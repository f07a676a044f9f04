/**
 * The baseline is the state of the data after `--init` and `--setup`, to which `replab reset` returns. By default replab
 * freezes the servers, copies their disks, and puts the copies back at a reset. With these interfaces an engine adapts that,
 * or offers a reset without a restart. For example, PostgreSQL restores its databases from templates (`InPlaceReset`).
 */

export interface BaselineControl {
  /**
   * Called before the disks are copied, when all nodes have the same data. `stop`: the recovery from a crash would
   * lose some of them, so the servers must end in order for the copy.
   */
  prepareCopy?(): Promise<'freeze' | 'stop'>;
  /**
   * For servers whose disks lack the data, or belong to certain members: fills an empty directory instead of a copy.
   * At a reset, that becomes the disk of the first node, and the others start empty.
   */
  exportTo?(dir: string): Promise<void>;
  readonly inPlace?: InPlaceReset | undefined;
  readonly rows?: RowReset | undefined;
}

/**
 * A return to the baseline in which each running server restores its own rows. Its log keeps the writes that this
 * undoes, so a caller has to ask for this way. `keep` and `restore` throw if the result would not be exact.
 */
export interface RowReset {
  /** The end of the log. It is the same text on all servers that have applied the same writes. */
  readPosition(): Promise<string>;
  /** Makes a copy of the data, which lasts as long as the server runs. */
  keep(): Promise<void>;
  /** Ends all sessions of clients, and lets no new one in. */
  lockOutClients(): Promise<void>;
  restore(): Promise<void>;
  admitClients(): Promise<void>;
}

/** A return to the baseline through the log of the leader, while all servers keep running. */
export interface InPlaceReset {
  /** On the leader: keeps a copy of the data inside the server. */
  keep(): Promise<void>;
  /**
   * A hash of all that `restore` cannot bring back on this server, including its role. Null: the server is in a state
   * in which `restore` is never exact.
   */
  readFingerprint(): Promise<string | null>;
  closeClients(): Promise<void>;
  /** On the leader. */
  restore(): Promise<void>;
}
