/**
 * Key-value workloads for a user's own nodes, in Maelstrom's messages, such as `{ type: 'write', key: 3, value: 17 }`.
 * Each value is written once, so a read shows which write it saw. A `plan…` function builds one request; its `node` is
 * the index of the receiver, and the default is the client's own node.
 */
import type { Rng } from '../../../lib/rng.ts';
import { createRotation } from '../rotation.ts';
import { createNumbers, forkClients } from '../unique.ts';
import type { Generator } from '../workload.ts';
import {
  firstValue,
  isWholeNumber,
  nameKey,
  numberKey,
  planChange,
  type MessageSetup,
  type MessageWorkload,
  type PlannedMessage,
} from './message-workload.ts';

/** Maelstrom's error 20, "no such key", counts as a read of nil. As a failure, it would hide a node that lost all data. */
export function planRead(key: string, node?: number): PlannedMessage {
  const call = {
    kind: 'message',
    body: { type: 'read', key: numberKey(key) },
    node,
    expected: '"value" must be a number that a client has written',
    take: ({ value }: { readonly value?: unknown }) =>
      value === null || isWholeNumber(value) ? value : undefined,
    mayMissKey: true,
  } as const;
  return { f: 'read', key, value: null, call };
}

/** Longer than the usual timeout, so that a late reply does not count as a missing one. */
export const patientMs = 3000;

export function planPatientRead(key: string, node?: number): PlannedMessage {
  const read = planRead(key, node);
  return { ...read, call: { ...read.call, withinMs: patientMs } };
}

export function planWrite(key: string, value: number, node?: number): PlannedMessage {
  return {
    f: 'write',
    key,
    value,
    call: planChange({ type: 'write', key: numberKey(key), value }, value, node),
  };
}

export function planCas(key: string, from: number, to: number): PlannedMessage {
  const call = planChange({ type: 'cas', key: numberKey(key), from, to }, [from, to]);
  return { f: 'cas', key, value: [from, to], call };
}

/** With many unknown outcomes on one key, the search for an order takes too long. */
const writesPerKey = 60;

export const linKv: MessageWorkload = {
  name: 'lin-kv',
  summary: 'clients read, write and compare-and-set a few keys, which must be linearizable',
  model: 'cas-register',
  claims: ['linearizable'],
  reads: 0.5,
  converges: false,
  create({ firstKey, keys, clients, reads, rng, nextValue }) {
    const number = nextValue ?? createNumbers(clients, firstValue);
    const clientRngs = forkClients(rng, clients);
    const rotation = createRotation((i) => nameKey(firstKey + i), keys, writesPerKey);
    const lastPlanned = new Map<string, number>();
    return {
      next(client) {
        const clientRng = clientRngs[client]!;
        const slot = clientRng.below(keys);
        if (clientRng.chance(reads)) return planRead(rotation.at(slot));

        const key = rotation.put(slot);
        const value = number(client);
        const isCas = clientRng.chance(0.5);
        if (!isCas) {
          lastPlanned.set(key, value);
          return planWrite(key, value);
        }

        // A `cas` expects the value that any client has planned last, so it depends on the speed of the others.
        const expected = lastPlanned.get(key);
        // For a missing key, it expects a value that nobody writes.
        if (expected === undefined) return planCas(key, number(client), value);
        // Three in ten stay out of `lastPlanned`. If one of them succeeds, the next expects an old value and must fail.
        if (clientRng.chance(0.7)) lastPlanned.set(key, value);
        return planCas(key, expected, value);
      },
      keys: () => rotation.all(),
    };
  },
  planFinalRead: planRead,
};

/** `writeAt` picks the node for a write, by default the client's own. A key is replaced after `maxWrites` writes. */
function createReadsAndWrites(
  { firstKey, keys, clients, reads, rng, nextValue }: MessageSetup,
  writeAt?: (clientRng: Rng) => number | undefined,
  maxWrites = Infinity,
): Generator {
  const number = nextValue ?? createNumbers(clients, firstValue);
  const clientRngs = forkClients(rng, clients);
  const rotation = createRotation((i) => nameKey(firstKey + i), keys, maxWrites);
  return {
    next(client) {
      const clientRng = clientRngs[client]!;
      const slot = clientRng.below(keys);
      return clientRng.chance(reads)
        ? planRead(rotation.at(slot))
        : planWrite(rotation.put(slot), number(client), writeAt?.(clientRng));
    },
    keys: () => rotation.all(),
  };
}

const converging = { model: 'register', reads: 0.5, converges: true, planFinalRead: planRead } as const;

export const anyNodeKv: MessageWorkload = {
  ...converging,
  name: 'kv',
  summary: 'clients read and write a few keys at every node',
  claims: ['convergence'],
  create: (setup) => createReadsAndWrites(setup),
};

export const leaderKv: MessageWorkload = {
  ...converging,
  name: 'leader-kv',
  summary: 'clients write a few keys at the first node, and read them at every node',
  claims: ['consistent-prefix', 'lost-writes', 'convergence'],
  create: (setup) => createReadsAndWrites(setup, () => 0),
  // A scenario adds many keys, and one late final read would fail the node.
  planFinalRead: planPatientRead,
};

/**
 * Half of the writes go to the first node. If its links are slow, many are unfinished while other nodes serve reads. A
 * key is retired after `writesPerKey` writes, so its final read shows whether a crash has lost it.
 */
export const quorumKv: MessageWorkload = {
  ...converging,
  name: 'quorum-kv',
  summary: 'clients read and write a few keys at every node, and send half of their writes to the first',
  claims: ['linearizable', 'convergence'],
  reads: 0.6,
  create: (setup) => createReadsAndWrites(setup, (rng) => (rng.chance(0.5) ? 0 : undefined), writesPerKey),
};

/**
 * Tests session guarantees. A node gives them with a token: a log position in its reply, which the client sends back.
 * If all clients wrote, tokens in the replies to writes would be enough to pass. So each third client only reads, and
 * shows whether reads return tokens too.
 */
export const sessionKv: MessageWorkload = {
  ...converging,
  name: 'session-kv',
  summary: 'clients write their own keys at the first node and read them anywhere; each third one only reads',
  claims: ['read-your-writes', 'monotonic-reads', 'lost-writes', 'convergence'],
  create({ firstKey, clients, nodes, reads, rng, nextValue }) {
    const number = nextValue ?? createNumbers(clients, firstValue);
    const clientRngs = forkClients(rng, clients);
    const isReader = (client: number): boolean => client % 3 === 2;
    // A reader uses the key of the client before it.
    const names = clientRngs.map((_, client) => nameKey(firstKey + (isReader(client) ? client - 1 : client)));
    return {
      next(client) {
        const clientRng = clientRngs[client]!;
        const key = names[client]!;
        return isReader(client) || clientRng.chance(reads)
          ? planRead(key, clientRng.below(nodes))
          : planWrite(key, number(client), 0);
      },
      keys: () => [...new Set(names)],
    };
  },
};
