import { longestTimerMs } from '../../../lib/duration.ts';

/** The times at which faults or pauses end by themselves, on the clock of `nowMs`. */
export interface ExpiryTimers {
  /** Sets the time at which `id` ends. Null: it does not end by itself, or has already ended. */
  set(id: string, at: number | null): void;
  of(id: string): number | null;
  /** Removes the ids that are due, and returns them. */
  takeDue(): readonly string[];
  stop(): void;
}

/**
 * Calls `end` when an id is due, as 10 s after `cut --for 10s`. If `end` queues its work, it should call `takeDue` only
 * once that work runs, because a command ahead of it in the queue may still postpone the end.
 */
export function createExpiryTimers(nowMs: () => number, end: () => void): ExpiryTimers {
  const due = new Map<string, number>();
  let timer: NodeJS.Timeout | null = null;
  let stopped = false;
  const dueNow = (): readonly string[] => {
    const now = nowMs();
    return [...due].filter(([, at]) => at <= now).map(([id]) => id);
  };

  const setTimer = (): void => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    if (due.size === 0 || stopped) return;
    const waitMs = Math.max(0, Math.min(...due.values()) - nowMs());
    timer = setTimeout(onTimer, Math.min(longestTimerMs, Math.ceil(waitMs)));
  };

  const onTimer = (): void => {
    timer = null;
    // The timer calls `end` once for these ids. `takeDue` and `set` start it again.
    if (dueNow().length > 0) end();
    else setTimer();
  };

  return {
    set(id, at) {
      if (at === null) due.delete(id);
      else due.set(id, at);
      setTimer();
    },
    of(id) {
      const at = due.get(id);
      return at === undefined ? null : Math.round(at);
    },
    takeDue() {
      const taken = dueNow();
      for (const id of taken) due.delete(id);
      setTimer();
      return taken;
    },
    stop() {
      stopped = true;
      setTimer();
    },
  };
}
