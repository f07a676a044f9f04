import type { ClusterConnection } from '../../../cluster/client/cluster-connection.ts';
import { isOnRealEngine } from '../../../cluster/client/servers/drivers.ts';
import { modeRules } from '../../../cluster/client/mode-rules.ts';
import { positionView, type PositionView } from '../../../replication/position-view.ts';
import type { Position } from '../../../replication/position.ts';

/** The position in an answer; null on real engines without a common log, which give none. */
export function viewAnswerPlace(
  { spec }: Pick<ClusterConnection, 'spec'>,
  at: Position,
): PositionView | null {
  return isOnRealEngine(spec) && !modeRules(spec).hasCommonLog ? null : positionView(at);
}
