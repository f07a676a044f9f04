import { PassThrough } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ProgramAdapter } from '../../../src/engines/program/adapter.ts';
import { KnownState } from '../../../src/engines/program/known-state.ts';
import { ProgramNetwork } from '../../../src/engines/program/network.ts';
import type { NodeInit } from '../../../src/node/process/ipc.ts';

function createAdapter(emit: (name: string) => void = () => {}): ProgramAdapter {
  const init = { self: 'n0', members: ['n0', 'n1'], peers: {}, shards: 1 } as unknown as NodeInit;
  const network = new ProgramNetwork();
  network.enterIncarnation('a');
  return new ProgramAdapter(init, new PassThrough(), network, emit);
}

/** A value that gives its line this many levels. */
const nest = (levels: number) => '['.repeat(levels - 2) + ']'.repeat(levels - 2);
const message = (dest: string, levels: number) =>
  `{"src":"n0","dest":"${dest}","body":{"type":"write","key":${nest(levels)}}}`;

test.for(['c0', 'n0', 'lin-kv'])('a message to %s has at most 5,000 levels', (dest) => {
  expect(createAdapter().route(message(dest, 5000))).toBeNull();
  expect(createAdapter().route(message(dest, 5001))).toContain('more than 5,000 levels of nesting');
});

test('a message to another node may have more', () => {
  expect(createAdapter().route(message('n1', 20_000))).toBeNull();
});

test('a state line has at most 5,000 levels', () => {
  const adapter = createAdapter();
  expect(adapter.notePrinted(`replab: {"values":{"a":${nest(5000)}}}`)).toBeNull();
  expect(adapter.report().status).toMatchObject({ keys: 1, mistake: null });
  expect(adapter.notePrinted(`replab: {"values":{"a":${nest(5001)}}}`)).toContain('5,000 levels');
});

test('an exception in a probe is a mistake of the node, whose values then prove nothing', () => {
  const events: string[] = [];
  const adapter = createAdapter((name) => void events.push(name));
  adapter.notePrinted('replab: {"values":{}}');
  const report = vi.spyOn(KnownState.prototype, 'report').mockImplementationOnce(() => {
    throw new RangeError('planted');
  });
  onTestFinished(() => report.mockRestore());
  expect(adapter.report().status).toMatchObject({
    digest: null,
    mistake: expect.stringContaining('planted'),
  });
  expect(events).toEqual(['program-mistake']);
});
