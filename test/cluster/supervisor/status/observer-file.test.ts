import { existsSync, mkdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { paths } from '../../../../src/cluster/state/state-dir.ts';
import {
  findNewerObserverFormat,
  keepObserverMemory,
  readObserverMemory,
} from '../../../../src/cluster/supervisor/status/observer-file.ts';
import { tempDir } from '../../../support/until.ts';

/** A supervisor in `dir` whose observer remembers `facts`. */
function supervise(dir: string, { life = 'first', hasMemory = true } = {}) {
  const state = {
    facts: 'none' as unknown,
    lost: null as string | null,
    endRound() {},
    emit: (() => {}) as (event: { name: string }) => void,
  };
  const memory = { dump: () => state.facts, load: (facts: unknown) => (state.facts = facts) };
  const save = keepObserverMemory({
    dir,
    record: { now: { life }, lost: () => state.lost },
    observer: hasMemory ? { memory } : {},
    sampler: { onRound: (listener: () => void) => (state.endRound = listener) },
    events: { subscribe: (listener: () => void) => (state.emit = listener) },
  } as unknown as Parameters<typeof keepObserverMemory>[0]);
  return { state, save };
}

test.for([
  ['the same cluster gets', 'first', 'a loss'],
  ['a cluster that has begun again does not get', 'second', 'none'],
] as const)('the next supervisor of %s the memory of the observer', ([, life, facts]) => {
  const dir = tempDir();
  const { state, save } = supervise(dir);
  state.facts = 'a loss';
  save();
  expect(supervise(dir, { life }).state.facts).toBe(facts);
});

test('the memory is saved after a round once a second, and at `down`', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const dir = tempDir();
  const { state } = supervise(dir);
  const afterRounds = [0, 999, 1].map((ms, round) => {
    vi.advanceTimersByTime(ms);
    state.facts = round;
    state.endRound();
    return readObserverMemory(dir);
  });
  const afterEvents = ['killed', 'down'].map((name) => {
    state.facts = name;
    state.emit({ name });
    return readObserverMemory(dir);
  });
  expect([...afterRounds, ...afterEvents]).toEqual([0, 0, 2, 2, 'down']);
});

test('a save that has failed is repeated, and one without a change writes nothing', () => {
  const dir = tempDir();
  const path = paths.observed(dir);
  const { save } = supervise(dir);
  mkdirSync(`${path}.new`);
  save();
  rmdirSync(`${path}.new`);
  save();
  expect(readObserverMemory(dir)).toBe('none');
  rmSync(path);
  save();
  expect(existsSync(path)).toBe(false);
});

test.for([
  ['for an observer without a memory', false, null],
  ['by a supervisor that has lost its directory', true, 'removed'],
] as const)('nothing is saved %s', ([, hasMemory, lost]) => {
  const dir = tempDir();
  const { state, save } = supervise(dir, { hasMemory });
  state.lost = lost;
  save();
  expect(existsSync(paths.observed(dir))).toBe(false);
});

test.for([
  ['replab.observed/1', null],
  ['replab.observed/2', 'replab.observed/2'],
] as const)('only a later format counts as newer: %s', ([schema, newer]) => {
  const dir = tempDir();
  writeFileSync(paths.observed(dir), JSON.stringify({ schema }));
  expect(findNewerObserverFormat(dir)).toBe(newer);
});
