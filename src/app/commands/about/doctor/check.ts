/** The input of a check. A check leaves no process running. */
export interface ExaminedMachine {
  /** The state directory, which contains the clusters of this user. */
  readonly root: string;
  readonly env: Readonly<NodeJS.ProcessEnv>;
}

/**
 * `ok`, `note` (useful to know), `trouble` (a part of replab will not work), `running` (a cluster is up), `left` (a
 * leftover of a cluster that has ended).
 */
export type Level = 'ok' | 'note' | 'trouble' | 'running' | 'left';

export interface MachineFinding {
  readonly level: Level;
  /** A sentence. */
  readonly what: string;
  /** A sentence that says how to solve the problem. */
  readonly fix?: string;
  /**
   * The name of the cluster, if it has processes. Then the machine does not count as clean, even if the cluster is
   * healthy.
   */
  readonly up?: string;
  /** Removes exactly this leftover. Throws if that fails. */
  remove?(): Promise<unknown> | void;
  /** The new texts of the finding after `remove`, if the data are kept. */
  readonly kept?: Pick<MachineFinding, 'what' | 'fix'>;
}

/** A check of `doctor`. To add one, write a file for it, and add a row to `checks.ts`. */
export interface Check {
  readonly title: string;
  look(machine: ExaminedMachine): Promise<readonly MachineFinding[]> | readonly MachineFinding[];
}
