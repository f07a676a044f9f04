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

export const levels = {
  readCommitted: { mask: ww | wr, apart: false, snapshots: false },
  snapshotIsolation: { mask: ww | wr | rw, apart: true, snapshots: true },
  serializable: { mask: ww | wr | rw, apart: false, snapshots: true },
  strictSerializable: { mask: ww | wr | rw | realTime, apart: false, snapshots: true },
} as const satisfies Record<string, Level>;

/**
 * Checks transactions as Elle does (Kingsbury and Alvaro, VLDB 2020). Reads show an order of versions, this order
 * gives dependencies, and a cycle of dependencies is a contradiction. If reads leave the order open, one is searched
 * for. If some order of all versions has no forbidden cycle, some order of commits explains every read (Adya 1999;
 * for snapshots: Cerone and Gotsman 2018).
 */
export function checkIsolation(subject: Subject, level: Level, outOfTime: OutOfTime): Finding {
  const known = transactionsOf(subject);
  return 'verdict' in known && known.verdict === 'unknown'
    ? checkRenamed(subject, (unique) => checkUnique(transactionsOf(unique), level, outOfTime), outOfTime)
    : checkUnique(known, level, outOfTime);
}

function checkUnique(known: Transactions | Finding, level: Level, outOfTime: OutOfTime): Finding {
  if ('verdict' in known) return known;
  if (outOfTime()) return unknown(timeIsUp);
  const { committed, unrepeatable } = known;
  if (level.snapshots && unrepeatable !== null) return unrepeatable;
  const runs = runsOf(known, level.snapshots);
  if ('verdict' in runs) return runs;
  const { keys, graph } = runs;
  if (hasCycle(graph, level)) return nameCycle(graph, level, outOfTime);
  const valid = { verdict: 'valid', seen: graph.dependencies } as const;
  if (!level.snapshots || !needsSearch(keys, graph, level)) return valid;
  // A strict serializable history is valid at every level, and real time leaves the fewest orders to try.
  const strict = hasCycle(graph, levels.strictSerializable) ? level : levels.strictSerializable;
  const first = someVersionOrder(committed, keys, strict, outOfTime);
  const answer =
    typeof first === 'string' || strict === level
      ? first
      : someVersionOrder(committed, keys, level, outOfTime);
  if (answer === 'yes') return valid;
  if (answer === 'out of time') return unknown(timeIsUp);
  const operations = [...new Set(answer.operations)];
  const why = `whatever the order of the versions that they wrote, no order of these ${operations.length} explains what they read: ${listed(operations)}`;
  return violated(null, [why], operations);
}

/**
 * Whether an order of versions has to be searched for. Versions that no transaction read can have any order that the
 * graph allows. This is not enough for snapshots, because each order makes other cycles with two rw edges in a row.
 */
function needsSearch(keys: readonly KeyRuns[], graph: TransactionGraph, { mask, apart }: Level): boolean {
  const open = keys.filter(({ runs }) => runs.length > 2);
  const isRead = open.some(({ runs }) =>
    runs.slice(1).some((run) => run.length > 1 || run[0]!.readers.length > 0),
  );
  return isRead || (apart && open.length > 0 && hasCycle(graph, { mask, apart: false }));
}

/** A cache, because four claims use the same transactions. */
const transactionsKnown = new WeakMap<Subject, Transactions | Finding>();

function transactionsOf(subject: Subject): Transactions | Finding {
  const known = transactionsKnown.get(subject);
  if (known !== undefined) return known;
  const made =
    findUnwrittenRead(subject) ??
    (subject.kind === 'list' ? listTransactions(subject) : registerTransactions(subject)) ??
    unknown('a value was written twice, or was there at the beginning: reads do not say whose they saw');
  transactionsKnown.set(subject, made);
  return made;
}

interface Runs {
  readonly keys: readonly KeyRuns[];
  readonly graph: TransactionGraph;
}

/** Caches for levels without and with snapshots. */
const runsKnown = [new WeakMap<Transactions, Runs | Finding>(), new WeakMap<Transactions, Runs | Finding>()];

function runsOf(transactions: Transactions, snapshots: boolean): Runs | Finding {
  const known = runsKnown[Number(snapshots)]!;
  const made = known.get(transactions) ?? makeRuns(transactions, snapshots);
  known.set(transactions, made);
  return made;
}

function makeRuns({ keys, committed }: Transactions, snapshots: boolean): Runs | Finding {
  const runs: KeyRuns[] = [];
  for (const key of keys) {
    const one = snapshots ? linkedRuns(key) : unlinkedRuns(key);
    if ('verdict' in one) return one;
    runs.push(one);
  }
  return { keys: runs, graph: transactionGraph(committed, runs) };
}
