/**
 * Tracks the prepared statements, or the portals, of a PostgreSQL session by name. An Execute names only a portal (a
 * statement with its parameters bound), so the proxy needs these maps to know its SQL: after Parse `s1` of `commit` and
 * Bind `p1` to `s1`, Execute `p1` is a commit.
 */
import { assert } from '../../lib/assert.ts';
import type { PgSql } from './statements.ts';

/** A prepared statement, or a portal. */
export interface PgNamed {
  readonly sql: PgSql | null;
  /** Its index in `sql.statements`. */
  readonly index: number;
  /** For a portal: the Bind message, with its parameters. */
  readonly bind: Uint8Array | null;
  /** The server has replied to the request that creates it. */
  readonly isDone: boolean;
}

/** An estimate of the memory that an entry keeps in use. */
function measure({ sql, bind }: PgNamed): number {
  return 256 + (bind?.length ?? 0) + (sql?.message.length ?? 0);
}

/** The server ignores the rest of a name. */
const maxName = 63;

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

  /**
   * Like `set`, but returns a function that undoes the change. A pipeline uses a name before the server has accepted or
   * refused it.
   */
  propose(name: string, entry?: PgNamed): () => void {
    const old = this.get(name);
    this.set(name, entry);
    return () => {
      if (this.get(name) === entry) this.set(name, old);
    };
  }

  /** For DEALLOCATE ALL or the end of a transaction. The unnamed entry stays, and so do those that a pipeline creates later. */
  clear(): void {
    for (const [name, entry] of this.#entries) if (name !== '' && entry.isDone) this.set(name);
  }
}
