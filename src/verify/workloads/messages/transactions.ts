/**
 * Maelstrom's workloads of transactions. A request is a list of steps, such as `[['r', 3, null], ['append', 3, 7]]`.
 * The reply must repeat these steps with the results of the reads filled in: `[['r', 3, [1, 4]], ['append', 3, 7]]`.
 */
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

interface TxnVariant extends Pick<MessageWorkload, 'name' | 'summary' | 'model'> {
  readonly write: 'w' | 'append';
  /** Describes a valid result of a read, for the message about a malformed reply. */
  readonly readValue: string;
  readonly isReadValue: (value: unknown) => boolean;
}

function defineTransactions({ write, readValue, isReadValue, ...description }: TxnVariant): MessageWorkload {
  // The step for the history, or undefined if the reply's step does not match that of the request.
  const takeStep = ([f, key, value]: Step, replied: unknown): Value | undefined => {
    const [repliedF, repliedKey, repliedValue] = Array.isArray(replied)
      ? (replied as readonly unknown[])
      : [];
    const fits = f === 'r' ? repliedValue === null || isReadValue(repliedValue) : repliedValue === value;
    return repliedF === f && repliedKey === numberKey(key) && fits
      ? [f, key, repliedValue as Value]
      : undefined;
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
        const done = steps.map((step, i) => takeStep(step, txn[i]));
        return done.includes(undefined) ? undefined : (done as readonly Value[]);
      },
    },
  });
  return {
    ...description,
    claims: ['strict-serializable', 'serializable', 'snapshot-isolation', 'read-committed'],
    reads: 0.5,
    converges: false,
    create({ firstKey, keys, clients, reads, rng }) {
      const number = createNumbers(clients, firstValue);
      const clientRngs = forkClients(rng, clients);
      const rotation = createRotation((i) => nameKey(firstKey + i), keys, writesPerKey);
      const planStep = (client: number): Step => {
        const slot = clientRngs[client]!.below(keys);
        return clientRngs[client]!.chance(reads)
          ? ['r', rotation.at(slot), null]
          : [write, rotation.put(slot), number(client)];
      };
      return {
        next: (client) =>
          plan(Array.from({ length: 1 + clientRngs[client]!.below(maxSteps) }, () => planStep(client))),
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
