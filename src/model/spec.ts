import type { NodeId } from '../replication/node-id.ts';
import type { ModeOptions } from '../replication/protocol.ts';
import type { Regions } from './regions.ts';

/**
 * `normal`: written data survive SIGKILL, but not a power failure. `full`: each turn that writes ends with an fsync.
 */
export type Durability = 'normal' | 'full';

/** The values of `--config`. A key is the name of a setting, or `n2:NAME` for one node. */
export type ServerConfig = Readonly<Record<string, string>>;

/** The specification of a cluster. Only `node add` and `node rm` change it; live settings are in the replication log. */
export interface ClusterSpec {
  readonly name: string;
  readonly mode: string;
  readonly engine: string;
  readonly nodes: readonly NodeId[];
  /**
   * The number of parts into which the keys are divided. Every node has a replica of each shard, and in a mode with
   * leaders each shard has its own leader and log.
   */
  readonly shards: number;
  readonly options: ModeOptions;
  readonly durability: Durability;
  /** The database of clients, if it is not the usual one of the engine. */
  readonly database?: string;
  /** If it is absent, there is no distance between any endpoints. */
  readonly regions?: Regions;
  readonly config?: ServerConfig;
  /** The last `--lag` that a start was given. */
  readonly lagMs?: number;
  /** The node that this `--lag` has named. If it is absent, all followers lag. */
  readonly lagNode?: NodeId | undefined;
  /** The user's program, if the nodes run one. */
  readonly program?: NodeProgram;
}

export interface NodeProgram {
  /** A line of the shell. */
  readonly command: string;
  /** The folder in which it runs. */
  readonly dir: string;
}

export const clusterNamePattern = /^[a-z0-9][a-z0-9._-]{0,62}$/;
export const maxNodes = 64;

/** The engine of the nodes that come with replab. A stored record that names no engine means this one. */
export const builtInEngine = 'replab';

/** The engine that runs without `--engine`. Printed commands and messages leave it out. */
export const defaultEngine = 'replab';

/** The engine of nodes that run the user's program. `--program` chooses it. */
export const programEngineName = 'program';

/** True if the nodes of this engine exchange replab's frames. For code that has only a snapshot or a recording. */
export function exchangesFrames(engine: string): boolean {
  return engine === builtInEngine || engine === programEngineName;
}
