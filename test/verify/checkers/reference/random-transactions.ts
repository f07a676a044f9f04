import type { History, Operation, OperationOutcome } from '../../../../src/verify/history/operation.ts';
import type { Value } from '../../../../src/verify/history/value.ts';
import type { Rng } from '../../../../src/lib/rng.ts';

type Model = 'list' | 'register';
type Micro = readonly [f: string, key: string, value: Value];
type State = ReadonlyMap<string, Value>;

/** Which state a transaction's reads show: the last, that of its beginning, one for each read, or any there was. */
const stores = ['last', 'snapshot', 'latest', 'stale'] as const;

interface Open {
  readonly id: number;
  readonly process: number;
  readonly begun: number;
  readonly plan: readonly Micro[];
}

/**
 * Two to five transactions on one to three keys, by a store of one of four kinds. It keeps the level it is made for, and
 * so does about half of the histories; in the others a read or two then shows something else. In two of three histories
 * values repeat, and registers are deleted.
 */
export function randomTransactions(rng: Rng, model: Model): History {
  const keys = ['x', 'y', 'z'].slice(0, rng.between(1, 3));
  const count = rng.between(2, 5);
  const processes = rng.between(2, 4);
  const store = rng.pick(stores);
  const states: State[] = [new Map()];
  const open: Open[] = [];
  const operations: Operation[] = [];
  const again = rng.pick([0, 0.4, 0.8]);
  const few = model === 'list' ? [1, 2, 3] : [1, 2, null];
  let fresh = 0;
  for (let place = 0; operations.length < count || open.length > 0; place += 1) {
    const process = rng.below(processes);
    const at = open.findIndex((one) => one.process === process);
    if (at < 0) {
      if (operations.length === count) continue;
      const plan = Array.from({ length: rng.between(1, 4) }, (): Micro => {
        const write = rng.chance(0.5);
        return [
          write ? (model === 'list' ? 'append' : 'w') : 'r',
          rng.pick(keys),
          write ? (rng.chance(again) ? rng.pick(few) : (fresh += 1)) : null,
        ];
      });
      open.push({ id: operations.length, process, begun: states.length - 1, plan });
      operations.push(invoked(operations.length, process, plan, place));
      continue;
    }
    const { id, begun, plan } = open.splice(at, 1)[0]!;
    const outcome = rng.pick(outcomes);
    const read = (): State => {
      if (store === 'last') return states.at(-1)!;
      if (store === 'snapshot') return states[begun]!;
      return states[store === 'latest' ? rng.between(begun, states.length - 1) : rng.below(states.length)]!;
    };
    const done = carriedOut(plan, store === 'latest' ? read : once(read()), states.at(-1)!, model);
    if (outcome !== 'fail' && (outcome === 'ok' || rng.chance(0.5))) states.push(done.state);
    if (outcome !== 'info') operations[id] = completed(operations[id]!, outcome, done.output, place);
  }
  const history = { header: {}, operations, keyed: false };
  return rng.chance(0.4) ? history : mutated(history, rng, Math.max(1, fresh));
}

const outcomes: readonly OperationOutcome[] = [
  ...Array.from({ length: 14 }, () => 'ok' as const),
  'info',
  'fail',
];

const once = (state: State) => (): State => state;

/** Reads show what `read` gives and the transaction's own writes; those go to what is there when it commits. */
function carriedOut(
  plan: readonly Micro[],
  read: () => State,
  last: State,
  model: Model,
): { readonly output: readonly Micro[]; readonly state: State } {
  const state = new Map(last);
  const own = new Map<string, readonly Value[]>();
  const output = plan.map(([f, key, value]): Micro => {
    if (f === 'r') {
      const written = own.get(key) ?? [];
      const before = read().get(key) ?? null;
      if (model === 'register') return [f, key, written.length > 0 ? written.at(-1)! : before];
      return [f, key, [...((before ?? []) as readonly Value[]), ...written]];
    }
    own.set(key, [...(own.get(key) ?? []), value]);
    state.set(key, f === 'w' ? value : [...((state.get(key) ?? []) as readonly Value[]), value]);
    return [f, key, value];
  });
  return { output, state };
}

function invoked(id: number, process: number, plan: readonly Micro[], place: number): Operation {
  return {
    id,
    process,
    session: String(process),
    f: 'txn',
    key: null,
    input: plan,
    output: plan,
    outcome: 'info',
    start: place,
    end: Infinity,
    startMs: place,
    endMs: null,
    node: null,
    final: false,
    line: place + 1,
  };
}

function completed(
  operation: Operation,
  outcome: OperationOutcome,
  output: readonly Micro[],
  place: number,
): Operation {
  return {
    ...operation,
    output: outcome === 'ok' ? output : operation.input,
    outcome,
    end: place,
    endMs: place,
  };
}

/** One or two reads show something else: less, more, in another order, or what another read shows. */
function mutated(history: History, rng: Rng, fresh: number): History {
  const operations = [...history.operations];
  for (let times = rng.between(1, 2); times > 0; times -= 1) {
    const reads = operations.flatMap(({ id, outcome, output }) =>
      outcome === 'ok'
        ? (output as readonly Micro[]).flatMap(([f, key, value], i) =>
            f === 'r' ? [{ id, i, key, value }] : [],
          )
        : [],
    );
    if (reads.length === 0) break;
    const { id, i, key, value } = rng.pick(reads);
    const others = reads.filter((other) => other.key === key).map((other) => other.value);
    const changed = Array.isArray(value)
      ? changedList(value as readonly Value[], rng, fresh, others)
      : rng.pick([...others, rng.between(1, fresh), null]);
    const output = (operations[id]!.output as readonly Micro[]).with(i, ['r', key, changed]);
    operations[id] = { ...operations[id]!, output };
  }
  return { ...history, operations };
}

function changedList(list: readonly Value[], rng: Rng, fresh: number, others: readonly Value[]): Value {
  const at = rng.below(list.length + 1);
  switch (rng.below(5)) {
    case 0:
      return list.slice(0, at);
    case 1:
      return list.toSpliced(at, 1);
    case 2:
      return list.toSpliced(at, 0, rng.between(1, fresh));
    case 3:
      return at === 0 ? list : [...list.slice(0, at - 1), ...list.slice(at - 1).toReversed()];
    default:
      return rng.pick(others);
  }
}
