/** The parsed command line of `replab lab` or `replab smoke`. */
export interface LabAsked {
  readonly action: LabAction;
  readonly names: readonly string[];
  /** Null: the labs that come with replab. */
  readonly dir: string | null;
  /** Values of `--engine`, such as `redis` or `postgres@18`. Empty: each lab runs as it is written. */
  readonly engines: readonly string[];
  readonly all: boolean;
  readonly coverage: boolean;
  /** The reader follows the short tour, and not the whole course. */
  readonly tour: boolean;
  readonly repeat: number;
  readonly jobs: number;
  /** The pause between two commands. */
  readonly paceMs: number;
  readonly keep: boolean;
  /** Without `keep`, the events and logs of a run are kept if it does not pass. */
  readonly keepsFailures: boolean;
  readonly withoutFix: boolean;
  /** Each command runs in its own process, as in a shell. */
  readonly asProcesses: boolean;
  /** The output has lines, even on a terminal. */
  readonly ci: boolean;
  readonly tap: boolean;
  readonly junit: string | null;
  /** The files for the page or the slides of the run. */
  readonly report: readonly string[];
  /** The number of the scene, if `report` is a slide. */
  readonly scene: number | null;
  readonly handout: boolean;
  readonly student: string | null;
  /** The file with the lines that the student would type. */
  readonly from: string | null;
  /** The file that the student hands in. */
  readonly out: string | null;
  readonly csv: boolean;
}

export const labActions = ['status', 'next', 'list', 'show', 'run', 'step', 'solve', 'grade', 'new'] as const;
export type LabAction = (typeof labActions)[number];

/** The command line asks for one lab, and for nothing that only a run without a reader gives. */
export function isForReader({ action, names, all, ci, tap, junit, repeat, withoutFix }: LabAsked): boolean {
  const isThrough = all || names.length !== 1 || ci || tap || junit !== null || repeat > 1 || withoutFix;
  return action === 'run' && !isThrough;
}
