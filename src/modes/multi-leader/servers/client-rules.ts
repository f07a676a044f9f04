import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { multiLeaderClient } from '../client/client-rules.ts';
import { regionConditions } from '../client/conditions.ts';
import { meshCaughtUp } from './caught-up.ts';
import { serverClientRules } from '../../../cluster/client/servers/server-rules.ts';

const regional = multiLeaderClient.regional!;

/** Database servers that all take writes. The snapshot shows each of them as a region of its own. */
export const meshClient: ClientRules = {
  ...multiLeaderClient,
  ...serverClientRules,
  lacksPositions: true,
  conditions: { ...regionConditions, 'caught-up': { create: meshCaughtUp, describe: () => 'caught up' } },
  chooseLog: ({ nodes }, named) =>
    nodes.find(({ id, role }) => (named === null ? role !== null : id === named)) ?? nodes[0]!,
  isOverruled: () => false,
  leavesValues: () => false,
  regional: {
    ...regional,
    explain: () => null,
    readConflicts: async (...asked) => (await import('./conflicts.ts')).readMeshConflicts(...asked),
    describeOutage: () => null,
    listGroups: ({ nodes }) => nodes.map((node) => [node]),
    expectsMessages: (snapshot, node, from) => regional.sendsTo(snapshot, from, node),
  },
};
