/** The contract between this folder and the commands, which know how to turn their options into a cluster. */
import type { ClusterConnection } from '../../cluster/client/cluster-connection.ts';
import type { ExitCode } from '../../cluster/control/errors/exit-codes.ts';
import type { Variables } from '../../cluster/servers/client-variables.ts';
import type { Advice } from '../../lib/advice.ts';
import type { Style } from '../../lib/style.ts';
import type { FailoverDrop } from '../../model/dropped-rows.ts';
import type { PageRun } from '../report/page/page-data.ts';

/** The values of `--check` that judge more than the recovery of a server. Each is also the verdict of its failure. */
export type DrillCheck = 'lost-writes' | 'failed-reads' | 'busy-loop';
export type CheckName =
  | 'wrong-database'
  | 'unused-cluster'
  | 'stale-reads'
  | 'unfired-traps'
  | 'server-crash'
  | 'split-values'
  | 'timeouts'
  | DrillCheck;

/** The members before `cluster` are those of a command's `Context`. */
export interface ProgramHost<Stores extends ProgramStores = ProgramCluster> {
  readonly root: string;
  readonly typed?: { calledAs(): string; readonly options: Readonly<Record<string, readonly string[]>> };
  readonly optionsFile?: string | undefined;
  readonly fileCommand?: string | undefined;
  readonly signal: AbortSignal;
  takeSignals(handle: (signal: NodeJS.Signals) => void): () => void;
  progress(line: string): void;
  announce(text: string): void;
  show(text: ProgramResult['text']): void;
  logLine(cluster: string): void;
  /** The name for the new cluster. */
  readonly cluster: string;
  /** The engine of the main store, and with `--with` that of the second. */
  readonly stores: readonly string[];
  /** The user's command as results show it, and as the file of accepted results identifies it. */
  readonly command: readonly string[];
  /** The words that start it. They differ from `command` only if it comes from replab.yaml. */
  readonly argv: readonly string[];
  /** Hides the secrets of the user's command and options. Each text for a file goes through it. */
  readonly hideSecrets: (text: string) => string;
  /** Whether this check is on, by default or through `--check`. */
  isChecked(name: CheckName): boolean;
  /** Whether the user has asked for this check by name. */
  isNamed(name: CheckName): boolean;
  /** Call it first when a program has failed for an unknown reason, because a closed port may be the cause. It speaks only once. */
  explainClosedPorts(): void;
  /** The caller ends the cluster. `stop` ends only the start. */
  start(name: string, prepare?: PrepareData, stop?: AbortSignal): Promise<Stores>;
}

/** Runs after `--setup`, so that `reset` returns to the data that it leaves. It gets a connection to each store. */
export type PrepareData = (clusters: readonly ClusterConnection[], variables: Variables) => Promise<void>;

/** What a host starts for one job, and what the job has to end. */
export interface ProgramStores {
  readonly name: string;
  /** `name`, and then the name of the second store's cluster. */
  readonly names: readonly string[];
  /** Such as `3 PostgreSQL nodes`. */
  readonly title: string;
  /** What `--json` tells of `--init`; null without it. */
  readonly init: object | null;
  /** Hides the passwords of URLs, and those of the stores, in free text. It also works after `end`. */
  readonly hidePasswords: (text: string) => string;
  /** The page has no such password. Unless `head` has timelines, it shows the recording of each store. */
  writePage(file: string, head: Partial<PageRun>): Promise<void>;
  /** Lets the cluster outlive `end`. False if it is gone. */
  release(): Promise<boolean>;
  end(): Promise<void>;
}

/** A cluster that exists only for a program of the user. With `--with`, it owns the cluster of the second store too. */
export interface ProgramCluster extends ProgramStores {
  /** Opens a connection to one store while `work` runs. The default is the main store. */
  use<T>(work: (cluster: ClusterConnection) => Promise<T>, storeIndex?: number): Promise<T>;
  /** Opens a connection to each store while `work` runs. */
  useAll<T>(work: (clusters: readonly ClusterConnection[]) => Promise<T>, signal: AbortSignal): Promise<T>;
  /** The variables through which the program finds its stores, and with `--serve` two free ports. */
  buildEnv(main: ClusterConnection): Promise<Variables>;
  readonly findDrops: (cluster: ClusterConnection, afterEvent: number) => Promise<readonly FailoverDrop[]>;
}

export interface ServeOptions {
  readonly engine: string | null;
  readonly serve: string | null;
  readonly ready: string | null;
  readonly timeout: number | null;
  readonly jobs?: number;
  readonly upstream?: string | null;
  readonly restart?: boolean;
}

/** The options that all commands with a program have. */
export interface HostedOptions extends ServeOptions {
  readonly with: string | null;
  readonly report: readonly string[];
}

/** A part of a command's `DocumentResult`. */
export interface ProgramResult {
  readonly kind: 'document';
  readonly json: { readonly schema: string };
  text(style: Style, columns?: number): string;
  closing?(style: Style, isQuiet: boolean): string;
  readonly exit?: ExitCode;
  readonly programExit?: number;
  readonly next?: readonly Advice[];
}
