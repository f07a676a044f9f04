import { longLimit } from '../../support/limits.ts';
import type { User } from './user.ts';

/** How people get into the situation that an error is about, and what the ways out of its fix are good for. */
export interface Recipe {
  /**
   * The flags of `up` for the cluster c1 that it begins with, or null to begin without a cluster. With them it may start
   * or end clusters, change their nodes or break their supervisor. Without them it shares a cluster of three nodes.
   */
  readonly up?: string | null;
  /** Command lines, or what no command can do. */
  readonly before?: readonly string[] | ((user: User) => Promise<void>);
  /** The command line that shows the error. */
  readonly line: string;
  /** As soon as the write of `line` waits at the leader: command lines, or a signal that ends it. */
  readonly during?: readonly string[] | 'interrupted' | 'terminated';
  /** Command lines between the error and its fix. An end that they give to a fault cannot come too early. */
  readonly afterError?: readonly string[];
  /**
   * The command, or commands, that work after each way out of the fix, in order: `line` itself where it is left out, and for
   * a way that only shows something, what a reader types who has seen it. A `--timeout` in `line` is then
   * `longLimit`.
   */
  readonly then?: readonly (string | readonly string[] | undefined)[];
}

export const oneNode = '--nodes 1';

/** A write then waits at n1 for followers that do not hear of it. */
export const waiting: readonly string[] = [`set sync=all write-timeout=${longLimit}`, 'isolate n1'];

/** A fix with nothing to run: only people can do it. */
export interface ForPeople {
  readonly forPeople: string;
}

/** A situation that a test cannot create, and why. */
export interface NotMade {
  readonly notMade: string;
}

export type Advice = readonly Recipe[] | ForPeople | NotMade;

/** A recipe with a cluster of its own, in one line. */
export function onCluster(
  up: string,
  before: readonly string[],
  line: string,
  then: Recipe['then'] = [],
): Recipe {
  return { up, before, line, then };
}
