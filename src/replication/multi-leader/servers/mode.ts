/**
 * The multi-leader mode on real database servers: a *mesh*, in which every server takes writes and copies those of others.
 * An engine passes the facts in which it differs, and gets the mode's options, operations and status. CouchDB, for example,
 * sets `keepsRevisions`, and so gets siblings, contexts and the option `offline`.
 */
import type { ModeDescriptor, OptionSpec } from '../../mode.ts';
import type { Op } from '../../requests/request.ts';
import { multiLeader } from '../mode.ts';
import { listMeshFields, listRevisionMeshFields } from './fields.ts';
import { MeshObserver } from './observer.ts';
import type { MeshRules } from './round.ts';
import type { MeshStatus } from './status.ts';
import { findTopologyMistake, meshOfflineOption, meshTopologyOption } from './topology.ts';

export interface MeshEngineFacts
  extends MeshRules, Partial<Pick<ModeDescriptor, 'findOptionsMistake' | 'listWarnings'>> {
  readonly summary: string;
  /** The options besides `topology` and `offline`. */
  readonly options: readonly OptionSpec[];
  readonly operations: readonly Op['kind'][];
}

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
