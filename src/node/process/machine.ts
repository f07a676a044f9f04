/**
 * The clock and the disk of a node process, with the faults that the supervisor has set (its `conditions`). Under `disk n1
 * slow 20ms`, for example, each commit blocks the process for 20 ms: nothing else runs, not even heartbeats. `hit` counts
 * each effect of a fault, and the node's reports contain these counts.
 */
import type { NodeConditions } from '../../faults/conditions.ts';
import { FaultyMachine } from '../../faults/machine.ts';
import type { DiskState } from '../store/disk.ts';
import { machineTime } from './clock.ts';

const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/** Blocks the whole process, like a system call that waits for a disk. */
function sleep(ms: number): void {
  Atomics.wait(neverNotified, 0, 0, ms);
}

export class Machine extends FaultyMachine {
  /** The store calls these hooks. */
  readonly disk: DiskState = {
    isFull: () => {
      if (!this.conditions.diskFull) return false;
      this.hit('diskFull', 'refused');
      return true;
    },
    committed: () => {
      const { diskSlowMs } = this.conditions;
      if (diskSlowMs === 0) return;
      sleep(diskSlowMs);
      this.hit('diskSlowMs', 'commits');
      this.hit('diskSlowMs', 'waitMs', diskSlowMs);
    },
  };
  readonly #listeners = new Set<() => void>();

  constructor() {
    super(machineTime);
  }

  override apply(conditions: NodeConditions): void {
    super.apply(conditions);
    for (const listener of this.#listeners) listener();
  }

  /** Calls `listener` after each change of the conditions. The returned function ends that. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
