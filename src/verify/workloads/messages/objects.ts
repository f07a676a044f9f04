/**
 * Maelstrom's workloads on one set or one counter, without keys. Clients add at any node, and in the end all nodes must
 * have all additions. For example, `g-set` sends `{ type: 'add', element: 7 }`, and `{ type: 'read' }` must return a
 * list.
 */
import type { Rng } from '../../../lib/rng.ts';
import type { Operation } from '../../history/operation.ts';
import { onlyKey } from '../../history/steps.ts';
import { createNumbers, forkClients } from '../unique.ts';
import type { Generator, MessageCall } from '../workload.ts';
import {
  isNumberList,
  isWholeNumber,
  planChange,
  type MessageSetup,
  type MessageWorkload,
  type PlannedMessage,
} from './message-workload.ts';

/** `take` extracts the value from a reply, or returns undefined. `expected` then tells the user what was wrong. */
function planRead(expected: string, take: MessageCall['take']): PlannedMessage {
  return {
    f: 'read',
    key: null,
    value: null,
    call: { kind: 'message', body: { type: 'read' }, expected, take },
  };
}

function mixReads(
  { clients, reads, rng }: MessageSetup,
  read: PlannedMessage,
  planAdd: (client: number, clientRng: Rng) => PlannedMessage,
): Generator {
  const clientRngs = forkClients(rng, clients);
  return {
    next: (client) => (clientRngs[client]!.chance(reads) ? read : planAdd(client, clientRngs[client]!)),
    keys: () => [onlyKey],
  };
}

const oneObject = { reads: 0.5, hasOneObject: true, converges: true } as const;

/** The two workloads on a set differ only in the names in their messages. */
interface SetVariant extends Pick<MessageWorkload, 'name' | 'summary' | 'needsTopology'> {
  readonly add: readonly [type: string, field: string];
  readonly listField: string;
}

function defineSet({ add: [type, field], listField, ...description }: SetVariant): MessageWorkload {
  // Go encodes an empty list as null.
  const read = planRead(`"${listField}" must be a list of numbers`, ({ [listField]: list }) =>
    list === null || isNumberList(list) ? [...new Set(list)].toSorted((a, b) => a - b) : undefined,
  );
  return {
    ...oneObject,
    ...description,
    model: 'set',
    claims: ['lost-writes', 'convergence'],
    create(setup) {
      const number = createNumbers(setup.clients);
      return mixReads(setup, read, (client) => {
        const value = number(client);
        return { f: 'add', key: null, value, call: planChange({ type, [field]: value }, value) };
      });
    },
    planFinalRead: () => read,
    mayBeFinal(value, operations) {
      const shown = new Set(value as readonly unknown[]);
      return operations.every(({ f, outcome, input }) => f !== 'add' || outcome !== 'ok' || shown.has(input));
    },
  };
}

export const broadcast = defineSet({
  name: 'broadcast',
  summary: 'clients give numbers to nodes, and in the end every node must have them all',
  needsTopology: true,
  add: ['broadcast', 'message'],
  listField: 'messages',
});

export const gSet = defineSet({
  name: 'g-set',
  summary: 'clients add elements to a set, and in the end every node must have them all',
  add: ['add', 'element'],
  listField: 'value',
});

/** The final values that a counter may have: the acknowledged additions, with any of the unknown ones. */
export function listPossibleSums(operations: readonly Operation[]): ReadonlySet<number> {
  const listDeltas = (wanted: Operation['outcome']): readonly number[] =>
    operations.flatMap(({ f, outcome, input }) =>
      f === 'incr' && outcome === wanted ? (input as number) : [],
    );
  const sums = new Set([listDeltas('ok').reduce((sum, delta) => sum + delta, 0)]);
  // An addition with an unknown outcome (`info`) may or may not count. After +5, an unknown +2 gives 5 or 7.
  for (const delta of listDeltas('info')) for (const sum of Array.from(sums)) sums.add(sum + delta);
  return sums;
}

function defineCounter(name: string, summary: string, minDelta: number): MessageWorkload {
  const read = planRead('"value" must be a whole number', ({ value }) =>
    isWholeNumber(value) ? value : undefined,
  );
  return {
    ...oneObject,
    name,
    summary,
    model: 'counter',
    claims: ['lost-updates', 'convergence'],
    create: (setup) =>
      mixReads(setup, read, (_client, clientRng) => {
        const delta = minDelta + clientRng.below(5 - minDelta);
        return { f: 'incr', key: null, value: delta, call: planChange({ type: 'add', delta }, delta) };
      }),
    planFinalRead: () => read,
    mayBeFinal: (value, operations) => listPossibleSums(operations).has(value as number),
  };
}

export const gCounter = defineCounter(
  'g-counter',
  'clients add to a counter, and in the end every node must have the sum',
  0,
);

export const pnCounter = defineCounter('pn-counter', 'as g-counter, but clients also subtract', -5);
