/**
 * Buffers the next entry of a leader's log, so that the changes of one turn (one batch of inputs) share it. After two
 * puts of "cart", the entry has both changes, but the row `k/cart` only once, with its last value. `get` sees the
 * buffered rows; the store sees none of them before `append`.
 */
import type { IdentifiedWrite } from '../../log/entry.ts';
import type { Epoch } from '../../log/position.ts';
import type { Assignment } from '../../store/write-plan.ts';
import { bodyWithChanges, changeBytes, type Change } from '../data/change.ts';
import { readRow, rowNames, type RegionTotals } from '../data/rows.ts';
import type { MultiLeaderCore } from './core.ts';

interface OpenRow extends Assignment {
  /** The value in the store. */
  readonly old: string | null;
  value: string | null;
}

export class OpenEntry {
  readonly #core: MultiLeaderCore;
  readonly #rows = new Map<string, OpenRow>();
  readonly #changes: Change[] = [];
  /** The results of writes that have an idempotency key, by which a retry is recognised. */
  readonly #writes = new Map<string, IdentifiedWrite>();
  #chars = 0;

  constructor(core: MultiLeaderCore) {
    this.#core = core;
  }

  get hasChanges(): boolean {
    return this.#changes.length > 0;
  }

  /** About its size as JSON, or more if a row was set several times. */
  get chars(): number {
    return this.#chars;
  }

  get(name: string): string | null {
    return this.#loadRow(name).value;
  }

  /** Returns the value that it replaces. */
  set(name: string, value: string | null): string | null {
    const row = this.#loadRow(name);
    const replaced = row.value;
    row.value = value;
    this.#chars += 2 * name.length + (replaced?.length ?? 0) + (value?.length ?? 0);
    return replaced;
  }

  add(change: Change, writes: readonly IdentifiedWrite[]): void {
    this.#changes.push(change);
    this.#chars += changeBytes(change);
    for (const write of writes) this.#writes.set(idempotencyKey(write.client, write.seq), write);
  }

  findWrite(client: string, seq: number): IdentifiedWrite | undefined {
    return this.#writes.get(idempotencyKey(client, seq));
  }

  append(epoch: Epoch, totals: RegionTotals): void {
    const { store, wall, isAlone } = this.#core;
    const rows: Assignment[] = [];
    const unlogged: Assignment[] = [];
    for (const row of this.#rows.values()) {
      if (row.old === row.value) continue;
      // The rows of keys are two thirds of an entry, and the log needs them only for followers, and to undo entries
      // after a failover (a rewind). The only node of a region never gets a follower, and never rewinds.
      if (isAlone && row.key.startsWith(rowNames.key)) unlogged.push(row);
      else rows.push(row);
    }
    store.state.assignUnlogged(unlogged);

    // `haveAround` expects the totals last.
    rows.push({ key: rowNames.totals, value: JSON.stringify(totals) });
    const body = bodyWithChanges(store.state.assign(rows), this.#changes);
    store.log.append({ epoch, wall, writes: [...this.#writes.values()], body });
  }

  #loadRow(name: string): OpenRow {
    let row = this.#rows.get(name);
    if (row === undefined) {
      const old = readRow(this.#core.store.state, name);
      row = { key: name, old, value: old };
      this.#rows.set(name, row);
    }
    return row;
  }
}

function idempotencyKey(client: string, seq: number): string {
  return `${seq}#${client.toWellFormed()}`;
}
