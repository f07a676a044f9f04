import type { TraceStep } from '../model/trace.ts';
import { mayChangeData } from './effects.ts';
import { hasOpaqueWrite } from './written-tables.ts';

/**
 * Only the data can show whether a repeated script or function has had an effect. This finds the two steps of a trace that
 * enclose its retry: the trap, and the next write after the retry. The proxy waits at both, and the sweep takes snapshots.
 */
export class RetryWatch {
  #pattern: string | null = null;
  #hasRetried = false;

  /** Takes each step in turn. */
  isBoundary(step: TraceStep): boolean {
    if (step.type === 'commit' && step.commit.pattern === this.#pattern) this.#hasRetried = true;
    const begins = step.type === 'trap' && hasOpaqueWrite(step.commit);
    const ends = this.#hasRetried && step.type === 'sent' && mayChangeData(step.statement);
    if (!begins && !ends) return false;
    this.#pattern = begins ? step.commit.pattern : null;
    this.#hasRetried = false;
    return true;
  }
}
