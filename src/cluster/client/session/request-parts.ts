import { compareEpochs, type Position } from '../../../replication/position.ts';
import type { RequestParts } from '../node-connection.ts';
import type { SessionOptions } from './contract.ts';
import type { SessionState } from './state.ts';
import { positionsOf } from './token.ts';

interface Asked {
  readonly shard: number;
  readonly after: readonly Position[];
  readonly waitMs?: number;
  /** The number of a write. */
  readonly seq?: number;
  /** The read asks for the node's own state. Any epoch will do then, so the session shows none. */
  readonly isLocal?: boolean;
}

/** The facts that a session adds to a request. An anonymous session that has seen nothing does not name itself. */
export function describeSession(
  { as, showEpoch = false }: SessionOptions,
  { client, seen }: Pick<SessionState, 'client' | 'seen'>,
  { shard, after, waitMs = 0, seq, isLocal = false }: Asked,
): RequestParts {
  const shown = showEpoch && !isLocal ? positionsOf(seen, ['wrote', 'read'], String(shard)) : [];
  const epochSeen = shown
    .map(({ epoch }) => epoch)
    .toSorted(compareEpochs)
    .at(-1);
  return {
    ...(as === null && after.length === 0 && epochSeen === undefined ? {} : { client }),
    ...(as === null || seq === undefined ? {} : { seq }),
    ...(after.length === 0 ? {} : { after, waitMs: Math.round(waitMs) }),
    ...(epochSeen === undefined ? {} : { epochSeen }),
    ...(isLocal ? { local: true } : {}),
  };
}
