/**
 * Both ends of a snapshot transfer, for the simulator's store in memory. The sender calls `freeze` to get a consistent
 * copy of its keys, recent writes and log. The receiver adds the parts to a `stage`, and `install` swaps them in at
 * once.
 */
import { assert } from '../../lib/assert.ts';
import { compareText } from '../../lib/text.ts';
import { dedupeWindow } from '../../replication/requests/limits.ts';
import type { RememberedWrite } from '../../replication/store/snapshots.ts';
import type { CopyTables } from '../../replication/store/store-medium.ts';
import type { Journal } from './memory-journal.ts';
import {
  configUpTo,
  type Copied,
  type LogCopy,
  type MeasuredEntry,
  type Remembered,
  type RememberedWrites,
  type Values,
} from './memory-tables.ts';

/** The tables that a snapshot replaces. */
export interface TablesCopy {
  readonly values: Values;
  readonly log: LogCopy;
  readonly clients: RememberedWrites;
}

export function memoryCopies(journal: Journal, tables: Copied<TablesCopy>): CopyTables {
  return {
    freeze(base) {
      // A copy must not contain what this turn has written and not yet committed.
      if (journal.begun) return null;
      const { values, log, clients } = tables.copy();
      return {
        config: configUpTo(log, base),
        // These would be SQL tables and rows, which a simulated disk lacks.
        items: [].values(),
        pairs: [...values].toSorted(([a], [b]) => compareText(a, b)).values(),
        writes: writesUpTo(clients, base).values(),
        entries: log.rows.flatMap(({ entry }) => (entry.at.index > base ? [entry] : [])).values(),
        release: () => undefined,
      };
    },
    stage() {
      const values = new Map<string, string>();
      const writes: RememberedWrite[] = [];
      const rows: MeasuredEntry[] = [];
      return {
        addItem: () => assert(false, 'a simulated disk has no tables'),
        addPair: (key, value) => void values.set(key, value),
        addWrite: (write) => void writes.push(write),
        addEntry: ({ entry }, total) => void rows.push({ entry, total }),
        install({ config }) {
          const before = tables.copy();
          journal.write(() => tables.load(before));
          tables.load({ values, log: { rows, config }, clients: groupByClient(writes) });
        },
        cancel: () => undefined,
      };
    },
    // The garbage collector removes the leftovers.
    hasLeftovers: () => false,
    purgeLeftovers: () => undefined,
  };
}

/** The writes up to the index `base` that a node must still recognise if their client repeats them. */
function writesUpTo(clients: RememberedWrites, base: number): readonly RememberedWrite[] {
  return [...clients].flatMap(([client, remembered]) => {
    const rows = remembered.filter(({ index }) => index <= base);
    return rows
      .filter(({ seq }) => seq > rows.at(-1)!.newest - dedupeWindow)
      .map(({ seq, index, result }) => ({ client, seq, index, result }));
  });
}

function groupByClient(writes: readonly RememberedWrite[]): RememberedWrites {
  const clients = new Map<string, Remembered[]>();
  for (const { client, seq, index, result } of writes.toSorted((a, b) => a.index - b.index)) {
    const rows = clients.get(client) ?? [];
    rows.push({ seq, index, result, newest: Math.max(seq, rows.at(-1)?.newest ?? seq) });
    clients.set(client, rows);
  }
  return clients;
}
