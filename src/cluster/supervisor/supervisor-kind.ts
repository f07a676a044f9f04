import type { ClusterSpec } from '../../model/spec.ts';
import type { ClusterKind, Engine, Installation } from '../servers/kind.ts';
import type { NodeRunner } from '../servers/node-runner.ts';
import type { RunningCluster } from './cluster.ts';
import type { ClusterOperator, OperatorDependencies } from './operator.ts';
import type { RecordFile } from './record-file.ts';

/** All that a supervisor knows of its cluster's mode and engine, such as single-leader on PostgreSQL. */
export interface SupervisorKind extends ClusterKind {
  readonly hosting: EngineHosting;
  /** The table of engines, so that an error can name those that have an ability. */
  readonly allEngines: readonly Engine[];
  createOperator(dependencies: OperatorDependencies): ClusterOperator;
}

/** The way in which a supervisor runs the nodes of an engine, and cares for their disks. */
export interface EngineHosting {
  /** `cluster` can be called only when nodes start, because it needs the runner itself. */
  loadRunner(
    record: RecordFile,
    installation: Installation | undefined,
    cluster: () => RunningCluster,
  ): Promise<NodeRunner>;
  /** Starts the nodes' processes while the proxy starts, if they can wait for their ports. They touch no disk yet. */
  startAhead?(record: RecordFile): void;
  /** For engines whose killed nodes leave something behind, such as shared memory. `dir` is the disk of a node. */
  cleanUp?(spec: ClusterSpec, dir: string): Promise<void>;
  /** For engines whose disks have a schema of replab. */
  readonly migration?: DiskMigration;
}

export interface DiskMigration {
  findOlderFiles(dir: string): readonly string[];
  /** Yields between small steps, so that the caller can give up. */
  migrateFile(path: string): Iterable<void>;
}
