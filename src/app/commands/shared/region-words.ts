import { regionOfNode, type RegionsSnapshot } from '../../../modes/multi-leader/client/view.ts';
import { markSelectors, selectNode } from '../../../cluster/client/selectors.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';
import type { RegionView } from '../../../replication/multi-leader/observer/regions.ts';
import { isNodeId, nodeList } from '../../../replication/node-id.ts';
import type { Context } from '../../cli/command.ts';
import { nodeWords, regionWords } from '../../cli/cluster-words.ts';
import { type Completes, wordFrom } from '../../cli/completes.ts';

export const regionOrNodeWords: Completes = wordFrom((known, before) =>
  [regionWords, nodeWords]
    .flatMap((one) => (one.kind === 'words' ? one.words(known, before) : []))
    .filter(({ word }) => word !== 'all'),
);

/** The region that a word names: by its name, by one of its nodes, or by a selector. */
export function selectRegion(word: string, snapshot: RegionsSnapshot, context: Context): RegionView {
  const { cluster, regions } = snapshot;
  const found = regions.find(({ name }) => name === word);
  if (found !== undefined) return found;
  if (isNodeId(word) || markSelectors(word, []).startsWith('@'))
    return regionOfNode(snapshot, selectNode(word, snapshot, context));
  throw new ReplabError('no-such-region', {
    cluster,
    region: word,
    regions: regions.map(({ name }) => name).join(', '),
  });
}

/** `eu (n1 and n2)`, or `n3` if the node is a region of its own. */
export function nameRegion({ name, nodes }: RegionView): string {
  return name === nodes[0] ? name : `${name} (${nodeList(nodes)})`;
}
