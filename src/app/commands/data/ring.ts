import { withCluster } from '../shared/with-cluster.ts';
import { defineCommand } from '../../cli/command.ts';
import { keyArg } from '../shared/values.ts';
import { escapeControls } from '../../../lib/controls.ts';
import { ReplabError } from '../../../cluster/control/errors/errors.ts';

export const ringCommand = defineCommand({
  name: 'ring',
  summary: 'show which nodes store a key',
  notes: [
    'In leaderless mode, each key belongs to one of 256 partitions, and each partition to N nodes (`up --n N`). Partitions are assigned by rendezvous hashing. On CouchDB, every node stores every key.',
    'A node that does not store the key forwards writes to one that does. Clients can use any node. With `sloppy=on`, these other nodes stand in for replicas, in the order shown.',
  ],
  args: { key: keyArg },
  options: {},
  examples: [{ run: 'replab ring x', does: 'show the replicas of x' }],
  run: (context, { args: { key } }) =>
    withCluster(context, async ({ name: cluster, spec, kind, freshSnapshot }) => {
      if (kind.engine.hidesReplication) {
        const advice = `Ask a node: \`replab get -c ${cluster} KEY --read ${spec.nodes[0]}\`.`;
        throw new ReplabError('unsupported', {
          cluster,
          detail: 'Only your program knows which nodes keep a key',
          advice,
        });
      }
      const located = kind.rules.locateKey?.(await freshSnapshot(), key);
      const { partition = null, homes = spec.nodes, others = [] } = located ?? {};
      const list = (nodes: readonly string[]): string =>
        nodes
          .map((node) => (spec.regions === undefined ? node : `${node}@${spec.regions.of[node]}`))
          .join(' ');
      const why = partition !== null ? `partition ${partition}` : `${spec.mode}: every node keeps every key`;
      return {
        kind: 'document',
        json: { schema: 'replab.ring/1', cluster, key, partition, homes, others },
        text: (style) => {
          const rest = others.length === 0 ? '' : style.dim(`  not on ${list(others)}`);
          return `${escapeControls(key)} is on ${style.bold(list(homes))}${rest}${style.dim(`  (${why})`)}`;
        },
      };
    }),
});
