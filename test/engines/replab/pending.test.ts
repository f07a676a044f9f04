import { setImmediate as immediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { Pending } from '../../../src/engines/replab/pending.ts';
import { testLimitMs } from '../../support/limits.ts';

/** A wait also ends at its limit, so the limit of the test has to come first. */
const neverMs = 2 * testLimitMs;

describe('questions to a node', () => {
  test('each gets its own answer, in any order', async () => {
    const pending = new Pending<string>();
    const [a, b] = [pending.open(neverMs), pending.open(neverMs)];
    pending.settle(b.id, 'b');
    pending.settle(a.id, 'a');
    expect([await a.answer, await b.answer, pending.size]).toEqual(['a', 'b', 0]);
  });

  test('null at the deadline; the question stays open until its late answer', async () => {
    const pending = new Pending<string>();
    const { id, answer } = pending.open(5);
    expect(await answer).toBeNull();
    expect([pending.size, pending.oldest === null]).toEqual([1, false]);
    pending.settle(id, 'late');
    expect([pending.size, pending.oldest]).toEqual([0, null]);
  });

  test('an answer counts if it came while this process stood still past the deadline', async () => {
    const pending = new Pending<string>();
    const { port1, port2 } = new MessageChannel();
    // From here, the event loop runs its timers before it reads input.
    await immediate();
    const { id, answer } = pending.open(1);
    port1.once('message', (text: string) => pending.settle(id, text));
    port2.postMessage('in time');
    for (const end = performance.now() + 5; performance.now() < end;);
    expect(await answer.finally(() => port1.close())).toBe('in time');
  });

  test('the oldest is the first that is still open', () => {
    const pending = new Pending<string>();
    const first = pending.open(neverMs);
    const since = pending.oldest!;
    pending.open(neverMs);
    expect(pending.oldest).toBe(since);
    pending.settle(first.id, 'x');
    expect(pending.oldest).toBeGreaterThanOrEqual(since);
    pending.abandon();
  });

  test('who waits for room is woken by an answer, or at the deadline', async () => {
    const pending = new Pending<string>();
    const { id } = pending.open(neverMs);
    const woken = pending.waitForAnswer(neverMs);
    pending.settle(id, 'x');
    await woken;
    await pending.waitForAnswer(5);
    expect(pending.size).toBe(0);
  });

  test('abandoned: no answer will come to any', async () => {
    const pending = new Pending<string>();
    const [a, room] = [pending.open(neverMs), pending.waitForAnswer(neverMs)];
    pending.abandon();
    expect([await a.answer, await room, pending.size]).toEqual([null, undefined, 0]);
  });

  test('an answer nobody asked for is nothing', () => {
    const pending = new Pending<string>();
    pending.settle(99, 'x');
    expect(pending.size).toBe(0);
  });
});
