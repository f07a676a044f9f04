import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { leaderlessScenarios } from './leaderless/scenarios.ts';
import { singleLeaderScenarios } from './single-leader/scenarios.ts';
import { trials } from '../../../src/verify/sim/trials.ts';

const scenariosByMode = { 'single-leader': singleLeaderScenarios, leaderless: leaderlessScenarios };

/** `UPDATE_GOLDEN=1 npm run test:unit -- test/verify/sim/dialogues` writes them anew; read the difference as prose. */
const update = process.env['UPDATE_GOLDEN'] === '1';

describe.for(Object.entries(scenariosByMode))('%s', ([mode, scenarios]) => {
  const folder = join(dirname(fileURLToPath(import.meta.url)), mode, 'golden');

  test.for(scenarios)('golden: $name', ({ name, tell }) => {
    const path = join(folder, `${name}.txt`);
    const text = tell();
    if (update) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(path, text);
    }
    expect(text).toBe(readFileSync(path, 'utf8'));
  });

  test('every golden dialogue has its scenario', () => {
    const files = readdirSync(folder);
    expect(files.toSorted()).toEqual(scenarios.map(({ name }) => `${name}.txt`).toSorted());
  });
});

test.for(Object.entries(trials))('the trial of %s runs this mode', ([name, { mode }]) => {
  expect(mode.name).toBe(name);
});
