/**
 * Someone who asks for `up --engine cassandra` wants to study a way of replicating, which replab often has under another
 * name. So the refusal names it: `replab up --mode leaderless --versions lww`.
 */
import { readChoice } from '../../../cluster/servers/server-choice.ts';
import { engineWords } from '../../../engines/engine-names.ts';
import { notOneOf, UsageError } from '../../cli/params.ts';
import { normalizeProduct, parseEngineWord } from './engine-option.ts';

interface NearestCluster {
  readonly products: readonly string[];
  /** The options of `up`. */
  readonly options: string;
  /** A clause that is true of this cluster and of each product. */
  readonly likeness: string;
}

export const nearestClusters: readonly NearestCluster[] = [
  {
    products: ['cassandra', 'scylla', 'scylladb'],
    options: '--mode leaderless --versions lww',
    likeness: 'each request chooses how many replicas must respond, and the last write wins',
  },
  {
    products: ['riak'],
    options: '--mode leaderless --nodes 5 --sloppy on',
    likeness: 'quorums are sloppy, and concurrent writes can become siblings',
  },
  {
    // Unlike the Dynamo of the paper, DynamoDB has a leader for each partition.
    products: 'cockroach cockroachdb consul dynamodb rqlite tidb tikv yugabyte yugabytedb zookeeper'.split(
      ' ',
    ),
    options: '--preset consensus',
    likeness: 'a consensus protocol elects a leader, and a majority acknowledges each write',
  },
  {
    products: ['mongo', 'mongodb'],
    options: '--failover quorum --sync majority',
    likeness: 'a majority elects the leader, and writes can wait for a majority',
  },
  {
    products: ['elastic', 'elasticsearch', 'kafka', 'opensearch'],
    options: '--sync 1',
    likeness: 'one leader takes each write, and can wait for followers before it acknowledges it',
  },
  {
    products: ['galera'],
    options: '--mode multi-leader --detection sync',
    likeness:
      'every node accepts writes, and conflicts are detected before the commit; but in replab a write needs all nodes, not a majority',
  },
  {
    products: ['litefs', 'litestream', 'sqlite', 'sqlite3'],
    options: '--log wal',
    likeness: 'the database is SQLite, whose changed pages can be replicated',
  },
];

/** `--engine` of a command that starts a cluster for study, and tests no program. */
export function parseClusterEngine(given: string): string {
  const { product } = readChoice(given);
  const nearest = nearestClusters.find(({ products }) => products.includes(normalizeProduct(product)));
  if (nearest === undefined) return parseEngineWord(given);
  throw new UsageError(
    `${notOneOf(engineWords).message}. replab does not run ${product}. The nearest cluster is \`replab up ${nearest.options}\`: in both, ${nearest.likeness}`,
  );
}
