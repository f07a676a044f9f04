// @module-tag full
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sourcesIn } from '../../house/sources.ts';
import type { SimFailure } from '../../../src/verify/sim/report.ts';
import { runSeed, type SimRequest } from '../../../src/verify/sim/run.ts';
import { hunt } from './planted/hunt.ts';
import { plant, type LoadWithBug } from './planted/plant.ts';
import { planted, requestOf, rulesIn } from './planted/planted.ts';

/** Within so many seeds every bug must be found. */
const seeds = Array.from({ length: 400 }, (_, i) => i + 1);

const update = process.env['UPDATE_GOLDEN'] === '1';

// A simulator that finds nothing proves nothing until it is seen to find something.
describe.for(Object.entries(planted))('%s: finds', ([mode, bugs]) => {
  let load: LoadWithBug;
  beforeAll(async () => {
    load = await plant(bugs);
  });

  /**
   * The seeds that found each bug last time. They are tried first, which saves time and decides nothing. With
   * UPDATE_GOLDEN=1 those that no longer find their bug are replaced.
   */
  const knownFile = new URL(`${mode}/planted/seeds.json`, import.meta.url);
  const known = JSON.parse(readFileSync(knownFile, 'utf8')) as Readonly<Record<string, readonly number[]>>;
  const found = new Map<string, readonly number[]>();

  /** The failure of each seed without any bug, or null. Bugs share seeds, and each seed runs once. */
  const clean = new Map<string, SimFailure | null>();

  function failureWithoutBug(request: SimRequest): SimFailure | null {
    const key = JSON.stringify(request);
    if (!clean.has(key)) clean.set(key, runSeed(request, request.seed).failure);
    return clean.get(key)!;
  }

  test.for(bugs)('$bug', (one) => {
    const first = known[one.bug] ?? [];
    const order = seeds.toSorted((a, b) => Number(first.includes(b)) - Number(first.includes(a)));
    const broken = hunt(mode, one, order, load);
    expect([...broken.keys()]).toEqual(expect.arrayContaining([...one.caughtBy]));
    const foundBy = [...new Set(one.caughtBy.map((rule) => broken.get(rule)!.seed))];
    found.set(one.bug, foundBy);
    if (update) writeSeeds();
    // It was the bug: the same seeds hold without it.
    for (const seed of foundBy) {
      expect({ seed, failure: failureWithoutBug(requestOf(mode, one, seed)) }).toEqual({
        seed,
        failure: null,
      });
    }
  });

  /** Called after each find, so that an interrupted search keeps its results. */
  function writeSeeds(): void {
    const lines = bugs.map(
      ({ bug }) => `  ${JSON.stringify(bug)}: [${(found.get(bug) ?? known[bug] ?? []).join(', ')}]`,
    );
    writeFileSync(knownFile, `{\n${lines.join(',\n')}\n}\n`);
  }

  afterAll(() => {
    if (update) return;
    const moved = [...found].filter(([bug, by]) => by.some((seed) => !known[bug]?.includes(seed)));
    if (moved.length > 0) {
      console.warn(
        `Other seeds than last time found planted bugs (${moved.length}), which takes longer. \`UPDATE_GOLDEN=1 npm run test:seeds -- planted\` notes the new seeds.`,
      );
    }
  });
});

describe('every rule has a bug that it catches', () => {
  const sources = [...sourcesIn('src/verify/sim', /\.ts$/)];

  test.for(Object.entries(planted))('in the folder of %s, with seeds of this mode', ([mode, bugs]) => {
    const own = sources.filter(([path]) => path.startsWith(`src/verify/sim/${mode}/`));
    const rules = rulesIn(own.map(([, text]) => text));
    const caught = new Set(bugs.flatMap(({ caughtBy }) => caughtBy));
    expect(rules.filter((rule) => !caught.has(rule))).toEqual([]);
    expect(rules.length).toBeGreaterThan(5);
  });

  test('in the whole simulator', () => {
    const rules = rulesIn(sources.map(([, text]) => text));
    const caught = new Set(
      Object.values(planted).flatMap((bugs) => bugs.flatMap(({ caughtBy }) => caughtBy)),
    );
    expect(rules.filter((rule) => !caught.has(rule))).toEqual([]);
    expect(rules.length).toBeGreaterThan(30);
  });
});
