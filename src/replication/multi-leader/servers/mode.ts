import type { ModeDescriptor, OptionSpec } from '../../mode.ts';
import type { Op } from '../../requests/request.ts';
import { multiLeader } from '../mode.ts';
import { listMeshFields, listRevisionMeshFields } from './fields.ts';
import { MeshObserver } from './observer.ts';
import type { MeshRules } from './round.ts';
import type { MeshStatus } from './status.ts';
import { findTopologyMistake, meshOfflineOption, meshTopologyOption } from './topology.ts';

/** The facts in which real engines with several leaders differ. */
export interface MeshEngineFacts
  extends MeshRules, Partial<Pick<ModeDescriptor, 'findOptionsMistake' | 'listWarnings'>> {
  readonly summary: string;
  /** The options besides `topology` and `offline`. */
  readonly options: readonly OptionSpec[];
  readonly operations: readonly Op['kind'][];
}

/** The mode `multi-leader` on a real engine. */
export function defineMeshEngineMode(facts: MeshEngineFacts): ModeDescriptor<MeshStatus> {
  const { minority, majority } = multiLeader.roles;
  const { keepsRevisions = false } = facts;
  return {
    name: multiLeader.name,
    summary: facts.summary,
    options: [meshTopologyOption, ...(keepsRevisions ? [meshOfflineOption] : []), ...facts.options],
    presets: [],
    accepted: {
      ...multiLeader.accepted,
      operations: facts.operations,
      parts: keepsRevisions ? ['client', 'context', 'local'] : ['local'],
    },
    keepsOrder: true,
    hasShards: false,
    leaderPer: 'region',
    roles: { leaders: 'every node that answers', minority: minority!, majority: majority! },
    readRoles: {},
    fields: keepsRevisions ? listRevisionMeshFields(facts.unit) : listMeshFields(facts.unit),
    findOptionsMistake: (options, members) =>
      findTopologyMistake(options, members) ?? facts.findOptionsMistake?.(options, members) ?? null,
    listWarnings: (options, nodes) => facts.listWarnings?.(options, nodes) ?? [],
    replicasOfKey: (_, members) => members.length,
    hasSiblings: () => keepsRevisions,
    observe: (cluster) => new MeshObserver(cluster, facts),
    chooseReference: () => null,
  };
}
