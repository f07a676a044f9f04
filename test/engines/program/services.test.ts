import { describe, expect, test } from 'vitest';
import { createServices } from '../../../src/engines/program/services.ts';
import { parseExactJson } from '../../../src/lib/exact-json.ts';
import { createRng } from '../../../src/lib/rng.ts';
import type { Body } from '../../../src/model/message-body.ts';

const open = (name: string, seed = 1) => createServices(createRng(seed)).get(name)!;
const seeds = Array.from({ length: 200 }, (_, seed) => seed);

describe.for(['lin-kv', 'seq-kv'])('%s', (name) => {
  test('answers one sender as a single copy does', () => {
    const ask = open(name);
    const steps: readonly (readonly [Body, Body])[] = [
      [{ type: 'read', key: 1 }, { code: 20 }],
      [{ type: 'cas', key: 1, from: 0, to: 1 }, { code: 20 }],
      [{ type: 'cas', key: 1, from: 0, to: { a: 1, b: 2 }, create_if_not_exists: true }, { type: 'cas_ok' }],
      [{ type: 'cas', key: 1, from: 0, to: 3, create_if_not_exists: true }, { code: 22 }],
      [{ type: 'cas', key: 1, from: { b: 2, a: 1 }, to: 4 }, { type: 'cas_ok' }],
      [{ type: 'read', key: '1' }, { code: 20 }],
      [{ type: 'read', key: 1 }, { value: 4 }],
      [{ type: 'ts' }, { code: 10 }],
    ];
    for (const [request, reply] of steps)
      expect(ask(request, 'n0'), JSON.stringify(request)).toMatchObject(reply);
  });

  test('tells numbers of 64 bits apart', () => {
    const ask = (json: string) => service(parseExactJson(json) as Body, 'n0');
    const service = open(name);
    ask('{"type":"write","key":1,"value":9007199254740993}');
    expect(ask('{"type":"cas","key":1,"from":9007199254740992,"to":0}')).toMatchObject({ code: 22 });
    expect(JSON.stringify(ask('{"type":"read","key":1}'))).toContain('9007199254740993');
  });
});

describe('seq-kv', () => {
  const afterWrites = (seed: number) => {
    const ask = open('seq-kv', seed);
    for (let value = 1; value <= 100; value += 1) ask({ type: 'write', key: 'x', value }, 'n0');
    return ask;
  };
  const readX = { type: 'read', key: 'x' };

  test('shows another sender one of the last 32 states, and never an older one afterwards', () => {
    const firsts = seeds.map((seed) => {
      const ask = afterWrites(seed);
      const seen = [0, 1, 2, 3].map(() => ask(readX, 'n1').value as number);
      expect(seen).toEqual(seen.toSorted((a, b) => a - b));
      return seen[0]!;
    });
    expect([Math.min(...firsts), Math.max(...firsts)]).toEqual([69, 100]);
  });

  test('changes only the newest state, and shows it to the writer', () => {
    for (const seed of seeds) {
      const ask = afterWrites(seed);
      expect(ask({ type: 'cas', key: 'x', from: 90, to: 0 }, 'n1')).toMatchObject({ code: 22 });
      ask({ type: 'write', key: 'y', value: seed }, 'n1');
      expect(ask(readX, 'n1').value).toBe(100);
    }
  });
});

test('lww-kv may miss a write, and converges on the last one', () => {
  const firsts = seeds.map((seed) => {
    const ask = open('lww-kv', seed);
    for (const value of [1, 2, 3]) ask({ type: 'write', key: 'x', value }, 'n0');
    const seen = Array.from({ length: 100 }, () => ask({ type: 'read', key: 'x' }, 'n0').value);
    expect(new Set(seen.slice(-20))).toEqual(new Set([3]));
    return seen[0];
  });
  expect(new Set(firsts)).toEqual(new Set([undefined, 1, 2, 3]));
});

test('lin-tso counts from 0, for all senders together', () => {
  const ask = open('lin-tso');
  expect(['n0', 'n1', 'n0'].map((sender) => ask({ type: 'ts' }, sender).ts)).toEqual([0, 1, 2]);
});
