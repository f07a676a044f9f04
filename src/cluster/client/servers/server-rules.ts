import type { ClientRules } from '../client-rules.ts';

/** The rules that all modes have on database servers. */
export const serverClientRules = {
  loadDataReader: async () => (await import('./stored-data.ts')).readServerData,
  loadDiff: async () => (await import('./diff-servers.ts')).diffServers,
  importLoadRules: async () => ({
    // After these events, a server may lead or hold other data than before.
    endingEvents: ['promoted', 'stepped-down', 'rewound', 'snapshot-installed'],
  }),
} satisfies Partial<ClientRules>;
