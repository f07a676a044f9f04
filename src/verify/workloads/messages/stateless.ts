/** Workloads whose requests store nothing. */
import { assert } from '../../../lib/assert.ts';
import { formatCanonicalJson } from '../../../lib/exact-json.ts';
import { createNumbers } from '../unique.ts';
import type { MessageWorkload, PlannedMessage } from './message-workload.ts';

const stateless = {
  model: null,
  claims: [],
  reads: 0,
  converges: false,
  planFinalRead(key: string): PlannedMessage {
    assert(false, 'a workload without keys has no final reads', { key });
  },
} as const;

export const echo: MessageWorkload = {
  ...stateless,
  name: 'echo',
  summary: 'a node must send each text back',
  create({ clients }) {
    const number = createNumbers(clients);
    return {
      next(client) {
        const value = `hello ${number(client)}`;
        const expected = `"echo" must be "${value}", as in the request`;
        const take = (reply: { readonly echo?: unknown }): string | undefined =>
          reply.echo === value ? value : undefined;
        return {
          f: 'echo',
          key: null,
          value,
          call: { kind: 'message', body: { type: 'echo', echo: value }, expected, take },
        };
      },
      keys: () => [],
    };
  },
};

const generate: PlannedMessage = {
  f: 'generate',
  key: null,
  value: null,
  call: {
    kind: 'message',
    body: { type: 'generate' },
    expected: '"id" must be there',
    // As JSON text, an id of 64 bits keeps all its digits.
    take: ({ id }) => (id === undefined || id === null ? undefined : formatCanonicalJson(id)),
  },
};

export const uniqueIds: MessageWorkload = {
  ...stateless,
  name: 'unique-ids',
  summary: 'nodes hand out ids, which must all differ',
  create: () => ({ next: () => generate, keys: () => [] }),
};
