import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { serverClientRules } from '../../../cluster/client/servers/server-rules.ts';
import type { Snapshot } from '../../../model/snapshot.ts';
import { levelOf } from '../../../replication/levels.ts';
import type { NodeId } from '../../../replication/node-id.ts';

/** Database servers without a leader, of which each keeps every key. */
export const quorumClient: ClientRules = {
  hasCommonLog: false,
  lacksPositions: true,
  needsRepair,
  leader: null,
  losses: null,
  back: 'suspects',
  chaosCommands: ['repair'],
  loadDataReader: serverClientRules.loadDataReader,
  loadDiff: async () => (await import('../../../cluster/client/servers/diff-revisions.ts')).diffRevisions,
  importLoadRules: async () => (await import('./finals.ts')).quorumLoads,
  locateKey: ({ nodes }) => ({ partition: null, homes: nodes.map(({ id }) => id), others: [] }),
  whyNotKept: () => 'the answer of a server does not say which older versions it replaces',
  isOverruled: () => false,
  doubtReadQuorum,
};

/** With anti-entropy, the nodes end a difference by themselves. */
function needsRepair({ options, health }: Snapshot): boolean {
  const { difference, isUnaudited = false } = health.shards[0]!;
  return options['anti-entropy'] === 'off' && !isUnaudited && Boolean(difference);
}

function doubtReadQuorum({ nodes, options }: Snapshot, node: NodeId, level: string | null): string | null {
  const r = levelOf(level ?? options['r'] ?? 'quorum', nodes.length)!;
  const reach = nodes.length - (nodes.find(({ id }) => id === node)?.suspects?.length ?? 0);
  return reach < r
    ? `it reaches only ${reach} of the ${r} replicas that the read asks for, so the answer may be old`
    : null;
}
