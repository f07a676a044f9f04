import type { ModeOptions } from '../../../src/replication/protocol.ts';
import { Replicas } from './replica/replicas.ts';

/** n1 leads and n2 follows. */
export class TwoReplicas extends Replicas {
  constructor(options: ModeOptions) {
    super(options, 2);
  }
}
