import type { memberErrors } from '../../../src/cluster/control/errors/member-errors.ts';
import { onCluster, oneNode, type Advice } from './recipe.ts';

export const memberAdvice: Readonly<Record<keyof typeof memberErrors, Advice>> = {
  'replicas-needed': [onCluster('--mode leaderless --nodes 1', [], 'node rm n1')],
  'keys-not-moved': [onCluster('--mode leaderless --nodes 2 --w 1', ['kill n2'], 'node add', ['repair'])],
  'keys-moving': { forPeople: 'whether a fault holds the keys back' },
  'log-trimmed': { forPeople: 'how much of the log is needed' },
  'too-many-nodes': { forPeople: 'what the additional node was for' },
  'not-joined': [onCluster('--nodes 2', ['isolate n1'], 'node add', ['get x --read n3', 'put x 1'])],
  'last-node': [onCluster(oneNode, [], 'node rm n1', [undefined, 'ls'])],
  'node-needed': [
    onCluster('--nodes 2 --sync 1', [], 'node rm n2'),
    onCluster('--sync n2 --on-sync-lost handover', [], 'node rm n2'),
  ],
  'member-absent': [{ before: ['kill n3'], line: 'set --preset consensus' }],
  'too-few-left': [onCluster('--sync 1', ['kill n3'], 'node rm n2')],
};
