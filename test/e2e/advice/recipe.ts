import type { User } from './user.ts';

/** How people get into the situation that an error is about, and what the ways out of its fix are good for. */
export interface Recipe {
  /**
   * It starts or ends clusters, or breaks their supervisor, and may leave what it likes. It begins with c1, which has
   * one node, or without a cluster.
   */
  readonly restarts?: true | 'without a cluster';
  /** Command lines, or what no command can do. */
  readonly before?: readonly string[] | ((user: User) => Promise<void>);
  /** The command line that shows the error. */
  readonly line: string;
  /** As soon as the write of `line` waits at the leader: command lines, or a signal that ends it. */
  readonly during?: readonly string[] | 'interrupted' | 'terminated';
  /**
   * The command that works after each way out of the fix, in order: `line` itself where it is left out, and for
   * a way that only shows something, what a reader types who has seen it.
   */
  readonly then?: readonly (string | undefined)[];
}

/** A write then waits at n1 for followers that do not hear of it. */
export const waiting: readonly string[] = ['set sync=all write-timeout=20s', 'isolate n1'];

/** A fix with nothing to run: only people can do it. */
export interface ForPeople {
  readonly forPeople: string;
}

/** A situation that a test cannot create, and why. */
export interface NotMade {
  readonly notMade: string;
}

export type Advice = readonly Recipe[] | ForPeople | NotMade;

/** A `reset` keeps the names of the nodes, so each recipe starts a cluster of its own. */
export function inNewCluster(
  flags: string,
  before: readonly string[],
  line: string,
  then: Recipe['then'] = [],
): Recipe {
  return { restarts: 'without a cluster', before: [`up ${flags}`, ...before], line, then };
}
