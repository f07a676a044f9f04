import { ofShard } from '../../../model/shard-view.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { comparePositions, parsePosition } from '../../../replication/position.ts';
import type { Answered } from '../../../cluster/client/key-value.ts';
import { withLeaders } from './snapshot.ts';

/** A warning if the leader's log is newer than the answer to a read; else null. */
export function writerAhead({ shard, at }: Answered, whole: Snapshot): string | null {
  const { leaders, nodes } = withLeaders(ofShard(whole, shard), 'leader');
  const leader = leaders.find(({ newest }) => newest)?.id;
  const last = nodes.find(({ id }) => id === leader)?.received ?? null;
  return last !== null && comparePositions(parsePosition(last.text)!, at) > 0
    ? `the leader ${leader} is at ${last.text}, so this value may be old`
    : null;
}
