import type { AcceptOptions } from '../accepted.ts';
import type { HostedOptions } from '../host.ts';
import type { Selection } from './plan.ts';

/** `replab sweep --help` explains them. */
export interface SweepOptions extends HostedOptions, AcceptOptions {
  readonly strict: boolean;
  readonly jobs: number;
  readonly setup: string | null;
  readonly engine: string | null;
  readonly only: readonly Selection[];
  readonly match: string | null;
  readonly sample: number;
  readonly seed: number;
  readonly ignore: readonly string[];
  readonly verify: string | null;
  readonly junit: string | null;
}
