import type { ClientRules } from '../../../cluster/client/client-rules.ts';
import { serverClientRules } from '../../../cluster/client/servers/server-rules.ts';
import type { Snapshot } from '../../../model/snapshot.ts';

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
  answersBelowQuorum: true,
  keepsRevisions: true,
};

/** With anti-entropy, the nodes end a difference by themselves. */
function needsRepair({ options, health }: Snapshot): boolean {
  const { difference, isUnaudited = false } = health.shards[0]!;
  return options['anti-entropy'] === 'off' && !isUnaudited && Boolean(difference);
}
