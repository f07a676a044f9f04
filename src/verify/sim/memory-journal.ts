import { assert } from '../../lib/assert.ts';
import type { TurnState } from '../../replication/store/store-medium.ts';

/** A host reports an error only by its message, so these messages serve as the codes of the injected errors. */
export const injectedFailures = {
  write: 'disk full (injected)',
  before: 'commit failed (injected: before)',
  between: 'commit failed (injected: between)',
  unknown: 'commit failed (injected: unknown)',
} as const;

/** Undoes the changes of a turn, as a transaction of SQLite does. */
export interface Journal {
  /** Called before every write. `undo` reverses the write. */
  write(undo: () => void): void;
  readonly begun: boolean;
  /** Returns a function that undoes everything that was written since this call. */
  mark(): () => void;
  commit(): void;
  rollback(): void;
  /** True: from now on, `lose` can undo commits. False: it can undo none. */
  remember(commits: boolean): void;
  /** The number of commits that `lose` can undo. */
  remembered(): number;
  /** Undoes this number of commits, the newest first. The older ones cannot be undone any more. */
  lose(commits: number): void;
  /** The next write throws, as if the disk were full. */
  failNextWrite(): void;
  /** Every write throws, and calls `refused`. Null ends this. */
  setFull(refused: (() => void) | null): void;
  /** Whether every write throws. If so, this call counts as a refused write. */
  isFull(): boolean;
}

export function journalOf(turn: TurnState): Journal {
  const undos: (() => void)[] = [];
  const committed: (() => void)[][] = [];
  let remembers = false;
  let failing = false;
  let refused: (() => void) | null = null;
  const backTo = (count: number): void => {
    while (undos.length > count) undos.pop()!();
  };
  return {
    get begun() {
      return undos.length > 0;
    },
    write(undo) {
      assert(turn.open, 'a store is written only between begin and commit');
      if (failing || refused !== null) {
        failing = false;
        refused?.();
        throw new Error(injectedFailures.write);
      }
      undos.push(undo);
    },
    mark() {
      const count = undos.length;
      return () => backTo(count);
    },
    commit() {
      const all = undos.splice(0);
      if (remembers && all.length > 0) committed.push(all);
    },
    rollback: () => backTo(0),
    remember(commits) {
      remembers = commits;
      committed.length = 0;
    },
    remembered: () => committed.length,
    lose(commits) {
      assert(undos.length === 0, 'what is under way is rolled back before', { commits });
      for (const all of committed.slice(committed.length - commits).toReversed()) {
        for (const undo of all.toReversed()) undo();
      }
      committed.length = 0;
    },
    failNextWrite: () => void (failing = true),
    setFull: (now) => void (refused = now),
    isFull() {
      refused?.();
      return refused !== null;
    },
  };
}
