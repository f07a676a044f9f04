import { nameTermBranch } from '../../replication/single-leader/servers/lineage.ts';
import type { LogPlace } from '../../replication/single-leader/servers/status.ts';
import type { EtcdReply } from './gateway.ts';

export interface EtcdStatus extends EtcdReply {
  /** The id of the member that this server regards as the leader. */
  readonly leader?: string;
}

export function readEtcdPlace({ header }: EtcdReply): LogPlace {
  const branch = nameTermBranch(header.cluster_id, Number(header.raft_term ?? 0));
  return { branch, offset: Number(header.revision ?? 0) };
}
