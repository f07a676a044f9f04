import { scalar } from '../../lib/shape.ts';
import type { ModeFields, ShownReplica } from '../observer.ts';
import type { LeaderlessReplicaReport } from './observer.ts';

/** The fields of snapshots for a cluster without a leader, and their form in tables. */
export const leaderlessFields: ModeFields = {
  cluster: {},
  replica: [
    {
      name: 'suspects',
      shape: scalar('string'),
      title: 'SUSPECTS',
      means: 'nodes that this node has not heard for some time, so it does not wait for them',
      cell: (replica) => {
        const { suspects } = reportOf(replica);
        return suspects.length === 0 ? '-' : { text: suspects.join(' '), paint: 'caution' };
      },
    },
    {
      name: 'differsFrom',
      shape: scalar('string'),
      title: 'DIFFERS FROM',
      means: 'nodes that have other versions of a key that both keep',
      cell: (replica) => {
        const { differsFrom } = reportOf(replica);
        return differsFrom.length === 0 ? '-' : { text: differsFrom.join(' '), paint: 'caution' };
      },
    },
    {
      name: 'repairs',
      shape: scalar('number'),
      title: 'REPAIRS',
      means: 'how often a read has brought this node versions that it lacked, since the node started',
      cell: (replica) => String(reportOf(replica).repairs),
    },
  ],
};

/** Tables ask for a cell only if the replica answered. */
function reportOf(replica: ShownReplica): LeaderlessReplicaReport {
  return replica as unknown as LeaderlessReplicaReport;
}
