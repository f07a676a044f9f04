/**
 * The workload that measures what a setting costs. Each kind of operation shows one cost:
 *
 *     put o7 1                         an order has a key of its own, so only the cluster can lose it    lost writes
 *     get o5                           one of the last 30 acknowledged orders                            stale reads
 *     get c0 → "i2", put c0 "i2 i8"    an edit reads a cart, and writes it back with one more item       lost edits
 *
 * A cart has one user at a time, and none after an error, so a single server loses no edit. With replicas, an edit can read a
 * stale cart, or lose a conflict. That is the cost of last write wins, which keys of their own never show.
 */
import type { Operation } from '../history/operation.ts';
import { formatValue, valuesIn, type Value } from '../history/value.ts';
import type { Generator, LostOperations, Planned, Workload, WorkloadSetup } from './workload.ts';

/** The newest order alone would always be stale in a distant region. */
export const recentOrders = 30;
/** One of so many reads is that of an edit. */
const readsPerEdit = 4;
/** A cart with this many items is not edited again, so values stay small. */
const maxItems = 32;

export const shop: Workload = {
  name: 'shop',
  summary:
    'clients in every region place orders, read recent ones and edit carts, without waiting for each other; shows lost writes, lost edits, downtime and stale reads',
  needs: ['get', 'put'],
  model: 'register',
  excluded: ['lost-updates', 'causal-memory'],
  reads: 0.5,
  isOpenLoop: true,
  create: (setup) => new Shop(setup),
  shown: (answer) => answer,
  inPage: (key, page) => page.get(key) ?? null,
  findLosses,
};

class Shop implements Generator {
  readonly #setup: WorkloadSetup;
  readonly #keys: string[] = [];
  readonly #recent: string[] = [];
  /**
   * The carts that nobody edits now. An edit takes the one that was edited last, usually by another group. If the carts took
   * turns, three carts and three groups would never conflict.
   */
  readonly #freeCarts: string[] = [];
  /** By group: the number of its operations so far. */
  readonly #steps = new Map<number, number>();
  #items = 0;

  constructor(setup: WorkloadSetup) {
    this.#setup = setup;
  }

  /** Each group reads and writes in an even rhythm. With random choices, a run of reads would look like downtime. */
  next(client: number): Planned {
    const { groups = 1, reads, rng } = this.#setup;
    const group = client % groups;
    const step = this.#steps.get(group) ?? 0;
    this.#steps.set(group, step + 1);

    const readsBefore = Math.floor(step * reads);
    const isRead = Math.floor((step + 1) * reads) > readsBefore;
    if (!isRead) return this.#placeOrder();
    const isEdit = (readsBefore + group) % readsPerEdit === 0 || this.#recent.length === 0;
    return isEdit ? this.#editCart() : planRead(rng.pick(this.#recent));
  }

  keys(): readonly string[] {
    return this.#keys;
  }

  #placeOrder(): Planned {
    const key = this.#addKey('o');
    return {
      ...planWrite(key, '1'),
      onAcknowledged: () => {
        this.#recent.push(key);
        if (this.#recent.length > recentOrders) this.#recent.shift();
        return null;
      },
    };
  }

  #editCart(): Planned {
    const key = this.#freeCarts.pop() ?? this.#addKey('c');
    return { ...planRead(key), onAcknowledged: (cart) => this.#addItem(key, cart) };
  }

  #addItem(key: string, cart: Value): Planned {
    this.#items += 1;
    const items = [...listItems(cart), `i${this.#items}`];
    return {
      ...planWrite(key, items.join(' ')),
      onAcknowledged: () => {
        if (items.length < maxItems) this.#freeCarts.push(key);
        return null;
      },
    };
  }

  #addKey(kind: 'o' | 'c'): string {
    const key = `${this.#setup.prefix}/${kind}${this.#keys.length}`;
    this.#keys.push(key);
    return key;
  }
}

function planRead(key: string): Planned {
  return { f: 'read', key, value: null, call: { kind: 'get', key } };
}

function planWrite(key: string, value: string): Planned {
  return { f: 'write', key, value, call: { kind: 'put', key, value } };
}

/** The items of all siblings of a cart, as an application merges them. A conflict rule may have joined values with any sign. */
function listItems(cart: Value): readonly string[] {
  const texts = valuesIn(cart).filter((value) => typeof value === 'string');
  return [...new Set(texts.flatMap((text) => text.match(/i\d+/g) ?? []))];
}

function isCart(key: string | null): boolean {
  return /\/c\d+$/.test(key ?? '');
}

/** A write or an edit is lost if no final read shows it. */
function findLosses(operations: readonly Operation[]): LostOperations {
  const answered = operations.filter(({ outcome }) => outcome === 'ok');
  const finalReads = Map.groupBy(
    answered.filter(({ final }) => final),
    ({ key }) => key,
  );
  const listFinals = (key: string | null): readonly Value[] =>
    finalReads.get(key)?.map(({ output }) => output) ?? [];
  const acknowledged = answered.filter(({ f }) => f === 'write');
  const orders = acknowledged.filter(({ key }) => !isCart(key));
  const edits = acknowledged.filter(({ key }) => isCart(key));

  const lostOrders = orders.filter(({ key }) => listFinals(key).every((value) => value === null));
  const lostEdits = edits.filter(({ key, input }) => {
    const added = listItems(input).at(-1)!;
    return !listFinals(key).some((cart) => listItems(cart).includes(added));
  });

  // While nodes have different carts, it is open which of them will win.
  const areCartsFinal = edits.every(({ key }) => new Set(listFinals(key).map(formatValue)).size === 1);
  const lostKeys = new Set(lostOrders.map(({ key }) => key));
  return {
    writes: lostOrders,
    edits: areCartsFinal ? lostEdits : null,
    isFreshnessJudged: (key) => !isCart(key) && !lostKeys.has(key),
  };
}
