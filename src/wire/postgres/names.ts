import { assert } from '../../lib/assert.ts';
import type { PgSql } from './statements.ts';

/** A prepared statement, or a portal. */
export interface PgNamed {
  readonly sql: PgSql | null;
  /** Its place in `sql.statements`. */
  readonly index: number;
  readonly bind: Uint8Array | null;
  /** The server has answered the request that makes it. */
  readonly isDone: boolean;
}

/** An estimate of the memory that an entry keeps in use. */
function measure({ sql, bind }: PgNamed): number {
  return 256 + (bind?.length ?? 0) + (sql?.message.length ?? 0);
}

/** The server ignores the rest of a name. */
const maxName = 63;

/** The prepared statements, or the portals, of a session. */
export class PgNames {
  bytes = 0;
  readonly #entries = new Map<string, PgNamed>();

  get(name: string): PgNamed | undefined {
    return this.#entries.get(name.slice(0, maxName));
  }

  /** Without an entry, it removes the name. */
  set(name: string, entry?: PgNamed): void {
    const old = this.get(name);
    this.bytes += (entry ? measure(entry) : 0) - (old ? measure(old) : 0);
    if (entry === undefined) this.#entries.delete(name.slice(0, maxName));
    else this.#entries.set(name.slice(0, maxName), entry);
    assert(
      this.#entries.size === 0 ? this.bytes === 0 : this.bytes > 0,
      'only present names count as memory',
    );
  }

  /** A pipeline uses a name before the server has accepted it. The result takes the change back. */
  propose(name: string, entry?: PgNamed): () => void {
    const old = this.get(name);
    this.set(name, entry);
    return () => {
      if (this.get(name) === entry) this.set(name, old);
    };
  }

  /** The unnamed entry stays, and so do those that come later in a pipeline. */
  clear(): void {
    for (const [name, entry] of this.#entries) if (name !== '' && entry.isDone) this.set(name);
  }
}
