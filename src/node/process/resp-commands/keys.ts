import { ask, many, type RespCommand } from './command.ts';
import { replyOf } from './result.ts';
import { respBulk, error, ok } from '../resp-value.ts';

export const keyCommands: readonly RespCommand[] = [
  {
    name: 'GET',
    usage: 'GET key',
    summary: 'The value of a key at this node, or null.',
    arity: [1, 1],
    kind: 'read',
    keys: 'first',
    run: ([key]) => ({
      kind: 'ask',
      op: { kind: 'get', key: key! },
      // Redis has one value for each key, so the reply has only the last of several siblings.
      answer: ({ result }) =>
        result.kind === 'siblings' ? respBulk(result.values.at(-1) ?? null) : replyOf(result),
    }),
  },
  {
    name: 'SET',
    usage: 'SET key value',
    summary: 'Sets a key.',
    arity: [2, many],
    kind: 'write',
    keys: 'first',
    run([key, value, ...options]) {
      if (options.length > 0) {
        return error(
          `ERR unsupported option '${options[0]}': SET takes a key and a value${/^[nx]x$/i.test(options[0]!) ? ' (for NX and XX see RL.CAS)' : ''}`,
        );
      }
      return { kind: 'ask', op: { kind: 'put', key: key!, value: value! }, answer: () => ok };
    },
  },
  {
    name: 'DEL',
    usage: 'DEL key [key …]',
    summary: 'Deletes keys; answers how many existed.',
    arity: [1, many],
    kind: 'write',
    keys: 'all',
    run: (keys) => ask({ kind: 'del', keys }),
  },
  {
    name: 'EXISTS',
    usage: 'EXISTS key [key …]',
    summary: 'Counts the keys that exist; a key that is named twice counts twice.',
    arity: [1, many],
    kind: 'read',
    keys: 'all',
    run: (keys) => ask({ kind: 'exists', keys }),
  },
  {
    name: 'MGET',
    usage: 'MGET key [key …]',
    summary: 'The values of several keys, read at one position.',
    arity: [1, many],
    kind: 'read',
    keys: 'all',
    run: (keys) => ask({ kind: 'mget', keys }),
  },
  {
    name: 'DBSIZE',
    usage: 'DBSIZE',
    summary: 'How many keys there are.',
    arity: [0, 0],
    kind: 'read',
    keys: 'none',
    run: () => ask({ kind: 'size' }),
  },
];
