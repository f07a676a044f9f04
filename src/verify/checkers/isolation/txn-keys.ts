/**
 * What the reads of a history of transactions show about the order of each key's versions. Versions that are known to
 * follow each other directly are a *run*. Under snapshot isolation, these transactions give the runs [nil, 1] and [5,
 * 6]:
 *
 *     read x → nil, write x=1        write x=5        read x → 5, write x=6
 *
 * The run of the initial value comes first, and the order of the other runs is open.
 */
import type { Operation } from '../../history/operation.ts';
import type { Value } from '../../history/value.ts';
import { violated, type Finding } from '../checker.ts';
import { describeOperation, ofKey } from '../words.ts';

/** The version of a key that one transaction committed. */
export interface TransactionVersion {
  /** Null: this is the initial value. */
  readonly writer: Operation | null;
  /** The last value it wrote, or the last element it appended. */
  readonly value: Value;
  /** Transactions other than its writer that read it. */
  readonly readers: readonly Operation[];
}

/** One key, with all that reads show about the order of its versions. */
export interface TransactionKey {
  readonly key: string;
  /** The initial version, and those that directly followed it, in order. */
  readonly known: readonly TransactionVersion[];
  /** Later versions, whose order no read shows. */
  readonly others: readonly TransactionVersion[];
  /** The read that shows the order of `known`. */
  readonly shownBy: Operation | null;
}

export interface Transactions {
  readonly keys: readonly TransactionKey[];
  /**
   * The transactions that are known to have happened: they are `ok`, or a read shows one of their writes. In order of
   * invocation.
   */
  readonly committed: readonly Operation[];
  /** A transaction that read two versions of one key: read committed allows it, stronger levels do not. */
  readonly unrepeatable: Finding | null;
}

/** Versions that directly follow each other. */
export type VersionRun = readonly TransactionVersion[];

/** The first run came first; the order of the others is not known. */
export interface KeyRuns extends Pick<TransactionKey, 'key' | 'shownBy'> {
  readonly runs: readonly VersionRun[];
}

/**
 * The runs for read committed, where other versions may lie between the one that a transaction read and the one that it
 * wrote.
 */
export function unlinkedRuns({ key, shownBy, known, others }: TransactionKey): KeyRuns {
  return { key, shownBy, runs: [known, ...others.map((version) => [version])] };
}

/**
 * The runs for snapshot isolation and stronger levels. If a transaction read a key before it wrote it, its version
 * directly follows the one that it read. If two transactions read the same version and then wrote the key, there is a
 * lost update instead.
 */
export function linkedRuns({ key, shownBy, known, others }: TransactionKey): KeyRuns | Finding {
  const versionByWriter = new Map(others.map((version) => [version.writer, version]));
  const writers = new Set([...known, ...others].map(({ writer }) => writer));
  const next = new Map<TransactionVersion, TransactionVersion>();
  for (const version of [...known, ...others]) {
    const updaters = version.readers.filter((reader) => writers.has(reader));
    if (updaters.length > 1) return lostUpdate(key, version, updaters);
    const [updater] = updaters;
    const following = updater === undefined ? undefined : versionByWriter.get(updater);
    if (following !== undefined) next.set(version, following);
  }

  const successors = new Set(next.values());
  const placed = new Set<TransactionVersion>();
  const runFrom = (begun: VersionRun): VersionRun => {
    const run = [...begun];
    for (let version = next.get(run.at(-1)!); version !== undefined; version = next.get(version)) {
      if (placed.has(version)) break;
      placed.add(version);
      run.push(version);
    }
    return run;
  };

  const first = runFrom(known);
  const runs = [first];
  // Versions that follow each other in a circle have no first one. They are a cycle of reads, which the graph shows.
  for (const version of [...others.filter((candidate) => !successors.has(candidate)), ...others]) {
    if (placed.has(version)) continue;
    placed.add(version);
    runs.push(runFrom([version]));
  }
  return { key, shownBy, runs };
}

function lostUpdate(key: string, { writer }: TransactionVersion, updaters: readonly Operation[]): Finding {
  const [a, b] = updaters as readonly [Operation, Operation];
  const which = writer === null ? 'the beginning' : `what ${describeOperation(writer)} had written`;
  return violated(
    'lost update',
    [
      `${describeOperation(a)} and ${describeOperation(b)} read the same version${ofKey(key)}, ${which}, and both wrote the next one`,
    ],
    [...(writer === null ? [] : [writer]), a, b],
  );
}
