import { expect, test } from 'vitest';
import { chaosProfiles, planChaos } from '../../src/faults/chaos-plan.ts';
import type { FaultKindName, FaultParams } from '../../src/faults/fault.ts';
import { faultKinds, parseFault } from '../../src/faults/faults.ts';
import { findEngineMisfit, engineMisfits } from '../../src/faults/on-engines.ts';

test.for(chaosProfiles)('a %s plan depends only on its request, and ends all that it begins', (profile) => {
  const plans = new Set<string>();
  for (let seed = 1; seed <= 100; seed += 1) {
    const request = { seed, profile, forMs: seed * 1000, nodes: ['n1', 'n2'], operations: [] };
    const plan = planChaos(request);
    expect(planChaos(request)).toEqual(plan);
    const targetsOf = (verbs: RegExp) =>
      plan.flatMap(({ line }) => (verbs.test(line) ? [line.split(' ')[1]] : []));
    expect(targetsOf(/^(start|resume)/)).toEqual(targetsOf(/^(kill|stop|pause)/));
    const ends = plan.map(({ atMs, line }) => atMs + Number(/--for (\d+)ms/.exec(line)?.[1] ?? 0));
    expect(Math.max(...ends)).toBeLessThanOrEqual(request.forMs);
    plans.add(plan[0]!.line);
  }
  expect(plans.size).toBeGreaterThan(20);
});

test('a plan for a real engine has only faults that work there', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const listMisfits = (isRealEngine: boolean): readonly string[] =>
    planChaos({
      seed: 1,
      profile: 'rough',
      forMs: 600_000,
      nodes,
      operations: [],
      misfits: isRealEngine ? engineMisfits : {},
    }).flatMap(({ line }) => {
      const [kind, ...words] = line.replace(/ --for .*/, '').split(/[ =]/);
      if (!Object.hasOwn(faultKinds, kind!)) return [];
      return findEngineMisfit(parseFault(kind as FaultKindName, words, nodes) as FaultParams)?.name ?? [];
    });
  expect(new Set(listMisfits(false))).toEqual(new Set(['link --duplicate', 'skew', 'disk slow']));
  expect(listMisfits(true)).toEqual([]);
});
