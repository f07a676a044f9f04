/**
 * An undo log that gives the simulator's tables in memory the transactions of SQLite. Before a table sets x from 1 to
 * 2, it passes `write` a function that sets x back to 1. `rollback` runs these functions, the newest first.
 *
 * The journal also injects disk faults: writes that fail, and commits that a power failure undoes.
 */
import { assert } from '../../lib/assert.ts';
import type { TurnState } from '../../replication/store/store-medium.ts';

/** A host reports an error only by its message, so these messages serve as the codes of the injected errors. */
export const injectedFailures = {
  write: 'disk full (injected)',
  before: 'commit failed (injected: before)',
  between: 'commit failed (injected: between)',
  unknown: 'commit failed (injected: unknown)',
} as const;

export interface Journal {
  /** Called before every write. `undo` reverses the write. */
  write(undo: () => void): void;
  /** True if the open transaction has written something. */
  readonly begun: boolean;
  /** Returns a function that undoes everything that was written since this call. */
  mark(): () => void;
  commit(): void;
  rollback(): void;
  /** True: later commits count as not fsynced, so `lose` can undo them. Earlier ones are safe in both cases. */
  remember(isOn: boolean): void;
  /** The number of commits that `lose` can undo. */
  remembered(): number;
  /** Undoes this number of commits, the newest first. The older ones cannot be undone any more. */
  lose(commits: number): void;
  /** The next write throws, as if the disk were full. */
  failNextWrite(): void;
  /** Every write throws, as on a full disk, and calls `onRefusal`. Null ends this. */
  setFull(onRefusal: (() => void) | null): void;
  /** Whether every write throws. If so, this call counts as a refused write. */
  isFull(): boolean;
}

export function journalOf(turn: TurnState): Journal {
  const undos: (() => void)[] = [];
  const unsyncedCommits: (() => void)[][] = [];
  let remembers = false;
  let failsNextWrite = false;
  let onRefusal: (() => void) | null = null;
  const backTo = (count: number): void => {
    while (undos.length > count) undos.pop()!();
  };
  return {
    get begun() {
      return undos.length > 0;
    },
    write(undo) {
      assert(turn.open, 'a store is written only between begin and commit');
      if (failsNextWrite || onRefusal !== null) {
        failsNextWrite = false;
        onRefusal?.();
        throw new Error(injectedFailures.write);
      }
      undos.push(undo);
    },
    mark() {
      const count = undos.length;
      return () => backTo(count);
    },
    commit() {
      const ofCommit = undos.splice(0);
      if (remembers && ofCommit.length > 0) unsyncedCommits.push(ofCommit);
    },
    rollback: () => backTo(0),
    remember(isOn) {
      remembers = isOn;
      unsyncedCommits.length = 0;
    },
    remembered: () => unsyncedCommits.length,
    lose(commits) {
      assert(undos.length === 0, 'what is under way is rolled back before', { commits });
      for (const ofCommit of unsyncedCommits.slice(unsyncedCommits.length - commits).toReversed()) {
        for (const undo of ofCommit.toReversed()) undo();
      }
      unsyncedCommits.length = 0;
    },
    failNextWrite: () => void (failsNextWrite = true),
    setFull: (callback) => void (onRefusal = callback),
    isFull() {
      onRefusal?.();
      return onRefusal !== null;
    },
  };
}
