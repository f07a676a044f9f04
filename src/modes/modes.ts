import type { ClientKind, ClientRules } from '../cluster/client/client-rules.ts';
import { ReplabError } from '../cluster/control/errors/errors.ts';
import type { EngineAndMode } from '../cluster/servers/kind.ts';
import type { EngineRow } from '../engines/engine-row.ts';
import { findKind } from '../engines/engines.ts';
import type { ModeName } from '../replication/modes.ts';

/** A process loads one side of one row. */
interface ModeRow {
  loadRules(): Promise<ClientRules>;
}

/** A mode has one row for each contract through which it can steer nodes. */
const modes: Readonly<Record<ModeName, Partial<Record<EngineRow['steering'], ModeRow>>>> = {
  'single-leader': {
    replicas: {
      loadRules: async () => (await import('./single-leader/client/client-rules.ts')).singleLeaderClient,
    },
    servers: {
      loadRules: async () => (await import('./single-leader/servers/client-rules.ts')).leaderServerClient,
    },
  },
  'multi-leader': {
    replicas: {
      loadRules: async () => (await import('./multi-leader/client/client-rules.ts')).multiLeaderClient,
    },
    servers: {
      loadRules: async () => (await import('./multi-leader/servers/client-rules.ts')).meshClient,
    },
  },
  leaderless: {
    replicas: {
      loadRules: async () => (await import('./leaderless/client/client-rules.ts')).leaderlessClient,
    },
  },
};

export async function loadClientKind(names: EngineAndMode): Promise<ClientKind> {
  const { kind, row } = findRows(names);
  const [rules, access] = await Promise.all([row.loadRules(), kind.engine.loadAccess()]);
  return { ...kind, rules, access };
}

function findRows(names: EngineAndMode) {
  const kind = findKind(names);
  const row = kind === null ? undefined : modes[names.mode as ModeName][kind.engine.steering];
  if (kind !== null && row !== undefined) return { kind, row };
  throw new ReplabError('internal', { message: `${names.engine} has no mode ${JSON.stringify(names.mode)}` });
}
