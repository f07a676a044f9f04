import { clientPlace } from '../../../model/place.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { findHome } from '../../../replication/multi-leader/homes.ts';
import type { ReplabError } from '../../../cluster/control/errors/errors.ts';
import { troubleOf, checkCause, type FoundCause } from '../../../cluster/client/trouble.ts';
import { readRegionSettings, withRegions } from './view.ts';
import { advise } from '../../../lib/advice.ts';

/** The cause of an error that comes from a region without a leader. Null: the error has another cause. */
export function explainRegions(snapshot: Snapshot, { code, facts }: ReplabError): FoundCause | null {
  const { node } = facts;
  const { regions, cluster, nodes } = withRegions(snapshot);
  const home = code === 'not-home' ? findHome(readRegionSettings(snapshot), String(facts.key)) : null;
  const region = regions.find((one) =>
    home === null ? code === 'leader-unknown' && one.nodes.includes(String(node)) : one.name === home,
  );
  if (region === undefined) return null;
  const { name, leader } = region;
  if (leader !== null)
    return checkCause({
      writer: leader,
      ...troubleOf(leader, snapshot, home === null ? String(node) : clientPlace),
    });
  const candidate = nodes.find(({ id, role }) => region.nodes.includes(id) && role !== null)?.id;
  if (candidate === undefined) return checkCause({ ...troubleOf(region.nodes[0]!, snapshot, clientPlace) });
  return { because: `The region ${name} has no leader`, remedy: advise('promote', cluster, [candidate]) };
}
