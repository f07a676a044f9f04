import type { ModeDescriptor } from '../../../replication/mode.ts';
import type { Lagging } from '../../../cluster/servers/lagging.ts';
import { joinWithAnd } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { NodeId } from '../../../replication/node-id.ts';

/** Says which nodes are late, and by which means. */
export function describeLagEffect(lagging: Lagging, nodes: readonly NodeId[], isPause: boolean): string {
  if (nodes.length === 0) return 'no node is late yet; it acts on nodes while they follow a leader';
  const [receive, apply] = nodes.length === 1 ? ['receives', 'applies'] : ['receive', 'apply'];
  const effect =
    lagging.by === 'apply'
      ? `${receive} writes at once and ${apply} ${isPause ? 'none' : 'them late'}`
      : `${receive} ${isPause ? 'no writes' : 'writes late'}`;
  return `${joinWithAnd(nodes)} ${effect}, by ${isPause ? lagging.pause : lagging.delay}`;
}

/** Sentences about the effects that users would not expect with these settings. */
export function listLagCaveats(
  { by, caveat }: Lagging,
  { options }: Snapshot,
  isPause: boolean,
): readonly string[] {
  const { sync = 'none', ack, w = '1' } = options;
  const rule = w !== '1' ? `w=${w}` : ['none', '0'].includes(String(sync)) ? null : `sync=${sync}`;
  const waits = rule !== null && (by === 'link' || ack === 'applied');
  return [
    ...(caveat === undefined || isPause ? [] : [caveat]),
    ...(waits ? [`With ${rule}, a write that needs a late node waits for it.`] : []),
  ];
}

/** The nodes that lag if the user names none: the followers of a single leader, and in the other modes every node. */
export function defaultLagTarget({ roles }: ModeDescriptor): '@followers' | '@all' {
  return 'leader' in roles ? '@followers' : '@all';
}
