import { expect, test } from 'vitest';
import type { Entry, IdentifiedWrite, RowChange } from '../../../src/replication/log/entry.ts';
import { zeroPosition, type Epoch, type Position } from '../../../src/replication/log/position.ts';
import type { HostStore } from '../../../src/replication/store/store.ts';
import { createMemoryStore, type MemoryStore } from '../../../src/verify/sim/memory-store.ts';
import {
  append,
  epochOf,
  contents,
  digestOf,
  disk,
  observe,
  otherDisk,
  rewind,
  wholeLog,
  countLive,
} from './kit.ts';
import { countingTurns, turns, type StoreAction, type StoreTurn } from './scripts.ts';
import { fastDir } from './sqlite-subject.ts';
import { fc } from '../../support/property.ts';
import { openStore } from './open-store.ts';

test('SQLite and memory answer alike, whatever is done to them', async () => {
  const root = fastDir();
  let runs = 0;
  await fc.assert(
    fc.property(countingTurns, (script) => {
      runs += 1;
      const memory = createMemoryStore(disk);
      const options = { dir: `${root}/${runs}`, cluster: 'c1', disk, durability: 'normal' } as const;
      let sqlite = openStore(options);
      try {
        for (const { actions, end } of script) {
          const mine = play(memory, actions);
          const theirs = play(sqlite, actions);
          expect(theirs).toEqual(mine);
          endTurn(memory, end);
          if (end === 'crash') {
            sqlite.close();
            sqlite = openStore(options);
          } else {
            endTurn(sqlite, end);
          }
          expect(look(sqlite)).toEqual(look(memory));
          expect(JSON.stringify(wholeLog(sqlite))).toBe(JSON.stringify(wholeLog(memory)));
        }
      } finally {
        sqlite.close();
      }
    }),
    { numRuns: 60 },
  );
});

/** The simulator restores this. The test disk-files.test.ts covers copies of real files. */
test('a copy of the twin is the store of then, and goes on like it', async () => {
  await fc.assert(
    fc.property(turns, turns, (before, after) => {
      const store = createMemoryStore(disk);
      const run = (on: MemoryStore, script: readonly StoreTurn[]): unknown =>
        script.map(({ actions, end }) => {
          const done = play(on, actions);
          endTurn(on, end);
          return [done, lookInside(on)];
        });
      run(store, before);
      const copy = store.copy();
      const then = lookInside(store);
      const gone = run(store, after);
      for (let i = 0; i < 2; i += 1) {
        const restored = createMemoryStore(otherDisk);
        restored.load(copy);
        expect(restored.local.get()).toMatchObject({ disk: otherDisk, boot: 1 });
        expect(lookInside(restored)).toEqual(then);
        expect(run(restored, after)).toEqual(gone);
      }
    }),
    { numRuns: 60 },
  );
});

/** All but whose disk it is. */
function lookInside(store: HostStore): unknown {
  const { promised } = store.local.get();
  return { ...(look(store) as object), local: promised };
}

/** A digest that forgot a row, or a chain that forgot an entry, would be seen here and nowhere above. */
test('whatever was done, the digest is that of the rows, and replaying the log gives the same', async () => {
  await fc.assert(
    fc.property(turns, (script) => {
      const store = createMemoryStore(disk);
      for (const { actions, end } of script) {
        play(store, actions);
        endTurn(store, end);
      }
      expect(store.state.digest().value).toBe(digestOf(contents(store)));
      expect(store.state.size()).toBe(contents(store).length);
      if (store.log.base().index > 0) return;
      const replayed = createMemoryStore(otherDisk);
      replayed.begin();
      expect(replayed.log.receive(zeroPosition, 0, wholeLog(store))).toBe('ok');
      for (const entry of wholeLog(store).slice(0, store.state.applied().index)) {
        expect(replayed.state.apply(entry)).toEqual({ ok: true });
      }
      expect(replayed.state.digest()).toEqual(store.state.digest());
    }),
    { numRuns: 200, examples: [[oldSeqAboveTheBase]] },
  );
});

/** A client's old seq is logged after its newest; the log is trimmed between the two, the later one undone. */
const oldSeqAboveTheBase: readonly StoreTurn[] = [
  {
    actions: [128, 0].map((seq) => ({
      kind: 'write' as const,
      op: { kind: 'put' as const, key: `k${seq}`, value: 'v' },
      client: 'c',
      seq,
    })),
    end: 'commit',
  },
  { actions: [{ kind: 'trim', part: 0.5 }], end: 'commit' },
  { actions: [{ kind: 'rewind', part: 0 }], end: 'commit' },
];

const clients = ['c', 'd', 'é#\ud800', 'other'];

function look(store: HostStore): unknown {
  return observe(store, clients, 201);
}

/** Does all actions in one turn, left open; answers with everything seen on the way. */
function play(store: HostStore, actions: readonly StoreAction[]): unknown {
  store.begin();
  return actions.map((each) => [
    act(store, each),
    store.log.last(),
    store.state.digest(),
    store.log.newest('rows'),
  ]);
}

function act(store: HostStore, does: StoreAction): unknown {
  const { log, state, local } = store;
  const place = (fraction: number): Position => {
    const indexes = [log.base(), ...wholeLog(store).map(({ at }) => at)];
    return indexes[Math.floor(fraction * (indexes.length - 1))]!;
  };
  const epoch = local.get().promised.number === 0 ? epochOf(1) : local.get().promised;
  const leads = state.applied().index === log.last().index;
  switch (does.kind) {
    case 'write': {
      const known = does.client === null ? null : state.repeated(does.client, does.seq);
      if (!leads || known !== null) return known;
      const executed = state.execute(does.op);
      if (!executed.ok || executed.body === null) return executed;
      const { result } = executed;
      return append(
        store,
        epoch,
        executed.body,
        does.client === null ? [] : [{ client: does.client, seq: does.seq, result }],
      );
    }
    case 'batch':
      return leads && writeTogether(store, does, epoch);
    case 'config':
      return leads && append(store, epoch, { kind: 'config', config: { at: log.last().index } });
    case 'epoch':
      return leads && append(store, epochOf(epoch.number + 1), { kind: 'epochStart' });
    case 'promise':
      return local.promise(epochOf(epoch.number + 1, otherDisk));
    case 'vote':
      return local.vote(epochOf(local.get().voted.number + 1, otherDisk));
    case 'version':
      return store.versions.set(does.row);
    case 'hint':
      return store.versions.hints.set({
        home: 'n2',
        key: does.row.key.toWellFormed(),
        text: '',
        wall: does.row.text.length,
      });
    case 'clock':
      return store.versions.setClock(1, String(countLive(store.versions)));
    case 'rewind': {
      const to = place(does.part);
      // Only what is committed can be read and so undone; the turn must not have written before.
      if (log.read(to, Number.MAX_SAFE_INTEGER).length !== log.last().index - to.index) return null;
      return rewind(store, to);
    }
    case 'trim': {
      const to = place(does.part);
      return to.index <= state.applied().index && log.trimTo(to);
    }
    case 'receive':
      return receive(store, does);
  }
}

/** Several writes in one entry. */
function writeTogether(
  store: HostStore,
  { ops, seq }: Extract<StoreAction, { kind: 'batch' }>,
  epoch: Epoch,
): unknown {
  const changes: RowChange[] = [];
  const writes: IdentifiedWrite[] = [];
  for (const [i, op] of ops.entries()) {
    const executed = store.state.execute(op);
    if (!executed.ok || executed.body?.kind !== 'rows') continue;
    changes.push(...executed.body.changes);
    writes.push({ client: i % 2 === 0 ? 'c' : 'd', seq: seq + i, result: executed.result });
  }
  return changes.length > 0 && append(store, epoch, { kind: 'rows', changes }, writes);
}

/** An append of another leader that has the same log and one more write. */
function receive(store: HostStore, does: Extract<StoreAction, { kind: 'receive' }>): unknown {
  const { log, state, local } = store;
  if (log.base().index > 0 || wholeLog(store).length !== log.last().index) return null;
  const leader = createMemoryStore(otherDisk);
  const mine = wholeLog(store);
  leader.begin();
  leader.log.receive(zeroPosition, 0, mine);
  for (const entry of mine) leader.state.apply(entry);
  const epoch = epochOf(local.get().promised.number + 1, otherDisk);
  append(leader, epoch, { kind: 'epochStart' });
  const executed = leader.state.execute(does.op);
  if (executed.ok && executed.body !== null) {
    const { body, result } = executed;
    append(leader, epoch, body, [{ client: 'other', seq: log.last().index, result }]);
  }
  leader.commit();
  const all = wholeLog(leader);
  const from = Math.floor(does.overlap * mine.length);
  const previous = from === 0 ? zeroPosition : all[from - 1]!.at;
  const taken = log.receive(previous, leader.log.chainAt(previous)!, all.slice(from));
  const upTo = state.applied().index + Math.round(does.apply * (log.last().index - state.applied().index));
  return [taken, applyTo(store, all, upTo)];
}

function applyTo(store: HostStore, entries: readonly Entry[], index: number): unknown {
  return entries
    .filter(({ at }) => at.index > store.state.applied().index && at.index <= index)
    .map((entry) => store.state.apply(entry));
}

function endTurn(store: HostStore, end: StoreTurn['end']): void {
  if (end === 'commit') store.commit();
  else store.rollback();
  if (end === 'recover') store.recover();
  if (end === 'crash') {
    (store as MemoryStore).crash();
    (store as MemoryStore).reopen();
  }
}
