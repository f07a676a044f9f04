import { defaultPageSize, logKinds, parsePublication, readLogFormat } from '../log/log-kinds.ts';
import type { OptionSpec } from '../mode.ts';
import { isNodeId } from '../node-id.ts';
import type { ModeOptions } from '../protocol.ts';
import { fixedWordOption, sqlTimeLimit } from '../options/shared-options.ts';

const pageSizes = Array.from({ length: 8 }, (_, power) => String(512 << power));

/** Only `up` sets these, so they are not in the config entries of the log. */
export const logOptions: readonly OptionSpec[] = [
  fixedWordOption(
    'log',
    Object.keys(logKinds) as [string, ...string[]],
    'what the leader replicates: rows, statements, WAL pages, or a change table (`replab help log-kinds`)',
  ),
  fixedWordOption(
    'replace-values',
    ['off', 'on'],
    "with --log statement: followers use the leader's timestamps, random numbers and IDs",
  ),
  fixedWordOption(
    'log-order',
    ['execution', 'commit'],
    'with commit, other writes proceed during `sql --hold`, and each is logged when it commits',
  ),
  {
    name: 'page-size',
    placeholder: 'BYTES|NODE=BYTES,…',
    summary: "the database page size, which represents a node's storage format",
    fallback: String(defaultPageSize),
    live: false,
    check(text) {
      const isValid = text.split(',').every((item) => {
        // An item is `SIZE` or `NODE=SIZE`. Without a node, any valid name will do for the check.
        const [size, node = 'n1', ...extraParts] = item.split('=').toReversed();
        return pageSizes.includes(size!) && isNodeId(node) && extraParts.length === 0;
      });
      return isValid ? null : 'a power of two from 512 to 65536, for all nodes (8192) or for some (n3=8192)';
    },
  },
  {
    name: 'publish',
    placeholder: 'all|TABLE[.COLUMN],…',
    summary: 'with --log trigger: the tables and columns to replicate, besides the keys of `put`',
    fallback: 'all',
    live: false,
    check: (text) =>
      parsePublication(text) === null ? 'all, or a list such as users.id,users.name,orders' : null,
  },
  sqlTimeLimit,
];

/** Why the options of the log do not fit each other, or the other options; null if they do. */
export function findLogContradiction(options: ModeOptions): string | null {
  const { kind, replacesValues, order, publication } = readLogFormat(options, 'n1');
  if (replacesValues && !logKinds[kind].repeatsStatements)
    return 'replace-values: on needs log=statement, because the other logs contain the results of a statement';
  if (order === 'commit' && !logKinds[kind].allowsOverlap)
    return `log-order: commit needs log=statement or log=logical, because a ${kind} log has one writer at a time`;
  if (publication === null) return null;
  if (kind !== 'trigger')
    return 'publish: a list of tables needs log=trigger, because the other logs contain every write';
  return (options['failover'] ?? 'manual') === 'manual'
    ? null
    : 'publish: a list of tables needs failover=manual, because a follower with a part of the data cannot lead';
}

/** Warns of a page size for a node that does not exist. That is no error, because `node add` may create the node later. */
export function listLogWarnings(pageSize: string, nodes: number): readonly string[] {
  return [...pageSize.matchAll(/n(\d+)=/g)]
    .filter(([, number]) => Number(number) > nodes)
    .map(([, number]) => `There is no n${number} yet. It gets its page size if \`node add\` creates it.`);
}
