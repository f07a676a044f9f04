import { withCluster } from '../shared/with-cluster.ts';
import { readHave, readRegionsWith } from '../../../modes/multi-leader/client/view.ts';
import type { MeshNodeView } from '../../../modes/multi-leader/servers/view.ts';
import { count } from '../../../lib/text.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import type { RegionView } from '../../../replication/multi-leader/observer/regions.ts';
import {
  countLacking,
  joinClocks,
  type VersionVector,
} from '../../../replication/causality/version-vector.ts';
import type { Context, DocumentResult } from '../../cli/command.ts';
import { withCompletion, required } from '../../cli/params.ts';
import { changeList } from '../shared/change-list.ts';
import { nameRegion, regionOrNodeWords, selectRegion } from '../shared/region-words.ts';
import { advise } from '../../../lib/advice.ts';
import { formatEventNumber } from '../../text/event-number.ts';

export const regionArgs = {
  region: withCompletion(regionOrNodeWords, required('NODE|REGION', 'a region, or one of its nodes')),
};

export function switchRegion(
  context: Context,
  word: string,
  state: 'offline' | 'online',
): Promise<DocumentResult> {
  return withCluster(context, async (cluster) => {
    const snapshot = await readRegionsWith(cluster, 'offline', 'offline nodes');
    const region = selectRegion(word, snapshot, context);
    const isOwn = (item: string): boolean => item === region.name || region.nodes.includes(item);
    const answer = await changeList(
      cluster,
      'offline',
      (items) => {
        if (state === 'online') return items.filter((item) => !isOwn(item));
        return items.some(isOwn) ? items : [...items, region.name];
      },
      context,
    );
    const backlog = countBacklog(snapshot, region);
    const unit = cluster.kind.rules.regional!.nameBehindUnit(snapshot);
    const work =
      state === 'online' && backlog !== null
        ? `: it has ${count(backlog.toSend, unit)} to send, and ${backlog.toReceive} to receive`
        : '';
    const { name } = cluster;
    const json = {
      schema: `replab.${state}/1`,
      cluster: name,
      ...answer,
      region: region.name,
      nodes: region.nodes,
      backlog,
    };
    return {
      kind: 'document',
      json,
      text: (style) =>
        `${nameRegion(region)} ${answer.changed ? `is ${state}${work}` : `was already ${state}`}\n${formatEventNumber(answer.event, style)}`,
      next:
        state === 'online'
          ? [advise('wait', name, ['converged']), advise('conflicts', name)]
          : [
              advise('put', name, ['x', '1'], { at: region.leader ?? region.nodes[0]! }),
              advise('online', name, [region.name]),
            ],
    };
  });
}

/** Null if it is not known. Database servers have no version vectors, so their observer counts. */
function countBacklog(
  { nodes }: Snapshot,
  region: RegionView,
): { readonly toSend: number; readonly toReceive: number } | null {
  const leader = nodes.find(({ id }) => id === region.leader) as MeshNodeView | undefined;
  if (leader === undefined || leader.unsent === null) return null;
  if (leader.unsent !== undefined) return { toSend: leader.unsent, toReceive: leader.behind! };
  const haveOf = (isInside: boolean): VersionVector =>
    nodes
      .filter(({ id }) => region.nodes.includes(id) === isInside)
      .map(readHave)
      .reduce(joinClocks, []);
  return {
    toSend: countLacking(haveOf(false), haveOf(true)),
    toReceive: countLacking(haveOf(true), haveOf(false)),
  };
}
