import { describe, expect, it } from 'vitest';
import { pollUntil, within } from '../../../src/cluster/os/poll.ts';

const hourMs = 3_600_000;

describe('pollUntil', () => {
  it('returns the first result that is truthy, or that `isDone` accepts', async () => {
    expect(await pollUntil((round) => round >= 3 && `round ${round}`, { pauseMs: 1 })).toBe('round 3');
    expect(await pollUntil((round) => 3 - round, { pauseMs: 1, isDone: (left) => left === 0 })).toBe(0);
  });

  it('looks once although it has no time', async () => {
    expect(await pollUntil((round) => round, { pauseMs: 1, withinMs: 0, isDone: () => false })).toBe(1);
  });

  it('cuts the last pause, and returns a look that ends after the deadline', async () => {
    const beganMs = performance.now();
    const polling = { pauseMs: hourMs, withinMs: 30, isDone: () => false };
    expect(await pollUntil(() => 'not yet', polling)).toBe('not yet');
    expect(performance.now() - beganMs).toBeGreaterThanOrEqual(30);
  });

  it('ends a pause with the reason of the signal, and looks no more', async () => {
    const [stop, reason, rounds] = [new AbortController(), new Error('enough'), [] as number[]];
    const look = (round: number): boolean => {
      rounds.push(round);
      setImmediate(() => stop.abort(reason));
      return false;
    };
    await expect(pollUntil(look, { pauseMs: hourMs, signal: stop.signal })).rejects.toBe(reason);
    expect(rounds).toEqual([1]);
  });

  it('does not repeat a look that throws', async () => {
    const look = (round: number): Promise<boolean> => Promise.reject(new Error(`round ${round}`));
    await expect(pollUntil(look, { pauseMs: 1 })).rejects.toThrow('round 1');
  });
});

describe('within', () => {
  it('gives the result or the error of a promise that settles in time, and null otherwise', async () => {
    expect(await within(Promise.resolve(7), hourMs)).toBe(7);
    await expect(within(Promise.reject(new Error('no')), hourMs)).rejects.toThrow('no');
    expect(await within(new Promise(() => {}), 1)).toBeNull();
  });
});
