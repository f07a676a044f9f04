import type { ModeFace } from '../../replication/mode.ts';
import type { ModeName } from '../../replication/modes.ts';

/**
 * One mode on one engine. A process resolves it once, and hands it down. A client and a supervisor each add the code
 * that only they need: see `ClientKind` and `SupervisorKind`.
 */
export interface ClusterKind {
  readonly engine: Engine;
  /** The mode as this engine has it: with the options, operations and fields of the engine. */
  readonly face: ModeFace;
}

/** The names of a kind. A specification and a snapshot both have these fields. */
export interface EngineAndMode {
  readonly engine: string;
  readonly mode: string;
}

/** The program that runs on the nodes, and what it can do. Every command imports these facts about each engine. */
export interface Engine {
  /** The word for `--engine`. */
  readonly name: string;
  /** Other names that users try. replab answers them with a suggestion. */
  readonly aliases: readonly string[];
  /** The name of the product, such as `PostgreSQL`. */
  readonly title: string;
  /** A sentence that `up` prints about every cluster of this engine. */
  readonly warning?: string;
  readonly modes: Readonly<Partial<Record<ModeName, { readonly face: ModeFace }>>>;
}
