/**
 * Makes sure that a node does not serve data that it did not write. It *audits* each store (compares the rows in the file
 * with what the node wrote) at the start, and again whenever another program has written to the file. If a user changes a
 * row with the `sqlite3` shell, the next `isSound` begins an audit, and that call or a later timer throws a `StoreError`.
 */
import { StoreError } from '../store/store-error.ts';

/** A store whose files other programs can write to. */
export interface Auditable {
  /** This number changes when another connection writes to the file. It is null while the file is closed. */
  fileVersion(): number | null;
  /** Compares the file with what the node wrote, a few rows a step. Returns the first difference, or null. */
  audit(): Generator<void, string | null>;
}

/** The audit pauses, so that the node keeps serving. With a million keys it takes some seconds, and no client waits for it. */
const workMs = 5;
const restMs = 5;

export class StoreWatch {
  readonly #stores: readonly Auditable[];
  readonly #versions: (number | null)[];
  readonly #audits = new Map<number, Generator<void, string | null>>();
  #timer: NodeJS.Timeout | null = null;

  constructor(stores: readonly Auditable[]) {
    this.#stores = stores;
    // NaN equals no version, so each store gets a first audit.
    this.#versions = stores.map(() => Number.NaN);
  }

  /** Whether the audit of all stores in their current state is complete. The call works on it for up to `forMs`. */
  isSound(forMs = workMs): boolean {
    for (const [shard, store] of this.#stores.entries()) {
      const version = store.fileVersion();
      if (version === this.#versions[shard]) continue;
      this.#versions[shard] = version;
      this.#audits.get(shard)?.return(null);
      this.#audits.set(shard, store.audit());
    }
    if (this.#timer === null) this.#continueAudits(forMs);
    return this.#audits.size === 0;
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    for (const audit of this.#audits.values()) audit.return(null);
    this.#audits.clear();
  }

  #continueAudits(forMs: number): void {
    this.#timer = null;
    const end = performance.now() + forMs;
    for (const [shard, audit] of this.#audits) {
      // A store stays closed if its recovery fails, as on a full disk. The audit could not open the file either.
      if (this.#stores[shard]!.fileVersion() === null) continue;
      let step = audit.next();
      while (step.done !== true && performance.now() < end) step = audit.next();
      if (step.done !== true) {
        this.#timer = setTimeout(() => this.#continueAudits(workMs), restMs);
        return;
      }
      this.#audits.delete(shard);
      if (step.value !== null) throw new StoreError('corrupt', step.value);
    }
  }
}
