// @module-tag full
import { describe, expect, test } from 'vitest';
import { listPairs, loadPair, type Variant, variants } from '../corpus/pair.ts';
import { readSweep, type Result, summarize, sweepProgram } from '../corpus/score.ts';
import { root } from '../support/root.ts';
import { isEngineInstalled } from './engines/installed.ts';
import { shell } from './replab.ts';

const { env } = shell();

/** Avoid pairs with dice or fake names here: both clean runs can draw the same value by chance. */
const slice = {
  postgres: ['settings-table', 'orm-wide-update', 'queue-attempts', 'with-redis-quota'],
  mysql: ['options-counter'],
  redis: ['rate-limit', 'random-script'],
};

for (const [engine, names] of Object.entries(slice)) {
  // sweep.test.ts has a red and a green run for the other two protocols.
  const tags = engine === 'mysql' ? ['commit'] : [];
  describe.skipIf(!(await isEngineInstalled(engine)))(`on ${engine}`, { tags }, () => {
    test.for(names)('%s passes only with its fix', async (name, { skip }) => {
      const pair = await loadPair(`${engine}/${name}`);
      if (pair.with && !(await isEngineInstalled(pair.with))) skip();
      const [bug, fix] = await Promise.all(
        variants.map((variant) => sweepProgram(`${engine}/${name}`, variant, { packageDir: root, env })),
      );
      // The run of each commit must be red. Some other bugs are only "not decided".
      expect(bug!.exit, bug!.reason).toBeOneOf(engine === 'mysql' ? [1] : [1, 2]);
      expect(fix!.exit, fix!.reason).toBe(0);
    });
  });
}

describe('the score', { tags: 'commit' }, () => {
  test('loads every pair', async () => {
    const pairs = await Promise.all(listPairs().map(loadPair));
    expect(pairs.length).toBeGreaterThanOrEqual(40);
    for (const { bug } of pairs) expect(bug).toMatch(/\.$/);
  });

  test.for([
    ['a crash', 1, 'TypeError'],
    ['exit 8', 8, '{}'],
    ['a clean run failed', 2, '{"cleanRuns": [{"program": {"exit": 1, "output": ""}}]}'],
    ['no trap fired', 2, '{"runs": [{"verdict": "missed"}]}'],
  ] as const)('counts as an error: %s', ([, exit, output]) => {
    expect(readSweep(exit, output).exit).toBe('error');
  });

  test.for([
    ['bug', 0, 9, false],
    ['bug', 2, 9, true],
    ['bug', 'error', 9, false],
    ['fix', 1, 9, false],
    ['fix', 2, 9, true],
    ['fix', 2, 8, false],
  ] as const)(
    'a %s with exit %s beside %i passed fixes meets the goal: %s',
    ([variant, exit, passed, meetsGoal]) => {
      const result = (kind: Variant, code: Result['exit']): Result => ({
        name: 'a',
        variant: kind,
        exit: code,
        reason: '',
      });
      const others = Array.from({ length: passed }, () => result('fix', 0));
      expect(summarize([result(variant, exit), ...others]).meetsGoal).toBe(meetsGoal);
    },
  );
});
