/**
 * Checks the isolation levels of transactions as Elle does (Kingsbury and Alvaro, VLDB 2020). Reads show an order of
 * versions, that order gives dependencies between transactions, and each level forbids some cycles of dependencies:
 *
 *     T1: read x → nil, write y=1
 *     T2: read y → nil, write x=1    write skew: each has an anti-dependency (rw) on the other
 *
 * This is not serializable, but snapshot isolation allows it. If some order of all versions has no forbidden cycle,
 * some order of commits explains every read (Adya 1999; for snapshots: Cerone and Gotsman 2018).
 */
import { timeIsUp, unknown, violated, type Finding, type OutOfTime } from '../checker.ts';
import { hasCycle, nameCycle, type ForbiddenCycles } from './cycles.ts';
import { findUnwrittenRead } from '../values/provenance.ts';
import { checkRenamed } from '../values/renaming.ts';
import type { Subject } from '../subject.ts';
import { realTime, rw, transactionGraph, wr, ww, type TransactionGraph } from './txn-graph.ts';
import { linkedRuns, unlinkedRuns, type KeyRuns, type Transactions } from './txn-keys.ts';
import { listTransactions } from './txn-lists.ts';
import { registerTransactions } from './txn-registers.ts';
import { someVersionOrder } from './version-orders.ts';
import { listed } from '../words.ts';

/**
 * The rules of an isolation level. Every level also forbids reads of values that no transaction wrote, and orders
 * that contradict each other.
 */
interface Level extends ForbiddenCycles {
  /** All reads of a transaction show one state, and the transaction overwrites no version that it has not seen. */
  readonly snapshots: boolean;
}

/**
 * `mask`: the dependencies that count, such as `wr` from a writer to its reader. `apart`: a cycle is a violation only if
 * its anti-dependencies (`rw`) are apart, so that no two are in a row.
 */
export const levels = {
  readCommitted: { mask: ww | wr, apart: false, snapshots: false },
  snapshotIsolation: { mask: ww | wr | rw, apart: true, snapshots: true },
  serializable: { mask: ww | wr | rw, apart: false, snapshots: true },
  strictSerializable: { mask: ww | wr | rw | realTime, apart: false, snapshots: true },
} as const satisfies Record<string, Level>;

/** If values repeat, it tries each way to match reads with writes. With many such values the verdict is `unknown`. */
export function checkIsolation(subject: Subject, level: Level, outOfTime: OutOfTime): Finding {
  const transactions = transactionsOf(subject);
  return 'verdict' in transactions && transactions.verdict === 'unknown'
    ? checkRenamed(subject, (unique) => checkUnique(transactionsOf(unique), level, outOfTime), outOfTime)
    : checkUnique(transactions, level, outOfTime);
}

function checkUnique(transactions: Transactions | Finding, level: Level, outOfTime: OutOfTime): Finding {
  if ('verdict' in transactions) return transactions;
  if (outOfTime()) return unknown(timeIsUp);
  const { committed, unrepeatable } = transactions;
  if (level.snapshots && unrepeatable !== null) return unrepeatable;

  const runs = runsOf(transactions, level.snapshots);
  if ('verdict' in runs) return runs;
  const { keys, graph } = runs;
  if (hasCycle(graph, level)) return nameCycle(graph, level, outOfTime);
  const valid = { verdict: 'valid', seen: graph.dependencies } as const;
  if (!level.snapshots || !needsSearch(keys, graph, level)) return valid;

  // A strict serializable history is valid at every level, and real time leaves the fewest orders to try.
  const firstLevel = hasCycle(graph, levels.strictSerializable) ? level : levels.strictSerializable;
  let result = someVersionOrder(committed, keys, firstLevel, outOfTime);
  if (typeof result !== 'string' && firstLevel !== level)
    result = someVersionOrder(committed, keys, level, outOfTime);
  if (result === 'yes') return valid;
  if (result === 'out of time') return unknown(timeIsUp);
  const operations = [...new Set(result.operations)];
  const why = `whatever the order of the versions that they wrote, no order of these ${operations.length} explains what they read: ${listed(operations)}`;
  return violated(null, [why], operations);
}

/**
 * Whether an order of versions has to be searched for, which may run out of time in a long history. Reads can leave the
 * order open, as with registers. If nobody read the open versions, any order that the graph allows will do. The
 * exception is snapshot isolation with an allowed cycle in the graph: there an order may add a forbidden one.
 */
function needsSearch(keys: readonly KeyRuns[], graph: TransactionGraph, { mask, apart }: Level): boolean {
  // The first run of a key is known to come first, so only a key with two more runs has an open order.
  const open = keys.filter(({ runs }) => runs.length > 2);
  const isRead = open.some(({ runs }) =>
    runs.slice(1).some((run) => run.length > 1 || run[0]!.readers.length > 0),
  );
  return isRead || (apart && open.length > 0 && hasCycle(graph, { mask, apart: false }));
}

/** A cache, because four claims use the same transactions. */
const transactionsCache = new WeakMap<Subject, Transactions | Finding>();

function transactionsOf(subject: Subject): Transactions | Finding {
  const cached = transactionsCache.get(subject);
  if (cached !== undefined) return cached;
  const computed =
    findUnwrittenRead(subject) ??
    (subject.kind === 'list' ? listTransactions(subject) : registerTransactions(subject)) ??
    unknown('a value was written twice, or was there at the beginning: reads do not say whose they saw');
  transactionsCache.set(subject, computed);
  return computed;
}

/** A run is a sequence of versions of a key that are known to follow each other directly. */
interface Runs {
  readonly keys: readonly KeyRuns[];
  readonly graph: TransactionGraph;
}

/** Caches for levels without and with snapshots. */
const runsCache = [new WeakMap<Transactions, Runs | Finding>(), new WeakMap<Transactions, Runs | Finding>()];

function runsOf(transactions: Transactions, snapshots: boolean): Runs | Finding {
  const cache = runsCache[Number(snapshots)]!;
  const computed = cache.get(transactions) ?? makeRuns(transactions, snapshots);
  cache.set(transactions, computed);
  return computed;
}

function makeRuns({ keys, committed }: Transactions, snapshots: boolean): Runs | Finding {
  const runs: KeyRuns[] = [];
  for (const key of keys) {
    const keyRuns = snapshots ? linkedRuns(key) : unlinkedRuns(key);
    if ('verdict' in keyRuns) return keyRuns;
    runs.push(keyRuns);
  }
  return { keys: runs, graph: transactionGraph(committed, runs) };
}
