import type { ClientKind, ClientRules } from '../cluster/client/client-rules.ts';
import type { ClusterKind, EngineAndMode } from '../cluster/servers/kind.ts';
import type { EngineDescriptor } from '../engines/engine-descriptor.ts';
import { engines, requireKind } from '../engines/engines.ts';
import type { AnyModeName } from '../replication/modes.ts';
import type { SupervisorKind } from '../cluster/supervisor/supervisor-kind.ts';
import { assert } from '../lib/assert.ts';

/** A process loads one side of one descriptor. */
interface ModeDescriptor {
  loadRules(kind: ClusterKind): Promise<ClientRules>;
  loadOperator(): Promise<SupervisorKind['createOperator']>;
}

/** A mode has one descriptor for each contract through which it can steer nodes. */
const modes: Readonly<Record<AnyModeName, Partial<Record<EngineDescriptor['steering'], ModeDescriptor>>>> = {
  'single-leader': {
    replicas: {
      loadRules: async () => (await import('./single-leader/client/client-rules.ts')).singleLeaderClient,
      loadOperator: async () => (await import('./single-leader/operator/leadership.ts')).createLeadership,
    },
    servers: {
      loadRules: async () => (await import('./single-leader/servers/client-rules.ts')).leaderServerClient,
      loadOperator: async () => (await import('./single-leader/servers/operator.ts')).createServerOperator,
    },
  },
  'multi-leader': {
    replicas: {
      loadRules: async () => (await import('./multi-leader/client/client-rules.ts')).multiLeaderClient,
      loadOperator: async () => (await import('./multi-leader/operator/operator.ts')).createRegionOperator,
    },
    servers: {
      loadRules: async ({ descriptor }) =>
        descriptor.hasSiblings({})
          ? (await import('./multi-leader/servers/revision-rules.ts')).revisionMeshClient
          : (await import('./multi-leader/servers/client-rules.ts')).meshClient,
      loadOperator: async () => (await import('./multi-leader/servers/operator.ts')).createMeshOperator,
    },
  },
  leaderless: {
    replicas: {
      loadRules: async () => (await import('./leaderless/client/client-rules.ts')).leaderlessClient,
      loadOperator: async () => (await import('./leaderless/operator/operator.ts')).createLeaderlessOperator,
    },
    servers: {
      loadRules: async () => (await import('./leaderless/servers/client-rules.ts')).quorumClient,
      loadOperator: async () => (await import('./leaderless/servers/operator.ts')).createQuorumOperator,
    },
  },
  custom: {
    programs: {
      loadRules: async () => (await import('./custom/client-rules.ts')).customClient,
      loadOperator: async () => (await import('./custom/operator.ts')).createCustomOperator,
    },
  },
};

export async function loadClientKind(names: EngineAndMode): Promise<ClientKind> {
  const { kind, descriptor } = findDescriptor(names);
  const [rules, access] = await Promise.all([descriptor.loadRules(kind), kind.engine.loadAccess()]);
  return { ...kind, rules, access };
}

export async function loadSupervisorKind(names: EngineAndMode): Promise<SupervisorKind> {
  const { kind, descriptor } = findDescriptor(names);
  const [createOperator, hosting] = await Promise.all([descriptor.loadOperator(), kind.engine.loadHosting()]);
  return { ...kind, createOperator, hosting, allEngines: engines };
}

function findDescriptor(names: EngineAndMode): {
  kind: ReturnType<typeof requireKind>;
  descriptor: ModeDescriptor;
} {
  const kind = requireKind(names);
  const descriptor = modes[names.mode as AnyModeName][kind.engine.steering];
  assert(descriptor !== undefined, 'an engine has only modes that can steer its nodes', { mode: names.mode });
  return { kind, descriptor };
}
