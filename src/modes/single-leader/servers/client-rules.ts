import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { singleLeaderClient } from '../client/client-rules.ts';
import { awaitBranch, compareServerLogs, findUnseen, locateIn, resolvePoint } from './log-points.ts';
import { serverClientRules } from '../../../cluster/client/servers/server-rules.ts';

const leader = singleLeaderClient.leader!;

/** The mode `single-leader` on a real engine. */
export const leaderServerClient: ClientRules = {
  ...singleLeaderClient,
  losses: {
    ...singleLeaderClient.losses!,
    find: async (cluster) => (await import('../lost/server-losses.ts')).findServerLosses(cluster),
  },
  ...serverClientRules,
  importLoadRules: async () => ({
    ...(await serverClientRules.importLoadRules()),
    findWriteOutcomes: (await import('../lost/history-outcomes.ts')).findHistoryOutcomes,
  }),
  points: {
    resolve: resolvePoint,
    locate: locateIn,
    refuseUnseen: async (cluster, snapshot, end, after) =>
      findUnseen(await awaitBranch(cluster, snapshot, end), end, after),
    compare: compareServerLogs,
  },
  // A follower does not tell clients the address of its leader.
  leader: { ...leader, refusals: [...leader.refusals, 'not-leader'] },
};
