import type { Regions } from '../../model/regions.ts';
import type { NodeId } from '../../replication/node-id.ts';
import type { ModeOptions } from '../../replication/protocol.ts';
import type { NetworkOptions } from './network.ts';
import type { NodeOptions } from './turn.ts';

export interface WorldOptions {
  readonly seed: number | string;
  readonly nodes: readonly NodeId[];
  readonly modeOptions: ModeOptions;
  readonly network: NetworkOptions;
  readonly node: NodeOptions;
  /** Null or absent: there are no distances between endpoints. */
  readonly regions?: Regions | null;
}
