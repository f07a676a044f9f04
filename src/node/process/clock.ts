import type { MachineTime } from '../../faults/skewed-clock.ts';

/** The node's only source of time, in ms. Clock faults change it here. */
export interface NodeClock {
  /** Monotonic time since the start of this process. It also runs while the process is stopped. */
  now(): number;
  /** The wall clock. */
  wall(): number;
  /** The time to set a timer of the platform to, so that it fires when `now` has advanced by `ms`. */
  timerMs(ms: number): number;
}

export const machineTime: MachineTime = {
  monotonic: () => performance.now(),
  calendar: () => Date.now(),
};
