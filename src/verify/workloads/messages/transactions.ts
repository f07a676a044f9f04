/** Workloads whose requests are transactions: lists of `[f, key, value]`. */
import type { Value } from '../../history/value.ts';
import { createRotation } from '../rotation.ts';
import { createNumbers, forkClients } from '../unique.ts';
import {
  firstValue,
  isNumberList,
  isWholeNumber,
  nameKey,
  numberKey,
  type MessageWorkload,
  type PlannedMessage,
} from './message-workload.ts';

type Step = readonly [f: 'r' | 'w' | 'append', key: string, value: number | null];

/** As in Maelstrom. */
const maxSteps = 4;
const writesPerKey = 16;

interface TxnWords extends Pick<MessageWorkload, 'name' | 'summary' | 'model'> {
  readonly write: 'w' | 'append';
  readonly readValue: string;
  readonly isReadValue: (value: unknown) => boolean;
}

function defineTransactions({ write, readValue, isReadValue, ...words }: TxnWords): MessageWorkload {
  const fillIn = ([f, key, value]: Step, given: unknown): Value | undefined => {
    const [givenF, givenKey, shown] = Array.isArray(given) ? (given as readonly unknown[]) : [];
    const fits = f === 'r' ? shown === null || isReadValue(shown) : shown === value;
    return givenF === f && givenKey === numberKey(key) && fits ? [f, key, shown as Value] : undefined;
  };
  const plan = (steps: readonly Step[]): PlannedMessage => ({
    f: 'txn',
    key: null,
    value: steps,
    call: {
      kind: 'message',
      body: { type: 'txn', txn: steps.map(([f, key, value]) => [f, numberKey(key), value]) },
      expected: `"txn" must have the steps of the request, and each read ${readValue} or null`,
      take({ txn }) {
        if (!Array.isArray(txn) || txn.length !== steps.length) return undefined;
        const done = steps.map((step, i) => fillIn(step, txn[i]));
        return done.includes(undefined) ? undefined : (done as readonly Value[]);
      },
    },
  });
  return {
    ...words,
    claims: ['strict-serializable', 'serializable', 'snapshot-isolation', 'read-committed'],
    reads: 0.5,
    converges: false,
    create({ firstKey, keys, clients, reads, rng }) {
      const number = createNumbers(clients, firstValue);
      const own = forkClients(rng, clients);
      const rotation = createRotation((i) => nameKey(firstKey + i), keys, writesPerKey);
      const planStep = (client: number): Step => {
        const slot = own[client]!.below(keys);
        return own[client]!.chance(reads)
          ? ['r', rotation.at(slot), null]
          : [write, rotation.put(slot), number(client)];
      };
      return {
        next: (client) =>
          plan(Array.from({ length: 1 + own[client]!.below(maxSteps) }, () => planStep(client))),
        keys: () => rotation.all(),
      };
    },
    planFinalRead: (key) => plan([['r', key, null]]),
  };
}

export const txnRwRegister = defineTransactions({
  name: 'txn-rw-register',
  summary: 'clients run transactions that read and write keys',
  model: 'register',
  write: 'w',
  readValue: 'a number',
  isReadValue: isWholeNumber,
});

export const txnListAppend = defineTransactions({
  name: 'txn-list-append',
  summary: 'clients run transactions that read lists and append to them',
  model: 'list',
  write: 'append',
  readValue: 'a list of numbers',
  isReadValue: isNumberList,
});
