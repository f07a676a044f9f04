import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { singleLeaderClient } from '../client/client-rules.ts';
import { awaitBranch, compareServerLogs, findUnseen, locateIn, resolvePlace } from './places.ts';

const writer = singleLeaderClient.writer!;

/** The mode `single-leader` on a real engine. */
export const leaderServerClient: ClientRules = {
  ...singleLeaderClient,
  loadDiff: async () => (await import('../../../cluster/client/servers/diff-servers.ts')).diffServers,
  places: {
    resolve: resolvePlace,
    locate: locateIn,
    refuseUnseen: async (cluster, snapshot, end, after) =>
      findUnseen(await awaitBranch(cluster, snapshot, end), end, after),
    compare: compareServerLogs,
  },
  // A follower does not tell clients the address of its leader.
  writer: { ...writer, refusals: [...writer.refusals, 'not-leader'] },
};
