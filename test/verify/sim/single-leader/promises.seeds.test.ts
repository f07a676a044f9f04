// @module-tag full
import { expect, test } from 'vitest';
import { mayLoseWrites } from '../../../../src/replication/single-leader/loss-promise.ts';
import { readSettings } from '../../../../src/replication/single-leader/settings.ts';
import { runSeed } from '../../../../src/verify/sim/run.ts';
import { seeds } from '../seeds.ts';
import { electing, only } from './planted/conditions.ts';

type Settings = Readonly<Record<string, string>>;

/** A search for allowed harm ends at the first find. Forbidden harm is also a rule of all other seeds. */
const searched = { allowed: 400, forbidden: Math.max(3, Math.ceil(seeds / 100)) };

function findsAnomaly(anomaly: string, count: number, settings: Settings, isAllowed: boolean): boolean {
  // An operator reaches all running nodes, so only dead ones miss a promotion.
  const faults = settings['failover'] === 'manual' ? only('kill', 'promote') : {};
  const options = {
    ...electing(settings, 'partition', 'isolate'),
    ...faults,
    nodes: Array.from({ length: count }, (_, i) => `n${i + 1}`),
  };
  for (let seed = 1; seed <= (isAllowed ? searched.allowed : searched.forbidden); seed += 1) {
    const { failure, anomalies } = runSeed({ mode: 'single-leader', seed, options }, seed);
    expect(failure, `seed ${seed}`).toBeNull();
    if (anomaly in anomalies) return true;
  }
  return false;
}

const rows: readonly (readonly [nodes: number, settings: Settings])[] = [
  ...['manual', 'naive', 'quorum'].flatMap((failover) =>
    ['none', '1', 'n2', 'majority', 'all'].map((sync) => [3, { failover, sync }] as const),
  ),
  [2, { failover: 'quorum', sync: 'none' }],
  [4, { failover: 'quorum', sync: '1' }],
  [5, { failover: 'quorum', sync: '1' }],
  [5, { failover: 'quorum', sync: 'n2' }],
  [5, { failover: 'quorum', sync: '2' }],
  [3, { failover: 'quorum', sync: 'all', 'on-sync-lost': 'degrade', 'sync-timeout': '150ms' }],
];

test.for(rows)('%i nodes with %j lose writes exactly if the table says so', ([count, settings]) => {
  const mayLose = mayLoseWrites(readSettings(settings), count);
  expect(findsAnomaly('lost writes', count, settings, mayLose)).toBe(mayLose);
});

test.for([
  [{ failover: 'naive', sync: 'none', fencing: 'off' }, true],
  [{ failover: 'naive', sync: 'none' }, true],
  [{ failover: 'quorum', sync: 'none', lease: 'off' }, true],
  [{ failover: 'quorum', sync: 'none' }, false],
  [{ failover: 'quorum', sync: 'majority', lease: 'off' }, false],
] as const)('with %j, a replaced leader acknowledges writes: %s', ([settings, isAllowed]) => {
  expect(findsAnomaly('split brain', 3, settings, isAllowed)).toBe(isAllowed);
});
