import type { NodeId } from '../../../replication/node-id.ts';
import type { SingleLeaderStatus } from '../../../replication/single-leader/status.ts';
import { must } from '../must.ts';
import type { World } from '../world.ts';

const electWithinMs = 20_000;

/**
 * Cuts the messages to or from the leader of a whole cluster, and heals the cut only when the other nodes have replaced
 * that leader. Returns false, and does nothing, if the settings do not promise this.
 */
export function outlastCut(
  world: World<SingleLeaderStatus>,
  leader: NodeId,
  direction: 'to' | 'from',
): boolean {
  const others = world.ids.filter((id) => id !== leader);
  if (others.length < 2 || world.node(leader).status?.settings['failover'] !== 'quorum') return false;
  const [from, to] = direction === 'to' ? [others, [leader]] : [[leader], others];
  world.fault({ kind: 'cut', from, to });
  const isReplaced = (): boolean => others.some((id) => world.node(id).status?.established === true);
  world.run(world.clock.now + electWithinMs, isReplaced);
  must(isReplaced(), 'a majority replaces a leader that is cut off in one direction', { leader, direction });
  world.heal();
  return true;
}
