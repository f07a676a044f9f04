import type { SubjectKind } from '../../../../src/verify/checkers/subject.ts';
import type { History, Operation, OperationOutcome } from '../../../../src/verify/history/operation.ts';
import type { Value } from '../../../../src/verify/history/value.ts';
import type { Rng } from '../../../../src/lib/rng.ts';

export interface SessionShape {
  readonly kind: Extract<SubjectKind, 'register' | 'cas-register' | 'set' | 'list'>;
  /** The share of operations that have several steps. */
  readonly transactions: number;
  /** In the end, each key is read at each replica. */
  readonly finalReads?: true;
  /** How many operations, at least and at most. */
  readonly length: readonly [number, number];
}

interface Entry {
  readonly key: string;
  readonly value: Value;
}

/** A replica has applied some of the writes, in its own order. */
type Replica = Entry[];

type Step = readonly [f: string, key: string, value: Value];

interface Open {
  readonly id: number;
  readonly process: number;
  readonly node: number;
  readonly plan: readonly Step[];
}

const writes = { register: 'write', 'cas-register': 'write', set: 'add', list: 'append' } as const;
const outcomes: readonly OperationOutcome[] = [
  ...Array.from({ length: 10 }, () => 'ok' as const),
  'info',
  'fail',
];

/**
 * Users who read and write at one or two replicas of one to three keys. Depending on the history a user stays at one
 * replica or changes, replicas lag or not, and apply writes in their order or in any. In most histories some reads show no replica at
 * all, but some of the writes there were. In three of four histories values repeat, and registers are deleted.
 */
export function randomSessions(rng: Rng, { kind, transactions, length, finalReads }: SessionShape): History {
  const keys = ['x', 'y', 'z'].slice(0, rng.pick([1, 1, 2, 2, 3]));
  const nodes: readonly Replica[] = Array.from({ length: rng.between(1, 2) }, () => []);
  const [users, stays, inOrder] = [rng.between(1, 3), rng.chance(0.5), rng.chance(0.6)];
  const [named, catchesUp, count] = [rng.chance(0.9), rng.pick([0.3, 0.6, 1]), rng.between(...length)];
  const lost = rng.pick([0, 0.2, 0.6]);
  const again = rng.pick([0, 0.6, 1, 1]);
  const few = kind.endsWith('register') ? [1, 2, null] : [1, 2, 3];
  const log: Entry[] = [];
  const open: Open[] = [];
  const operations: Operation[] = [];
  let fresh = 0;
  const plan = (replica: Replica): readonly Step[] =>
    Array.from({ length: rng.chance(transactions) ? rng.between(2, 3) : 1 }, (): Step => {
      const key = rng.pick(keys);
      if (rng.chance(0.55)) return ['read', key, null];
      const value = rng.chance(again) ? rng.pick(few) : (fresh += 1) + 3;
      if (kind === 'cas-register' && rng.chance(0.5))
        return ['cas', key, [stateOf(replica, key, kind), value]];
      return [writes[kind], key, value];
    });
  let place = 0;
  for (; operations.length < count || open.length > 0; place += 1) {
    for (const replica of nodes) if (rng.chance(catchesUp)) apply(replica, log, inOrder ? null : rng);
    const process = rng.below(users);
    const at = open.findIndex((one) => one.process === process);
    if (at < 0) {
      if (operations.length === count) continue;
      const node = stays ? process % nodes.length : rng.below(nodes.length);
      const begun = { id: operations.length, process, node, plan: plan(nodes[node]!) };
      open.push(begun);
      operations.push(invoked(begun, named ? `n${node + 1}` : null, place));
      continue;
    }
    const one = open.splice(at, 1)[0]!;
    const replica = nodes[one.node]!;
    const isRefused = one.plan.some(
      ([f, key, value]) => f === 'cas' && (value as readonly Value[])[0] !== stateOf(replica, key, kind),
    );
    const outcome = isRefused ? 'fail' : rng.pick(outcomes);
    const entries = one.plan.flatMap(([f, key, value]): readonly Entry[] => {
      if (f === 'read') return [];
      return [{ key, value: f === 'cas' ? (value as readonly Value[])[1]! : value }];
    });
    const output = one.plan.map(([f, key, value]): Step => {
      const some = rng.chance(lost) ? log.filter(() => rng.chance(0.6)) : replica;
      return [f, key, f === 'read' ? stateOf(some, key, kind) : value];
    });
    if (outcome === 'ok' || (outcome === 'info' && rng.chance(0.5))) log.push(...entries);
    if (outcome !== 'info') operations[one.id] = completed(operations[one.id]!, outcome, output, place);
  }
  for (const [node, replica] of finalReads === true ? nodes.entries() : []) {
    for (let left = rng.chance(0.5) ? log.length : 0; left > 0; left -= 1) apply(replica, log, null);
    for (const key of keys) {
      const read: readonly Step[] = [['read', key, stateOf(replica, key, kind)]];
      const begun = invoked(
        { id: operations.length, process: users, node, plan: read },
        `n${node + 1}`,
        place,
      );
      operations.push({ ...completed(begun, 'ok', read, place + 1), final: true });
      place += 2;
    }
  }
  return { header: {}, operations, keyed: false };
}

/** The next write it has not applied, or with `rng` any of them. */
function apply(replica: Replica, log: readonly Entry[], rng: Rng | null): void {
  const missing = log.filter((entry) => !replica.includes(entry));
  if (missing.length > 0) replica.push(rng === null ? missing[0]! : rng.pick(missing));
}

function stateOf(replica: Replica, key: string, kind: SubjectKind): Value {
  const values = replica.filter((entry) => entry.key === key).map(({ value }) => value);
  if (kind === 'set') return [...new Set(values)];
  return kind === 'list' ? values : (values.at(-1) ?? null);
}

function invoked({ id, process, plan }: Open, node: string | null, place: number): Operation {
  return {
    id,
    process,
    session: String(process),
    ...contentOf(plan),
    outcome: 'info',
    start: place,
    end: Infinity,
    startMs: place,
    endMs: null,
    node,
    final: false,
    line: place + 1,
  };
}

function completed(
  operation: Operation,
  outcome: OperationOutcome,
  steps: readonly Step[],
  place: number,
): Operation {
  const { output } = outcome === 'ok' ? contentOf(steps) : operation;
  return { ...operation, output, outcome, end: place, endMs: place };
}

function contentOf(steps: readonly Step[]): Pick<Operation, 'f' | 'key' | 'input' | 'output'> {
  const [only] = steps as readonly [Step];
  const isDelete = only[0] === 'write' && only[2] === null;
  if (steps.length === 1)
    return { f: isDelete ? 'delete' : only[0], key: only[1], input: only[2], output: only[2] };
  const micro = steps.map(([f, key, value]): Value => [
    f === 'read' ? 'r' : f === 'write' ? 'w' : f,
    key,
    value,
  ]);
  return { f: 'txn', key: null, input: micro, output: micro };
}
