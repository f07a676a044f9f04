import type { ClientKind } from '../../cluster/client/client-rules.ts';
import type { Snapshot } from '../../model/snapshot.ts';

/** Everything that was seen of a cluster at one time. The picture draws nothing else. */
export interface Observation {
  readonly kind: ClientKind;
  readonly snapshot: Snapshot;
}
