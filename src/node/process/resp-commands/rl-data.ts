/**
 * replab's own commands on keys. They do what GET, SET and others do, but also say where in the log it happened. `RL.PUT x 1`
 * replies, for example, `["1@n1/7", 2, OK]`: the position of the write, the number of nodes that have it, and the result.
 *
 * Options follow the arguments. `R` and `W` say how many replicas must take part, and `FROM` which ones. `CONTEXT` is the causal
 * context from an earlier read: the versions that the client has seen. A mode refuses the options that it does not support.
 */
import { editForms, parseEdit } from '../../../replication/requests/edit.ts';
import { isNodeId } from '../../../replication/node-id.ts';
import { formatPosition } from '../../../replication/log/position.ts';
import type { ReadOp, WriteOp } from '../../../replication/requests/request.ts';
import { formatHolders } from '../resp-outcome.ts';
import { array, respBulk, error, respInteger, type RespValue } from '../resp-value.ts';
import {
  many,
  noSuchShard,
  parseCount,
  takeShard,
  type Ask,
  type AskedParts,
  type RespCommand,
  type ServedNode,
} from './command.ts';
import { replyOf } from './result.ts';

const readOptions = '[R level] [FROM node,…] [CONTEXT text]';
const writeOptions = '[W level] [CONTEXT text]';

/**
 * Replies with `[position, copies, result]`. If the outcome has a causal context, as in leaderless mode or under
 * `conflict=record`, that is the fourth item. The fifth then names the replicas that took part: in `n1,n4:n2`, n4 is a
 * fallback node for n2.
 */
export function askWithPosition(op: ReadOp | WriteOp, parts: AskedParts = {}): Ask {
  return {
    kind: 'ask',
    op,
    parts,
    answer: ({ at, copies, result, context, ...nodes }) =>
      array([
        respBulk(formatPosition(at)),
        respInteger(copies),
        replyOf(result),
        ...(context === undefined ? [] : [respBulk(context), respBulk(formatHolders(nodes))]),
      ]),
  };
}

export const rlDataCommands: readonly RespCommand[] = [
  {
    name: 'RL.GET',
    usage: `RL.GET key ${readOptions}`,
    summary: 'GET as [position read at, copies, value]; siblings are an array in place of the value.',
    arity: [1, 7],
    kind: 'read',
    keys: 'first',
    run: ([key, ...options]) => askRead({ kind: 'get', key: key! }, options),
  },
  {
    name: 'RL.VERSIONS',
    usage: `RL.VERSIONS key ${readOptions}`,
    summary: 'The versions at each replica: [position, copies, [[node, [position, value, …]], …]].',
    arity: [1, 7],
    kind: 'read',
    keys: 'first',
    run: ([key, ...options]) => askRead({ kind: 'versions', key: key! }, options),
  },
  {
    name: 'RL.PUT',
    usage: `RL.PUT key value ${writeOptions}`,
    summary: 'SET as [position written, copies, OK]; siblings are an array in place of OK.',
    arity: [2, 6],
    kind: 'write',
    keys: 'first',
    run: ([key, value, ...options]) => askWrite({ kind: 'put', key: key!, value: value! }, options),
  },
  {
    name: 'RL.DEL',
    usage: 'RL.DEL key [key …]',
    summary: 'DEL as [position, copies, how many existed].',
    arity: [1, many],
    kind: 'write',
    keys: 'all',
    run: (keys) => askWithPosition({ kind: 'del', keys }),
  },
  {
    name: 'RL.REMOVE',
    usage: `RL.REMOVE key ${writeOptions}`,
    summary: 'RL.DEL of one key, with options: in RL.DEL every word is a key.',
    arity: [1, 5],
    kind: 'write',
    keys: 'first',
    run: ([key, ...options]) => askWrite({ kind: 'del', keys: [key!] }, options),
  },
  {
    name: 'RL.INCR',
    usage: `RL.INCR key by ${writeOptions}`,
    summary: 'INCRBY as [position, copies, new value].',
    arity: [2, 6],
    kind: 'write',
    keys: 'first',
    run: ([key, by, ...options]) => askWrite({ kind: 'incr', key: key!, by: by! }, options),
  },
  {
    name: 'RL.EDIT',
    usage: 'RL.EDIT key verb word [word]',
    summary: 'Changes a set, a map or a text, as `replab edit` does: [position, copies, new value].',
    arity: [3, 4],
    kind: 'write',
    keys: 'first',
    run([key, ...words]) {
      const edit = parseEdit(words);
      return edit === null
        ? error(`ERR syntax: the edits are ${editForms}`)
        : askWithPosition({ kind: 'edit', key: key!, edit });
    },
  },
  {
    name: 'RL.CAS',
    usage: `RL.CAS key EXPECT value|ABSENT SET value|DELETE ${writeOptions}`,
    summary:
      'Writes if the key has the expected value: [position, copies, [1 if it did, the value afterwards]].',
    arity: [3, 9],
    kind: 'write',
    keys: 'first',
    run: ([key, ...rest]) => compareAndSet(key!, rest),
  },
  {
    name: 'RL.SCAN',
    usage: 'RL.SCAN limit [AFTER key] [SHARD n]',
    summary: 'Keys in order, at one position: [position, copies, [1 if there are more, key, value, …]].',
    arity: [1, 5],
    kind: 'read',
    keys: 'none',
    run: ([limit, ...rest], { node }) => scan('scan', limit!, rest, node),
  },
  {
    name: 'RL.SCANVERSIONS',
    usage: 'RL.SCANVERSIONS limit [AFTER key] [SHARD n]',
    summary: 'RL.SCAN with the versions that this node has of each key, as text, in place of the value.',
    arity: [1, 5],
    kind: 'read',
    keys: 'none',
    run: ([limit, ...rest], { node }) => scan('scan-versions', limit!, rest, node),
  },
  {
    name: 'RL.HINTS',
    usage: 'RL.HINTS',
    summary: 'The oldest writes that this node holds for replicas that have missed them, as JSON.',
    arity: [0, 0],
    kind: 'read',
    keys: 'none',
    run: () => askWithPosition({ kind: 'hints' }),
  },
];

const writeParts = { W: 'level', CONTEXT: 'context' } as const;

function askRead(op: ReadOp, options: readonly string[]): RespValue | Ask {
  const parts = parseOptions(options, { R: 'level', FROM: 'replicas', CONTEXT: 'context' });
  return parts === null ? error(`ERR syntax: the options are ${readOptions}`) : askWithPosition(op, parts);
}

function askWrite(op: WriteOp, options: readonly string[]): RespValue | Ask {
  const parts = parseOptions(options, writeParts);
  return parts === null ? error(`ERR syntax: the options are ${writeOptions}`) : askWithPosition(op, parts);
}

/** Reads pairs of a name and a value; null if they are malformed. `known` maps each name to its field of the request. */
function parseOptions(
  words: readonly string[],
  known: Readonly<Record<string, keyof AskedParts>>,
): AskedParts | null {
  const parts: { -readonly [K in keyof AskedParts]: AskedParts[K] } = {};
  for (let i = 0; i < words.length; i += 2) {
    const name = words[i]!.toUpperCase();
    const value = words[i + 1];
    const field = Object.hasOwn(known, name) ? known[name]! : null;
    if (field === null || value === undefined || field in parts) return null;
    if (field !== 'replicas') parts[field] = value;
    else if (value.split(',').every(isNodeId)) parts.replicas = value.split(',');
    else return null;
  }
  return parts;
}

const casUsage = 'ERR syntax: RL.CAS key (EXPECT value | ABSENT) (SET value | DELETE)';

function compareAndSet(key: string, words: readonly string[]): RespValue | Ask {
  const expected = takeChoice(words, 'EXPECT', 'ABSENT');
  if (expected === null) return error(casUsage);
  const value = takeChoice(expected.rest, 'SET', 'DELETE');
  const parts = value === null ? null : parseOptions(value.rest, writeParts);
  if (value === null || parts === null) return error(casUsage);
  return askWithPosition({ kind: 'cas', key, expected: expected.value, value: value.value }, parts);
}

interface Choice {
  readonly value: string | null;
  readonly rest: readonly string[];
}

/** Reads `withValue` and its value, or `without`, from the start of `words`; null if neither is there. */
function takeChoice(words: readonly string[], withValue: string, without: string): Choice | null {
  const word = words[0]?.toUpperCase();
  if (word === without) return { value: null, rest: words.slice(1) };
  if (word === withValue && words.length > 1) return { value: words[1]!, rest: words.slice(2) };
  return null;
}

function scan(
  kind: 'scan' | 'scan-versions',
  limitText: string,
  words: readonly string[],
  node: ServedNode,
): RespValue | Ask {
  const withoutShard = takeShard(words, node);
  if (withoutShard === null) return noSuchShard;
  const [word, after] = withoutShard.rest;
  const limit = parseCount(limitText, 100_000);
  const wellFormed =
    withoutShard.rest.length <= 2 &&
    (word === undefined || (word.toUpperCase() === 'AFTER' && after !== undefined));
  if (limit === null || limit === 0 || !wellFormed)
    return error(
      `ERR syntax: ${kind === 'scan' ? 'RL.SCAN' : 'RL.SCANVERSIONS'} limit [AFTER key] [SHARD n]`,
    );
  return { ...askWithPosition({ kind, after: after ?? null, limit }), shard: withoutShard.shard };
}
