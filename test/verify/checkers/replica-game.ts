import type { Rng } from '../../../src/lib/rng.ts';
import {
  joinVersions,
  noVersions,
  valuesOf,
  writeVersion,
  type KeyVersions,
} from '../../../src/replication/leaderless/siblings.ts';
import {
  includesClock,
  joinClocks,
  type VersionVector,
} from '../../../src/replication/causality/version-vector.ts';
import type { History, Operation } from '../../../src/verify/history/operation.ts';
import { registerValue, type Value } from '../../../src/verify/history/value.ts';

export interface Game {
  readonly r: number;
  readonly w: number;
  /** All clients have names, and final reads show what is left. Otherwise some clients have no name. */
  readonly isLoad: boolean;
  /** The share of deletions among the writes. */
  readonly deletions: number;
  /** Planted: `puts` replace all that they find, `deletions` remove all that they find, or do nothing. */
  readonly bug?: 'puts' | 'deletions' | 'no-deletions';
}

/** The replicas of one key, with the real rules for versions. Each step of an operation is one `yield`. */
class Replicas {
  readonly #game: Game;
  readonly #rng: Rng;
  readonly #homes: KeyVersions[] = [noVersions, noVersions, noVersions];
  #made = 0;

  constructor(game: Game, rng: Rng) {
    this.#game = game;
    this.#rng = rng;
  }

  /** The join of all replicas. */
  get all(): KeyVersions {
    return this.#homes.reduce((a, b) => joinVersions(a, b, 'dotted'));
  }

  *read(): Generator<void, KeyVersions> {
    let seen = noVersions;
    for (const i of this.#some(this.#game.r)) {
      yield;
      seen = joinVersions(seen, this.#homes[i]!, 'dotted');
    }
    return seen;
  }

  /** Returns what the answer is about. `reach`: how many replicas get the write. */
  *write(client: Client, value: string | null, reach: number): Generator<void, KeyVersions> {
    const { bug } = this.#game;
    const context = client.context;
    const needsRead = value === null || (context === null && !client.isNamed);
    const seen = needsRead ? yield* this.read() : null;
    const isThere = seen !== null && (valuesOf(seen).length > 0 || !includesClock(seen.clock, context ?? []));
    if (value === null && (!isThere || bug === 'no-deletions')) return { ...seen!, siblings: [] };
    const [home, ...others] = this.#some(reach);
    const old = this.#homes[home!]!;
    const found = joinClocks(seen?.clock ?? [], old.clock);
    const replacesAll = bug === (value === null ? 'deletions' : 'puts');
    const known = replacesAll ? found : (context ?? (seen === null ? [] : found));
    const version = { actor: home! + 1, counter: (this.#made += 1), wall: this.#made, value };
    const written = writeVersion(old, version, known, 'dotted');
    this.#homes[home!] = written;
    for (const i of others) {
      yield;
      this.#homes[i] = joinVersions(this.#homes[i]!, written, 'dotted');
    }
    return written;
  }

  #some(count: number): readonly number[] {
    const first = this.#rng.below(3);
    return [0, 1, 2].map((i) => (first + i) % 3).slice(0, count);
  }
}

interface Client {
  readonly isNamed: boolean;
  /** A client without a name is a new one for each operation. */
  process: number;
  context: VersionVector | null;
  open: Generator<void, void> | null;
}

/** Clients that read, write and delete one key on three replicas, at random. */
export function playGame(game: Game, rng: Rng, steps = 120): History {
  const replicas = new Replicas(game, rng);
  const operations: Operation[] = [];
  let events = 0;
  let processes = 3;
  const clients = [0, 1, 2].map((process): Client => {
    return { isNamed: game.isLoad || rng.chance(0.6), process, context: null, open: null };
  });
  /** `node`: of a final read. */
  const begin = (
    { process, isNamed }: Pick<Client, 'process' | 'isNamed'>,
    f: string,
    input: Value,
    node: string | null = null,
  ): ((output: Value) => void) => {
    const [id, start] = [operations.length, events++];
    const session = isNamed ? `user ${process}` : String(process);
    const who = { process, session, node, final: node !== null };
    const when = { start, end: Infinity, startMs: start, endMs: null, line: start + 1 };
    operations.push({ id, f, key: 'x', input, output: input, outcome: 'info', ...when, ...who });
    return (output) => {
      const end = events++;
      operations[id] = { ...operations[id]!, outcome: 'ok', output, end, endMs: end };
    };
  };
  const learn = (client: Client, clock: VersionVector): void => {
    if (client.isNamed) client.context = joinClocks(client.context ?? [], clock);
  };
  function* read(client: Client): Generator<void, void> {
    const end = begin(client, 'read', null);
    const seen = yield* replicas.read();
    yield;
    learn(client, seen.clock);
    end(registerValue(valuesOf(seen)));
  }
  function* write(client: Client, value: string | null): Generator<void, void> {
    const end = begin(client, value === null ? 'delete' : 'write', value);
    const isUnknown = rng.chance(0.1);
    const written = yield* replicas.write(client, value, isUnknown ? 1 : game.w);
    yield;
    const values = valuesOf(written);
    // The answer to a deletion shows no values, and one without an outcome no values of others.
    const showsAll = value === null ? values.length === 0 : !isUnknown || values.length === 1;
    if (showsAll) learn(client, written.clock);
    if (!isUnknown) end(value !== null && values.length > 1 ? registerValue(values) : value);
  }
  for (let step = 0; step < steps; step += 1) {
    const client = rng.pick(clients);
    if (client.open === null) {
      if (!client.isNamed) client.process = processes++;
      const value = rng.chance(game.deletions) ? null : `v${step}`;
      client.open = rng.chance(0.5) ? read(client) : write(client, value);
    }
    if (client.open.next().done === true) client.open = null;
  }
  for (const node of game.isLoad ? ['n1', 'n2'] : []) {
    const end = begin({ process: processes++, isNamed: true }, 'read', null, node);
    end(registerValue(valuesOf(replicas.all)));
  }
  const history = { header: { nodes: ['n1', 'n2'] }, operations, keyed: false };
  return game.isLoad ? inLoad(history) : history;
}

/** As a load records it: all that sessions have seen is there. */
export function inLoad(history: History): History {
  const cluster = { mode: 'leaderless', shards: 1, options: {}, writers: [], down: [], troubles: [] };
  return { ...history, header: { ...history.header, setup: { ...cluster, read: 'any', guarantees: [] } } };
}
