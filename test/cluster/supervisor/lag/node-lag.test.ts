import { expect, test } from 'vitest';
import { laggingByLink, type Lagging } from '../../../../src/cluster/servers/lagging.ts';
import { NodeLag, type LagSituation } from '../../../../src/cluster/supervisor/lag/node-lag.ts';
import { findLag } from '../../../../src/faults/lag.ts';
import { active } from '../../../faults/texts.ts';

const byApply: Lagging = { ...laggingByLink, by: 'apply' };
const steady: LagSituation = {
  fault: findLag(active('lag n2 60s'), 'n2', true),
  follows: true,
  sources: ['n1'],
  ends: 'n2 n1',
  isConnected: true,
  isBehind: true,
  reachesSource: true,
  isExempt: false,
  isAsked: false,
};

function begin(lagging: Lagging) {
  const lag = new NodeLag(lagging, steady, 0);
  const at = (nowMs: number, changes: Partial<LagSituation> = {}): number => {
    lag.update({ ...steady, ...changes }, nowMs);
    return lag.delayMs;
  };
  at(0, { isAsked: true });
  return { lag, at };
}

test('with a new leader, a node catches up and then lags again, also under endless writes', () => {
  const { at } = begin(byApply);
  expect(at(10)).toBe(60_000);
  expect([at(20, { ends: 'b' }), at(30, { ends: 'b' }), at(40, { ends: 'b', isBehind: false })]).toEqual([
    0, 0, 60_000,
  ]);
  expect([at(50), at(1000), at(3000)]).toEqual([0, 0, 60_000]);
});

test('a node that is cut off keeps an apply delay until it can connect again', () => {
  const { at } = begin(byApply);
  const cut = { isConnected: false, reachesSource: false };
  expect([at(10, cut), at(9000, cut)]).toEqual([60_000, 60_000]);
  expect([at(9100, { isConnected: false }), at(11_000, { isConnected: false })]).toEqual([60_000, 0]);
});

test('delayed heartbeats do not hide the loss of a leader', () => {
  expect(begin(laggingByLink).at(10, { reachesSource: false })).toBe(0);
});

test('a delay that grows leaves no silence, and holds a write for the whole time once it is in force', () => {
  const { lag, at } = begin({ ...laggingByLink, growsSlowly: true });
  expect(at(5000)).toBeLessThan(300);
  let nowMs = 5000;
  while (!lag.isInForce) at((nowMs += 100));
  const sentMs = nowMs;
  while (nowMs - sentMs < lag.delayMs) at((nowMs += 100));
  expect(nowMs - sentMs).toBe(60_000);
});
