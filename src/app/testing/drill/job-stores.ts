/** The stores of one job, which last from one scenario to the next: replab's clusters, or the server of `--upstream`. */
import type { Variables } from '../../../cluster/servers/client-variables.ts';
import type { TestedProgram } from '../program/tested-program.ts';
import type { ProgramStores } from '../stores/program-cluster.ts';
import type { DrilledCluster } from './drilled-cluster.ts';
import type { DrilledDatabase } from './drilled-database.ts';
import type { DrillTask } from './plan.ts';
import type { UpstreamAddress } from './upstream-address.ts';

/** Stands for the engine of `--upstream` in `TestedProgram.stores`, and so in the file of accepted results. */
export const upstreamStore = 'upstream';

export interface DrilledProgram extends TestedProgram {
  readonly upstream?: UpstreamAddress;
}

export interface DrillStores extends ProgramStores {
  /** Keeps the stores open for the scenarios of `work`. */
  open<T>(work: (stores: JobStores) => Promise<T>, signal: AbortSignal): Promise<T>;
}

export interface JobStores {
  /** See `ProgramSetting.dir`. */
  readonly dir: string;
  /** Returns the data to those of `--init` and `--setup`. Null if they belong to the user. */
  readonly reset: (() => Promise<void>) | null;
  /** Undoes the faults of the last scenario, and sets the addresses for this one. */
  prepare(task: DrillTask, canDropPackets: boolean): Promise<ScenarioStores>;
  /** Call this after each `prepare`, because the addresses may have changed. */
  buildEnv(): Promise<Variables>;
  /** Lets the proxy pass all new queries again. */
  liftGate(): Promise<void>;
  /** The reasons why no result of this job can be trusted. */
  listDoubts(): readonly string[];
}

export interface ScenarioStores {
  /** The store that the scenario breaks. */
  readonly database: DrilledDatabase;
  /** The same store, with what only replab's own nodes can do. Null with `--upstream`. */
  readonly cluster: DrilledCluster | null;
  /** With `--with`: the store that the scenario leaves alone. */
  readonly otherStore: DrilledCluster | undefined;
}
