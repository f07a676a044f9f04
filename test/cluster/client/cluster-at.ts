import { password } from '../../node/process/resp-client.ts';
import type { ClusterConnection } from '../../../src/cluster/client/cluster-connection.ts';
import type { Snapshot } from '../../../src/model/snapshot.ts';
import { at, node, sample, type NodeSample } from './sample.ts';
import { kindOf } from '../../support/kinds.ts';

/** A cluster of nodes at these ports, and the leader a snapshot shows. */
export function clusterAt(
  ports: Readonly<Record<string, number | null>>,
  leader: string | null,
  over: Readonly<Record<string, NodeSample>> = {},
): ClusterConnection {
  const nodes = Object.entries(ports).map(([id, clientPort]) =>
    node(id, {
      replicas: [at(10, { role: id === leader ? 'leader' : 'follower' })],
      clientPort,
      directPort: null,
      ...over[id],
    }),
  );
  const snapshot = (): Promise<Snapshot> => Promise.resolve(sample({ nodes }));
  return {
    name: 't1',
    password,
    spec: {
      name: 't1',
      mode: 'single-leader',
      engine: 'replab',
      nodes: Object.keys(ports),
      options: {},
      shards: 1,
      durability: 'normal',
      regions: { of: {}, latencyMs: { eu: { eu: 0, us: 40 }, us: { eu: 40, us: 0 } } },
    },
    kind: kindOf(),
    dir: '',
    incarnation: () => 'now',
    request: () => Promise.reject(new Error('not asked for here')),
    freshSnapshot: snapshot,
    recentSnapshot: snapshot,
    close: () => {},
    [Symbol.dispose]: () => {},
  };
}
