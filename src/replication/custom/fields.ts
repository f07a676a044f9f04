import { scalar } from '../../lib/shape.ts';
import { createGauge } from '../status/mode-page.ts';
import type { ModeFields, ReplicaField, ShownReplica } from '../status/observer.ts';
import type { CustomReplicaReport } from './observer.ts';

function defineNumber(name: string, means: string): ReplicaField {
  const cell = (replica: ShownReplica): string => {
    const value = replica[name];
    return typeof value === 'number' ? String(value) : '-';
  };
  return { name, shape: scalar('number'), title: name.toUpperCase(), means, cell };
}

/** The fields of snapshots for a cluster of the user's program, and their form in tables and pictures. */
export const customFields: ModeFields = {
  page: {
    gauges: [createGauge('Positions that each node is behind', 'positions', ['behind'])],
    isLeading: ({ role }) => role === 'leader',
  },
  picture: {
    lagUnit: 'entry',
    sketch(replica) {
      const { epoch, leader, position } = replica as unknown as CustomReplicaReport;
      return {
        ...(epoch !== null && { epoch }),
        ...(leader !== null && { follows: leader }),
        ...(position !== null && { log: { length: position, unit: 'entry', isForked: false } }),
        notes: [],
      };
    },
  },
  cluster: {},
  replica: [
    { name: 'leader', shape: scalar('string') },
    defineNumber('epoch', 'the epoch that the program has printed'),
    defineNumber('position', 'the position in its log that the program has printed'),
    defineNumber('sent', 'messages that the node has sent to nodes and services'),
    { name: 'sentToServices', shape: scalar('number') },
    { name: 'hopMs', shape: scalar('number') },
    { name: 'isOutdated', shape: scalar('boolean') },
  ],
};
